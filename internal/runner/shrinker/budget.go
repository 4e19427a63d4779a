package shrinker

import (
	"time"

	"github.com/hmdsefi/faultline/internal/cputime"
)

// DefaultBudget is about the CPU time for shrinking a failure, unless the test sets another budget.
const DefaultBudget = 40 * time.Second

// workShare divides a budget. The search gets one part as work. The rest is for the runs that record and explain its result.
const workShare = 2

// Typical CPU times that a run takes before its first event.
const (
	runWork   = 100 * time.Microsecond
	entryWork = 2 * time.Microsecond // for each entry of its schedule
)

const (
	// recordingFactor is how many times more a run costs with a full trace.
	recordingFactor = 2
	// leastRuns is how many runs a search must be able to afford. Fewer would cost as much to report, and remove little.
	leastRuns = 4
	// cheapRun is the work of a run that nobody notices. A few such runs need no budget.
	cheapRun = 20 * time.Millisecond
)

// The watchdogs allow that many times the budget, and watchdogSlack. A busy machine hardly changes the CPU time.
const (
	cpuFactor     = 2
	clockFactor   = 20
	watchdogSlack = 5 * time.Second
)

// budget bounds a search by simulated work, which is the same on every machine. Watchdogs stop a search whose runs
// cost far more than their work suggests.
type budget struct {
	left    time.Duration // work that is left
	last    time.Duration // work of the last run
	reserve time.Duration // work that is kept for later strategies

	cpuEnd   time.Duration // CPU time of this process at which the search stops; 0 means never
	end      time.Time     // of the real time
	deadline time.Time     // of the test; zero means never
	longest  time.Duration // real time of the longest run
	capped   bool          // a watchdog or the deadline has ended the search
}

// newBudget returns the budget of a search that begins now and may take about that much CPU time.
func (c *Config) newBudget(limit time.Duration) budget {
	b := budget{left: limit / workShare, end: time.Now().Add(clockFactor*limit + watchdogSlack), deadline: c.Deadline}
	if !c.IsPatient {
		b.cpuEnd = cputime.Used() + cpuFactor*limit + watchdogSlack
	}
	return b
}

// spend counts a run of a candidate.
func (b *budget) spend(c Candidate, work time.Duration) {
	b.last = work + runWork + time.Duration(len(c.Schedule.Faults)+len(c.Schedule.Choices))*entryWork
	if c.Options.Full {
		b.left -= recordingFactor * b.last
	} else {
		b.left -= b.last
	}
}

// allowsRun reports whether the current strategy may make another run.
func (b *budget) allowsRun() bool { return b.left > b.reserve && !b.isOverdue() }

// affords reports whether some runs with that much work each are cheap, or fit into the work that is left.
func (b *budget) affords(runs, work time.Duration) bool {
	return work <= cheapRun || runs*work <= b.left
}

// isOverdue reports whether a watchdog ends the search. It leaves time before the deadline of the test for recording the result.
func (b *budget) isOverdue() bool {
	b.capped = b.capped || time.Now().After(b.end) || b.cpuEnd > 0 && cputime.Used() > b.cpuEnd || b.isLate()
	return b.capped
}

// isLate reports whether a few more runs may not end before the deadline of the test.
func (b *budget) isLate() bool {
	return !b.deadline.IsZero() && time.Now().Add(3*b.longest).After(b.deadline)
}

// mayFinish reports whether there may be another of the few runs that improve the result of a search. They may overdraw
// the search's work by half.
func (s *Shrinker) mayFinish(work time.Duration) bool {
	return s.Abandoned == "" && !s.budget.isLate() && (work <= cheapRun || s.budget.left-work > -s.Budget/workShare/2)
}
