//go:build race

package engine

const hasRaceDetector = true
