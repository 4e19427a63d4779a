package world

import (
	"time"

	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// substitute returns the run that stands for a failed run with a [run.Pilot]. That is the simplest run that fails in the same way.
// A run with a pilot does not wait for a slow recovery. Its last substitute does, and may then pass.
func (r Recipe) substitute(piloted *Result, deadline time.Time) *Result {
	work, all := piloted.Work(), piloted.System.Pilot.Substitutes(&piloted.Result)
	for i, simpler := range all {
		r.Experiment = simpler
		x := r.executeReseeded(deadline)
		hangs, hasWaited := x.System == nil, piloted.HasGivenUp && i == len(all)-1 // nothing can run after a hang
		if hangs || hasWaited || failure.Same(x.Failure, piloted.Failure) {
			if x.WorkBefore += work; x.Replaced == nil {
				x.Replaced = simpler
			}
			return x
		}
		work += x.Work()
	}
	piloted.WorkBefore = work - piloted.Work()
	return piloted
}

// needsSubstitute reports whether a pilot has led a run to a failure that other runs can repeat.
func needsSubstitute(x *run.Result) bool { return x.IsRepeatable() && x.System.Pilot != nil }
