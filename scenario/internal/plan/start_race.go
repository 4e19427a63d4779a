package plan

import (
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// The trials in this file start all replicas of a program at the same instant, from empty disks.
// The rest of the system has had time to come up by then.

// StartRaces returns a trial for each set of replicas. Without a startup phase, written checks
// would take the late start for an outage.
func StartRaces(m *model.Model) (trials []*trial.Trial) {
	if m.HasChecks && !m.Starts.HasPhase {
		return nil
	}
	for _, replicas := range m.Starts.Replicas {
		name := "the start of " + strings.Join(replicas, " and ")
		t := &trial.Trial{Name: name, Key: kernel.KeyOf("the start of " + replicas[0]), Replicas: replicas, IsCold: true}
		if !m.Starts.HasPhase {
			t.ExtraTime = 2 * m.ReplicasBegin()
		}
		trials = append(trials, t)
	}
	return trials
}

// RunsOfStartRace returns a run without a hold, and a run for each call that the first replica
// makes to another node. The other replicas overtake it there.
func (p *Planner) RunsOfStartRace(t *trial.Trial) []trial.Run {
	m := p.model
	var survey *fault.Survey
	var ends time.Duration
	arrange := func(s *system.System) {
		ends = trial.DelayReplicas(m, s, t.Replicas, nil)
		s.Sim.After(m.ReplicasBegin()-system.Moment, func() { survey = s.Machines.Injector.Survey(nil, nil, nil) })
		s.Sim.After(m.ReplicasBegin()+m.Starts.Length, func() { survey.End() })
	}
	v := reference.Variation{IsCold: true, IsRecorded: true, Surveys: true, Arrange: arrange}
	x := p.references.Observe(v, func(c *client.Client) { c.System.SleepUntil(ends) })
	t.Work[t.ID()] += x.Work()
	runs := []trial.Run{trial.Attempt{Trial: t, AtOnce: true}.Plan(true)}
	if survey == nil {
		return runs
	}
	for _, hold := range survey.Holds(trial.StartHold) {
		if hold.Place.Node != t.Replicas[0] || hold.Place.Peer == "" || hold.Place.Op == kernel.OpAnswer {
			continue
		}
		if m.Starts.HasPhase {
			hold.Fault = run.InStartUp(hold.Fault)
		}
		planned := trial.Attempt{Trial: t}.Plan(hold.IsLikely)
		planned.Rank, planned.Schedule.Faults = hold.Rank, []fault.Fault{hold.Fault}
		runs = append(runs, planned)
	}
	return runs
}
