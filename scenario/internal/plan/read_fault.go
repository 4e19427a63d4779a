package plan

import (
	"slices"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// faultsOfReads break a call, and leave the memory of the process as it is.
var faultsOfReads = []fault.Kind{
	fault.LoseAnswer, fault.CutRequest, fault.CutAnswer, fault.TryLater, fault.NoAnswer, fault.FileError, fault.HangUp,
}

// StruckReads returns a trial for each read, because a cache can keep the result of a broken call.
func StruckReads(m *model.Model) (trials []*trial.Trial) {
	for i, read := range m.Scenario.Reads {
		t := trial.OfReads(m, i, i, "a fault in "+read.NameWithReplica())
		t.Sides = t.Sides[:1]
		t.IsCovered = !m.Reads[i].MakesCalls || len(m.Rules.Only(faultsOfReads...)) == 0
		trials = append(trials, t)
	}
	return trials
}

// FaultsInRead returns a run for each fault at each call that the servers make for a read.
func (p *Planner) FaultsInRead(t *trial.Trial) []trial.Run {
	fits := func(at fault.Trial) bool { return slices.Contains(faultsOfReads, at.Fault.Kind) }
	return p.faultsOf(t, fits)
}
