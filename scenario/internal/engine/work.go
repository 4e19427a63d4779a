package engine

import (
	"time"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// comparisonWork is the typical CPU time of parsing and comparing, for each unit of a state's size.
const comparisonWork = 400 * time.Nanosecond

// raceSlowdown is how many times slower the race detector makes a program.
const raceSlowdown = 5

// addWork completes the work of the run that has just ended.
func (r *runner) addWork(c run.Config, x *run.Result) {
	if x.System == nil || r.player == nil {
		return
	}
	if system.HasRaceDetector {
		x.System.ProgramWork += (raceSlowdown - 1) * (x.Work() - r.player.System.Services.Work())
	}
	x.System.ProgramWork += time.Duration(r.player.System.ReadSize) * comparisonWork
	if r.variation != nil && r.variation.Number > 0 && !r.hasLearned { // a new seed draws new keys and salts
		x.System.ProgramWork += x.System.KeyWork
	}
	if extra := x.System.KeyWork - r.model.KeyWorkOfRun; extra > 0 {
		if a, ok := r.catalog.AttemptIn(c.Replay); ok && a.Load.Send != nil { // each copy of a sign-up draws a new salt
			x.System.ProgramWork += extra
		}
	}
}
