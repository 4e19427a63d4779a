package findings

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/variant"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/simgo"
)

// The trace has no accesses to memory, so replays locate a race there. The race has a window: the
// lines at which a stall makes the run fail. The stale read comes just before that window, and the
// write ends it.

// visit is a line at which the leading side of a race synchronizes, such as by taking a lock.
type visit struct {
	stall     kernel.Choice // stalls a replay at that line
	stack     []string
	goroutine int
	length    time.Duration // how long it has stalled there
	resumes   kernel.Time   // when the goroutine goes on
}

const (
	briefStall = 1 // the value of a stall of 2 µs
	// longestWalk limits the replays that look for one end of a window.
	longestWalk = 8
)

// locateInMemory points at the lines between which a request was overtaken, and reports whether it
// has found them.
func (f *inquiry) locateInMemory(try variant.Try, full *run.Result, all accesses) bool {
	schedule := full.System.Schedule()
	schedule.Expect = nil
	visits, overtaken := aroundLongestPause(f.visitsOf(try, full, schedule))
	if len(visits) == 0 {
		return false
	}
	first, last, isProven := overtaken, overtaken, false
	if own := indexOfStall(schedule, visits[overtaken].stall); own >= 0 {
		first, last, isProven = windowAround(overtaken, len(visits), func(i int) bool {
			moved := *schedule
			moved.Choices = slices.Clone(schedule.Choices)
			moved.Choices[own] = visits[i].stall
			moved.Choices[own].Value = schedule.Choices[own].Value
			return failure.Same(try(f.Replaying(&moved, kernel.LevelHash)).Failure, full.Failure)
		})
	}
	if first == 0 { // Nothing synchronizes before the window.
		f.Location = locationAt(visits[last].stack, 0, finding.Overtaken)
		return true
	}
	opens, closes := rolesOfWindow(f.Cause.Damage)
	f.pointBetween(all, side{visits[first-1].stack, opens}, side{visits[last].stack, closes})
	// A window within one line has no read and no write. That line can be a lookup that many requests share.
	if !isProven || f.Location.At.Place == f.Location.Other.Place {
		f.Cause.Places = nil
	}
	return true
}

// rolesOfWindow says what happens before a window and at its end, as far as the harm shows that.
func rolesOfWindow(damage finding.Damage) (opens, closes finding.Role) {
	if slices.Contains([]finding.Damage{finding.LostUpdate, finding.Duplicate, finding.StaleCache}, damage) {
		return finding.StaleRead, finding.Write
	}
	return finding.Accesses, finding.Overtaken
}

// visitsOf replays a race with a brief stall at each visit, which puts its stack into the trace.
func (f *inquiry) visitsOf(try variant.Try, full *run.Result, schedule *fault.Schedule) (visits []visit) {
	if full.System.Evidence.Stalls == nil {
		return nil
	}
	probe := *schedule
	probe.Choices = slices.Clone(schedule.Choices)
	stalls := full.System.Evidence.Stalls()
	for _, stall := range stalls {
		if stall.Value = briefStall; indexOfStall(&probe, stall) < 0 {
			probe.Choices = append(probe.Choices, stall)
		}
	}
	x := try(f.Replaying(&probe, kernel.LevelFull))
	if x.System == nil {
		return nil
	}
	for r := range x.Sim().Records() {
		stalled, _ := fact.Stalls.Of(&r)
		for _, s := range stalled {
			i := slices.IndexFunc(stalls, func(c kernel.Choice) bool { return c.Of == s.Choice })
			if i >= 0 && len(s.Lines) > 0 {
				visits = append(visits, visit{stalls[i], s.Lines, s.Goroutine, s.Length, r.Time.Add(s.Length)})
			}
		}
	}
	return visits
}

// indexOfStall returns the index of the choice that stalls a schedule at the same visit, or -1.
func indexOfStall(s *fault.Schedule, stall kernel.Choice) int {
	return slices.IndexFunc(s.Choices, func(c kernel.Choice) bool { return simgo.IsStall(c) && c.Of == stall.Of })
}

// aroundLongestPause returns the visits of the goroutine that has paused longest, and the index of
// the visit that ends the pause. A rival overtakes it there, during a stall, a sleep or a call.
func aroundLongestPause(all []visit) (own []visit, overtaken int) {
	byGoroutine := map[int][]visit{}
	longest, goroutine := time.Duration(-1), 0
	for _, v := range all {
		earlier, pause := byGoroutine[v.goroutine], v.length
		if len(earlier) > 0 {
			pause = v.resumes.Sub(earlier[len(earlier)-1].resumes)
		}
		if pause > longest {
			longest, goroutine, overtaken = pause, v.goroutine, len(earlier)
		}
		byGoroutine[v.goroutine] = append(earlier, v)
	}
	return byGoroutine[goroutine], overtaken
}

// windowAround returns the range of n visits around a failing visit in which all visits fail.
// isWhole is false if that range is too long to walk.
func windowAround(failing, n int, fails func(i int) bool) (first, last int, isWhole bool) {
	first, last = failing, failing
	for first > 0 && failing-first < longestWalk && fails(first-1) {
		first--
	}
	for last < n-1 && last-failing < longestWalk && fails(last+1) {
		last++
	}
	return first, last, max(failing-first, last-failing) < longestWalk
}
