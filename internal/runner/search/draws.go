package search

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// After a complete enumeration, another order of the goroutines would only repeat a schedule that has passed.
// What is left to vary is what the enumerated runs have drawn.

const (
	// seedsPerSchedule limits the seeds of a test that is covered.
	seedsPerSchedule = DefaultSeeds
	// backgroundSample is one in how many seeds runs for the draws whose values the test does not get:
	// latencies, ties between timers, several stalls in one run, and what initializers and the standard library draw.
	backgroundSample = 8
)

// startTimes runs the default schedule of a test that reads the clock at each of its start times.
type startTimes struct {
	*enumeration
	starts []time.Duration // nil before the first run
	next   int
}

func (s *startTimes) Next(left time.Duration) *Run {
	if !s.isComplete() || !s.VaryStart || len(s.readings) == 0 {
		return nil
	}
	if s.starts == nil {
		s.starts = startsFor(s.readings)
		if time.Duration(len(s.starts))*s.runWork() > left {
			return nil // the seeds try as many as the budget allows
		}
	}
	if s.next == len(s.starts) {
		s.draws = s.draws&^simgo.DrewClock | simgo.DrewInLibrary // a few seeds combine other times with other orders
		return nil
	}
	return s.propose([]kernel.Choice{{Point: choice.Start, Value: int64(s.starts[s.next])}})
}

func (s *startTimes) Learn(o *Outcome) {
	s.observe(o)
	s.next++
	s.isOver = o.Failed
}

// Claim adds nothing, because the start times are only a sample.
func (s *startTimes) Claim(*Claim) {}

// startsFor returns values for the choice of the start time. First a new month begins between each two readings
// of the clock, and with it a new day, hour, minute and second. Then the test starts on each day of
// the month and in each hour of the day, at ever longer times before the full hour.
func startsFor(readings []time.Duration) (starts []time.Duration) {
	const day, days = 24 * time.Hour, 31
	for _, reading := range slices.Compact(readings)[1:] {
		if reading < days*day {
			starts = append(starts, days*day-reading)
		}
	}
	for i := range time.Duration(days) {
		fullHour := i*day + (i%24+1)*time.Hour
		before := time.Microsecond<<i + i*time.Nanosecond
		starts = append(starts, fullHour-before)
	}
	return starts
}

// usefulSeeds proposes the seeds of an ordinary test that can show something new.
type usefulSeeds struct {
	*seeds
	of       *enumeration
	scale    int // multiplies seedsPerSchedule
	isChosen bool
}

func (s *usefulSeeds) Next(left time.Duration) *Run {
	if s.isOpen && !s.isChosen && s.of.isComplete() && !s.of.statementsOverlap() {
		s.choose(left)
	}
	r := s.seeds.Next(left)
	if r != nil {
		r.Heavy = s.isOpen && s.of.isHeavy()
	}
	return r
}

func (s *usefulSeeds) Learn(o *Outcome) {
	o.Work += s.of.perRun
	s.seeds.Learn(o)
	if o.Failed && s.isOpen { // the budget does not count reports
		s.end = min(s.end, DefaultSeeds)
	}
}

// choose goes through the seeds that the budget affords, and keeps those that vary something that the test has
// drawn. The first seed also runs if it is repeated, which checks that the test is deterministic.
func (s *usefulSeeds) choose(left time.Duration) {
	e := s.of
	affordable := int(left / e.runWork())
	if hasManyTimings := e.timed && (e.concurrent || e.getsValues()); !hasManyTimings {
		affordable = min(affordable, seedsPerSchedule*e.schedules*s.scale)
	}
	var kept []artifact.Run
	for i := range min(max(affordable, e.Rounds), s.end) {
		if r := s.at(i); i < e.Rounds && !e.isHeavy() || e.isUseful(i, r.Seed) {
			kept = append(kept, r)
		}
	}
	s.at, s.end, s.isChosen = func(i int) artifact.Run { return kept[i] }, len(kept), true
}

// getsValues reports whether the code under test gets values that differ between seeds.
func (e *enumeration) getsValues() bool {
	return e.draws&(simgo.DrewMapOrder|simgo.DrewNumbers|simgo.DrewClock) != 0
}

// isUseful reports whether seed i can show something that the enumeration has not.
func (e *enumeration) isUseful(i int, seed uint64) bool {
	inside, after := simgo.SwitchesOfSeed(seed, e.MaxDelay)
	switch {
	case e.getsValues():
		return true
	case after && e.concurrent && !e.RaceDetector: // such a switch matters only with a data race
		return true
	case e.concurrent && e.draws&simgo.DrewInnerPoints != 0 && inside:
		return true
	}
	return e.draws&^simgo.DrewInnerPoints != 0 && i%backgroundSample == 0
}
