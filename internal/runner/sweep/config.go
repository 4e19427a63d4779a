package sweep

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/logs"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/internal/runner/triage"
	"github.com/hmdsefi/faultline/kernel"
)

// config is what all parts of a sweep share: the test, its settings, and where its results go.
type config struct {
	t          *testing.T
	test       gotest.Test
	function   *pins.Function // that the test is of; nil if its end cannot be seen
	opt        Options
	env        *env.Settings
	byDefault  bool      // nobody has said how many seeds to run
	deadline   time.Time // when runs must be given up; zero without a deadline
	processors int       // that the process had before the sweep

	reporter report.Reporter
	summary  report.Summary
}

// Options says which seeds a sweep runs, and how. Fields without a comment are those of
// faultline.Options, after defaults and environment variables were applied.
type Options struct {
	Execute  run.Executor
	Ordinary *Ordinary // nil unless the system is an ordinary test
	Scenario Scenario  // nil unless the test is a scenario

	Seeds            int // 0 means the default, which depends on the cost of a seed
	InProcessSeeds   int // how many seeds must run in the test's own process
	BaseSeed         uint64
	KeepGoing        bool
	RequireSometimes bool
	NoCryptoSeed     bool
	Unrestricted     bool
	Duration         time.Duration
	Quiet            time.Duration // when the quiet phase begins; 0 means never
	ShrinkBudget     time.Duration
	Artifacts        string

	Settings []artifact.Setting // options that affect a run, for reports
}

// Scenario is what a scenario adds to a sweep.
type Scenario interface {
	// Strategy returns a further row for the test's plan.
	Strategy(baseSeed uint64) search.Races
	// Near returns the schedules that a pin may mean after the steps have changed, and how each differs from the pin.
	Near(pin *fault.Schedule) []pins.Nearby
	// Share makes the scenario keep what it learns in a directory that all processes of the test use.
	Share(dir string)
	// HasConfirmed reports whether this process has confirmed one of [run.Scenario.Suspicions].
	HasConfirmed(suspicion string) bool
}

// recipe returns how to run a job.
func (c *config) recipe(j job) run.Config {
	level := kernel.LevelHash
	if c.env.FullTrace {
		level = kernel.LevelFull
	}
	display := logs.Hidden
	if c.env.LiveLogs {
		display = logs.Labeled
	}
	return run.Config{
		Seed:     j.run.Seed,
		Branches: j.run.Branches,
		Level:    level,
		Display:  display,
		Replay:   j.replay,
		Sites:    j.sites,
		Contents: c.env.FullTrace,
	}
}

// timed reports whether FAULTLINE_FOR gives the sweep a time.
func (c *config) timed() bool { return c.env.SweepTime > 0 && c.env.ShrinkDir == "" }

// isEndless reports whether only a time or a budget ends the seeds.
func (c *config) isEndless() bool {
	return c.timed() && c.env.Seeds == 0 || c.byDefault && (c.env.Budget > 0 || c.opt.Ordinary != nil)
}

// known returns the failures that do not fail a run; nil unless the test is an ordinary test.
func (c *config) known() *triage.Known {
	if c.opt.Ordinary == nil {
		return nil
	}
	return c.opt.Ordinary.Known
}
