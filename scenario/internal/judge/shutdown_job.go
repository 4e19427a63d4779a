package judge

import "fmt"

// A shutdown may cut a job short. After the job's next run, the state must be as if the shutdown had come right before
// the job or right after it.

// stopsJob reports whether the operation is a signal that has raced with a job.
func (op *Op) stopsJob() bool { return op.Shutdown != nil && op.Shutdown.Job != nil }

// waysOfStoppedJob returns both orders of such a signal and its job.
func waysOfStoppedJob(run serialRun, signal *Op) []serialRun {
	restart := MoveOf(RoleRestart)
	return []serialRun{run.thenAs(signal, *signal.Shutdown.Job).thenAs(signal, restart), run.thenAs(signal, restart)}
}

func (j *judge) leftByStoppedJob(signal, at *Op) *Failure {
	orders := j.candidatesFor(at)
	wrong := j.diff(at.Reading, orders[0].Sequence)
	if ofSkipped := j.diff(at.Reading, orders[1].Sequence); len(ofSkipped) < len(wrong) {
		wrong = ofSkipped
	}
	name := signal.Shutdown.JobName
	message := fmt.Sprintf("%s leaves a wrong state at SIGTERM, and its next run does not repair that%s%s\n"+
		"finish the job before the exit, or let it stop only where its next run can go on",
		name, comparedWith("a restart before or after the job", wrong), excuse(at.Reading, wrong))
	f := &Failure{Promise: IsWhole, Subject: name, Job: name, Message: message}
	return f.about(at.Reading, wrong).leaving("stops at SIGTERM and leaves")
}
