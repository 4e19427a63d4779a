// Package judge decides whether a run of a scenario is right.
//
// The client records all operations of a run in a [History]. [Check] judges it by three rules:
//
//  1. Some serial run explains all that the client has seen (check.go and linearize.go).
//  2. Everything ends, and the service recovers without help (liveness.go).
//  3. What a request has taken comes back (resources.go).
//
// Rule 1 is linearizability with the service as its own model, as in Line-Up (Burckhardt, Dern,
// Musuvathi and Tan, PLDI 2010). A [Reference] holds the results of one serial run, and the [Spec]
// holds the references that are known. If Check needs another reference, its verdict names it.
//
// Correct services deviate from the rules in known ways, and tolerance.go lists them all. An upgrade
// has two models, the old release and a fresh install, so [Upgraded] compares it with both.
//
// The package is pure: it sends nothing and reads no clock.
package judge

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// Spec says how a service behaves without faults, and which deviations the test allows.
type Spec struct {
	Steps      []Step
	References map[string]*Reference // by [Need.Key]

	AtLeastOnce []string             // the reads that may repeat an item after an interruption
	Allowed     []state.AllowedValue // after a fault
	Ignored     []string             // the names of fields
	Aging       []state.Change       // examples of what keeps changing by itself, such as "5 minutes ago"
	Stale       []string             // the fields in a cache that is never cleared, which a run with early reads reports
	Accepted    []string             // the fields whose failures the user has accepted

	// Generated has the fields that steps fill with values that differ between runs, and that then stay as they are.
	Generated []state.Field
	// Local has the fields that each replica keeps for itself, such as a count of requests.
	Local []state.Field
	// Dated has the fields that vary only with the date. They are compared within SameDay.
	Dated   []state.Field
	SameDay Period

	// These fields are about the current run.
	RestartsInTurn bool          // a restart takes one replica at a time
	Lateness       time.Duration // see [Need.Lateness]
}

// Period is a span of wall-clock time.
type Period struct{ From, To time.Time }

// covers reports whether the run of a reading has been within the period so far.
func (p Period) covers(got *Reading) bool {
	return !got.ClocksMoved && !got.State.Began.Before(p.From) && got.State.At.Before(p.To)
}

// Step is what the judges know of a step.
type Step struct {
	Name         string
	Request      string // with its body
	IsIdempotent bool
	IsOnce       bool
	IsRefused    bool // in the listed order
	Prepares     bool
	Subscribes   bool // it opens a stream
	HasReplicas  bool // the sides of a race send it to different servers
	Supplies     bool // its response has saved values or cookies
	Saves        []Save
	Effects      []state.Field  // the fields that it changes
	Stages       []*state.State // that reads have shown during its background work
}

// Save says which part of a step's answer becomes a named value.
type Save struct{ Name, From string }

// EndsAsListed reports whether the step has got the answer that it should get in the listed order.
func (s *Step) EndsAsListed(got *Answer) bool {
	if s.IsRefused {
		return got.Problem == AnError || got.IsDeclined()
	}
	return got.OK()
}

// Changes reports whether the step changes a field, or a part of it.
func (s *Step) Changes(f state.Field) bool { return slices.ContainsFunc(s.Effects, f.Overlaps) }

// Verdict is the result of a judge.
type Verdict struct {
	// Missing names a reference that the spec lacks. The other fields then mean nothing.
	Missing *Need
	// Failure is nil if the record keeps all promises.
	Failure *Failure

	Remarks []Remark
	Used    []string // the keys of the references that the verdict relies on

	// Holds is the answer to a question such as [Explains].
	Holds bool
	// End is the sequence like which the run has ended.
	End Sequence
	// IsEndUnknown says that there is no such sequence, so no further state can be checked.
	IsEndUnknown bool
	// RestsAfter is how long the state keeps changing after that sequence. It is 0 without a slow job or an expiry.
	RestsAfter time.Duration
	// IsAtWork says that a slow job has not ended yet.
	IsAtWork bool
	// CanContinue says that the remaining steps must succeed.
	CanContinue bool
	// NeedsControl says that the verdict on a struck read needs a run with [Op.Control].
	NeedsControl bool
}

// Passes reports whether the verdict is complete and has no failure.
func (v Verdict) Passes() bool { return v.Missing == nil && v.Failure == nil }

// judge builds one verdict. Like a [bufio.Scanner], it keeps its first error: a reference that is missing or has
// failed. Every state fits such a reference, so no caller has to check.
type judge struct {
	*Spec
	history *History
	verdict Verdict

	// allowsAnyOrder lets the steps of a race come in an order that real time rules out. It only serves to word a failure.
	allowsAnyOrder bool
}

// newJudge returns the judge of a history, which may be nil.
func newJudge(s *Spec, h *History) *judge {
	if h == nil {
		h = &History{}
	}
	if h.fits == nil {
		h.fits = map[comparison]bool{}
	}
	return &judge{Spec: s, history: h}
}

// conclude returns the verdict. failure may be nil.
func (j *judge) conclude(failure *Failure) Verdict {
	if j.verdict.Passes() {
		j.verdict.Failure = failure
	}
	return j.verdict
}

// decide returns the verdict of a rule that needs no history.
func decide(s *Spec, rule func(*judge) *Failure) Verdict {
	j := newJudge(s, nil)
	return j.conclude(rule(j))
}

// reference returns how a sequence ends without faults. The result has no stages if that is not known.
func (j *judge) reference(of Sequence, depth Depth) *Reference {
	need := Need{Sequence: j.Simplest(of), Depth: depth}
	if depth == Thorough {
		need.Lateness = j.Lateness
	}
	key := need.Key()
	ref := j.References[key]
	switch {
	case !j.verdict.Passes():
	case ref == nil:
		j.verdict.Missing = &need
	case ref.Failure != nil:
		j.verdict.Failure = ref.Failure
	default:
		if !slices.Contains(j.verdict.Used, key) {
			j.verdict.Used = append(j.verdict.Used, key)
		}
		return ref
	}
	return &Reference{}
}

// expectLateChanges records whether a right state has yet to reach the last stage of its reference.
func (j *judge) expectLateChanges(got *Reading, end Sequence) {
	final := *got
	final.IsFinal = true
	ref := j.reference(end, Quick)
	j.verdict.RestsAfter = ref.RestsAfter
	j.verdict.IsAtWork = ref.HasSlowJob && !got.IsFinal && !j.fits(&final, end, Quick)
}
