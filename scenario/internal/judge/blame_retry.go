package judge

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// retry is the last try of a step, with the serial runs around that step.
type retry struct {
	*Op
	before, after Sequence
}

// blameLastTry words a state after the last try of a step. early is the state between the tries,
// and may be nil.
func (j *judge) blameLastTry(op, early, at *Op) *Failure {
	step, got := &j.Steps[op.Index], at.Reading
	r := retry{Op: op, before: j.runBefore(cmp.Or(op.FirstTry, op)).Sequence}
	r.after = r.before.Then(op.Move)
	switch {
	case op.Answer.OK() && j.refusesLastStep(r.after):
		return j.blame(op.Index, IsRefused, "has succeeded, although the service refuses it without faults")
	case early == nil && step.EndsAsListed(op.Answer):
		return j.notDurable(r.after, got, at.Waited, false)
	case early == nil:
		return notRecovered(op)
	case j.showsEffect(early.Reading, op.FirstTry):
		got, wrong := j.wrongIn(got, r.after)
		return j.blame(op.Index, IsSafeToRepeat, "has a second effect when it is repeated\nthe first try got %v%s%s",
			op.FirstTry.Answer, comparedWith("one step", wrong), excuse(got, wrong)).about(got, wrong)
	case op.Answer.OK():
		return j.wrongAfterRetry(r, early.Reading, got)
	case !j.fits(got, r.before, Thorough):
		got = j.clearest(got, r.before)
		return j.notAtomic(r, got, fmt.Sprint("\nthe last retry got ", op.Answer, excuse(got, j.diff(got, r.after))))
	}
	f := j.blame(op.Index, CanBeRepeated, "has failed without an effect, and fails again each time\n"+
		"it got %v\nafter %v without faults, it still gets %v", op.FirstTry.Answer, op.Waited, op.Answer)
	f.Outage = op.Answer.BlockedBy
	return f.headed("%s fails, and so does every retry", f.Subject)
}

func (j *judge) refusesLastStep(s Sequence) bool {
	last := j.reference(s, Quick).LastAnswer()
	return last != nil && !last.OK()
}

func (j *judge) wrongAfterRetry(r retry, early, got *Reading) *Failure {
	got, wrong := j.wrongIn(got, r.after)
	if j.find(early, r.before, r.after) == none {
		return j.notAtomic(r, early, "\nthe retry has succeeded, and then:"+list(wrong)+excuse(got, wrong)).about(got, wrong)
	}
	if f := j.lossOfEarlierStep(r, got); f != nil {
		return f
	}
	f := j.blame(r.Index, CanBeRepeated, "has failed, and its retry has succeeded with a wrong result\nit got %v%s%s%s",
		r.FirstTry.Answer, comparedWith("a step that has succeeded at once", wrong), gapAdvice(wrong), excuse(got, wrong))
	f.IsLost = j.fits(got, r.before, Quick)
	return f.about(got, wrong).leaving("and its retry leave")
}

// gapAdvice returns a line of advice if a retry has only got a higher number. It may be an ID that no reference has shown.
func gapAdvice(differences []state.Difference) string {
	if len(differences) != 1 || !differences[0].MayBeGap() {
		return ""
	}
	return fmt.Sprintf("\nif this number is an ID that may have gaps, Save it, or add s.Ignore(%q)", differences[0].Field)
}

// notAtomic words the state that a failed step has left. sequel says what has come of its retry.
func (j *judge) notAtomic(r retry, got *Reading, sequel string) *Failure {
	if f := j.lossOfEarlierStep(r, got); f != nil {
		return f
	}
	wrong := j.diff(got, r.after)
	details := comparedWith("a step that has happened", wrong) + comparedWith("a step that has not happened", j.diff(got, r.before))
	return j.blame(r.Index, IsWhole, "has failed half done, and a retry does not repair that\nit got %v%s%s",
		r.FirstTry.Answer, details, sequel).about(got, wrong).leaving("fails halfway and leaves")
}

// lossOfEarlierStep returns a failure if the wrong state is not the work of the step that has failed.
func (j *judge) lossOfEarlierStep(r retry, got *Reading) *Failure {
	wrong := j.diff(got, r.before)
	isOfEarlierStep := func(d state.Difference) bool {
		return !j.Steps[r.Index].Changes(d.Field) && j.lastToChange(d.Field, r.Index) != none
	}
	if len(wrong) > 0 && (j.lostStep(got, r.Index) != none || slices.ContainsFunc(wrong, isOfEarlierStep)) {
		return j.notDurable(r.before, got, r.Waited, false)
	}
	return nil
}
