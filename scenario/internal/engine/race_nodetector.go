//go:build !race

package engine

const hasRaceDetector = false
