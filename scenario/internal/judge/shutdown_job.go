package judge

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// A shutdown may cut a job short. After the job's next run, the state must be as if the shutdown had come right before
// the job or right after it.

// stopsJob reports whether the operation is a signal that has raced with a job.
func (op *Op) stopsJob() bool { return op.Shutdown != nil && op.Shutdown.Job != nil }

// waysOfStoppedJob returns both orders of such a signal and its job.
func waysOfStoppedJob(run serialRun, signal *Op) []serialRun {
	restart := MoveOf(RoleRestart)
	return []serialRun{run.thenAs(signal, *signal.Shutdown.Job).thenAs(signal, restart), run.thenAs(signal, restart)}
}

// wrongAfterStoppedJob returns the fields that are wrong although both orders agree on them. Other fields count the runs
// of the job, so a run that was cut short may leave them in between.
func (j *judge) wrongAfterStoppedJob(at *Op) (wrong, inBetween []state.Difference) {
	orders := j.candidatesFor(at)
	whole, skipped := j.reference(orders[0].Sequence, Thorough), j.reference(orders[1].Sequence, Thorough)
	if !j.verdict.Passes() {
		return nil, nil
	}
	ofRuns := fieldsOf(whole.agedMask().Diff(whole.ends[0], skipped.ends[0]))
	ofSkipped := j.nearest(at.Reading, skipped)
	for _, d := range j.nearest(at.Reading, whole) {
		if d.IsOutage() || !slices.ContainsFunc(ofRuns, d.Field.Overlaps) || isBeyondBoth(d, ofSkipped) {
			wrong = append(wrong, d)
		} else {
			inBetween = append(inBetween, d)
		}
	}
	return wrong, inBetween
}

// isBeyondBoth reports whether a number or the length of a list also differs from the other order, in the same direction.
func isBeyondBoth(d state.Difference, others []state.Difference) bool {
	return slices.ContainsFunc(others, func(other state.Difference) bool {
		return other.Field == d.Field && signOf(d)*signOf(other) > 0
	})
}

// signOf is 1 if a number is too high or a list is too long, -1 for the opposite, and otherwise 0.
func signOf(d state.Difference) int {
	if got, want, areNumbers := d.Numbers(); areNumbers {
		return cmp.Compare(got, want)
	}
	return cmp.Compare(d.Unmatched())
}

// excusesStoppedJob reports whether a state lies between both orders.
func (j *judge) excusesStoppedJob(at *Op) bool {
	wrong, inBetween := j.wrongAfterStoppedJob(at)
	for _, d := range inBetween {
		j.tolerate(jobSkipsARun, d)
	}
	return len(wrong) == 0
}

func (j *judge) leftByStoppedJob(signal, at *Op) *Failure {
	wrong, _ := j.wrongAfterStoppedJob(at)
	name := signal.Shutdown.JobName
	message := fmt.Sprintf("%s leaves a wrong state at SIGTERM, and its next run does not repair that%s%s\n"+
		"finish the job before the exit, or let it stop only where its next run can go on",
		name, comparedWith("a restart before or after the job", wrong), excuse(at.Reading, wrong))
	f := &Failure{Promise: IsWhole, Subject: name, Job: name, Message: message}
	return f.about(at.Reading, wrong).leaving("stops at SIGTERM and leaves")
}
