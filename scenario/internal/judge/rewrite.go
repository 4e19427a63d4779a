package judge

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// Rewrite has the states around a restart that follows a job. A job such as a snapshot or a compaction rewrites the stored
// data, and only a start shows what it has dropped.
type Rewrite struct {
	Job           string
	Steps         Sequence // have come before the job
	Before, After *Reading
	// First is the first reading after the restart, if the client has gone on waiting for a right state. It may be nil.
	First *Reading
	// Control is a restart at the same age, before which no job has run. If that restart loses the data too, a start cleans
	// up what is old.
	Control Move
}

// restartKeepsWhatJobsRewrite demands that a field survives the restart if the job has not visibly changed it, and if it
// survives the control.
func (j *judge) restartKeepsWhatJobsRewrite() *Failure {
	op := first(opsOf(j.history.Groups), func(op *Op) bool { return op.Rewrite != nil })
	if op == nil {
		return nil
	}
	r := op.Rewrite
	lost := j.lostAfterJob(r)
	if len(lost) == 0 {
		return nil
	}
	message := fmt.Sprintf("a restart after %s changes the state%s\n"+
		"the data survives a restart at the same age if the job has not run, so this is no cleanup",
		r.Job, comparedWith("the same run before the restart", lost))
	f := (&Failure{Promise: SurvivesRestart, Subject: r.Job, Job: r.Job, Message: message}).about(r.After, lost)
	return f.headed("a restart after %s leaves %s", r.Job, f.wrongState())
}

// SurvivesRewrite asks whether the restart after a job has kept the data. The client asks that while it waits for a state.
func SurvivesRewrite(s *Spec, r *Rewrite) Verdict {
	j := newJudge(s, nil)
	holds := len(j.lostAfterJob(r)) == 0
	j.verdict.Holds = holds && j.verdict.Passes()
	return j.verdict
}

func (j *judge) lostAfterJob(r *Rewrite) []state.Difference {
	usual := j.reference(r.Steps, Quick)
	if !j.verdict.Passes() {
		return nil
	}
	lost := j.keptIn(usual, r.Before, j.maskFor(r.After, usual).Diff(r.After.State, r.Before.State))
	if r.First != nil { // Other data may have expired during the wait.
		lost = overlapping(lost, j.maskFor(r.First, usual).Diff(r.First.State, r.Before.State))
	}
	for _, depth := range []Depth{Quick, Thorough} {
		if len(lost) == 0 {
			break
		}
		control := j.reference(r.Steps.Then(r.Control), depth)
		if !j.verdict.Passes() {
			return nil
		}
		lost = j.keptIn(control, r.Before, overlapping(lost, j.maskFor(r.After, control).Diff(r.After.State, r.Before.State)))
	}
	return lost
}

// keptIn returns the differences in the fields that a reading has as each run of a reference has them.
func (j *judge) keptIn(ref *Reference, got *Reading, differences []state.Difference) []state.Difference {
	for _, end := range ref.ends {
		agrees := agreement(j.maskFor(got, ref), got.State, end)
		differences = slices.DeleteFunc(differences, func(d state.Difference) bool { return !agrees(d.Field) })
	}
	return differences
}
