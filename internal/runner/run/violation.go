package run

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/kernel"
)

// Violation is a promise of a workload that a run has broken, with the operations that show it.
type Violation struct {
	Workload       string // such as "Keys"; empty if the promise is about the whole system
	Check, Message string // as in a failure
	Harm           string // such as "a read is stale"
	Advice         string // the line of the message that says how to declare the behavior; may be empty
	Damage         finding.Damage
	Servers        []string   // that clients call
	Members        int        // the fewest of the servers that can have been members at one time
	Backends       [][]string // the other servers, divided by their jobs

	// Each of these calls may be nil.
	Witness *Call // has got the wrong response
	Missed  *Call // is a write whose effect that response lacks
	Shown   *Call // has written the old, repeated or refused value that this response has
	Kept    *Call // is the transaction of Missed, with another of its values that has taken effect
	// Subscription waits in vain for the value of Missed. There is no witness then.
	Subscription *Call
	// Others are the further calls without which the history would be legal. In an outage they are the latest call that has
	// failed at each server.
	Others []Call
	// LastSuccess is the last write that was confirmed before an outage. It may be nil.
	LastSuccess *Call
	// Admin has the administrative operations of the run and its changes of the members, in the order of their calls.
	Admin []Call

	// Files returns the files that the checker's error has, such as linearizability.html. It may be nil.
	Files func() map[string][]byte `json:"-"`

	// Controls are values that were confirmed early in the run. Where none of them shows, no value can be seen.
	Controls []string
	// Neighbors are writes that have taken effect shortly before Missed or Shown, or with it. Where one of them is hidden, any value may be.
	Neighbors []Call
	// Rivals are writes of the same key that overlap Missed. A correct store may keep one of them in its place.
	Rivals []Call
}

// Call is an operation of a workload.
type Call struct {
	*history.Operation
	Node  string // the server that it has called
	Text  string // such as "put(k4 = k4-c3-11z)"
	Value string // the unique value that it writes; may be empty
	// Gist says what matters in a long output, such as "17 values, but not entry-c3-16z". It may be empty.
	Gist string

	// Sample is a call of the same function during which its client has made no other call. It may be nil.
	Sample *Call
	// Delivered is the value of a delivery. It is empty for a delete.
	Delivered string

	Since      uint64 // the event from which its client has waited for the response
	IsTimedOut bool
	IsRedirect bool // the server has named another server to call
	IsDelivery bool // it stands for one change that a subscriber has got
}

// longestOutput is how many characters of an output a summary quotes. An error may have twice as many.
const longestOutput = 60

// Outcome says how a call has ended, such as "nothing" or "the error EOF".
func (c *Call) Outcome() string {
	if c.Status != history.OK {
		return "the error " + human.Shorten(c.Reason, 2*longestOutput)
	}
	return cmp.Or(c.Gist, human.Shorten(history.Text(c.Output), longestOutput), "a success")
}

// Request tells a call as its client has seen it.
func (c *Call) Request() string {
	sent := fmt.Sprintf("%s sent %s to %s", c.Process, c.Text, c.Node)
	switch c.Status {
	case history.OK:
		return sent + ", and got " + c.Outcome()
	case history.Fail:
		return sent + ", which refused it" + c.Why()
	default:
		return sent + ", and did not learn the outcome" + c.Why()
	}
}

// Why returns the error of a call as the end of a sentence, such as ": no answer". It returns "" without an error.
func (c *Call) Why() string {
	return strings.TrimSuffix(": "+human.Shorten(c.Reason, 2*longestOutput), ": ")
}

// Calls returns the calls that a violation names.
func (v *Violation) Calls() (calls []Call) {
	for _, c := range []*Call{v.Shown, v.Missed, v.Witness, v.Subscription} {
		if c != nil {
			calls = append(calls, *c)
		}
	}
	return append(calls, v.Others...)
}

// Fate is what a replay has observed of a violation.
type Fate struct {
	Violation
	Title    string // says what the cause is, in words that fit each of its runs
	Row      string // is the title for a place that names the damage too; empty if that is the whole title
	Cause    finding.WorkloadCause
	Location finding.Location
	Suspects []string // the servers whose goroutines and logs may say why they do not catch up or recover

	Summary artifact.Fate // lacks its steps and its values, see [Fate.Linked]
	Steps   []Step
	Trails  []Trail
	// Crashes has the times of the crashes that its steps speak of, so the summary must have their faults.
	Crashes []kernel.Time
}

// IsOverAt reports whether a time is after the last step of a fate.
func (f *Fate) IsOverAt(at artifact.Duration) bool {
	return len(f.Steps) > 0 && at > f.Steps[len(f.Steps)-1].Time
}

// AdminBeforeHarm returns the administrative operations that can have led to a fate. A refused one has had no effect.
func (f *Fate) AdminBeforeHarm() []Call {
	return slices.DeleteFunc(slices.Clone(f.Admin), func(c Call) bool {
		return c.Status == history.Fail || f.IsOverAt(artifact.Duration(c.Invoke.Time))
	})
}

// FateWith returns the first fate of the run that has a cause, or nil.
func (r *Result) FateWith(cause finding.WorkloadCause) *Fate {
	if i := slices.IndexFunc(r.Fates, func(f Fate) bool { return f.Cause.Is(cause) }); i >= 0 {
		return &r.Fates[i]
	}
	return nil
}

// FatesWith returns a fate of the run for each of some causes that it has.
func (r *Result) FatesWith(causes []finding.WorkloadCause) (fates []Fate) {
	for _, cause := range causes {
		if f := r.FateWith(cause); f != nil {
			fates = append(fates, *f)
		}
	}
	return fates
}

// SimplestFirst sorts the fates of a run, so that the first needs the least of that run. It breaks the check of the run's
// failure, and has the earliest wrong response.
func SimplestFirst(fates []Fate, f *kernel.Failure) []Fate {
	needs := func(fate Fate) time.Duration {
		switch {
		case fate.Check != f.Check:
			return math.MaxInt64
		case fate.Witness == nil || !fate.Witness.Done():
			return math.MaxInt64 - 1
		}
		return fate.Witness.Return.Time
	}
	return slices.SortedStableFunc(slices.Values(fates), func(a, b Fate) int { return cmp.Compare(needs(a), needs(b)) })
}

// OneForEachCause returns the fates that no earlier or more precise fate stands for.
func OneForEachCause(fates []Fate) (causes []Fate) {
	byPrecision := func(a, b Fate) int {
		return finding.Cause{Workload: a.Cause}.Compare(finding.Cause{Workload: b.Cause})
	}
	for _, f := range slices.SortedStableFunc(slices.Values(fates), byPrecision) {
		if !slices.ContainsFunc(causes, func(known Fate) bool { return known.Cause.Joins(f.Cause) }) {
			causes = append(causes, f)
		}
	}
	return causes
}
