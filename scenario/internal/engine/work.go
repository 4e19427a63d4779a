package engine

import (
	"time"

	"github.com/hmdsefi/faultline/internal/runner/run"
)

// sharedWork is the work of some reference runs, see run.References.SharedWork.
type sharedWork map[string]time.Duration

// modelWork names the work of the runs that learn the model.
const modelWork = "model"

// comparisonWork is the typical CPU time of parsing and comparing, for each unit of a state's size.
const comparisonWork = 400 * time.Nanosecond

// A service computes more between two events than the runtime estimates. Routers, validators and ORMs add to that, and
// they also make a start slow. So the work of the start gives the weight of all other work.
const (
	leastWeight = 2                // services on net/http alone take 2 to 3 times the estimate
	mostWeight  = 4                // services on gin, chi, gorm and pop take 3 to 7 times
	plainStart  = time.Millisecond // each such work of the start adds 1
	raceWeight  = 5                // how much slower the race detector makes a program
)

// weight returns how many times its estimate the Go code of the system takes. Call it when the system has started.
func (s *system) weight() int {
	weight := min(leastWeight+int(s.Programs.Runtime.Work()/plainStart), mostWeight)
	if hasRaceDetector {
		return raceWeight * weight
	}
	return weight
}

// addWork completes the work of the run that has just ended.
func (r *runner) addWork(c run.Config, x *run.Result) {
	if x.System == nil || r.player == nil {
		return
	}
	inGo := x.Work() - r.player.system.Services.Work()
	x.System.ProgramWork += time.Duration(max(r.model.weight-1, 0)) * inGo
	x.System.ProgramWork += time.Duration(r.player.system.readSize) * comparisonWork
	if r.variation != nil && r.variation.number > 0 && !r.hasLearned { // a new seed draws new keys and salts
		x.System.ProgramWork += x.System.KeyWork
	}
	if extra := x.System.KeyWork - r.model.keyWorkOfRun; extra > 0 {
		if a, ok := r.model.attemptIn(c.Replay); ok && a.load.send != nil { // each copy of a sign-up draws a new salt
			x.System.ProgramWork += extra
		}
	}
}
