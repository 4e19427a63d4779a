package cli

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
)

func TestSummaryPutsBugsFirst(t *testing.T) {
	outcomes := []protocol.Outcome{
		{Package: "p", Test: "TestA", Findings: []finding.Finding{
			{Class: finding.Leak, Cause: "worker", Headline: "a worker stays", Always: true},
			{Class: finding.Timing, Cause: "first check", Headline: "too early", Timer: "clock.go:9"},
		}},
		{Package: "p", Test: "TestB", Findings: []finding.Finding{
			{Class: finding.Timing, Cause: "second check", Timer: "clock.go:9"},
			{Class: finding.Leak, Cause: "sender", Headline: "a sender stays", Pacer: "mock"},
			{Class: finding.Order, Cause: "count", Headline: "a count is wrong", Text: "faultline: order of goroutines: its story\n", Pacer: "mock"},
		}},
	}
	const want = `faultline: 5 failures with 3 causes:
likely bugs:
  order of goroutines: a count is wrong
      in p TestB
      also as leak: a sender stays
      goroutines switch or wait inside mock, which sleeps for the test; its callers can be at fault too
      its story

fragile tests, which a busy machine can fail (--timing=warn makes them warnings):
  timing: too early
      in p TestA, TestB
      the timer from clock.go:9 fires first
goroutines that are left over in every run:
  leak: a worker stays
      in p TestA
`
	var got strings.Builder
	writeCauses(&got, causesOf(outcomes))
	if got.String() != want {
		t.Errorf("got\n%s\nwant\n%s", &got, want)
	}
}

func TestLaterFailureJoinsTwoCauses(t *testing.T) {
	causes := causesOf([]protocol.Outcome{
		{Test: "TestA", Findings: []finding.Finding{{Class: finding.Leak, Cause: "sleeper", Always: true}}},
		{Test: "TestB", Findings: []finding.Finding{{Class: finding.Order, Cause: "count", Pacer: "mock"}}},
		{Test: "TestC", Findings: []finding.Finding{{Class: finding.Leak, Cause: "sleeper", Pacer: "mock"}}},
	})
	if len(causes) != 1 || causes[0].Cause != "count" {
		t.Errorf("got %d causes, and the first is told by %+v", len(causes), causes[0].Finding)
	}
}
