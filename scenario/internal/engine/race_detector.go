//go:build race

package scenario

const hasRaceDetector = true
