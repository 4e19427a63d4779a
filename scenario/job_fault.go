package scenario

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// faultsOfJobs are the ways in which an HTTP call fails.
var faultsOfJobs = []fault.Kind{fault.LoseAnswer, fault.TryLater, fault.NoAnswer}

// struckJobs returns a trial for each job that makes HTTP calls after the last step. The search of call sites covers the
// jobs that run early enough.
func struckJobs(m *model) (trials []*trial) {
	last := len(m.steps) - 1
	for n, j := range m.jobs {
		if len(j.httpPeers) == 0 {
			continue
		}
		t := trialOfStep(m, last, "a fault in "+j.name)
		t.name, t.firing = j.name, judge.Firing{Job: n, Step: last}
		t.isCovered = j.setAt+j.timer.Length < m.faultPhase()+m.slowJobTime() || len(m.rules.Only(faultsOfJobs...)) == 0
		trials = append(trials, t)
	}
	return trials
}

// faultsInJob returns a run for each fault at each HTTP call of a job.
func faultsInJob(r *runner, t *trial) []plannedRun {
	placeFiring(r, t)
	fits := func(at fault.Trial) bool {
		return slices.Contains(faultsOfJobs, at.Fault.Kind) && slices.Contains(r.model.jobs[t.firing.Job].httpPeers, at.Place.Peer)
	}
	return r.faultsOf(t, fits, func(c *client, beginSurvey func()) { sendBeforeFiring(c, t.firing, beginSurvey) })
}

// sendBeforeFiring sends a step just before a job is due, and lets the job run. It calls between after the step's answer.
func sendBeforeFiring(c *client, f judge.Firing, between func()) {
	approachFiring(c, f)
	began := c.system.now()
	c.send(f.Step)
	between()
	c.pauseAfter(f.Step)
	letJobRun(c, f, began)
}

// sendBeforeStruckJob lets the job run that a fault waits for, and has the state after the job's next run judged.
func sendBeforeStruckJob(c *checker, a attempt, ends []judge.Sequence) {
	if !c.reach(a.before) {
		return
	}
	sendBeforeFiring(c.client, a.firing, func() {})
	j := c.model.jobs[a.firing.Job]
	r := &judge.StruckJob{Job: j.name, End: ends[0], Wait: awaitEndOfJob(c, j)}
	if r.Wait == nil {
		letJobRunAgain(c.client, a.firing)
		time.Sleep(c.model.settle)
		r.Reading = c.read()
	}
	apply(c, judge.JobRecovers, r)
}

// awaitEndOfJob gives a job the time for its timeouts and retries. It returns nil unless the job waits throughout.
func awaitEndOfJob(c *checker, j job) *judge.JobWait {
	var isBack bool
	waited := c.system.poll(c.limitOf(c.model.leaseTime()), func() bool {
		_, isBack = j.timeLeft(c.system.timers())
		return isBack
	})
	if isBack {
		return nil
	}
	wait, _ := c.system.jobWaiting(j.timer, waited/2)
	if wait.Summary == "" {
		return nil
	}
	return &judge.JobWait{Job: j.name, Summary: wait.Summary, Cause: wait.Cause}
}
