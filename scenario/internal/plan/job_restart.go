package plan

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// RestartsAfterJobs returns a trial for each job, in the state that has the most data, and after the last step. A frequent
// job needs none, because it comes before the restart of every run.
func RestartsAfterJobs(m *model.Model) (trials []*trial.Trial) {
	for n, j := range m.Jobs {
		for i, steps := range slices.Compact([]int{stateWithMostData(m), len(m.Steps)}) {
			trials = append(trials, &trial.Trial{
				Name:       j.Name,
				Key:        kernel.KeyOf(fmt.Sprint("restart ", i, " after ", j.Name)),
				Before:     judge.FirstSteps(steps).Steps(),
				Sides:      []judge.Actor{judge.JobActor(n)},
				Wait:       judge.WaitFor(n, 0, client.LeastLead),
				IsUnlikely: !j.IsLikely,
				IsCovered:  m.AfterRestart == nil || j.Timer.Length <= m.Settle,
			})
		}
	}
	return trials
}

// stateWithMostData returns the number of steps after which the reads show the most.
func stateWithMostData(m *model.Model) int {
	var reads []int
	for i := range m.Reads {
		reads = append(reads, i)
	}
	return m.RichestState(reads...)
}
