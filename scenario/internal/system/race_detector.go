//go:build race

package system

// HasRaceDetector says that the test was built with -race.
const HasRaceDetector = true
