package faultline

import (
	"testing"

	"github.com/hmdsefi/faultline/internal/runner/bridge"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/sweep"
)

func init() { bridge.Run = runScenarioOf }

// runScenarioOf is [Run] for the module scenario.
func runScenarioOf(t *testing.T, options any, s bridge.Scenario) {
	t.Helper()
	setup := func(w *World) { s.Setup(w, w.parts) }
	edit := func(o *sweep.Options) { o.Execute, o.Scenario = s.Wrap(o.Execute), s }
	skipIfUnavailable(t, newSweep(t, options.(Options), setup, env.Environ(), edit).Run())
}
