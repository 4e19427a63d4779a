package classify

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/variant"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// WhichChance says what a failure of the class chance needs. It changes one source of chance at a time, and sees
// whether the seed still decides. x and try are as for [Classify].
func WhichChance(try variant.Try, x *run.Result, f *kernel.Failure) string {
	failing, passing := inDefaultOrder(x.System.Schedule()), &fault.Schedule{}
	if variant.Replay(try, passing).Failure != nil {
		seed, _, _ := PassingSeed(try, f)
		recorded := try(run.Config{Seed: seed, Level: kernel.LevelFull, Silent: true})
		if recorded.System == nil {
			return chance().Why
		}
		failing, passing = passing, inDefaultOrder(recorded.System.Schedule())
	}
	seeds := []uint64{failing.Seed, passing.Seed, 1, 2, 3, 4}
	failures := func(s fault.Schedule) (n int) {
		for _, s.Seed = range seeds {
			if variant.Replay(try, &s).Failure != nil {
				n++
			}
		}
		return n
	}
	const onlyWith = "the test fails only with certain "
	causes, ties := drawnBy(try, failing)
	isCertain := failures(*failing) == len(seeds)
	for _, source := range []struct {
		point, name string
		other       int64
	}{
		{choice.Start, "start times of the wall clock", valueOf(passing, choice.Start)},
		{choice.InstantFiles, "durations of file operations", 1 - valueOf(failing, choice.InstantFiles)},
		{choice.Jitter, "latencies of the network", 1 - valueOf(failing, choice.Jitter)},
	} {
		switch n := failures(with(*failing, source.point, source.other)); {
		case isCertain != (n == len(seeds)):
			return onlyWith + source.name
		case n == 0: // a change of times can also have changed what the test draws
			return onlyWith + strings.Join(append([]string{source.name}, causes...), " or ")
		}
	}
	if len(ties) > 0 {
		causes = append(causes, "orders of simultaneous timers, such as the timers at "+strings.Join(ties, ", or at "))
	}
	if len(causes) == 0 {
		return onlyWith + "orders of simultaneous timers or directory entries, or random values in the standard library"
	}
	return onlyWith + strings.Join(causes, " or ")
}

// noteOnTies names the simultaneous timers of a run that picks among goroutines after time has passed. Such a pick has no
// line of its own. The result is empty for other runs.
func noteOnTies(try variant.Try, system *run.System) string {
	isLaterPick := func(c kernel.Choice) bool {
		return choice.OfScheduler(c) && c.Time > 0 && system.Words.ProgramOrigin(c).At == ""
	}
	if !slices.ContainsFunc(system.Schedule().Choices, isLaterPick) {
		return ""
	}
	return describeTies(try, system.Schedule())
}

func describeTies(try variant.Try, s *fault.Schedule) string {
	_, ties := drawnBy(try, s)
	if len(ties) == 0 {
		return ""
	}
	return "in this run, timers are due at the same time: at " + strings.Join(ties, "; at ")
}

// drawnBy names the random things that the code under test uses in a schedule, and the lines of its simultaneous timers.
func drawnBy(try variant.Try, s *fault.Schedule) (names, ties []string) {
	var seen simgo.Alternatives
	try(run.Config{Seed: s.Seed, Replay: s, Level: kernel.LevelFull, Silent: true, Alternatives: &seen})
	if seen.Draws&simgo.DrewMapOrder != 0 {
		names = append(names, "orders of a loop over a map")
	}
	if seen.Draws&simgo.DrewNumbers != 0 {
		names = append(names, "random numbers")
	}
	for _, tie := range seen.Ties {
		ties = append(ties, strings.Join(slices.Compact(tie[:]), " and "))
	}
	return names, ties
}

// valueOf returns the value of a choice that is made once in a run. The default is 0.
func valueOf(s *fault.Schedule, point string) int64 {
	if i := slices.IndexFunc(s.Choices, func(c kernel.Choice) bool { return c.Point == point }); i >= 0 {
		return s.Choices[i].Value
	}
	return 0
}

// with returns a schedule in which such a choice has a value.
func with(s fault.Schedule, point string, value int64) fault.Schedule {
	s.Choices = slices.DeleteFunc(slices.Clone(s.Choices), func(c kernel.Choice) bool { return c.Point == point })
	if value != 0 {
		s.Choices = append(s.Choices, kernel.Choice{Point: point, Value: value})
	}
	return s
}
