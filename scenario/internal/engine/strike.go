package engine

import (
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// faultsOf returns a run for each fitting fault at each call that the servers make for a trial's actor.
func (r *runner) faultsOf(t *trial, fits func(fault.Trial) bool) (runs []plannedRun) {
	found, ready := r.surveyFaults(t, func(c *client, _ *fault.Survey) { c.perform(t.sides[0]) })
	for _, at := range found {
		if fits(at) {
			p := attempt{trial: t}.plan(at.IsLikely && at.Fault.When.Node != customerNode || at.Fault.Kind == fault.CutAnswer)
			p.suspect = at.Site
			p.schedule.Ready, p.schedule.Faults = ready, []fault.Fault{at.Fault}
			runs = append(runs, p)
		}
	}
	if len(runs) == 0 {
		return oneRun(r, t)
	}
	return likelyFirst(runs)
}

// surveyFaults returns the faults that the test allows at the calls during send, which follows the
// lead-in of a trial. It also returns when the system was ready.
func (r *runner) surveyFaults(t *trial, send func(*client, *fault.Survey)) (found []fault.Trial, ready time.Duration) {
	all := observeOnce(r, "faults of "+t.id(), t.work, func() faultPlaces { return r.findFaults(t, send) })
	return all.trials, all.ready
}

type faultPlaces struct {
	trials []fault.Trial
	ready  time.Duration
}

func (r *runner) findFaults(t *trial, send func(*client, *fault.Survey)) faultPlaces {
	var survey *fault.Survey
	var ready time.Duration
	r.observe(variation{isRecorded: true, surveys: true, isCold: t.isCold}, func(c *client) {
		if c.sendAll(t.before) != nil {
			return
		}
		c.leadIn(t)
		inSimulator(func() {
			s := c.system
			survey, ready = s.Machines.Injector.Survey(s.Plan.Rules().ForPrograms(), s.Services.Reliable(), nil), s.Plan.Ready
		})
		send(c, survey)
		inSimulator(survey.End)
	})
	if survey == nil {
		return faultPlaces{}
	}
	return faultPlaces{survey.Ranked(), ready}
}

// strike lets the read or the job act that a fault waits for. A job then gets its next run to make
// up for that.
func strike(p *player, a attempt) {
	op, began := &judge.Op{Move: a.moveOf(0), IsStruck: true}, p.system.now()
	got := p.perform(op.Actor)
	p.struck = op.Actor
	p.record.Add(op)
	if got != nil {
		op.Answer, op.Reading = &got.Answer, p.readingOfOne(op.Index, got)
		return
	}
	j := p.model.jobs[op.Index]
	op.Job = p.awaitEndOfJob(j)
	op.Job.HasOverrun = p.system.now()-began >= j.timer.Length
	if p.hasStopped = op.Job.IsUnfinished; !p.hasStopped && !p.repeatsFault {
		p.perform(op.Actor)
		p.record.Add(&judge.Op{Move: op.Move})
	}
}
