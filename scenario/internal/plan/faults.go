package plan

import (
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// faultsOf returns a run for each fitting fault at each call that the servers make for a trial's actor.
func (p *Planner) faultsOf(t *trial.Trial, fits func(fault.Trial) bool) (runs []trial.Run) {
	found, ready := p.surveyFaults(t, func(c *client.Client, _ *fault.Survey) { c.Perform(t.Sides[0]) })
	for _, at := range found {
		if fits(at) {
			planned := trial.Attempt{Trial: t}.Plan(at.IsLikely && at.Fault.When.Node != system.CustomerNode || at.Fault.Kind == fault.CutAnswer)
			planned.Suspect = at.Site
			planned.Schedule.Ready, planned.Schedule.Faults = ready, []fault.Fault{at.Fault}
			runs = append(runs, planned)
		}
	}
	if len(runs) == 0 {
		return trial.OneRun(t)
	}
	return likelyFirst(runs)
}

// surveyFaults returns the faults that the test allows at the calls during send, which follows the
// lead-in of a trial. It also returns when the system was ready.
func (p *Planner) surveyFaults(t *trial.Trial, send func(*client.Client, *fault.Survey)) (found []fault.Trial, ready time.Duration) {
	all := reference.ObserveOnce(p.references, "faults of "+t.ID(), t.Work, func() faultPlaces { return p.findFaults(t, send) })
	return all.trials, all.ready
}

type faultPlaces struct {
	trials []fault.Trial
	ready  time.Duration
}

func (p *Planner) findFaults(t *trial.Trial, send func(*client.Client, *fault.Survey)) faultPlaces {
	var survey *fault.Survey
	var ready time.Duration
	p.references.Observe(reference.Variation{IsRecorded: true, Surveys: true, IsCold: t.IsCold}, func(c *client.Client) {
		if c.SendAll(t.Before) != nil {
			return
		}
		trial.LeadIn(c, t)
		system.InSimulator(func() {
			s := c.System
			survey, ready = s.Machines.Injector.Survey(s.Plan.Rules().ForPrograms(), s.Services.Reliable(), nil), s.Plan.Ready
		})
		send(c, survey)
		system.InSimulator(survey.End)
	})
	if survey == nil {
		return faultPlaces{}
	}
	return faultPlaces{survey.Ranked(), ready}
}
