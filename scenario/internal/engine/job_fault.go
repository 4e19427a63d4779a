package engine

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/simgo"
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
			before:    judge.FirstSteps(len(m.steps)).Steps(),
			sides:     []judge.Actor{aJob(n)},
			wait:      waitFor(n, 0, leastLead),
			isCovered: runsEarly || len(m.rules.Only(faultsOfJobs...)) == 0,
		})
	}
	return trials
}

// faultsInJob returns a run for each fault at each HTTP call of a job.
func faultsInJob(r *runner, t *trial) []plannedRun {
	peers := r.model.jobs[t.wait.Index].httpPeers
	fits := func(at fault.Trial) bool {
		return slices.Contains(faultsOfJobs, at.Fault.Kind) && slices.Contains(peers, at.Place.Peer)
	}
	return r.faultsOf(t, fits)
}

// awaitEndOfJob gives a job its own period for timeouts and retries, and at least an hour.
func (p *player) awaitEndOfJob(j job) *judge.JobRun {
	var isBack bool
	waited := p.system.poll(p.limitOf(max(j.timer.Length, longestWait)), func() bool {
		_, isBack = j.timeLeft(p.system.timers())
		return isBack
	})
	if isBack {
		return &judge.JobRun{Name: j.name}
	}
	wait, _ := p.system.jobWaiting(j.timer, waited/2)
	return &judge.JobRun{Name: j.name, IsUnfinished: true, IsStuck: wait.Summary != "", Summary: wait.Summary, Cause: wait.Cause}
}

// timeForJobs returns how long it takes until each job has run once more. It leaves out the jobs
// that run all the time, and the jobs that are too expensive or too late to wait for.
func (m *model) timeForJobs(timers []simgo.PendingTimer, most time.Duration) (longest time.Duration) {
	for _, j := range m.jobs {
		if left, isPending := j.timeLeft(timers); isPending && j.isCheap && j.timer.Length > m.settle && left < most {
			longest = max(longest, left+m.settle)
		}
	}
	return longest
}

// awaitStruckJobs records the jobs that hang or stop after a failed call.
func (p *player) awaitStruckJobs() {
	if !p.system.hasBrokenCall() || p.system.hasGoneDown() {
		return
	}
	for n, j := range p.model.jobs {
		isOwn := func(t simgo.PendingTimer) bool { return t.Line == j.timer.Line }
		i := slices.IndexFunc(p.system.firstTimers, isOwn)
		if i < 0 || p.struck == aJob(n) {
			continue
		}
		j.timer = p.system.firstTimers[i] // It knows the goroutine of this run.
		if ended := p.awaitEndOfJob(j); ended.IsUnfinished {
			p.record.Add(&judge.Op{Move: judge.Move{Actor: aJob(n)}, Job: ended, IsStruck: true, IsProbe: true})
			p.check()
		}
	}
}
