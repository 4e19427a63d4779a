package watchdog

import (
	"testing"
	"time"
)

// A machine that was asleep for a minute has not spent a minute on the event.
func TestStopwatchOfMachineAsleep(t *testing.T) {
	now := time.Now()
	s := stopwatch{interval: 50 * time.Millisecond, last: now}
	for range 100 {
		now = now.Add(s.interval)
		s.tick(now)
	}
	if s.elapsed != 5*time.Second {
		t.Errorf("100 ticks of 50ms took %v", s.elapsed)
	}
	s.tick(now.Add(time.Minute))
	if s.elapsed > 6*time.Second {
		t.Errorf("with a minute of sleep they took %v", s.elapsed)
	}
}
