package cli

import (
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/actions"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
)

func TestScenarioIsAnnotatedInItsService(t *testing.T) {
	job := &actions.Job{Workspace: t.TempDir()}
	inTest := finding.Finding{Class: finding.Timing, Headline: "late\n", File: filepath.Join(job.Workspace, "a_test.go"), Line: 7}
	inService := actions.Finding{Kind: "deadlock", Test: "TestShop", Title: "two orders"}
	inService.File, inService.Line = filepath.Join(job.Workspace, "order.go"), 71
	outcomes := make([]protocol.Outcome, 2)
	ordinary, shop := &outcomes[0], &outcomes[1]
	ordinary.Test, ordinary.Findings = "TestA", []finding.Finding{inTest}
	shop.Test, shop.Findings, shop.OwnFindings = "TestShop", ordinary.Findings, []string{"race: two orders"}
	shop.NotSimulated, shop.RanNatively = protocol.OwnSimulation, true
	shop.Review = &protocol.Review{Findings: []actions.Finding{inService}, Headlines: shop.OwnFindings}

	var out strings.Builder
	const want = `::error file=order.go,line=71,title=deadlock in TestShop::two orders
::error file=a_test.go,line=7,title=timing in TestA::late\n
`
	if err := reportToJob(job, &out, outcomes); err != nil || out.String() != want {
		t.Errorf("got %q (%v), want %q", &out, err, want)
	}
}

func TestOutputOfTestsIsNoCommand(t *testing.T) {
	var out strings.Builder
	_, _ = io.WriteString(withoutCommands{to: &out}, "dial [::1]:80\n  \t::notice::a\r::notice::b ##[error]c\n")
	if want := "dial [::1]:80\n  \t\\::notice::a\r\\::notice::b ##\\[error]c\n"; out.String() != want {
		t.Errorf("got %q, want %q", &out, want)
	}
}
