package cli

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/shelf"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/recheck"
)

func TestRecheckNeedsEveryVerdict(t *testing.T) {
	list := &recheck.List{Test: "TestA", Findings: make([]recheck.Finding, 2)}
	failed := errors.New("exit status 1")
	for name, c := range map[string]struct {
		verdicts []string
		ended    error
		isError  bool
	}{
		"all are fixed":       {[]string{recheck.Fixed, recheck.Fixed}, nil, false},
		"one is still there":  {[]string{recheck.Fixed, recheck.StillThere}, failed, false},
		"the test is skipped": {nil, nil, true},
		"one is missing":      {[]string{recheck.Fixed}, nil, true},
		"something else":      {[]string{recheck.Fixed, recheck.Fixed}, failed, true},
	} {
		var results []protocol.Result
		for i, verdict := range c.verdicts {
			results = append(results, protocol.Result{Test: list.Test, Finding: i + 1, Verdict: verdict})
		}
		if _, err := verdictsOf(list, results, c.ended); (err != nil) != c.isError {
			t.Errorf("%s: got the error %v", name, err)
		}
	}
}

func TestDefaultNamesOfPinsDoNotCollide(t *testing.T) {
	dir := t.TempDir()
	for _, c := range []struct{ trial, want string }{{"a", "race"}, {"b", "race-2"}, {"c", "race-3"}, {"b", "race-2"}} {
		a := &artifact.Artifact{Report: new(artifact.Report), Schedule: &fault.Schedule{Trial: c.trial}}
		name := freePinName(a, dir, "race", ".json")
		if err := os.WriteFile(filepath.Join(dir, name+".json"), a.Schedule.Encode(), 0o600); err != nil || name != c.want {
			t.Errorf("the pin of %s is named %s, want %s; error %v", c.trial, name, c.want, err)
		}
	}
}

func TestRecheckNamesTheFailureThatItHasSeen(t *testing.T) {
	list := &recheck.List{Test: "TestA", Findings: []recheck.Finding{{Damage: "lost update", Place: "a.go:1", Title: "two posts"}}}
	seen := protocol.Result{Test: list.Test, Finding: 1, Verdict: recheck.StillThere, Harm: "server error", Place: "a.go:2", Title: "two deletes"}
	rows, err := verdictsOf(list, []protocol.Result{seen}, nil)
	if err != nil || rows[0].Title != seen.Title || rows[0].Place != seen.Place || !strings.Contains(rows[0].Reason, "two posts") {
		t.Errorf("got the rows %+v and the error %v", rows, err)
	}
}

func TestArtifactsBringTheirEvidence(t *testing.T) {
	dir := t.TempDir()
	evidence := recheck.List{Test: "TestA", Program: &recheck.Program{Tests: "old"}}
	evidence.Findings = []recheck.Finding{{Place: "a.go:1", Means: []string{"the node a"}}}
	if err := evidence.Write(filepath.Join(dir, "new", recheck.EvidenceFile)); err != nil {
		t.Fatal(err)
	}
	report := &artifact.Report{Test: "TestA", Failure: new(artifact.Failure)}
	report.Replay.Invocation = new(artifact.Invocation)
	entries := []shelf.Entry{{Path: "new", Report: report}, {Path: "older", Report: report}}

	list := listOfArtifacts(dir, entries[:1], report)
	if f := list.Findings[0]; list.Program == nil || f.Place != "a.go:1" || len(f.Means) != 1 {
		t.Errorf("the list has lost the evidence: %+v", list)
	}
	if list = listOfArtifacts(dir, entries, report); list.Program != nil {
		t.Error("an artifact without evidence can be called fixed")
	}
}
