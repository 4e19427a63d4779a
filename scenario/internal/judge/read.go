package judge

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// Overlap says how a read has overlapped its rival. Its readings skip the other reads.
type Overlap struct {
	// Before has the same response as [Op.Reading], with the values that were saved before the race.
	Before *Reading
	// Again has the response to the same request, sent once more when the race was over.
	Again *Reading

	// IsOvertaken says that the rival may have made progress during the read.
	IsOvertaken bool
	// IsAfterAnswer says that the read has overlapped only the background work of its rival.
	IsAfterAnswer bool
}

// singleRead is a read that has raced or has met a fault, with the serial runs around it.
type singleRead struct {
	*Op
	step          *Op // its rival; nil unless that is a step
	before, after Sequence
}

// readsAreExplained demands that such a read shows the state before its rival or after it.
func (j *judge) readsAreExplained() *Failure {
	for _, g := range j.history.Groups {
		for _, op := range g.with(RoleRead) {
			r := singleRead{Op: op, before: j.runBefore(op).Sequence}
			r.after = r.before
			if steps := g.with(RoleStep); len(steps) > 0 {
				r.step, r.after = steps[0], r.before.Then(steps[0].Move)
				if f := j.explainOutcome(r.step); f != nil {
					return f
				}
			}
			if f := j.explainRead(r); f != nil {
				return f
			}
		}
	}
	return nil
}

func (j *judge) explainRead(r singleRead) *Failure {
	got := r.Answer
	switch {
	case r.IsStruck && !got.OK(), j.showsKnownState(r, Quick):
		return nil
	case got.Outcome == Broken, got.Outcome == TryLater: // The response shows no state.
		return j.failureOnlyInRace(r.Op)
	case j.showsKnownState(r, Thorough), j.excusesEmptyRead(r), got.OK() && j.excusesRead(r):
		return nil
	}
	return j.blameRead(r)
}

func (j *judge) showsKnownState(r singleRead, depth Depth) bool {
	shows := func(got *Reading, end Sequence) bool {
		return j.fits(got, end, depth) || j.showsWorkInProgress(got, end, depth)
	}
	if shows(r.Reading, r.after) {
		return true
	}
	if r.Overlap == nil {
		return false
	}
	ref := j.reference(r.after, depth)
	isLike := func(s *state.State) bool { return j.matches(r.Reading, ref, stage{state: s}) }
	// A step can outdate the read's own values, such as its token. So a response may be like the
	// response without a race. If it is wrong for good, the next state shows that.
	isRepeated := isLike(r.Overlap.Again.State)
	if r.step == nil {
		return isRepeated
	}
	return isRepeated && !r.Answer.IsServerFailure() || shows(r.Overlap.Before, r.before) ||
		slices.ContainsFunc(j.Steps[r.step.Index].Stages, isLike)
}

// showsWorkInProgress reports whether a reference has shown a state before its background work was
// done. A racing read does not wait for that work.
func (j *judge) showsWorkInProgress(got *Reading, end Sequence, depth Depth) bool {
	ref := j.reference(end, depth)
	return slices.ContainsFunc(ref.stages, func(s stage) bool { return s.isUnfinished && j.matches(got, ref, s) })
}

// differencesOf returns how a read differs from the states around its rival, which is a step.
func (j *judge) differencesOf(r singleRead) (sinceBefore, untilAfter []state.Difference) {
	return j.diff(r.Overlap.Before, r.before), j.diff(r.Reading, r.after)
}

func (j *judge) blameRead(r singleRead) *Failure {
	if name := j.history.Name; r.step == nil {
		wrong := j.diff(r.Reading, r.after)
		message := name + " disturb each other" + comparedWith("one read at a time", wrong)
		return (&Failure{Promise: AreIndependent, Subject: name, Message: message, IsRace: true}).about(r.Reading, wrong)
	}
	sinceBefore, untilAfter := j.differencesOf(r)
	details := comparedWith("the state before", sinceBefore) + comparedWith("the state after", untilAfter)
	if list(sinceBefore) == list(untilAfter) {
		details = comparedWith("both", untilAfter)
	}
	for _, d := range overlapping(untilAfter, sinceBefore) {
		_, _, isAmount := d.Numbers()
		if value, isScalar := d.Got(); isScalar && !isAmount && len(untilAfter) == 1 {
			details += fmt.Sprintf("\nif the step stores this value on purpose, add s.Allow(%q, %q)", d.Field.Name(), value)
		}
	}
	f := j.blame(r.step.Index, IsIsolated, "lets %s see neither the state before it nor the state after it%s",
		r.Answer.Request, details)
	f.headed("%s sees %s half done", shortRead(r.Answer.Request), f.Subject)
	return inRace(f).about(r.Reading, slices.Concat(overlapping(untilAfter, sinceBefore), untilAfter))
}
