package judge

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// The problems that have no HTTP status.
const (
	AnError  = "an error"
	NoAnswer = "no answer"
)

// Answer is how a request has ended.
type Answer struct {
	Request   string            // the name of the step or the read
	Problem   string            // such as "404 Not Found"; empty for a success
	Detail    string            // of the problem
	Status    int               // 0 outside of HTTP
	Saved     map[string]string // the values that the step has saved
	Took      time.Duration
	BlockedBy string // the line where the request waits, or that has taken the lock; may be empty
}

// OK reports whether the request has succeeded.
func (a *Answer) OK() bool { return a.Problem == "" }

// isServerFailure reports whether the service has failed, as opposed to refusing the request.
func (a *Answer) isServerFailure() bool { return a.Problem == NoAnswer || a.Status/100 == 5 }

// isTimeout reports whether the service has waited for something, and has given up. Computing takes no virtual time.
func (a *Answer) isTimeout() bool { return a.isServerFailure() && a.Took >= time.Second }

// String is like `500 Internal Server Error (the database is down)`.
func (a *Answer) String() string {
	if a.OK() {
		return "a success"
	}
	if a.Detail == "" {
		return a.Problem
	}
	return a.Problem + " (" + a.Detail + ")"
}

// firstUnanswered returns the first request that got no answer, or nil.
func firstUnanswered(answers []*Answer) *Answer {
	if i := slices.IndexFunc(answers, func(a *Answer) bool { return a.Problem == NoAnswer }); i >= 0 {
		return answers[i]
	}
	return nil
}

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

// delayedBy returns the reading as if the client had seen the same state some time later.
func (r *Reading) delayedBy(d time.Duration) *Reading {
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

// Checkpoint is what a client has seen when it waited for a state.
type Checkpoint struct {
	*Reading                   // the last
	Waited       time.Duration // how long the client has waited for it
	AfterRestart bool          // the state was right until a clean restart
}
