package engine

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/simgo"
)

// idleService returns the trial that lets the jobs run after the last step.
func idleService(m *model) []*trial {
	const name = "the jobs after the last step"
	return []*trial{{name: name, key: kernel.KeyOf(name), before: judge.FirstSteps(len(m.steps)).Steps(), isCovered: !m.hasTimers}}
}

// idle waits until each timer has fired on data that is a day old, or a month old if that is cheap.
// A panic fails the run by itself.
func idle(p *player, _ attempt) {
	s := p.system
	time.Sleep(p.model.settle + moment/3) // No poller is at work at so odd a time.
	began, length, pending := s.now(), agingTime, s.timers()
	for _, t := range pending {
		if t.Left < agingTime {
			t.Left = agingTime + t.Length
		}
		length = max(length, t.Left+2*longestWait)
	}
	before := s.borrowedBefore(began)
	work := s.idleWork()
	isComplete := s.idleUntil(began+length+moment/3, work+p.model.affordable(workForIdling))
	if isComplete && (s.idleWork()-work)*(longAgingTime/length) < workForRace {
		s.idleUntil(began+longAgingTime+moment/3, work+p.model.affordable(workForIdling))
	}
	lasted := s.now() - began
	long := min(longestWait, lasted/2)
	for _, t := range slices.Concat(pending, s.firstTimers) { // A job can hang as soon as a step has given it work.
		if wait, isStuck := s.jobWaiting(t, long); wait.Summary != "" {
			job := &judge.JobRun{Name: nameOfJob(t), IsUnfinished: true, IsStuck: isStuck, Summary: wait.Summary, Cause: wait.Cause}
			p.record.Add(&judge.Op{Move: moveOf(judge.RoleJob), Job: job, IsProbe: true})
		}
	}
	after := s.borrowedBefore(s.now() - long)
	if !p.count(&judge.Load{Subject: judge.AnyJob, Samples: []judge.Held{before, after}, Left: after}) {
		return
	}
	p.look(p.read, nil).IsProbe = true
	for _, t := range pending {
		if t.Left > lasted {
			p.remark(judge.Warning, "%s never ran, because the service polls too often to wait for it", describeTimer(t))
		}
	}
	if lasted < longAgingTime {
		p.remark(judge.Note, "the jobs ran for only %v after the last step, because a month of its timers costs too much", lasted.Round(time.Minute))
	}
}

// jobWaiting says where the job of a timer has been waiting for some time.
func (s *system) jobWaiting(t simgo.PendingTimer, forAtLeast time.Duration) (wait simgo.RequestWait, isStuck bool) {
	s.inEvent(func(done func()) {
		wait, isStuck = s.Programs.Runtime.JobWaiting(t, kernel.Time(s.began), kernel.Time(s.now()-forAtLeast))
		done()
	})
	return s.withTaker(wait), isStuck
}
