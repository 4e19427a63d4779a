package sweep

import (
	"testing"
	"time"
)

// Pins share the time for looking near them.
func TestPinsShareTheirTime(t *testing.T) {
	c := &Sweep{opt: Options{ShrinkBudget: time.Hour}, jobs: jobs{first: make([]job, 20)}}
	var all time.Duration
	for range c.jobs.first {
		share := c.pinSearchShare()
		all, c.pinSearchTime = all+share, c.pinSearchTime+share
		c.summary.Pins++
	}
	if all > pinSearchTime || all < pinSearchTime-time.Millisecond {
		t.Errorf("20 pins take %v, want %v", all, pinSearchTime)
	}
	c.pinSearchTime, c.summary.Pins = 0, 19
	if share := c.pinSearchShare(); share != pinSearchTime {
		t.Errorf("the last one may take %v of what is left", share)
	}
}
