package plan

import (
	"slices"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// faultsOfJobs are the ways in which an HTTP call fails.
var faultsOfJobs = []fault.Kind{fault.LoseAnswer, fault.TryLater, fault.NoAnswer}

// StruckJobs returns a trial for each job that makes HTTP calls after the last step. The search of call sites covers the
// jobs that run early enough.
func StruckJobs(m *model.Model) (trials []*trial.Trial) {
	for n, j := range m.Jobs {
		if len(j.HTTPPeers) == 0 {
			continue
		}
		runsEarly := j.SetAt+j.Timer.Length < m.FaultPhase()+m.SlowJobTime()
		trials = append(trials, &trial.Trial{
			Name:      judge.AnyJob,
			Key:       kernel.KeyOf("a fault in " + j.Name),
			Before:    judge.FirstSteps(len(m.Steps)).Steps(),
			Sides:     []judge.Actor{judge.JobActor(n)},
			Wait:      judge.WaitFor(n, 0, client.LeastLead),
			IsCovered: runsEarly || len(m.Rules.Only(faultsOfJobs...)) == 0,
		})
	}
	return trials
}

// FaultsInJob returns a run for each fault at each HTTP call of a job.
func (p *Planner) FaultsInJob(t *trial.Trial) []trial.Run {
	peers := p.model.Jobs[t.Wait.Index].HTTPPeers
	fits := func(at fault.Trial) bool {
		return slices.Contains(faultsOfJobs, at.Fault.Kind) && slices.Contains(peers, at.Place.Peer)
	}
	return p.faultsOf(t, fits)
}
