package accept

import (
	"slices"
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

const (
	entryOfKeys = "TestStore | workload Keys | lost write | the server has it, and responds without it | in get"
	olderEntry  = "TestStore | writes last | # write is lost | needs no fault"
)

// runWith returns a run in which some workloads have a harm at one line, after a restart.
func runWith(damage finding.Damage, workloads ...string) *run.Result {
	x := &run.Result{Failure: &kernel.Failure{Kind: "final", Check: "writes last", Message: "a write is lost"}}
	for _, w := range workloads {
		x.Fates = append(x.Fates, run.Fate{
			Violation: run.Violation{Check: x.Failure.Check, Message: x.Failure.Message},
			Cause:     finding.WorkloadCause{Workload: w, Damage: damage, Fate: finding.Withheld, Function: "get", AfterRestart: true},
		})
	}
	return x
}

func ledgerWith(signature string) *Ledger {
	return &Ledger{test: "TestStore", entries: []*entry{{signature: signature, line: 1}}}
}

func TestEntryCoversOneCause(t *testing.T) {
	a := ledgerWith(entryOfKeys)
	if left := a.Uncovered(runWith(finding.LostWrite, "Keys", "Log")); len(left) != 1 || left[0].Cause.Workload != "Log" {
		t.Errorf("the entry leaves %v; want the other workload", left)
	}
	if left := a.Uncovered(runWith(finding.StaleResponse, "Keys")); len(left) != 0 {
		t.Error("the entry does not cover a lost write that only looks stale")
	}
	if left := a.Uncovered(runWith(finding.Divergence, "Keys")); len(left) != 1 {
		t.Error("the entry covers another harm")
	}
}

func TestOlderEntryStandsForOneCause(t *testing.T) {
	a := ledgerWith(olderEntry)
	if len(a.Uncovered(runWith(finding.LostWrite, "Counter"))) != 0 || a.TooBroad() != "" {
		t.Error("the entry does not cover its only cause")
	}
	if len(a.Uncovered(runWith(finding.LostWrite, "Keys"))) != 1 || a.TooBroad() == "" {
		t.Error("the entry hides a second cause")
	}
	if len(ledgerWith(olderEntry).Uncovered(runWith(finding.LostWrite, "Keys", "Counter"))) != 2 {
		t.Error("the entry covers one of two causes in a run, although it does not say which")
	}
}

func TestAcceptRewritesAnOlderEntry(t *testing.T) {
	a := ledgerWith(olderEntry)
	a.accepting = true
	a.Uncovered(runWith(finding.StaleResponse, "Keys"))
	a.Uncovered(runWith(finding.LostWrite, "Keys"))
	if added, _ := a.New(); !slices.Equal(added, []string{entryOfKeys}) || !slices.Equal(a.Replaced(), []string{olderEntry}) {
		t.Errorf("it adds %q and replaces %q", added, a.Replaced())
	}
}

// The user knows a finding by its row on the last screen. The values of the run that --accept has met are in no report.
func TestNewEntryHasTheRowOfItsFinding(t *testing.T) {
	a, x := &Ledger{test: "TestStore", accepting: true}, runWith(finding.LostWrite, "Keys")
	f := &x.Fates[0]
	f.Damage, f.Title, f.Row = finding.LostWrite, "Keys: a write is lost: the server has it", "Keys: the server has it"
	f.Location.At.Place, f.Summary.Headline = "main.go:133", "n1 responded to get(k8) with nothing at 6.419s"
	a.Uncovered(x)
	if _, headlines := a.New(); headlines[entryOfKeys] != "lost write at main.go:133: Keys: the server has it" {
		t.Errorf("the headlines are %q", headlines)
	}
}
