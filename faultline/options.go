package faultline

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/internal/runner/world"
	"github.com/hmdsefi/faultline/internal/runner/world/plan"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simnet"
)

// Options says how the seeds of a test are run. The zero value is useful.
type Options struct {
	// Duration is the virtual time of each run. 0 means 10 seconds, or a year for [Test]. A scenario then takes what its steps
	// need, and a workload what its first run has measured.
	Duration time.Duration
	// Start is what wall clocks show when a run begins, in the years 1970 to 2150. The zero value
	// means midnight UTC on January 1, 2000, or on January 1, 2026 for [Test] and for a world
	// with a command.
	Start time.Time
	// VaryStart lets each seed begin at another moment in the month after Start, often just before
	// a full second, minute or hour, or midnight UTC. The command faultline test sets it.
	VaryStart bool
	// Seeds is the number of seeds, which then all run in the test's own process. 0 means as many as fit into the
	// budget, which FAULTLINE_BUDGET sets; see docs/ci.md. Under go test -short, 0 means 5.
	// Fewer than 20 seeds turn off the systematic searches.
	Seeds int
	// Preemptions makes [TestWith] run all schedules with up to that many preemptions, and fail if that is not
	// possible. 0 means as many as the budget of work allows. [Run] rejects it.
	Preemptions int
	// With gives the test of [TestWith] private databases, such as postgres.Local("", postgres.Options{}). The search then
	// tries the orders of their statements, and Preemptions counts the statements that are held up. [Run] rejects it.
	With *LocalServer
	// MaxDelay limits how long a goroutine that could run is held up, at a time. 0 means 16 ms. Negative means
	// never, so that no timer overtakes a goroutine. With a longer limit, goroutines are also held up until a
	// pending timer within that limit has fired.
	MaxDelay time.Duration
	// BaseSeed determines the list of seeds. 0 derives it from the test's name.
	BaseSeed uint64
	// KeepGoing continues with the remaining seeds after a failure. Later calls of t.Error
	// are not detected, because the test is already marked as failed. A test that leaves Seeds at 0
	// goes on after most failures without it, and so does a scenario. A hang ends the test in any case.
	KeepGoing bool
	// QuietFor is the length of the quiet phase at the end of each run, when all faults are
	// over and all nodes run. 0 means a quarter of Duration, or 10 seconds for a scenario; negative means none.
	// [World.ReadBack] makes it longer if it needs more time.
	QuietFor time.Duration
	// ReadyWithin is the virtual time that start-up may take, see [World.Ready]. 0 means a minute.
	ReadyWithin time.Duration
	// ColdStarts is the percentage of seeds that start from empty disks and crash a server before the system
	// is ready, see [World.Ready]. The crash follows a rule of [World.Faults]. 0 means 20; negative means none.
	ColdStarts int
	// Unrestricted removes the budget of random faults, which leaves a majority of the
	// servers up and connected.
	Unrestricted bool
	// RequireSometimes fails the test if a [World.Sometimes] property was true in no seed, or if a
	// [World.Reachable], [World.Always] or [World.Watermark] property was never reached. Otherwise
	// they are only listed.
	RequireSometimes bool
	// NoCryptoSeed leaves crypto/rand as it is. By default it is seeded for each run with
	// testing/cryptotest, which forbids t.Parallel.
	NoCryptoSeed bool
	// AllowGoroutines lets callbacks and procs start goroutines, which are not simulated. Set it if a
	// library needs a goroutine whose work no node waits for. By default such a goroutine fails the
	// first seed. Programs of [World.GoServer] may always start goroutines.
	AllowGoroutines bool
	// Leaks says what happens when a goroutine of an ordinary Go program waits for something that no
	// other goroutine can reach, or when the connections of one call site pile up.
	// By default [Run] warns and [Test] fails.
	Leaks LeakPolicy
	// Net configures the network; the zero value is UDP-like, see simnet.
	Net simnet.Config
	// Disk configures the disks; the zero value is a solid-state disk, see
	// simdisk.
	Disk simdisk.Config
	// MaxEvents is the largest number of events of a run; more fail it. 0 means 5 million.
	MaxEvents uint64
	// Timeout is the real time after which an event or a check is reported as hanging. 0 means 20 seconds.
	// Ordinary programs get half of it. The checkers of the module check may take 15 times as long.
	Timeout time.Duration
	// ShrinkBudget is about the CPU time for shrinking a failure. It is counted in simulated work, so the result
	// is the same on every machine. A watchdog stops shrinking after twice that CPU time, or 20 times that real time, and the output
	// then says so. 0 means 40 seconds, or 10 for each finding of a scenario. A negative value turns shrinking off.
	ShrinkBudget time.Duration
	// Artifacts is the directory for the artifact directories of failing seeds. Empty means [artifact.DefaultRoot], which is
	// "faultline" in the system's directory for temporary files unless that
	// belongs to another user; "off" writes none. Artifacts do not expire.
	Artifacts string

	hasDefaultLengths bool // neither Duration nor QuietFor was set
}

// LeakPolicy is the type of Options.Leaks.
type LeakPolicy uint8

// The values of Options.Leaks, beside the zero value.
const (
	WarnOnLeaks LeakPolicy = iota + 1 // the summary of the test has a warning
	FailOnLeaks                       // the run fails, with KindLeak
)

const (
	defaultDuration  = 10 * time.Second
	defaultMaxEvents = 5_000_000
	defaultTimeout   = 20 * time.Second
)

// overriddenBy returns the options after the FAULTLINE_ variables have overridden them.
func (o Options) overriddenBy(set *env.Settings) Options {
	o.Artifacts = cmp.Or(set.Artifacts, o.Artifacts)
	o.Timeout = cmp.Or(set.Timeout, o.Timeout)
	o.ShrinkBudget = cmp.Or(set.Shrink, o.ShrinkBudget)
	o.Seeds = cmp.Or(set.Seeds, o.Seeds)
	o.MaxDelay = cmp.Or(set.MaxDelay, o.MaxDelay)
	o.BaseSeed = cmp.Or(set.BaseSeed, o.BaseSeed)
	if set.KeepGoing != nil {
		o.KeepGoing = *set.KeepGoing
	}
	return o
}

// complete validates the options and fills in the defaults.
func (o Options) complete() (Options, error) {
	switch {
	case o.Duration < 0:
		return o, fmt.Errorf("faultline: Options.Duration is %v; it must not be negative", o.Duration)
	case o.Seeds < 0:
		return o, fmt.Errorf("faultline: Options.Seeds is %d; it must not be negative", o.Seeds)
	case o.Preemptions != 0: // TestWith has taken it out
		return o, fmt.Errorf("faultline: Options.Preemptions is %d, but only faultline.TestWith can enumerate schedules; remove it", o.Preemptions)
	case o.With != nil:
		return o, errors.New("faultline: Options.With is only for faultline.TestWith; add the server to the World, such as with postgres.Add")
	case !o.Start.IsZero() && (o.Start.Year() < 1970 || o.Start.Year() > 2150):
		return o, fmt.Errorf("faultline: Options.Start is %v; it must be in the years 1970 to 2150", o.Start)
	case o.Leaks > FailOnLeaks:
		return o, fmt.Errorf("faultline: Options.Leaks is %d; use WarnOnLeaks or FailOnLeaks", o.Leaks)
	case o.ReadyWithin < 0 || o.ReadyWithin > 24*time.Hour:
		return o, fmt.Errorf("faultline: Options.ReadyWithin is %v; it must be from 0 to 24h", o.ReadyWithin)
	case o.ColdStarts > 100:
		return o, fmt.Errorf("faultline: Options.ColdStarts is %d; it must not be more than 100 percent", o.ColdStarts)
	case o.Timeout < 0:
		return o, fmt.Errorf("faultline: Options.Timeout is %v; it must not be negative", o.Timeout)
	}
	o.hasDefaultLengths = o.hasDefaultLengths || o.Duration == 0 && o.QuietFor == 0
	o.Duration = cmp.Or(o.Duration, defaultDuration)
	if o.Duration > kernel.MaxTime.Sub(0) {
		return o, fmt.Errorf("faultline: Options.Duration is %v; it must not be longer than 100 years", o.Duration)
	}
	if o.QuietFor >= o.Duration {
		return o, fmt.Errorf("faultline: Options.QuietFor is %v; it must be shorter than Duration, which is %v", o.QuietFor, o.Duration)
	}
	o.QuietFor = cmp.Or(o.QuietFor, o.Duration/4)
	o.ReadyWithin, o.ColdStarts = cmp.Or(o.ReadyWithin, time.Minute), cmp.Or(o.ColdStarts, 20)
	o.MaxEvents = cmp.Or(o.MaxEvents, defaultMaxEvents)
	o.ShrinkBudget = cmp.Or(o.ShrinkBudget, shrinker.DefaultBudget)
	o.Timeout = cmp.Or(o.Timeout, defaultTimeout)
	return o, nil
}

// quiet returns when the quiet phase begins; 0 means never.
func (o Options) quiet() time.Duration {
	if o.QuietFor < 0 {
		return 0
	}
	return o.Duration - o.QuietFor
}

// settings returns the options that affect a run, as text.
func (o Options) settings() []artifact.Setting {
	settings := []artifact.Setting{
		{Name: "Duration", Value: o.Duration.String()},
		{Name: "QuietFor", Value: o.QuietFor.String()},
		{Name: "Unrestricted", Value: strconv.FormatBool(o.Unrestricted)},
		{Name: "NoCryptoSeed", Value: strconv.FormatBool(o.NoCryptoSeed)},
		{Name: "MaxEvents", Value: strconv.FormatUint(o.MaxEvents, 10)},
	}
	if o.MaxDelay != 0 {
		settings = append(settings, artifact.Setting{Name: "MaxDelay", Value: max(o.MaxDelay, 0).String()})
	}
	return settings
}

// ofRun returns the options that one run needs.
func (o Options) ofRun() world.Options {
	return world.Options{
		Phases:          plan.Phases{Quiet: o.quiet(), End: o.Duration, IsDefault: o.hasDefaultLengths},
		FailOnLeaks:     o.Leaks == FailOnLeaks,
		Start:           o.Start,
		VaryStart:       o.VaryStart,
		MaxDelay:        o.MaxDelay,
		ReadyWithin:     o.ReadyWithin,
		ColdStarts:      o.ColdStarts,
		Unrestricted:    o.Unrestricted,
		NoCryptoSeed:    o.NoCryptoSeed,
		AllowGoroutines: o.AllowGoroutines,
		Net:             o.Net,
		Disk:            o.Disk,
		MaxEvents:       o.MaxEvents,
		Timeout:         o.Timeout,
	}
}
