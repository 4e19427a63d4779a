package judge

import (
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// Reading is the result of sending all reads once.
type Reading struct {
	State   *state.State
	Answers []*Answer     // in the order of the reads
	Age     time.Duration // since the client began
	Circumstances

	// Overdue is the last reading within the usual wait, if the client has waited longer than that for this reading.
	Overdue *Reading
	// IsFinal says that slow jobs have had their time, so their intermediate stages are wrong.
	IsFinal bool
}

// Circumstances say what has happened in a run before a reading.
type Circumstances struct {
	HadFault       bool
	WasInterrupted bool // a fault has struck while the service was at work
	ClocksMoved    bool
	WasReadEarlier bool // so a cache can hold an older state
}

// DelayedBy returns the reading as if the client had seen the same state some time later.
func (r *Reading) DelayedBy(d time.Duration) *Reading {
	later := *r
	later.State = new(*r.State)
	later.State.At = r.State.At.Add(d)
	later.Age += d
	return &later
}

// withoutFault returns the reading as if no value were allowed.
func (r *Reading) withoutFault() *Reading {
	strict := *r
	strict.HadFault = false
	return &strict
}
