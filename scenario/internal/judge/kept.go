package judge

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// Kept judges whether each step of a sequence still has its effect, once.
func Kept(s *Spec, end Sequence, got Checkpoint) Verdict {
	return decide(s, func(j *judge) *Failure {
		if j.find(got.Reading, end) == none {
			return j.notKept(end, got)
		}
		j.noteLateRecovery("the state is right", got.Reading, got.Waited)
		j.endLike(end)
		j.expectLateChanges(got.Reading, end)
		j.verdict.CanContinue = !j.needsAllowedValue(got.Reading, end)
		return nil
	})
}

// noteLateRecovery says so if a service has needed long to recover, such as until the end of a lease.
func (j *judge) noteLateRecovery(what string, got *Reading, waited time.Duration) {
	if !got.HadFault {
		return
	}
	for _, limit := range []time.Duration{30 * time.Minute, 10 * time.Minute, 2 * time.Minute, 30 * time.Second} {
		if waited > limit*3/2 { // the pauses between two tries grow by half
			j.note("the service can recover late: after a fault, it takes more than %v until %s", limit, what)
			return
		}
	}
}

// notKept returns the failure for a state that is not the end of a sequence. It blames the step whose effect is wrong.
func (j *judge) notKept(end Sequence, at Checkpoint) *Failure {
	got := j.clearest(at.Reading, end)
	wrong := j.diff(got, end)
	details := comparedWith("a run without faults", wrong)
	if at.AfterRestart {
		details += "\nthe state was right until the servers were restarted with SIGTERM"
	}
	lost := j.lostStep(got, end.Extent())
	blamed, field := j.culprit(lost, wrong, end.Extent())
	if lost == none {
		details += excuse(got, wrong)
	}
	f := &Failure{}
	switch {
	case blamed != none:
		f = j.blame(blamed, IsKept, "has happened, but %v is wrong%s", field, details)
		f.Fields, f.IsLost = []state.Field{field}, lost != none
		f.IsPartlyLost = lost == none && j.isPartlyLost(got, blamed, wrong)
	case len(wrong) > 0 && wrong[0].IsOutage():
		f.Promise = Recovers
		f.Message = fmt.Sprintf("%s still fails %v after the faults%s", field.Read, at.Waited, details)
	default:
		f.Promise = OnlyStepsChange
		f.Message = fmt.Sprintf("%v has changed, although no step changes it%s\n"+
			"if a fault may change this field, add s.Ignore(%q)", field, details, field)
	}
	return f.about(got, wrong)
}

// culprit returns the step among the first n whose effect is wrong, or none, and the field that shows it.
func (j *judge) culprit(lost int, wrong []state.Difference, n int) (step int, field state.Field) {
	step = lost
	for _, d := range wrong {
		if step == none && !d.IsOutage() {
			step = j.lastToChange(d.Field, n)
		}
		if step != none && j.Steps[step].Changes(d.Field) {
			return step, d.Field
		}
	}
	if len(wrong) > 0 {
		field = wrong[0].Field
	}
	return step, field
}

// lastToChange returns the last of the first n steps that changes a field, or none.
func (j *judge) lastToChange(f state.Field, n int) int {
	for i, step := range slices.Backward(j.Steps[:n]) {
		if step.Changes(f) {
			return i
		}
	}
	return none
}

// lostStep returns a step among the first n, if the state is exactly the state before that step. Otherwise it returns none.
func (j *judge) lostStep(got *Reading, n int) int {
	for i := n - 1; i >= 0; i-- {
		isBefore := j.fits(got, FirstSteps(i), Quick) && !showsMore(got, j.reference(FirstSteps(i), Quick))
		if isBefore && !j.fits(got, FirstSteps(i+1), Quick) {
			return i
		}
	}
	return none
}

// isPartlyLost reports whether each wrong field is a list that lacks items, or is as it was before a step.
func (j *judge) isPartlyLost(got *Reading, step int, wrong []state.Difference) bool {
	changed := j.nearest(got, j.reference(FirstSteps(step), Quick))
	return !slices.ContainsFunc(wrong, func(d state.Difference) bool {
		changesIt := func(c state.Difference) bool {
			mayBeInNewItem := d.Field.InList() && c.Field.Read == d.Field.Read && c.HasExtraItems()
			return c.Field == d.Field || mayBeInNewItem
		}
		return !d.OnlyLacksItems() && slices.ContainsFunc(changed, changesIt)
	})
}

// showsMore reports whether a read has succeeded that a reference could not send, such as before signing in.
func showsMore(got *Reading, earlier *Reference) bool {
	for i, a := range got.State.Answers {
		if earlier.skips(i) && !a.Skipped && a.Problem == "" {
			return true
		}
	}
	return false
}
