package engine

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// faultsOfJobs are the ways in which an HTTP call fails.
var faultsOfJobs = []fault.Kind{fault.LoseAnswer, fault.TryLater, fault.NoAnswer}

// struckJobs returns a trial for each job that makes HTTP calls after the last step. The search of call sites covers the
// jobs that run early enough.
func struckJobs(m *model) (trials []*trial) {
	for n, j := range m.jobs {
		if len(j.httpPeers) == 0 {
			continue
		}
		runsEarly := j.setAt+j.timer.Length < m.faultPhase()+m.slowJobTime()
		trials = append(trials, &trial{
			name:      judge.AnyJob,
			key:       kernel.KeyOf("a fault in " + j.name),
			before:    judge.FirstSteps(len(m.steps)).Steps,
			firing:    judge.Firing{Job: n, Step: len(m.steps)},
			isCovered: runsEarly || len(m.rules.Only(faultsOfJobs...)) == 0,
		})
	}
	return trials
}

// faultsInJob returns a run for each fault at each HTTP call of a job.
func faultsInJob(r *runner, t *trial) []plannedRun {
	placeFiring(r, t)
	peers := r.model.jobs[t.firing.Job].httpPeers
	fits := func(at fault.Trial) bool {
		return slices.Contains(faultsOfJobs, at.Fault.Kind) && slices.Contains(peers, at.Place.Peer)
	}
	return r.faultsOf(t, fits, func(c *client, beginSurvey func()) {
		approachFiring(c, t.firing)
		beginSurvey()
		letJobRun(c, t.firing, c.system.now())
	})
}

// sendBeforeStruckJob lets the job run that a fault waits for, and has the state after the job's next run judged.
func sendBeforeStruckJob(c *checker, a attempt, ends []judge.Sequence) {
	if !c.reach(a.before) {
		return
	}
	approachFiring(c.client, a.firing)
	j, began := c.model.jobs[a.firing.Job], c.system.now()
	letJobRun(c.client, a.firing, began)
	r := &judge.StruckJob{End: ends[0], Wait: awaitEndOfJob(c, j)}
	if r.Wait == nil {
		r.HasOverrun = c.system.now()-began >= j.timer.Length
		letJobRunAgain(c.client, a.firing)
		time.Sleep(c.model.settle)
		r.Reading = c.read()
	}
	apply(c, judge.JobRecovers, r)
}

// awaitEndOfJob gives a job its own period for timeouts and retries, and at least an hour. It returns nil if the job comes
// back to its timer.
func awaitEndOfJob(c *checker, j job) *judge.JobWait {
	var isBack bool
	waited := c.system.poll(c.limitOf(max(j.timer.Length, longestWait)), func() bool {
		_, isBack = j.timeLeft(c.system.timers())
		return isBack
	})
	if isBack {
		return nil
	}
	wait, _ := c.system.jobWaiting(j.timer, waited/2)
	return &judge.JobWait{Job: j.name, Summary: wait.Summary, Cause: wait.Cause, IsStuck: wait.Summary != ""}
}
