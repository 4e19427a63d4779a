package unit

import (
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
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
	event uint64        // the latest at which the events were counted
	piled int           // events that have left more goroutines than ever
	peak  int           // goroutines
	late  bool          // Test.Patience is over
}

// checkHang fails the run if the test has used up its allowance. It is called after each event.
func (u *Test) checkHang() {
	a := &u.allowance
	collected := u.runtime.Collected()
	if collected {
		u.collections++
	}
	if n := u.runtime.NumGoroutine(); n > a.peak {
		a.peak, a.piled = n, a.piled+1
	} else if a.late && collected { // a loop may call runtime.GC, which is slow and counts as no work
		a.piled++
	}
	now := u.sim.Now()
	renewed := allowance{since: now, event: u.sim.Event(), work: u.runtime.Work(), peak: a.peak, late: now > kernel.Time(u.Patience)}
	switch {
	case a.late != renewed.late:
		*a = renewed
	case u.lingering || u.Patience == 0 || !u.hasSpentAllowance():
	case !u.showsMore():
		u.stopped = true
	case u.Body == nil && a.late || u.runtime.TestsWait(a.since): // go test would have ended an existing test by now
		u.failHang()
	default:
		*a = renewed
	}
}

// checkLockWait fails a test that has waited for all of Test.Patience, while one of its statements has waited for a
// lock. Only the test's own sessions can hold that lock. Keepalive probes would let the run go on for a year.
func (u *Test) checkLockWait() {
	if !u.usedServer() || u.Patience == 0 || u.lingering || u.sim.Failure() != nil {
		return
	}
	since := u.sim.Now().Add(-u.Patience)
	switch blocked := u.Machine.Servers.Order.BlockedSince(since); {
	case blocked == nil || !u.waitsInVain(since):
	case !u.showsMore():
		u.stopped = true
	default:
		u.sim.Fail(u.runtime.Stuck(simgo.KindDeadlock, fmt.Sprintf(
			"deadlock: session %d has waited for a lock in the database for more than %v, and the test waits too", blocked.Session, u.Patience)))
	}
}

// waitsInVain reports whether the test has waited without a timer since a moment. A body may also wait for a goroutine
// that sleeps, because it is written for virtual time.
func (u *Test) waitsInVain(since kernel.Time) bool {
	return u.runtime.TestsWait(since) && (u.Body == nil || !u.runtime.AnySleeps())
}

// failHang fails a test that does not end. More time is no help to a test that ends in its default schedule, but the
// hash of the trace must not depend on another run.
func (u *Test) failHang() {
	headline := fmt.Sprintf("the test has not ended after %v of virtual time, and timers keep firing", u.sim.Now().Sub(0))
	advice := "; if it only needs longer, " + u.either("set Options.Duration", "raise -timeout")
	u.sim.Fail(u.runtime.Stuck(failure.KindLimit, headline+advice))
	if u.Ending != nil {
		u.sim.Failure().Message = u.runtime.Waiting(headline + "; it ends in the default schedule")
	}
}

// collectionWork is the typical CPU time of a call of runtime.GC.
const collectionWork = 5 * time.Millisecond

// CollectionWork estimates the CPU time of the run's garbage collections, which the runtime does not count as work.
func (u *Test) CollectionWork() time.Duration { return time.Duration(u.collections) * collectionWork }

// hasSpentAllowance reports whether goroutines pile up, or the test keeps working after its time is over.
// Stalls can stretch a long test far beyond its time, so it may always do its usual work.
func (u *Test) hasSpentAllowance() bool {
	a, work := &u.allowance, u.runtime.Work()
	pilesUp := a.piled >= int(u.Patience/pileRate)
	overtime := a.late && work-a.work+time.Duration(a.piled)*pileWork >= overtimeWork
	return (pilesUp || overtime) && work >= Leeway*u.Usual.Work || u.onlySimulatorWorks()
}

// onlySimulatorWorks reports whether the simulator's own events, such as keepalive probes, have used up the allowance
// of a test that waits without a timer.
func (u *Test) onlySimulatorWorks() bool {
	a := &u.allowance
	if !a.late || time.Duration(u.sim.Event()-a.event)*run.EventWork < overtimeWork {
		return false
	}
	a.event = u.sim.Event()
	return u.sim.Now().Sub(0) > Leeway*u.Usual.Virtual && u.waitsInVain(a.since)
}

// Usual is what the default schedule of a test takes.
type Usual struct {
	Work    time.Duration // of the runtime
	Virtual time.Duration
}

// IsLarge reports whether a random schedule of the test may be given up.
func (u Usual) IsLarge() bool { return u.Work >= largeWork }

// Leeway is how many times as much as the default schedule any other schedule may take.
const Leeway = 4

const (
	largeWork  = 50 * time.Millisecond // a test with less usual work is never given up
	giveUpWork = 2 * time.Second       // and neither is a run with less work
)

// checkCost gives up a random schedule of a large test that has become very expensive, although the test is not overdue.
// That happens when hundreds of goroutines spin on a lock whose holder is preempted. Such a run can take hours, and
// a watchdog would fail it.
func (u *Test) checkCost() {
	if !u.MayGiveUp || !u.Usual.IsLarge() || u.lingering || u.sim.Failure() != nil {
		return
	}
	isOverdue := u.sim.Now().Sub(0) > Leeway*u.Usual.Virtual+time.Minute
	if !isOverdue && u.runtime.Work() > max(giveUpWork, 2*Leeway*u.Usual.Work) {
		u.runtime.InspectSoFar()
		u.givenUp = true
	}
}
