//go:build !race

package faultline

const hasRaceDetector = false
