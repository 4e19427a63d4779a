package engine

import (
	"slices"

	"github.com/hmdsefi/faultline/fault"
)

// faultsOfReads break a call, and leave the memory of the process as it is.
var faultsOfReads = []fault.Kind{
	fault.LoseAnswer, fault.CutRequest, fault.CutAnswer, fault.TryLater, fault.NoAnswer, fault.FileError, fault.HangUp,
}

// struckReads returns a trial for each read, because a cache can keep the result of a broken call.
func struckReads(m *model) (trials []*trial) {
	for i, read := range m.scenario.reads {
		t := trialOfReads(m, i, i, "a fault in "+read.nameWithReplica())
		t.sides = t.sides[:1]
		t.isCovered = !m.reads[i].makesCalls || len(m.rules.Only(faultsOfReads...)) == 0
		trials = append(trials, t)
	}
	return trials
}

// faultsInRead returns a run for each fault at each call that the servers make for a read.
func faultsInRead(r *runner, t *trial) []plannedRun {
	fits := func(at fault.Trial) bool { return slices.Contains(faultsOfReads, at.Fault.Kind) }
	return r.faultsOf(t, fits)
}
