package sites

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
)

func TestSiteNamesEachFaultOnce(t *testing.T) {
	got := details(protocol.Site{Passed: []string{"kill", "lose-answer"}, Left: []string{"lose-answer", "hold"}})
	if want := "; passed: kill; passed in some of its runs: lose-answer; left: hold"; !strings.HasSuffix(got, want) {
		t.Errorf("got %q, want it to end with %q", got, want)
	}
}

func TestAcceptedRunDoesNotCountAsFailed(t *testing.T) {
	accepted := &search.Outcome{Failed: true, IsAccepted: true}
	s := &strategy{phases: []run.Phase{run.WorkPhase}}
	s.Learn(accepted)
	if a := s.coverage.account(false); a.Failed > 0 || !strings.Contains(a.Result, "a run without faults has an accepted failure") {
		t.Errorf("after an accepted survey, %d runs have failed: %s", a.Failed, a.Result)
	}

	s = new(strategy)
	s.queue = []siteRun{{entry: s.coverage.list(fault.Trial{Name: "kill"}, run.WorkPhase, "")}}
	s.Learn(accepted)
	if a := s.coverage.account(false); a.Runs != 1 || a.Failed > 0 || len(a.Failures) > 0 {
		t.Errorf("after an accepted fault, %d of %d runs have failed: %q", a.Failed, a.Runs, a.Failures)
	}
}
