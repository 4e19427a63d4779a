// Package spec holds what a test declares of its system. A verdict depends only on that, on the limits in limits.go, and on
// the history of the run.
package spec

import (
	"cmp"
	"time"
)

// Spec is the declaration of one test. The package workload documents the fields.
type Spec struct {
	Level Level

	Durability, Persistence, Convergence, Progress, Cleanup bool
	EmptyDisk, NewAddress, DamagedFiles, HungDisk           bool
	WrongClocks, SmallDisk, StaysUp                         bool

	Quorum int
	Needs  []Need

	Retention Retention

	// Lease is that of the lock. It is 0 without one.
	Lease time.Duration
	// Tolerance and FaultsExtend are those of the keys that expire.
	Tolerance    time.Duration
	FaultsExtend bool
	// Windows says for each workload that deduplicates how long it remembers a request. 0 means forever.
	Windows map[string]time.Duration

	LargestValue              int
	Takeover, Timeout, Within time.Duration
}

// Need says what a workload needs beyond a majority.
type Need struct {
	Workload string // such as "Keys"; empty for all workloads
	Servers  []string
	Quorum   int // may be 0
}

// Retention says when a stream may discard a change. The zero value never allows that.
type Retention struct {
	Changes int
	Age     time.Duration
	Until   string
}

// NeedOf returns all that one workload needs. Its Quorum is 0 for a majority.
func (s *Spec) NeedOf(workload string) Need {
	all := Need{Workload: workload}
	for _, n := range s.Needs {
		if n.Workload == "" || n.Workload == workload {
			all.Servers, all.Quorum = append(all.Servers, n.Servers...), max(all.Quorum, n.Quorum)
		}
	}
	all.Quorum = cmp.Or(all.Quorum, s.Quorum)
	return all
}

// Deadline returns how long a client waits for the system after the faults.
func (s *Spec) Deadline() time.Duration { return cmp.Or(s.Within, DefaultDeadline) }

// Level says what reads may return.
type Level uint8

// The levels, from the strongest to the weakest.
const (
	Linearizable Level = iota
	StaleReads
	Eventual
)

// String returns the name of the constant.
func (l Level) String() string { return [...]string{"Linearizable", "StaleReads", "Eventual"}[l] }
