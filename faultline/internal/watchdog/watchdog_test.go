package watchdog

import (
	"strings"
	"sync/atomic"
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

func TestPreparationHasNoTimeout(t *testing.T) {
	var phase atomic.Pointer[string]
	phase.Store(Preparing)
	why := Watch(nil, new(atomic.Uint64), &phase, time.Millisecond, time.Now().Add(100*time.Millisecond))
	if !strings.Contains(why, "deadline") || !strings.HasSuffix(why, "the preparation of a service") {
		t.Errorf("the run is abandoned because %s", why)
	}
}
