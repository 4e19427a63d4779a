package classify

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/variant"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// classifyStalls tells a race from a test that is only fragile. short is the schedule of x with the shortest stalls
// that have the failure.
func classifyStalls(try variant.Try, x *run.Result, f *kernel.Failure, short *fault.Schedule) Verdict {
	v := timing(delaysOf(x.System, short))
	seen := try(run.Config{Seed: short.Seed, Replay: short, Level: kernel.LevelFull, Silent: true}).System
	if seen == nil {
		return Verdict{Class: finding.Unclassified}
	}
	timer := decisiveTimer(seen.Overtakers)
	race := Verdict{Class: finding.Order, Delay: v.Delay, stuck: seen.Tally.Stuck}
	switch {
	case race.stuck.File != "":
		race.Class = finding.Deadlock
		race.Why = fmt.Sprintf("a goroutine that was held up for %v then waits forever at %s:%d, and the test fails",
			rounded(v.Delay), filepath.Base(race.stuck.File), race.stuck.Line)
	case failsWithStoppedClocks(try, short) || failsWithStoppedClocks(try, x.System.Schedule()):
		race.Why = "the test fails only if the I/O of other goroutines overtakes a goroutine; no timer has a part in that"
	case timer.InCode && stallsInCode(seen, short):
		race.Timer = timer.At
		race.Why = fmt.Sprintf("the test fails only if the code's own timer from %s overtakes a goroutine", timer.At)
	case panicsInCode(f) && stallsInCode(seen, short):
		race.Why = fmt.Sprintf("the code panics if a goroutine is held up in it; %v is enough", rounded(v.Delay))
	default:
		v.Timer = timer.At
		return v
	}
	return race
}

// mostRedraws limits the replays that look for the choices which stopped clocks have renamed.
const mostRedraws = 12

// failsWithStoppedClocks reports whether a failure remains if no time passes during its stalls. The name of a select's
// choice depends on the clock, so such a replay can lose that choice. The rest of the run is drawn at random then.
func failsWithStoppedClocks(try variant.Try, s *fault.Schedule) bool {
	c := run.Config{Seed: s.Seed, Replay: s, Silent: true, StopClocks: true}
	x := try(c)
	if x.System == nil || x.Failure != nil {
		return x.System != nil
	}
	lost := slices.DeleteFunc(x.System.Sim.UnmetChoices(), func(c kernel.Choice) bool { return !ofScheduler(c) || simgo.IsStall(c) })
	if len(lost) == 0 {
		return false
	}
	first := slices.MinFunc(lost, func(a, b kernel.Choice) int { return cmp.Compare(a.Time, b.Time) })
	for salt := range uint64(mostRedraws) {
		c.Reseed = kernel.Redraw{At: first.Time, Salt: salt + 1}
		if x := try(c); x.System == nil || x.Failure != nil {
			return x.System != nil
		}
	}
	return false
}

// decisiveTimer returns the last timer that is not the code's own, or else the last timer of the code. The
// code's tickers also fire during a stall that only outlasts the test's sleep. A timer of the test that has fired again and
// again only polls, so it counts least. The result is zero without any timer.
func decisiveTimer(overtakers []simgo.Overtaker) simgo.Overtaker {
	var ofTest, ofCode, polling simgo.Overtaker
	for _, timer := range overtakers {
		switch {
		case timer.InCode:
			ofCode = timer
		case timer.Repeats:
			polling = timer
		default:
			ofTest = timer
		}
	}
	return cmp.Or(ofTest, ofCode, polling)
}

// stallsInCode reports whether a schedule holds up a goroutine outside of the test's files. Otherwise the test itself is late.
func stallsInCode(system *run.System, s *fault.Schedule) bool {
	return slices.ContainsFunc(s.Choices, func(c kernel.Choice) bool {
		at := system.Words.ProgramOrigin(c).At
		return simgo.IsStall(c) && at != "" && !strings.Contains(at, "_test.go:")
	})
}

func panicsInCode(f *kernel.Failure) bool {
	places := failure.Places(f)
	return f.Kind == kernel.KindPanic && len(places) > 0 && !strings.HasSuffix(places[0].File, "_test.go") && !failure.InDependency(places[0])
}
