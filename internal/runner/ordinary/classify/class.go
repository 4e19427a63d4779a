// Package classify tells a bug from noise in an ordinary test. It finds the class of a failure by running variants
// of its schedule, and it lets a search go on past failures that are known.
package classify

import (
	"cmp"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/local"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/variant"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// Verdict is the class of a failure, with the reason.
type Verdict struct {
	Class finding.Class
	Why   string        // a sentence; empty if the kind of the failure decides its class
	Delay time.Duration // for how long the failure needs goroutines to be held up
	Timer string        // where the timer was set that overtakes them; may be empty
	// Note is a sentence about what the decisions of the run do not show, such as the chance behind a deadlock.
	Note string

	frequency finding.Frequency // of a failure whose class does not say how often it occurs
	switches  string            // see finding.Finding.Switches
	pacer     string            // see finding.Finding.Pacer
	stuck     runtime.Frame     // where a goroutine waits forever, if that has failed a check

	countsEnding bool // see countsEndingGoroutine
}

// Always reports whether no schedule was found without the failure.
func (v Verdict) Always() bool { return v.frequency == finding.Always || v.Class == finding.Alone }

// ClassOfKind returns the class of a failure whose kind decides it, or "".
func ClassOfKind(f *kernel.Failure) finding.Class {
	switch f.Kind {
	case simgo.KindRace:
		return finding.DataRace
	case simgo.KindDeadlock:
		if f.Facts != nil && f.Facts.BehindLeak {
			return finding.Leak
		}
		return finding.Deadlock
	case simgo.KindLeak:
		return finding.Leak
	case simgo.KindLoop, failure.KindLimit, failure.KindTimeout:
		return finding.Hang
	case failure.KindDeterminism:
		return finding.Nondeterminism
	}
	return ""
}

// Classify finds the class of a failure. x is a recorded run with that failure, at best a shrunk run. The runs of try
// must have no other failure, see [Known.Isolate].
func Classify(try variant.Try, x *run.Result, f *kernel.Failure) Verdict {
	fails := func(s *fault.Schedule) bool { return variant.Replay(try, s).Failure != nil }
	switch class := ClassOfKind(f); {
	case class == finding.DataRace, class == finding.Nondeterminism:
		return Verdict{Class: class}
	case x.System == nil, x.Interrupted, f.Kind == failure.KindTimeout:
		return Verdict{Class: finding.Hang}
	case class != "":
		return classifyByKind(try, x, f)
	case fails(&fault.Schedule{}):
		return classifyDefault(try, f)
	case f.Kind == kernel.KindFatal && countsEndingGoroutine(try, x.System):
		return Verdict{
			Class:        finding.Order,
			Why:          "TestMain fails if it counts a goroutine that has returned, but has not exited yet",
			Note:         "no code can wait for that exit, so repeat the count for a short time",
			countsEnding: true,
		}
	}
	schedule := x.System.Schedule()
	if short := neededStalls(try, x); short != nil {
		return classifyStalls(try, x, f, short)
	}
	if slices.ContainsFunc(schedule.Choices, ofScheduler) && !fails(inDefaultOrder(schedule)) {
		if slices.ContainsFunc(schedule.Choices, func(c kernel.Choice) bool { return c.Point == local.HoldPoint }) {
			return Verdict{Class: finding.Order, Why: "the test fails only if its statements run in a certain order"}
		}
		return Verdict{
			Class:    finding.Order,
			Why:      "the test fails only if goroutines run in a certain order",
			Note:     noteOnTies(try, x.System),
			switches: switchesOf(x.System),
			pacer:    pacerOf(x.System),
		}
	}
	return chance()
}

// countsEndingGoroutine reports whether TestMain fails only because a goroutine is slow to end after its function has
// returned. That can happen after any test, and TestMain prints other goroutines each time.
func countsEndingGoroutine(try variant.Try, system *run.System) bool {
	schedule := system.Schedule()
	var slowExits []kernel.Choice
	isEnding := map[int]bool{} // by the number of the goroutine
	for _, c := range schedule.Choices {
		if o := system.Words.ProgramOrigin(c); o.Exiting {
			slowExits = append(slowExits, c)
			isEnding[o.Goroutine] = true
		}
	}
	isAlive := func(goroutine int) bool { return !isEnding[goroutine] }
	if len(slowExits) == 0 || slices.ContainsFunc(system.Tally.LeftAtExit, isAlive) {
		return false
	}
	again := variant.Replay(try, schedule).System
	return again != nil && again.Tally.CountedGoroutines && variant.Replay(try, variant.WithoutChoices(schedule, slowExits)).Failure == nil
}

// classifyByKind returns the verdict on a deadlock, a leak or a hang.
func classifyByKind(try variant.Try, x *run.Result, f *kernel.Failure) Verdict {
	v := Verdict{Class: ClassOfKind(f), frequency: frequencyOf(try, f)}
	if v.Class != finding.Hang && v.frequency == finding.Rarely && x.Sim().Level() == kernel.LevelFull {
		v.pacer = pacerOf(x.System)
		if short := neededStalls(try, x); short != nil {
			v.Delay = timing(delaysOf(x.System, short)).Delay
		}
		if !slices.ContainsFunc(x.System.Schedule().Choices, ofScheduler) {
			v.Note = WhichChance(try, x, f)
		}
	}
	if places := failure.Places(f); v.Class == finding.Leak && v.frequency != finding.Always && len(places) > 0 {
		v.pacer = cmp.Or(v.pacer, x.System.Words.PacerOf(places[0].Function)) // a sleeper has missed the last tick
	}
	return v
}

// neededStalls returns the schedule of a recorded run with its stalls as short as they can be. It returns nil if the
// failure needs no goroutine to be held up.
func neededStalls(try variant.Try, x *run.Result) *fault.Schedule {
	fails := func(s *fault.Schedule) bool { return variant.Replay(try, s).Failure != nil }
	schedule := x.System.Schedule()
	if len(delaysOf(x.System, schedule)) == 0 || fails(withStallsUpTo(schedule, shortestStall)) {
		return nil
	}
	return shortenStalls(schedule, fails)
}

// switchesOf lists the lines at which a run switches goroutines. It returns "" if there are many, or if a test has one.
func switchesOf(system *run.System) string {
	const few = 3
	var lines []string
	for _, c := range system.Schedule().Choices {
		if at := system.Words.ProgramOrigin(c).At; at != "" {
			lines = append(lines, at)
		}
	}
	list := strings.Join(lines, " ")
	if len(lines) > few || strings.Contains(list, "_test.go:") {
		return ""
	}
	return list
}

// pacerOf returns the dependency that paces a test, if a run switches goroutines inside that dependency, and
// otherwise only in test files.
func pacerOf(system *run.System) string {
	var pacers []string
	for _, c := range system.Schedule().Choices {
		if o := system.Words.ProgramOrigin(c); o.Func != "" && !strings.Contains(o.At, "_test.go:") {
			pacers = append(pacers, system.Words.PacerOf(o.Func))
		}
	}
	if len(slices.Compact(pacers)) != 1 {
		return ""
	}
	return pacers[0]
}

func chance() Verdict {
	return Verdict{Class: finding.Chance, Why: "the test fails only with certain random numbers, map orders, start times or I/O latencies"}
}

func frequencyOf(try variant.Try, f *kernel.Failure) finding.Frequency {
	if variant.Replay(try, &fault.Schedule{}).Failure == nil {
		return finding.Rarely
	}
	if _, _, found := PassingSeed(try, f); found {
		return finding.ByDefault
	}
	return finding.Always
}

// classifyDefault finds the class of a failure that the default schedule has.
func classifyDefault(try variant.Try, f *kernel.Failure) Verdict {
	seed, tried, found := PassingSeed(try, f)
	if !found {
		return Verdict{Class: finding.Alone, Why: fmt.Sprintf(
			"the test fails on its own, in all %d schedules that were tried. Each run starts afresh, so the test gets nothing from earlier tests", 1+tried)}
	}
	passing := try(run.Config{Seed: seed, Level: kernel.LevelFull, Silent: true})
	if passing.System != nil && variant.Replay(try, inDefaultOrder(passing.System.Schedule())).Failure == nil {
		return chance()
	}
	why := "the test fails if goroutines run in the default order, and passes in another order"
	if passing.System != nil && passing.System.Statements != nil && passing.System.Statements.Varied {
		why = "the test fails if its statements and goroutines run in the default order, and passes in another order"
	}
	v := Verdict{Class: finding.Order, Why: why, frequency: finding.ByDefault}
	if passing.System != nil {
		v.Note = describeTies(try, &fault.Schedule{})
	}
	return v
}

// timing returns the verdict on a failure that needs these stalls.
func timing(delays []time.Duration) Verdict {
	const few = 4 // a schedule with more stalls was not shrunk, so most of them do not matter
	v := Verdict{Class: finding.Timing}
	if len(delays) > few {
		v.Delay = slices.Max(delays)
		v.Why = fmt.Sprintf("the test fails only if goroutines are held up; %v at a time is enough", rounded(v.Delay))
		return v
	}
	for _, d := range delays {
		v.Delay += d
	}
	v.Why = fmt.Sprintf("the test fails only if a goroutine is held up; %v is enough", rounded(v.Delay))
	if len(delays) > 1 {
		v.Why = fmt.Sprintf("the test fails only if goroutines are held up %s; %v in all is enough", human.Plural(len(delays), "time"), rounded(v.Delay))
	}
	return v
}

// rounded keeps about three digits of a duration.
func rounded(d time.Duration) time.Duration {
	if d < time.Millisecond {
		return d
	}
	return d.Round(10 * time.Microsecond)
}

// delaysOf returns the lengths of the stalls in a schedule. A stall in a synctest bubble delays nothing,
// because the bubble's clock stands still meanwhile.
func delaysOf(system *run.System, s *fault.Schedule) (delays []time.Duration) {
	for _, c := range s.Choices {
		if simgo.IsStall(c) && !system.Words.ProgramOrigin(c).InBubble {
			delays = append(delays, simgo.StallTime(c))
		}
	}
	return delays
}

// shortestStall is the value of a stall that only lets the other goroutines run first.
const shortestStall = 1

// withStallsUpTo returns the schedule with stalls that are no longer than a stall of a certain value.
func withStallsUpTo(s *fault.Schedule, most int64) *fault.Schedule {
	short := *s
	short.Choices = slices.Clone(s.Choices)
	for i, c := range short.Choices {
		if simgo.IsStall(c) && simgo.StallTime(c) > simgo.StallTime(kernel.Choice{Value: most}) {
			short.Choices[i].Value = most
		}
	}
	return &short
}

// shortenStalls returns the schedule with the lowest limit on its stalls with which it still fails. The shrinker
// leaves stalls long, because a pin with long stalls survives more edits.
func shortenStalls(s *fault.Schedule, fails func(*fault.Schedule) bool) *fault.Schedule {
	passing, failing := int64(shortestStall), int64(shortestStall)
	for _, c := range s.Choices {
		if simgo.IsStall(c) {
			for simgo.StallTime(kernel.Choice{Value: failing}) < simgo.StallTime(c) {
				failing *= 2
			}
		}
	}
	for failing-passing > 1 {
		if middle := (passing + failing) / 2; fails(withStallsUpTo(s, middle)) {
			failing = middle
		} else {
			passing = middle
		}
	}
	return withStallsUpTo(s, failing)
}

// inDefaultOrder returns the schedule without the choices of the goroutine scheduler.
func inDefaultOrder(s *fault.Schedule) *fault.Schedule {
	plain := *s
	plain.Choices = slices.DeleteFunc(slices.Clone(s.Choices), ofScheduler)
	return &plain
}

func ofScheduler(c kernel.Choice) bool {
	return choice.OfScheduler(c) || c.Point == local.HoldPoint
}

// PassingSeed tries at most mostTries seeds, and stops earlier once they have done triesWork of simulated work.
const (
	mostTries = 30
	triesWork = 500 * time.Millisecond
)

// PassingSeed looks for a random schedule that passes, for a test whose default schedule has a failure.
func PassingSeed(try variant.Try, f *kernel.Failure) (seed uint64, tried int, found bool) {
	seeds := kernel.NewStream(0, "triage")
	for work := time.Duration(0); tried < mostTries && work < triesWork; {
		seed = seeds.At(uint64(tried))
		x := try(run.Config{Seed: seed, Silent: true})
		tried, work = tried+1, work+x.Work()
		if x.System == nil || avoids(x, f) { // after a hang nothing more can run
			return seed, tried, x.Failure == nil
		}
	}
	return 0, tried, false
}

// avoids reports whether a run has passed, and has come far enough to have a failure. Leaks are looked for only if
// no check has failed.
func avoids(x *run.Result, f *kernel.Failure) bool {
	tally := &x.System.Tally
	isHidden := tally.EndedEarly || tally.GivenUp || f.Kind == simgo.KindLeak && tally.FailedCheck
	return x.Failure == nil && !isHidden
}
