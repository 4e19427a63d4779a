package cli

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/existing"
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
