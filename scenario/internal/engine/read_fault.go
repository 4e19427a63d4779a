package engine

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// faultsOfReads break a call, and leave the memory of the process as it is.
var faultsOfReads = []fault.Kind{
	fault.LoseAnswer, fault.CutRequest, fault.CutAnswer, fault.TryLater, fault.NoAnswer, fault.FileError, fault.HangUp,
}

// struckReads returns a trial for each read, because a cache can keep the result of a broken call.
func struckReads(m *model) (trials []*trial) {
	for i, read := range m.scenario.reads {
		t := trialOfReads(m, i, i, "a fault in "+read.name)
		t.isCovered = !m.reads[i].makesCalls || len(m.rules.Only(faultsOfReads...)) == 0
		trials = append(trials, t)
	}
	return trials
}

// faultsInRead returns a run for each fault at each call that the servers make for a read.
func faultsInRead(r *runner, t *trial) []plannedRun {
	fits := func(at fault.Trial) bool { return slices.Contains(faultsOfReads, at.Fault.Kind) }
	return r.faultsOf(t, fits, func(c *client, beginSurvey func()) {
		beginSurvey()
		c.sendRead(c.session, t.reads[0])
	})
}

// faultsOf returns a run for each fitting fault at each call that a survey sees. send follows the steps before the trial.
// It begins the survey, which lasts until send returns.
func (r *runner) faultsOf(t *trial, fits func(fault.Trial) bool, send func(c *client, beginSurvey func())) (runs []plannedRun) {
	var survey *fault.Survey
	var ready time.Duration
	x := r.observe(variation{isRecorded: true, surveys: true}, func(c *client) {
		if c.sendAll(t.before) != nil {
			return
		}
		send(c, func() {
			inSimulator(func() {
				s := c.system
				survey, ready = s.Machines.Injector.Survey(s.Plan.Rules().ForPrograms(), s.Services.Reliable(), nil), s.Plan.Ready
			})
		})
		inSimulator(survey.End)
	})
	t.work[t.id()] += x.Work()
	if survey == nil {
		return nil
	}
	for _, at := range survey.Ranked() {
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

// sendStruckRead sends the read that a fault waits for, and has the state after it judged.
func sendStruckRead(c *checker, a attempt, ends []judge.Sequence) {
	if !c.reach(a.before) {
		return
	}
	read := a.reads[0]
	got := c.readingOfOne(read, c.sendRead(c.session, read))
	after, _ := awaitExpiry(c, a, ends)
	if apply(c, judge.Unharmed, after).Passes() {
		c.consult(func(s *judge.Spec) judge.Verdict { return judge.StruckRead(s, ends[0], read, got) })
	}
}
