package model

import (
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/script"
)

func TestWatchBesideAPollerIsAWarning(t *testing.T) {
	m := &Model{Scenario: new(script.Scenario), WatchedFor: time.Minute, WatchCut: NeverIdle, HasTimers: true}
	if got := m.Warnings(); len(got) != 1 || !strings.Contains(got[0].Text, "more than 1m0s may go unseen") {
		t.Errorf("the warnings are %v", got)
	}
}
