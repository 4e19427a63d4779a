package main

import (
	"slices"
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
)

func TestRecordsAreValid(t *testing.T) {
	if _, err := selectRecords(nil); err != nil {
		t.Error(err)
	}
}

func TestCompare(t *testing.T) {
	failing := func(test string, class finding.Class) protocol.Outcome {
		return protocol.Outcome{Test: test, Status: protocol.Failed, Findings: []finding.Finding{{Class: class, Headline: "wrong"}}}
	}
	r := record{recorded: "all", entries: []string{"bug TestFound", "bug TestDemoted", "fails TestFragile"}}
	lines, problems := r.compare([]protocol.Outcome{
		failing("TestFound/case", finding.Order),
		failing("TestDemoted", finding.Timing),
		failing("TestFragile", finding.Timing),
		failing("TestAlarm", finding.Alone),
		{Test: "TestGap", Status: protocol.Passed, NotSimulated: "it differs"},
		{Test: "TestSilent", Status: protocol.Passed},
	}, map[testID]bool{{name: "TestSilent"}: false})
	if want := []string{"# fails alone: wrong\nfails TestAlarm", "# it differs\naside TestGap"}; !slices.Equal(lines, want) {
		t.Errorf("the new lines are %q, want %q", lines, want)
	}
	if want := []string{"TestSilent passes, but fails under go test", "TestDemoted no longer has a likely bug"}; !slices.Equal(problems, want) {
		t.Errorf("the problems are %q, want %q", problems, want)
	}
}
