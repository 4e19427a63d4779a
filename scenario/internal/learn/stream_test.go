package learn

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/feed"
)

func TestHeartbeatsAndRepeatedStates(t *testing.T) {
	recurring := func(data string) []feed.Pattern {
		if data == "" {
			return nil
		}
		e := feed.Event{Data: []byte(data)}
		return feed.Recurring([]feed.Event{e, e}, []time.Duration{1, 9}, 10)
	}
	for _, c := range []struct {
		name, early, ofStep, late string
		isHeartbeat               bool
	}{
		{"ping", "ping", "added", "ping", true},
		{"the last step ends the stream", "ping", "deleted", "", true},
		{"ping with the latest number", "ping 0", "added 1", "ping 1", true},
		{"count", "count 0", "count 1", "count 1", false},
		{"list", "items", "items tea", "items tea", false},
		{"state that a step has created", "", "open", "open", false},
	} {
		late := listening{ofSteps: []feed.Event{{Data: []byte(c.ofStep)}}, recurring: recurring(c.late)}
		got := streamModelOf(listening{recurring: recurring(c.early)}, late)
		if (len(got.Heartbeats) == 1) != c.isHeartbeat || got.RepeatsState == c.isHeartbeat {
			t.Errorf("%s: got %+v", c.name, got)
		}
	}
}
