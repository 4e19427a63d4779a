// Package judge decides whether a service has kept the promises of a scenario.
//
// A client sends requests, and records what it sees. Each judge is a pure function of such a record and a [Spec], which
// holds the results of runs without faults. A judge sends nothing and reads no clock.
package judge

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/artifact"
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
	Stale       []string             // the fields in a cache that is never cleared, which [Fresh] reports
	Accepted    []string             // the fields whose failures the user has accepted
}

// Step is what the judges know of a step.
type Step struct {
	Name         string
	Request      string // with its body
	IsIdempotent bool
	IsOnce       bool
	IsRefused    bool // in the listed order
	Saves        []Save
	Effects      []state.Field  // the fields that it changes
	Stages       []*state.State // that reads have shown during its background work
}

// Save says which part of a step's answer becomes a named value.
type Save struct{ Name, From string }

// EndsAsListed reports whether the step has got the answer that it should get in the listed order.
func (s *Step) EndsAsListed(got *Answer) bool {
	if s.IsRefused {
		return got.Problem == AnError || got.Status/100 == 4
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

	Notes    []string
	Warnings []string
	Used     []string // the keys of the references that the verdict relies on
	Compared int      // the total size of the states that were compared

	// Holds is the answer to a question such as [Fits].
	Holds bool
	// End is the sequence like which the run has ended.
	End Sequence
	// IsEndUnknown says that there is no such sequence, so nothing more can be checked.
	IsEndUnknown bool
	// RestsAfter is how long the state keeps changing after that sequence. It is 0 without a slow job or an expiry.
	RestsAfter time.Duration
	// IsAtWork says that a slow job has not ended yet.
	IsAtWork bool
	// CanContinue says that the remaining steps must succeed.
	CanContinue bool
}

// Passes reports whether the verdict is complete and has no failure.
func (v Verdict) Passes() bool { return v.Missing == nil && v.Failure == nil }

// judge builds one verdict. Like a [bufio.Scanner], it keeps its first error: a reference that is missing or has
// failed. Every state fits such a reference, so no caller has to check.
type judge struct {
	*Spec
	verdict Verdict
}

// decide returns the verdict of a rule.
func decide(s *Spec, rule func(*judge) *Failure) Verdict {
	j := &judge{Spec: s}
	if failure := rule(j); j.verdict.Passes() {
		j.verdict.Failure = failure
	}
	return j.verdict
}

// ask returns the verdict for a question.
func ask(s *Spec, question func(*judge) bool) Verdict {
	j := &judge{Spec: s}
	holds := question(j)
	j.verdict.Holds = holds
	return j.verdict
}

// reference returns how a sequence ends without faults. The result has no stages if that is not known.
func (j *judge) reference(of Sequence, depth Depth) *Reference {
	need := Need{of, depth}
	ref := j.References[need.Key()]
	switch {
	case !j.verdict.Passes():
	case ref == nil:
		j.verdict.Missing = &need
	case ref.Failure != nil:
		j.verdict.Failure = ref.Failure
	default:
		j.verdict.Used = append(j.verdict.Used, need.Key())
		return ref
	}
	return &Reference{}
}

func (j *judge) note(format string, args ...any) {
	j.verdict.Notes = append(j.verdict.Notes, fmt.Sprintf(format, args...))
}

func (j *judge) warn(format string, args ...any) {
	j.verdict.Warnings = append(j.verdict.Warnings, artifact.Visible(fmt.Sprintf(format, args...)))
}

// endLike records the sequence like which the run has ended.
func (j *judge) endLike(end Sequence) { j.verdict.End = end }

// expectLateChanges records whether a right state has yet to reach the last stage of its reference.
func (j *judge) expectLateChanges(got *Reading, end Sequence) {
	final := *got
	final.IsFinal = true
	ref := j.reference(end, Quick)
	j.verdict.RestsAfter = ref.RestsAfter
	j.verdict.IsAtWork = ref.HasSlowJob && !got.IsFinal && !j.fits(&final, end, Quick)
	if !ref.HasSlowJob {
		return
	}
	// A worker may run at each start. But a restart may also have lost a deadline.
	i := slices.IndexFunc(ref.stages, func(s stage) bool { return j.fitsStage(got, ref, s) })
	if i >= 0 && got.Age < ref.stages[i].usualAge/2 {
		j.warn("%v can change much earlier than without faults and restarts; that is right for a job, and wrong for a deadline",
			ref.stages[i].changed)
	}
}
