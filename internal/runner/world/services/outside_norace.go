//go:build !race

package services

const hasRaceDetector = false
