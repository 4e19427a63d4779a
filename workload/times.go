package workload

import (
	"cmp"
	"time"
)

// times are the lengths that follow from the takeover.
type times struct {
	takeover   time.Duration
	tick       time.Duration // clients begin operations at its multiples
	timeout    time.Duration
	within     time.Duration // the bound on progress
	patience   time.Duration // the bound on recovery
	faultPhase time.Duration
}

const (
	// shortestTakeover stands in for a shorter takeover, as of a store in which every replica accepts writes.
	shortestTakeover = 500 * time.Millisecond
	// ticksPerTakeover lets a burst reach a leader that is cut off, before that leader steps down.
	ticksPerTakeover = 16
	// takeoversPerRun leaves room for a long outage and the failovers that follow it.
	takeoversPerRun = 6
	// shortestFaultPhase outlasts the default faults several times.
	shortestFaultPhase = 10 * time.Second
	shortestTick       = shortestTakeover / ticksPerTakeover

	// patience is how long a system may take if the test sets no bound. Periodic repairs often come minutes apart, and
	// their period has nothing to do with the takeover. Only a run that fails waits that long.
	patience = 15 * time.Minute
	// longestTakeover keeps the faults of a run below the limit of their rules.
	longestTakeover = patience
)

// timesOf returns the times of a test. A server that grants leases may wait for one of them after a takeover, and for longer
// than owners rely on it. An election after a restart of all servers may be as slow as the first.
func timesOf(opt Options, first *lessons, lease time.Duration) times {
	takeover := max(opt.Takeover, shortestTakeover)
	if opt.Takeover == 0 {
		takeover = roundUp(max(first.takeover, 8*first.latency))
	}
	within := 20*time.Second + max(10*takeover, 2*roundUp(first.start)) + 2*lease
	return times{
		takeover:   takeover,
		tick:       takeover / ticksPerTakeover,
		timeout:    cmp.Or(opt.Timeout, max(2*takeover, 2*time.Second, roundUp(max(8*first.latency, 2*first.slowest)))),
		within:     cmp.Or(opt.Within, within),
		patience:   cmp.Or(opt.Within, patience+within),
		faultPhase: max(roundUp(first.start)+takeoversPerRun*takeover, shortestFaultPhase),
	}
}

// stallsWithin returns how long goroutines still stall while the system makes no progress. Stalls can overload a correct
// system, so it gets the rest of its bound without them.
func (t times) stallsWithin() time.Duration { return t.within / 4 }

// roundUp returns the first of 0.5s, 0.75s, 1s, 1.5s, 2s, 3s and so on that is at least d. So a small edit of the system
// seldom changes what a seed or a pin means.
func roundUp(d time.Duration) time.Duration {
	rounded := shortestTakeover
	for rounded*3/2 < d {
		rounded *= 2
	}
	if rounded < d {
		return rounded * 3 / 2
	}
	return rounded
}
