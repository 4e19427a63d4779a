package faultline

import (
	"testing"

	"github.com/hmdsefi/faultline/internal/runner/bridge"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/sweep"
	"github.com/hmdsefi/faultline/internal/runner/world"
)

func init() {
	bridge.Run = runScenarioOf
	bridge.Parts = func(public any) *world.World { return public.(*World).parts }
}

// runScenarioOf is [Run] for the module scenario.
func runScenarioOf(t *testing.T, options any, s bridge.Scenario) {
	t.Helper()
	setup := func(w *World) { s.Setup(w, w.parts) }
	edit := func(o *sweep.Options) { o.Execute, o.Scenario = s.Wrap(o.Execute), s }
	skipIfUnavailable(t, newSweep(t, options.(Options), setup, env.Environ(), edit).Run())
}
