package gofs

import "time"

// InstantChoice is the point of a choice that only a replay makes. With the value 1, the file operations
// of programs take no time, and goroutines can switch after each of them.
//
// A systematic search needs this. Latencies would decide which goroutine gets to its next operation first, so
// the search could not try the other orders.
const InstantChoice = "run/instant-files"

// isInstant makes that choice when a program first uses its disk. So a schedule has the choice only if it matters.
func (s *FS) isInstant() bool {
	if !s.instantIsKnown {
		s.instantIsKnown = true
		s.instant = s.sim.ChoicePoint(InstantChoice).SettleWithin(0, 0, 1) != 0
	}
	return s.instant && s.instantOps < mostInstantOps
}

// mostInstantOps is after how many operations files take time again. A loop that waits for a file would otherwise stop the clock.
const mostInstantOps = 5000

// instantOpWork is the typical CPU time of a file operation.
const instantOpWork = 3 * time.Microsecond

// Work estimates the CPU time of the file operations that have taken no virtual time. Each of the others is an event.
func (s *FS) Work() time.Duration { return time.Duration(s.instantOps) * instantOpWork }
