package faultline

import (
	"testing"

	"github.com/hmdsefi/faultline/internal/runner/driver"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/world"
)

// RunKind is [Run] for faultline's own kinds of test, such as scenario.Run. Other modules cannot name the types of its
// parameters, and it may change in any release.
func RunKind(t *testing.T, opt Options, kind driver.Kind, setup func(w *World, parts *world.World)) {
	t.Helper()
	skipIfUnavailable(t, newSweep(t, kind, opt, func(w *World) { setup(w, w.parts) }, env.Environ()).Run())
}
