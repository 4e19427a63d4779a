package interleavings

import (
	"runtime/debug"
	"slices"
	"testing"
)

// skipWithRaceDetector skips a test under go test -race.
func skipWithRaceDetector(t *testing.T, why string) {
	t.Helper()
	if build, ok := debug.ReadBuildInfo(); ok && slices.Contains(build.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		t.Skip(why)
	}
}
