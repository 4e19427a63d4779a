package client

import (
	"cmp"
	"time"

	"github.com/hmdsefi/faultline/workload/internal/spec"
)

// Measurements are the times that the baseline has seen.
type Measurements struct {
	Start    time.Duration // how long clients wait for the first write of the slowest workload or shard
	Latency  time.Duration // of a write, on average
	Slowest  time.Duration // of all kinds of call, once the cluster has settled
	Takeover time.Duration // the longest wait while servers are away
}

// Pace has the lengths that follow from the takeover. They set the load, and decide no verdict.
type Pace struct {
	Takeover   time.Duration
	Tick       time.Duration // clients begin operations at its multiples
	Timeout    time.Duration
	FaultPhase time.Duration
	// Usual is how long most systems need to recover. A longer wait is likely to end in a failure, which is then dated back.
	Usual time.Duration
}

const (
	// ShortestTakeover stands in for a shorter takeover, as of a store in which every replica accepts writes.
	ShortestTakeover = 500 * time.Millisecond
	// TicksPerTakeover lets a burst reach a leader that is cut off, before that leader steps down.
	TicksPerTakeover = 16
	// ShortestTick is the tick of the fastest systems.
	ShortestTick = ShortestTakeover / TicksPerTakeover

	// TakeoversPerRun leaves room for a long outage and the failovers that follow it.
	TakeoversPerRun = 6
	// shortestFaultPhase outlasts the default faults several times.
	shortestFaultPhase = 10 * time.Second
)

// PaceOf returns the pace of a test. An election after a restart of all servers may be as slow as the first.
func PaceOf(declared *spec.Spec, seen Measurements) Pace {
	takeover := max(declared.Takeover, ShortestTakeover)
	if declared.Takeover == 0 {
		takeover = roundUp(max(seen.Takeover, 8*seen.Latency))
	}
	usual := 20*time.Second + max(10*takeover, 2*roundUp(seen.Start)) + spec.LeasesPerTakeover*declared.Lease
	return Pace{
		Takeover:   takeover,
		Tick:       takeover / TicksPerTakeover,
		Timeout:    cmp.Or(declared.Timeout, max(2*takeover, 2*time.Second, roundUp(max(8*seen.Latency, 2*seen.Slowest)))),
		FaultPhase: max(roundUp(seen.Start)+TakeoversPerRun*takeover, shortestFaultPhase),
		Usual:      cmp.Or(declared.Within, usual),
	}
}

// roundUp returns the first of 0.5s, 0.75s, 1s, 1.5s, 2s, 3s and so on that is at least d. So a small edit of the system
// seldom changes what a seed or a pin means.
func roundUp(d time.Duration) time.Duration {
	rounded := ShortestTakeover
	for rounded*3/2 < d {
		rounded *= 2
	}
	if rounded < d {
		return rounded * 3 / 2
	}
	return rounded
}
