package play

import (
	"slices"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
	"github.com/hmdsefi/faultline/simgo"
)

// Strike lets the read or the job act that a fault waits for. A job then gets its next run to make
// up for that.
func Strike(p *Player, a trial.Attempt) {
	op, began := &judge.Op{Move: a.MoveOf(0), IsStruck: true}, p.System.Now()
	got := p.Perform(op.Actor)
	p.struck = op.Actor
	p.record.Add(op)
	if got != nil {
		got.Demand(p.Model.Reads[op.Index].Marks)
		op.Answer, op.Reading = &got.Answer, p.ReadingOfOne(op.Index, got)
		op.IsCut = p.System.HasFired(func(f fault.Fault, _ fault.Area) bool { return f.Kind == fault.CutAnswer })
		op.Control = p.Control
		return
	}
	j := p.Model.Jobs[op.Index]
	op.Job = p.awaitEndOfJob(j)
	op.Job.HasOverrun = p.System.Now()-began >= j.Timer.Length
	if p.hasStopped = op.Job.IsUnfinished; !p.hasStopped && !p.RepeatsFault {
		p.Perform(op.Actor)
		p.record.Add(&judge.Op{Move: op.Move})
	}
}

// recordControl ends a run in which a call of the struck read has failed outright.
func (p *Player) recordControl() {
	if !p.System.HasBrokenCall() {
		return
	}
	read := p.record.Groups[len(p.record.Groups)-1][0]
	p.System.WhileCallFails(true, func() {
		repeat := p.Perform(read.Actor)
		repeat.Demand(p.Model.Reads[read.Index].Marks)
		p.Control = &judge.Control{Reading: read.Reading, Repeat: &repeat.Answer}
	})
}

// awaitEndOfJob gives a job its own period for timeouts and retries, and at least an hour.
func (p *Player) awaitEndOfJob(j model.Job) *judge.JobRun {
	var isBack bool
	waited := p.System.Poll(p.LimitOf(max(j.Timer.Length, system.LongestWait)), func() bool {
		_, isBack = j.TimeLeft(p.System.Timers())
		return isBack
	})
	if isBack {
		return &judge.JobRun{Name: j.Name}
	}
	wait, _ := p.System.JobWaiting(j.Timer, waited/2)
	return &judge.JobRun{Name: j.Name, IsUnfinished: true, IsStuck: wait.Summary != "", Summary: wait.Summary, Cause: wait.Cause}
}

// awaitStruckJobs records the jobs that hang or stop after a failed call.
func (p *Player) awaitStruckJobs() {
	if !p.System.HasBrokenCall() || p.System.HasGoneDown() {
		return
	}
	for n, j := range p.Model.Jobs {
		isOwn := func(t simgo.PendingTimer) bool { return t.Line == j.Timer.Line }
		i := slices.IndexFunc(p.System.FirstTimers, isOwn)
		if i < 0 || p.struck == judge.JobActor(n) {
			continue
		}
		j.Timer = p.System.FirstTimers[i] // It knows the goroutine of this run.
		if ended := p.awaitEndOfJob(j); ended.IsUnfinished {
			p.record.Add(&judge.Op{Move: judge.Move{Actor: judge.JobActor(n)}, Job: ended, IsStruck: true, IsProbe: true})
			p.Check()
		}
	}
}
