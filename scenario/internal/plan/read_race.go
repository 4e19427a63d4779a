package plan

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/state"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// PairsOfReads returns a trial for each pair of reads. A read also pairs with itself. No read comes before them, so they
// meet empty caches. If the servers may restart, the reads are also the first requests after a start.
func PairsOfReads(m *model.Model) (trials []*trial.Trial) {
	for i, first := range m.Scenario.Reads {
		for j, second := range m.Scenario.Reads {
			if j < i || !m.Reads[i].IsServed || !m.Reads[j].IsServed {
				continue
			}
			name := first.Name + " and " + second.Name + " at once"
			if i == j {
				name = "two " + first.Name + " at once"
			}
			t := trial.OfReads(m, i, j, name)
			t.IsUnlikely = !system.HasRaceDetector
			trials = append(trials, t)
			if m.AfterRestart != nil {
				cold := *t
				cold.Key, cold.Restarts = kernel.KeyOf("reads after a start\n"+name), true
				cold.ExtraTime += m.AfterRestart.Stops + m.AfterRestart.Takes
				trials = append(trials, &cold)
			}
		}
	}
	return trials
}

// preferFirstUse moves the stalls to the front that the leading read passes only the first time. That code fills a cache
// or initializes something lazily, so it is where a read changes shared memory.
func (p *Planner) preferFirstUse(a trial.Attempt, runs []trial.Run) {
	if !slices.ContainsFunc(runs, func(planned trial.Run) bool { return planned.Stack != 0 }) {
		return
	}
	key := "second use of " + leadKey(p.model, a)
	secondTime := reference.ObserveOnce(p.references, key, a.Work, func() []uint64 { return p.surveySecondUse(a) })
	if secondTime == nil {
		return
	}
	for i := range runs {
		if planned := &runs[i]; planned.Stack != 0 && !slices.Contains(secondTime, planned.Stack) {
			planned.Rank, planned.IsLikely = rankOfFirstUse, true
		}
	}
}

// surveySecondUse returns the lines that a read passes when it is repeated, or nil if that run fails.
func (p *Planner) surveySecondUse(a trial.Attempt) []uint64 {
	var secondTime []uint64
	x := p.references.Observe(reference.Variation{Surveys: true}, func(c *client.Client) {
		read := func() {
			c.SendRead(c.Session, a.Sides[a.Leader].Index)
			time.Sleep(system.Moment)
		}
		c.SendAll(a.Before)
		trial.LeadIn(c, a.Trial)
		read()
		system.InSimulator(c.System.Programs.Runtime.BeginVisits)
		read()
		system.InSimulator(func() { secondTime = c.System.Programs.Runtime.VisitedStacks() })
	})
	if reference.DescribeFailure(x) != "" {
		return nil
	}
	return append([]uint64{}, secondTime...)
}

// ReadsBesideSteps returns a trial for each step and each read that can be sent before it.
func ReadsBesideSteps(m *model.Model) (trials []*trial.Trial) {
	for i, step := range m.Scenario.Steps {
		for n, read := range m.Scenario.Reads {
			if step.Prepares || step.Stream != nil || !m.Reads[n].IsServed && read.Replica == 0 || m.States[i].Answers[n].Skipped {
				continue
			}
			t := trial.OfStep(m, i, "beside "+read.NameWithReplica())
			t.Name, t.Sides = step.Name+" and "+read.Name+" at once", append(t.Sides, judge.ReadActor(n))
			t.IsUnlikely = !m.Spec.Steps[i].Changes(state.Field{Read: read.Name})
			t.ExtraTime = m.Reads[n].Took
			trials = append(trials, t)
		}
	}
	return trials
}
