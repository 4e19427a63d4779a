package cli

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/existing"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
)

func TestEventsSayWhyNoTestHasAnOutcome(t *testing.T) {
	result := &existing.Result{Packages: []string{"example.com/a"}, Failed: true, Missing: []string{"TestA has no outcome"}}
	var summary, events strings.Builder
	writeTestSummary(&summary, &existing.Request{}, result)
	err := writeAsEvents(&events, summary.String(), result)
	if want := `"Package":"example.com/a","Output":"faultline: TestA has no outcome\n"`; err != nil || !strings.Contains(events.String(), want) {
		t.Errorf("the events lack %s (%v):\n%s", want, err, &events)
	}
}

func TestSummaryOfTestsThatSimulateThemselves(t *testing.T) {
	passed := protocol.Outcome{Test: "TestCart", Status: protocol.Passed, NotSimulated: protocol.OwnSimulation, RanNatively: true}
	failed := passed
	failed.Test, failed.Status, failed.Findings = "TestShop", protocol.Failed, []finding.Finding{{Class: finding.Native}}
	failed.OwnFindings = []string{"an order is lost", "a coupon counts twice"}
	var summary strings.Builder
	writeTestSummary(&summary, &existing.Request{}, &existing.Result{Outcomes: []protocol.Outcome{passed, failed}})
	for text, want := range map[string]bool{
		"run: an order is lost":                          true,
		"run: a coupon counts twice":                     true,
		"1 passed, 1 failed, 0 skipped, 0 not simulated": true,
		"go test": false,
	} {
		if strings.Contains(summary.String(), text) != want {
			t.Errorf("the summary has %q: %v, want %v:\n%s", text, !want, want, &summary)
		}
	}
}
