// Package bridge lets our own modules take part in a call of faultline.Run, without a name in the public API.
package bridge

import (
	"testing"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/sweep"
	"github.com/hmdsefi/faultline/internal/runner/world"
)

// Scenario is a test that supplies its own workload and checks.
type Scenario interface {
	sweep.Scenario
	// Setup fills the world of one run. public is the *faultline.World that has those parts.
	Setup(public any, parts *world.World)
	// Wrap returns the executor of the test. It may make more runs than it is asked for.
	Wrap(run.Executor) run.Executor
}

// Run is faultline.Run for a scenario. options are faultline.Options. Package faultline sets it when it is initialized.
var Run func(t *testing.T, options any, s Scenario)

// Parts returns the parts of a *faultline.World. Package faultline sets it too.
var Parts func(public any) *world.World
