package play

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// agingTime is how long the jobs run after the last step. A cleaner often keeps things for up to a day.
const agingTime = 25 * time.Hour

// longAgingTime reaches a monthly entry of a scheduler, whose timer shows only its next entry.
const longAgingTime = 32 * 24 * time.Hour

// Idle waits until each timer has fired on data that is a day old, or a month old if that is cheap.
// A panic fails the run by itself. A restart then shows what the later runs of the jobs have rewritten.
func Idle(p *Player, a trial.Attempt) {
	s := p.System
	time.Sleep(p.Model.Settle + system.Moment/3) // No poller is at work at so odd a time.
	began, length, pending := s.Now(), agingTime, s.Timers()
	for _, t := range pending {
		if t.Left < agingTime {
			t.Left = agingTime + t.Length
		}
		length = max(length, t.Left+2*system.LongestWait)
	}
	before := s.BorrowedBefore(began)
	work := s.IdleWork()
	isComplete := s.IdleUntil(began+length+system.Moment/3, work+p.Model.Affordable(model.WorkForIdling))
	if isComplete && (s.IdleWork()-work)*(longAgingTime/length) < model.WorkForRace {
		s.IdleUntil(began+longAgingTime+system.Moment/3, work+p.Model.Affordable(model.WorkForIdling))
	}
	lasted := s.Now() - began
	long := min(system.LongestWait, lasted/2)
	for _, t := range slices.Concat(pending, s.FirstTimers) { // A job can hang as soon as a step has given it work.
		if wait, isStuck := s.JobWaiting(t, long); wait.Summary != "" {
			job := &judge.JobRun{Name: model.NameOfJob(t), IsUnfinished: true, IsStuck: isStuck, Summary: wait.Summary, Cause: wait.Cause}
			p.record.Add(&judge.Op{Move: judge.MoveOf(judge.RoleJob), Job: job, IsProbe: true})
		}
	}
	after := s.BorrowedBefore(s.Now() - long)
	if !p.count(&judge.Load{Subject: judge.AnyJob, Samples: []judge.Held{before, after}, Left: after}) {
		return
	}
	state := p.look(p.Read, nil)
	state.IsProbe = true
	for _, t := range pending {
		if t.Left > lasted {
			p.Remark(judge.Warning, "%s never ran, because the service polls too often to wait for it", system.DescribeTimer(t))
		}
	}
	if lasted < longAgingTime {
		p.Remark(judge.Note, "the jobs ran for only %v after the last step, because a month of its timers costs too much", lasted.Round(time.Minute))
	}
	if p.Check() {
		p.restartAfter(&judge.Rewrite{Job: "many runs of the jobs", Steps: a.Sequence(), Before: state.Reading})
	}
}
