package scenario

import (
	"time"

	"github.com/hmdsefi/faultline/internal/runner/run"
)

// sharedWork is the work of some reference runs, see run.Scenario.SharedWork.
type sharedWork map[string]time.Duration

// modelWork names the work of the runs that learn the model.
const modelWork = "model"

// comparisonWork is the typical CPU time of a comparison, for each unit of a state's size.
const comparisonWork = 400 * time.Nanosecond

// The runtime's estimate fits a program that uses only the standard library. Routers, validators and ORMs compute far
// more between two events, and they also make a start slow. So the work of the start gives the weight of all other work.
const (
	plainStart = time.Millisecond // the work of starting a program with the weight 1
	mostWeight = 4                // services on gin, chi, gorm and pop take 3 to 7 times the estimate
	raceWeight = 5                // how much slower the race detector makes a program
)

// weight returns how many times its estimate the Go code of the system takes. Call it when the system has started.
func (s *system) weight() int {
	weight := min(1+int(s.Programs.Runtime.Work()/plainStart), mostWeight)
	if hasRaceDetector {
		return raceWeight * weight
	}
	return weight
}

// addWork completes the work of the run that has just ended.
func (r *runner) addWork(x *run.Result) {
	if x.System == nil || r.checker == nil {
		return
	}
	inGo := x.Work() - r.checker.system.Services.Work()
	x.System.ProgramWork += time.Duration(max(r.model.weight-1, 0)) * inGo
	x.System.ProgramWork += time.Duration(r.checker.compared) * comparisonWork
	switch {
	case r.variation == nil && x.Failure != nil:
		// A replay looks for its cause. The charge is flat, because the number of replays depends on earlier findings.
		x.System.ProgramWork += x.Work()
	case r.variation != nil && r.variation.number > 0 && !r.hasLearned: // a new seed draws new keys and salts
		x.System.ProgramWork += x.System.KeyWork
	}
}
