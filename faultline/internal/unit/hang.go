package unit

import (
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/kernel"
)

// A test that hangs while timers keep firing cannot be proved to be deadlocked. It fails when it has used
// up an allowance of simulated work. Virtual time alone is free, so a test may sleep for as long as it likes.

// DefaultPatience is the default of Test.Patience, and of go test -timeout.
const DefaultPatience = 10 * time.Minute

const (
	overtimeWork = 300 * time.Millisecond // the allowance after Test.Patience
	pileWork     = 100 * time.Microsecond // of an event that leaves more goroutines than ever
	pileRate     = 60 * time.Millisecond  // before Test.Patience, there may be one such event for each pileRate in it
)

// allowance measures a test's work since a moment.
type allowance struct {
	since kernel.Time
	work  time.Duration // of the runtime, at that moment
	piled int           // events that have left more goroutines than ever
	peak  int           // goroutines
	late  bool          // Test.Patience is over
}

// checkHang fails the run if the test has used up its allowance. It is called after each event.
func (u *Test) checkHang() {
	a, now, work := &u.allowance, u.sim.Now(), u.runtime.Work()
	if n := u.runtime.NumGoroutine(); n > a.peak {
		a.peak, a.piled = n, a.piled+1
	} else if a.late && u.runtime.Collected() { // a loop may call runtime.GC, which is slow and counts as no work
		a.piled++
	}
	renewed := allowance{now, work, 0, a.peak, now > kernel.Time(u.Patience)}
	switch spent := a.piled >= int(u.Patience/pileRate) || a.late && work-a.work+time.Duration(a.piled)*pileWork >= overtimeWork; {
	case a.late != renewed.late:
		*a = renewed
	case !spent || u.ended || u.Patience == 0:
	case len(u.failed) > 0:
		u.judge()
	case u.Body == nil && a.late || u.runtime.TestsWait(a.since): // go test would have ended an existing test by now
		advice := "set Options.Duration"
		if u.Body == nil {
			advice = "raise -timeout"
		}
		u.fail(failure.KindLimit, failure.KindLimit, u.runtime.Waiting(fmt.Sprintf(
			"the test has not ended after %v of virtual time, and timers keep firing; it is probably deadlocked, or else %s", now.Sub(0), advice)))
	default:
		*a = renewed
	}
}
