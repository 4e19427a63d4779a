package run

import (
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/logs"
	"github.com/hmdsefi/faultline/internal/runner/origin"
	"github.com/hmdsefi/faultline/internal/runner/stops"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// Config configures one run of a test's system.
type Config struct {
	Seed       uint64
	Branches   []kernel.Branch // ignored in a replay, whose schedule has its own
	Level      kernel.Level
	Replay     *fault.Schedule // schedule to replay; nil to draw from the seed
	Experiment Experiment      // nil unless a systematic search has chosen the faults; ignored in a replay
	Limit      uint64          // stop after that many events; 0 leaves it to the options
	Until      kernel.Time     // stop then, without the final checks; 0 runs for the whole duration
	Measure    bool            // time the checks
	Reseed     kernel.Redraw   // when the run starts to draw from another seed
	Contents   bool            // keep the contents of messages, for reports
	Origins    *origin.Log     // records which code did what; may be nil
	Census     bool            // count the events of each line, so that a run with too many names the busiest
	FaultsOnly bool            // replay only the faults; the seed decides the rest
	Scripted   []string        // IDs of faults in Replay that the test's script replaces, see [System.Scripted]
	Goroutines bool            // fail if a callback or proc starts a goroutine
	IdleHooks  bool            // call empty hooks in place of those of Origins
	Silent     bool            // drop the output of programs, because the run repeats another run
	Display    logs.Display    // how the output of programs appears, unless the run is silent
	Debugger   *stops.Session  // stops the run for faultline debug; may be nil

	// OfBaseline makes the baseline that the seed needs, in place of the seed's own run.
	OfBaseline bool

	// Patience, unless it is 0, ends the wait for a system that has not recovered that long after the faults. Such a run
	// proves no failure, unless a run with the whole wait has had the same cause. See [Result.Patience].
	Patience time.Duration

	// Release is the commit whose commands the setup starts. It is empty for the working tree. Only runs of the
	// same release share a first start.
	Release string

	// Excused are fields whose differences a scenario passes over, because they belong to an accepted finding.
	// They are named as in kernel.Breach.
	Excused []string
	// SkipsRestart leaves out the clean restart with which a scenario checks that a state lasts.
	SkipsRestart bool

	InOrder    bool // goroutines get the default order and no stalls, whatever the seed
	StopClocks bool // during the stalls of a replay, so that no timer overtakes a goroutine
	Activities bool // note what each fault interrupts, see fault.Injector.Interrupted

	Follow       []Violation         // of an earlier run of this schedule; their values are followed
	Alternatives *simgo.Alternatives // receives what a replay could have chosen; may be nil
	ListsVisits  bool                // see simgo.Runtime.AllowVisits
	Visits       *Visits             // receives the lines at which a replay could stall; may be nil
	Overtime     *Overtime           // lets the run go on after a deadline, and receives the result; may be nil
}

// Visits asks for the lines at which the programs of a replay synchronize.
type Visits struct {
	From  kernel.Time
	Stall time.Duration // how long the stalls in the list take
	List  []simgo.Visit
}

// Name returns the name of a run that is no replay.
func (c *Config) Name() artifact.Run {
	name := artifact.Run{Seed: c.Seed, Branches: c.Branches}
	if c.Experiment != nil {
		name.Experiment = c.Experiment.Name()
	}
	if c.OfBaseline {
		name.Experiment = BaselineName
	}
	return name
}

// Aim returns the aim of the experiment. It is zero without one.
func (c *Config) Aim() Aim {
	if c.Experiment == nil {
		return Aim{}
	}
	return c.Experiment.Aim()
}

// Overtime says what becomes of a check of the quiet phase if it has no deadline.
type Overtime struct {
	Check  string
	Passed bool
	Until  kernel.Time // when the check has passed, or when the run was given up
}

// Executor builds a test's system and runs it once. It abandons the run at the deadline, unless
// the deadline is zero.
type Executor func(c Config, deadline time.Time) *Result

// Kinds of properties that are collected over all seeds of a test.
const (
	PropertySometimes = "sometimes"
	PropertyReachable = "reachable"
	PropertyAlways    = "always"
	PropertyWatermark = "watermark"
)
