package sweep

import (
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/protocol"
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

// searchStartTimes runs the default schedule of a test that reads the clock at each of its start times. It returns the
// schedule that fails, if one does.
func (e *systematic) searchStartTimes(t *testing.T) *attempt {
	t.Helper()
	if !e.opt.Ordinary.VaryStart || len(e.readings) == 0 {
		return nil
	}
	starts := startTimes(e.readings)
	if e.budget.searched+time.Duration(len(starts))*e.runWork() > e.budget.total {
		return nil // the seeds try as many as the budget allows
	}
	for _, start := range starts {
		if e.timeIsOver(t) {
			return nil
		}
		choices := []kernel.Choice{{Point: choice.Start, Value: int64(start)}}
		if x := e.runSchedule(choices); x.Failure != nil || x.SetupErr != nil {
			return e.failed(t, x, slices.Concat(choices, e.found.Implied))
		}
	}
	e.draws = e.draws&^simgo.DrewClock | simgo.DrewInLibrary // a few seeds combine other times with other orders
	return nil
}

// startTimes returns values for the choice of the start time. First a new month begins between each two readings
// of the clock, and with it a new day, hour, minute and second. Then the test starts on each day of
// the month and in each hour of the day, at ever longer times before the full hour.
func startTimes(readings []time.Duration) (starts []time.Duration) {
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

// keepUsefulSeeds goes through the seeds that the budget affords, and keeps those that vary something that the test has
// drawn. The first seed always runs, because it checks that the test is deterministic.
func (e *systematic) keepUsefulSeeds(covered *protocol.Schedules) {
	all, b := e.jobs, e.budget
	affordable := int((b.total - b.searched) / e.runWork())
	if hasManyTimings := e.timed && (e.concurrent || e.getsValues()); !hasManyTimings {
		schedules := max(covered.Enumerated, e.bounded.Schedules)
		affordable = min(affordable, seedsPerSchedule*schedules*b.rounds*int(max(b.whole/defaultBudget, 1)))
	}
	var kept []artifact.Run
	for i := range min(max(affordable, b.rounds), all.seeds) {
		if r := all.run(i); i < b.rounds || e.isUseful(i, r.Seed) {
			kept = append(kept, r)
		}
	}
	e.jobs.seeds, e.jobs.run = len(kept), func(i int) artifact.Run { return kept[i] }
}

// getsValues reports whether the code under test gets values that differ between seeds.
func (e *systematic) getsValues() bool {
	return e.draws&(simgo.DrewMapOrder|simgo.DrewNumbers|simgo.DrewClock) != 0
}

// isUseful reports whether seed i can show something that the enumeration has not.
func (e *systematic) isUseful(i int, seed uint64) bool {
	inside, after := simgo.SwitchesOfSeed(seed, e.opt.Ordinary.MaxDelay)
	switch {
	case e.getsValues():
		return true
	case after && e.concurrent && !e.hasRaceDetector(): // such a switch matters only with a data race
		return true
	case e.concurrent && e.draws&simgo.DrewInnerPoints != 0 && inside:
		return true
	}
	return e.draws&^simgo.DrewInnerPoints != 0 && i%backgroundSample == 0
}
