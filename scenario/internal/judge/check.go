package judge

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// Check judges a history, as far as it goes.
func Check(s *Spec, h *History) Verdict {
	j := newJudge(s, h)
	for _, rule := range []func() *Failure{j.everythingEnds, j.resourcesComeBack, j.isLinearizable} {
		if f := rule(); f != nil {
			return j.conclude(j.unlessFileErrorExcuses(j.withHangUp(f)))
		}
	}
	return j.conclude(nil)
}

// Explains asks whether a serial run explains all states of a history. The client asks that while
// it waits for a state. depth limits the references for the last state.
func Explains(s *Spec, h *History, depth Depth) Verdict {
	j := newJudge(s, h)
	e := j.explain(len(h.Groups), depth)
	j.verdict.Holds, j.verdict.End = e.unexplained == nil, e.run.Sequence
	return j.verdict
}

// DiffersOnlyIn asks whether a serial run explains the last state, except for some fields.
func DiffersOnlyIn(s *Spec, h *History, fields []state.Field) Verdict {
	j := newJudge(s, h)
	last := h.Groups[len(h.Groups)-1][0]
	ops := h.leadingUpTo(last)
	if before := first(ops, (*Op).isProvisional); before != nil && ops.has(RoleJob) && !j.isRepaired(before, last) {
		last = before // The same fields are wrong there, and its references are known.
	}
	isOther := func(d state.Difference) bool { return !slices.ContainsFunc(fields, d.Field.Overlaps) }
	for _, run := range j.candidatesFor(last) {
		if !slices.ContainsFunc(j.diff(last.Reading, run.Sequence), isOther) {
			j.verdict.Holds, j.verdict.End = true, run.Sequence
			break
		}
	}
	return j.verdict
}

// isLinearizable is rule 1: some serial run explains all that the client has seen.
func (j *judge) isLinearizable() *Failure {
	for _, clause := range []func() *Failure{
		j.marksHold, j.rivalOutlivesHangUp, j.readsAreExplained, j.readsAreWhole, j.statesAreExplained,
		j.responsesAreExplained, j.restartKeepsGeneratedValues, j.restartKeepsWhatJobsRewrite, j.cachesAreFresh,
	} {
		if f := clause(); f != nil || j.verdict.IsEndUnknown || !j.verdict.Passes() {
			return f
		}
	}
	return nil
}

// statesAreExplained demands one serial run for all states.
func (j *judge) statesAreExplained() *Failure {
	e := j.explain(len(j.history.Groups), Thorough)
	for _, at := range e.checkpoints {
		j.remarkOnState(at)
	}
	switch {
	case e.unexplained == nil:
		j.concludeRun(e)
		return j.explainOtherView()
	case j.excusesState(e.unexplained):
		j.verdict.IsEndUnknown = true
		return nil
	}
	return j.blameOrderOrState(e.unexplained)
}

// explainOtherView judges the state of [Op.IsOtherView].
func (j *judge) explainOtherView() *Failure {
	view := first(opsOf(j.history.Groups), func(op *Op) bool { return op.IsOtherView })
	if view == nil || j.fitsCandidateFor(view.Reading, j.history.stateAfter(j.history.race()[0])) {
		return nil
	}
	return j.likeNeitherOrder(view.Reading)
}

// concludeRun tells the client what it can expect after the last state.
func (j *judge) concludeRun(e explanation) {
	j.verdict.End = e.run.Sequence
	if len(e.checkpoints) == 0 {
		return
	}
	last := e.checkpoints[len(e.checkpoints)-1]
	j.expectLateChanges(last.Reading, last.run.Sequence)
	j.verdict.CanContinue = e.run.IsListed() && !j.needsAllowedValue(last.Reading, last.run.Sequence) &&
		!j.mayHaveHappenedTwice(last)
}

// mayHaveHappenedTwice reports whether the client has retried a step that no read can see.
func (j *judge) mayHaveHappenedTwice(at checkpoint) bool {
	ops := j.history.leadingUpTo(at.Op)
	retry, before := first(ops, (*Op).isLastTry), first(ops, (*Op).isProvisional)
	if retry == nil || before == nil || !retry.Answer.OK() {
		return false
	}
	step := j.Steps[retry.Index]
	return !step.IsIdempotent && !step.Prepares && j.fits(before.Reading, at.run.Sequence, Quick)
}

// restartKeepsGeneratedValues compares the states around a restart with each other. A generated
// value such as a secret differs from run to run, so no reference can vouch for it.
func (j *judge) restartKeepsGeneratedValues() *Failure {
	var before *Op
	for _, op := range opsOf(j.history.Groups) {
		switch {
		case op.isCheckpoint():
			before = op
		case op.Role == RoleRestart && before != nil && j.history.stateAfter(op) != nil:
			return j.compareAroundRestart(before.Reading, j.history.stateAfter(op).Reading)
		}
	}
	return nil
}

func (j *judge) compareAroundRestart(before, after *Reading) *Failure {
	ref := j.reference(j.verdict.End, Quick)
	if len(j.Generated) == 0 || len(ref.stages) == 0 {
		return nil
	}
	times, values := j.maskFor(after, ref).Replaced(before.State, after.State)
	isVolatile := func(d state.Difference) bool { return !slices.Contains(j.Generated, d.Field) }
	for _, d := range slices.DeleteFunc(times, isVolatile) {
		j.tolerate(timeMovesAtRestart, d.Field)
	}
	if values = slices.DeleteFunc(values, isVolatile); len(values) == 0 {
		return nil
	}
	message := fmt.Sprintf("a restart replaces %v%s\n%s\nif each start may choose this value, add s.Ignore(%q)",
		values[0].Field, comparedWith("the same run before the restart", values), j.rightUntilRestart(), values[0].Field)
	return (&Failure{Promise: SurvivesRestart, Message: message}).about(after, values)
}
