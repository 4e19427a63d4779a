package variant

import (
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// Follow gives a run its fates, if it has broken a promise of a workload and has none yet. It repeats the run once.
// c is how the run was made.
func Follow(try Try, c run.Config, x *run.Result) {
	if len(x.Violations) == 0 || x.Fates != nil {
		return
	}
	c.Follow, c.Patience = x.Violations, x.Patience
	c.Level, c.Contents, c.Silent, c.Goroutines, c.Debugger = kernel.LevelHash, false, true, false, nil
	if x.Failure.Kind == kernel.KindPanic { // only a full trace has the damaged files
		c.Level = kernel.LevelFull
	}
	replay := try(c)
	if x.FollowWork = replay.Work(); replay.End.Hash == x.End.Hash {
		x.Fates = replay.Fates
	}
}
