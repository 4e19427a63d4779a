package faultline

import (
	"errors"
	"fmt"
	"testing"
	"testing/cryptotest"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/guard"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/kernel"
)

// Outcome is how a single run ended.
type Outcome struct {
	World   *World          // as it was left; nil when an event never ended
	Failure *kernel.Failure // nil when all was well
	Result  kernel.Result   // the time, the events and the hash of the trace
	// Schedule is everything random that happened; nil unless the run was
	// recorded, see [Record].
	Schedule *fault.Schedule

	recipe runConfig
	system *run.System // nil like World
}

// Story returns what happened in the run, one fact per line in the order of time, as in
// report.txt. It repeats the run to record it. It fails if the run did not start, if an event
// never ended, or if the second run differs from the first.
func (o Outcome) Story() ([]string, error) {
	if o.system == nil {
		return nil, fmt.Errorf("faultline: a run that did not start, or whose last event never ended, has no story")
	}
	defer run.RelaxGC()()
	r := o.recipe
	r.Level = kernel.LevelFull
	x := r.execute(time.Time{})
	if x.System == nil || x.End.Hash != o.Result.Hash {
		return nil, fmt.Errorf("faultline: seed %s led to another run when it was repeated, so the test is not deterministic; see docs/how-it-works.md", env.FormatSeed(r.Seed))
	}
	return report.Story(r.Seed, &x.Result), nil
}

// Once makes one run of one seed and returns how it ended: for benchmarks, and for tests that are
// about the outcome, such as whether a planted bug is found. Nothing is repeated, shrunk or
// written, and the FAULTLINE_ variables do not count. Once does not seed crypto/rand; if the code
// uses it, seed it first with testing/cryptotest. The error is a wrong option or setup.
func Once(opt Options, seed uint64, setup func(w *World)) (Outcome, error) {
	return runSingle(opt, run.Config{Seed: seed, Goroutines: guard.InOnce, IdleHooks: guard.InOnce}, setup)
}

var errNoSchedule = errors.New("faultline: the schedule is nil; an Outcome has one if Record made the run and its last event has ended")

// Record is [Once] that keeps the schedule of the run, in Outcome.Schedule.
func Record(opt Options, seed uint64, setup func(w *World)) (Outcome, error) {
	return runSingle(opt, run.Config{Seed: seed, Level: kernel.LevelFull}, setup)
}

// Replay is [Record] for a schedule and its seed. A nil schedule is an error.
// [Run] seeds crypto/rand and Replay does not. If the code draws from it, first call
// [cryptotest.SetGlobalRandom] with the seed of the schedule.
func Replay(opt Options, s *fault.Schedule, setup func(w *World)) (Outcome, error) {
	if s == nil {
		return Outcome{}, errNoSchedule
	}
	return runSingle(opt, run.Config{Seed: s.Seed, Level: kernel.LevelFull, Replay: s}, setup)
}

// runSingle makes one run. Only a run with a full trace has a schedule.
func runSingle(opt Options, c run.Config, setup func(w *World)) (Outcome, error) {
	opt, err := opt.complete()
	if err != nil {
		return Outcome{}, err
	}
	defer run.RelaxGC()()
	r := runConfig{Config: c, opt: opt, setup: setup}
	x := r.execute(time.Time{})
	out := Outcome{World: x.world, Failure: x.Failure, Result: x.End, recipe: r, system: x.System}
	if x.System != nil && c.Level == kernel.LevelFull {
		out.Schedule = x.System.Schedule()
		out.Schedule.Expect = report.Expectation(&x.Result, x.Failure)
	}
	return out, x.SetupErr
}

// Signature identifies a failure across runs. It consists of the kind, the check, and either the
// place of a panic or the message without its values.
func Signature(f *kernel.Failure) string { return failure.Signature(f) }

// Small is a shrunk schedule, the result of [Shrink].
type Small struct {
	Schedule *fault.Schedule // the shrunk schedule; nil if there is none
	Note     string          // why there is no schedule
	Runs     int             // runs that shrinking took
	Took     time.Duration   // real time
	Complete bool            // the budget was enough
	Text     string          // what was gained and what is left, for people
}

// Shrink shrinks the schedule of a failing run within opt.ShrinkBudget, as [Run] does. Nothing is
// written. crypto/rand is seeded for the runs unless opt says otherwise. The error is a wrong
// option or setup, or a nil schedule.
func Shrink(t *testing.T, opt Options, s *fault.Schedule, setup func(w *World)) (Small, error) {
	t.Helper()
	opt, err := opt.complete()
	if err != nil {
		return Small{}, err
	}
	if s == nil {
		return Small{}, errNoSchedule
	}
	defer run.RelaxGC()()
	prepare := func(seed uint64) {
		if !opt.NoCryptoSeed {
			cryptotest.SetGlobalRandom(t, seed)
		}
	}
	r := runConfig{Config: run.Config{Seed: s.Seed, Level: kernel.LevelFull, Replay: s}, opt: opt, setup: setup}
	prepare(s.Seed)
	x := r.execute(time.Time{})
	if x.SetupErr != nil {
		return Small{}, x.SetupErr
	}
	if x.Failure == nil || !shrinker.Shrinkable(&x.Result, x.Failure) {
		return Small{Note: "the run does not fail, or not because of its schedule"}, nil
	}
	began := time.Now()
	runner := shrinker.NewRunner(executor(opt, setup), r.Config, prepare, time.Time{})
	sh := shrinker.New(shrinker.Config{Run: runner, Unrestricted: opt.Unrestricted, Budget: opt.ShrinkBudget}.For(&x.Result, x.Failure))
	small, note := sh.Shrink()
	if small == nil {
		return Small{Note: note, Runs: sh.Runs, Took: time.Since(began)}, nil
	}
	small.After.Expect = report.Expectation(small.Run, small.Run.Failure)
	return Small{Schedule: small.After, Runs: small.Runs, Took: small.Took, Complete: small.Complete, Text: small.Text()}, nil
}
