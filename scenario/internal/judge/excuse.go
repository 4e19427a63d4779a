package judge

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// This file has the conditions under which the tolerances of rule 1 apply.

// unlessFileErrorExcuses returns nil for a failure after a file error, unless something hangs.
func (j *judge) unlessFileErrorExcuses(f *Failure) *Failure {
	hangs := func(op *Op) bool {
		hasTimedOut := func(a *Answer) bool { return a != nil && a.Reason == TimedOut }
		return (op.IsLastTry || op.IsProbe) && hasTimedOut(op.Answer) ||
			op.Role == RoleState && !op.IsProvisional && slices.ContainsFunc(op.Reading.Answers, hasTimedOut)
	}
	if !j.history.HasFileError || f.Promise == EveryJobEnds || slices.ContainsFunc(opsOf(j.history.Groups), hangs) {
		return f
	}
	harm, _, _ := strings.Cut(cmp.Or(f.Headline, f.Message), "\n")
	j.tolerate(fileError, cmp.Or(f.Subject, cmp.Or(f.Fields...).Read), harm)
	j.verdict.IsEndUnknown = true
	return nil
}

// excusesState reports whether a correct service can show a state that no serial run explains.
func (j *judge) excusesState(at *Op) bool {
	ops := j.history.leadingUpTo(at)
	if job := first(ops.with(RoleJob), (*Op).isStruck); job != nil {
		return j.excusesStruckJob(job, at)
	}
	last := first(ops, (*Op).isLastTry)
	if last == nil {
		return false
	}
	step, before := &j.Steps[last.Index], j.runBefore(cmp.Or(last.FirstTry, last))
	hasNoEffect := func() bool { return !last.Answer.OK() && j.fits(at.Reading, before.Sequence, Thorough) }
	switch {
	case step.Prepares && (last.Answer.IsServed() || j.isUsualForRepeat(last.Answer)):
		j.tolerate(spoiledPreparation, step.Name)
	case hasNoEffect() && j.needsAllowedValue(at.Reading, before.Sequence):
		j.tolerate(needsFailedJob, step.Name)
	case (hasNoEffect() || step.IsRefused || last.FirstTry == nil) && j.hasMissedDeadline(before, last):
		j.tolerate(deadlineHasPassed, step.Name)
	default:
		return false
	}
	return true
}

// hasMissedDeadline reports whether a step ends differently when it comes late, and has not met an outage.
func (j *judge) hasMissedDeadline(before serialRun, op *Op) bool {
	run := before.then(op)
	return j.reference(run.Sequence, Thorough).failsIfLate &&
		(!op.Answer.IsServerFailure() || slices.ContainsFunc(j.answersIn(run, op, Thorough), op.Answer.EndsLike))
}

// excusesStruckJob allows any difference except for a repeated item, such as a second charge.
func (j *judge) excusesStruckJob(job, at *Op) bool {
	wrong := j.diff(at.Reading, j.runBefore(at).Sequence)
	if slices.ContainsFunc(wrong, state.Difference.IsRepeat) && !job.Job.HasOverrun {
		return false
	}
	for _, d := range wrong {
		j.tolerate(jobSkipsARun, d)
	}
	return true
}

// remarkOnState names the tolerances that an explained state has needed.
func (j *judge) remarkOnState(at checkpoint) {
	j.remarkOnEvents(at)
	j.remarkOnEarlyJob(at.Reading, j.reference(at.run.Sequence, Quick))
	if slices.ContainsFunc(at.run.Sequence, func(m Move) bool { return m.Role == RoleRestart && m.After > 0 }) {
		j.tolerate(cleansUpAtStart, j.Steps[max(at.run.Extent()-1, 0)].Name)
	}
	if at.depth == Thorough {
		j.noteExcuse(at.Reading, at.run.Sequence)
	}
	ops := j.history.leadingUpTo(at.Op)
	if before := first(ops, (*Op).isProvisional); before != nil {
		j.remarkOnRepair(before, at)
	}
	for _, step := range ops.with(RoleStep) {
		j.remarkOnStep(step, at)
	}
	if ops.has(RoleRead) {
		j.remarkOnExpiry(at)
	} else {
		j.remarkOnRecovery("the state is right", at.Reading, at.Waited)
	}
}

// remarkOnEarlyJob says so if a slow job has ended much too early.
func (j *judge) remarkOnEarlyJob(got *Reading, ref *Reference) {
	if !ref.HasSlowJob {
		return
	}
	// A worker may run at each start. But a restart may also have lost a deadline.
	i := slices.IndexFunc(ref.stages, func(s stage) bool { return j.fitsStage(got, ref, s) })
	if i >= 0 && got.Age < ref.stages[i].usualAge/2 {
		j.tolerate(changesEarly, ref.stages[i].changed)
	}
}

// remarkOnRepair says so if a state was wrong until a retry or a job has repaired it.
func (j *judge) remarkOnRepair(before *Op, at checkpoint) {
	if j.fitsCandidateFor(before.Reading, before) {
		return
	}
	ops := j.history.leadingUpTo(at.Op)
	if retry := first(ops, func(op *Op) bool { return op.FirstTry != nil }); retry != nil {
		j.tolerate(repairedByRetry, retry.Answer.Request)
	} else if ops.has(RoleJob) {
		j.tolerate(repairedByJob, j.history.Name)
	}
}

func (j *judge) remarkOnStep(op *Op, at checkpoint) {
	step := &j.Steps[op.Index]
	if op.Answer.OK() {
		j.remarkOnRecovery(step.Name+" succeeds", at.Reading, op.Waited)
		return
	}
	if !at.run.includes(op) || !op.IsStruck {
		return
	}
	for i, a := range at.Reading.State.Answers {
		if a.Skipped && a.Delivery == 0 && !j.reference(FirstSteps(op.Index+1), Quick).skips(i) {
			j.tolerate(lostResponse, a.Read, step.Name)
		}
	}
}

// remarkOnRecovery says so if a service has needed long to recover, such as until the end of a lease.
func (j *judge) remarkOnRecovery(what string, got *Reading, waited time.Duration) {
	for _, limit := range []time.Duration{30 * time.Minute, 10 * time.Minute, 2 * time.Minute, 30 * time.Second} {
		if got.HadFault && waited > limit*3/2 { // The pauses between two tries grow by half.
			j.tolerate(lateRecovery, limit, what)
			return
		}
	}
}

// remarkOnExpiry says so if a read has left a wrong state for a while.
func (j *judge) remarkOnExpiry(at checkpoint) {
	overdue, end := at.Reading.Overdue, at.run.Sequence
	if !at.HasOutwaited || at.Waited <= Covered && j.showsWorkInProgress(overdue, end, Thorough) {
		return
	}
	for _, d := range j.diff(overdue, end) {
		if d.IsOutage() {
			j.tolerate(circuitBreaker, d.Field.Read, j.history.Name)
		} else {
			j.tolerate(wrongUntilExpiry, d.Field, j.history.Name)
		}
	}
}

// excusesEmptyRead reports whether a read shows no data, just like its server error before its rival.
func (j *judge) excusesEmptyRead(r singleRead) bool {
	ends := j.reference(r.before, Quick).ends
	if r.step == nil || len(ends) == 0 {
		return false
	}
	before, got := ends[0].Answers[r.Index], r.Reading.State.Answers[r.Index]
	isOtherThanItems := func(d state.Difference) bool { return !d.OnlyLacksItems() }
	isEmptyList := r.Answer.OK() && hasNoValue(got.Value) && !slices.ContainsFunc(j.diff(r.Reading, r.after), isOtherThanItems)
	if before.IsOutage && (isEmptyList || r.Answer.Reason == NotFound) {
		j.tolerate(emptyCollection, r.Answer.Request, j.Steps[r.step.Index].Name)
		return true
	}
	return false
}

// hasNoValue reports whether a response has nothing but empty lists.
func hasNoValue(response any) bool {
	switch v := response.(type) {
	case []any:
		return len(v) == 0
	case map[string]any:
		return !slices.ContainsFunc(slices.Collect(maps.Values(v)), func(member any) bool { return !hasNoValue(member) })
	}
	return response == nil
}

// excusesRead reports whether a correct service can give a response that is like no serial state.
func (j *judge) excusesRead(r singleRead) bool {
	read := r.Answer.Request
	if wrong := j.diff(r.Reading, r.after); r.IsStruck && len(wrong) > 0 {
		j.tolerate(fallback, read, wrong[0])
	}
	if r.step == nil {
		return r.IsStruck
	}
	step := &j.Steps[r.step.Index]
	sinceBefore, untilAfter := j.differencesOf(r)
	likeNeither := overlapping(untilAfter, sinceBefore)
	// In a mix, one field is only as before the step, and another field is only as after it.
	isMix := len(likeNeither) < len(untilAfter) && len(overlapping(sinceBefore, untilAfter)) < len(sinceBefore)
	isUntouched := func(d state.Difference) bool { return !step.Changes(d.Field) }
	hasOneValue := func(d state.Difference) bool { // The items of a list share their fields.
		_, isScalar := d.Got()
		return isScalar && !d.Field.InList()
	}
	hasNewValue := slices.ContainsFunc(likeNeither, isUntouched) || slices.ContainsFunc(likeNeither, hasOneValue)
	isStage := func(d state.Difference) bool {
		return d.IsAllowedBy(j.Allowed) || d.IsNewValue(sinceBefore) && (step.Changes(d.Field) || d.WantsNothing())
	}
	switch stage := slices.IndexFunc(likeNeither, isStage); {
	case r.Overlap.IsAfterAnswer:
		j.tolerate(backgroundStage, read, step.Name)
	case r.Overlap.IsOvertaken && (isMix || !hasNewValue): // A field such as "has more" can follow from the mix.
		j.tolerate(readSkew, read, step.Name)
	case stage >= 0:
		value, _ := likeNeither[stage].Got()
		j.tolerate(stageOfStep, likeNeither[stage].Field, value, step.Name)
	case !slices.ContainsFunc(likeNeither, isUntouched) && isBeingRemoved(r, sinceBefore, likeNeither):
		j.tolerate(partlyRemoved, read, step.Name)
	default:
		return false
	}
	return true
}

// isBeingRemoved reports whether a response is like neither state only in items that are gone after the step.
func isBeingRemoved(r singleRead, sinceBefore, likeNeither []state.Difference) bool {
	if r.Overlap.Again.Answers[r.Index].Reason == NotFound {
		return true
	}
	stays := func(d state.Difference) bool { return !d.HasExtraItems() }
	hasGrown := slices.ContainsFunc(sinceBefore, state.Difference.HasExtraItems)
	return len(likeNeither) > 0 && !slices.ContainsFunc(likeNeither, stays) && !hasGrown
}
