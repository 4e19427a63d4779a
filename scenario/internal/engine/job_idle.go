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
	return []*trial{{name: name, key: kernel.KeyOf(name), before: judge.FirstSteps(len(m.steps)).Steps, isCovered: !m.hasTimers}}
}

// sendAndIdle waits until each timer has fired on data that is a day old. A panic fails the run by itself.
func sendAndIdle(c *checker, _ attempt, _ []judge.Sequence) {
	s := c.system
	atStart := s.timers() // a job can hang as soon as a step has given it something to do
	sendAndRest(c.client)
	began, length, pending := s.now(), agingTime, s.timers()
	for _, t := range pending {
		if t.Left < agingTime {
			t.Left = agingTime + t.Length
		}
		length = max(length, t.Left+2*longestWait)
	}
	r := &judge.Idling{HeldBefore: s.held()}
	r.IsCut = !s.idleUntil(began+length+moment/3, s.idleWork()+c.model.affordable(workForIdling))
	r.Lasted = s.now() - began
	r.HeldAfter = s.borrowedBefore(s.now() - min(longestWait, r.Lasted/2))
	for _, t := range pending {
		if t.Left > r.Lasted {
			r.LeftOut = append(r.LeftOut, describeTimer(t))
		}
	}
	for _, t := range slices.Concat(pending, atStart) {
		if wait, isStuck := s.jobWaiting(t, min(longestWait, r.Lasted/2)); wait.Summary != "" {
			r.Waits = append(r.Waits, judge.JobWait{Job: nameOfJob(t), Summary: wait.Summary, Cause: wait.Cause, IsStuck: isStuck})
		}
	}
	r.Reading = c.read()
	apply(c, judge.JobsEnd, r)
}

// jobWaiting says where the job of a timer has been waiting for some time.
func (s *system) jobWaiting(t simgo.PendingTimer, forAtLeast time.Duration) (wait simgo.RequestWait, isStuck bool) {
	s.inEvent(func(done func()) {
		wait, isStuck = s.Programs.Runtime.JobWaiting(t, kernel.Time(s.began), kernel.Time(s.now()-forAtLeast))
		done()
	})
	return s.withTaker(wait), isStuck
}
