package simgo

import (
	"testing"
	"time"
)

// Ctrl-Z, or a laptop that sleeps, must not make a step look like an endless loop.
func TestSuspendedProcess(t *testing.T) {
	now := time.Now()
	clock := stepClock{interval: time.Second, last: now}
	for _, tick := range []struct {
		step        uint64
		after, want time.Duration
	}{
		{1, time.Second, 0},
		{1, time.Second, time.Second},
		{1, time.Hour, 5 * time.Second},
		{3, time.Second, 0},
	} {
		now = now.Add(tick.after)
		if got := clock.tick(tick.step, now); got != tick.want {
			t.Errorf("after another %v, step %d has run for %v, want %v", tick.after, tick.step, got, tick.want)
		}
	}
}
