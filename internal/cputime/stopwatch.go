package cputime

import "time"

// Stopwatch measures for a watchdog how long something takes. It leaves out what the machine adds: the time in
// which the process waits for a processor, and the time in which it is suspended. So load does not end a run.
type Stopwatch struct {
	Interval time.Duration // between two calls of Tick

	last     time.Time
	real     time.Duration // since the last reset
	sampled  bool
	baseline load // at the first tick
}

// load is how long the threads of the process have run, and how long they have waited for a processor.
type load struct{ ran, queued time.Duration }

// Reset starts again from 0.
func (s *Stopwatch) Reset(now time.Time) { s.last, s.real, s.sampled = now, 0, false }

// Tick returns the time since the last reset.
func (s *Stopwatch) Tick(now time.Time) time.Duration { return s.tick(now, load{Used(), queued()}) }

func (s *Stopwatch) tick(now time.Time, current load) time.Duration {
	s.real += min(now.Sub(s.last), 4*s.Interval) // after a later tick the machine was asleep or short of memory
	s.last = now
	if !s.sampled {
		s.baseline, s.sampled = current, true
	}
	// Several threads can wait at once, so the waits can add up to more than the real time. CPU time is a lower bound.
	ran, waited := current.ran-s.baseline.ran, current.queued-s.baseline.queued
	return min(max(s.real-waited, ran), s.real)
}
