package sweep

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/cryptotest"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// runner makes single runs in this process, and knows when no further run is possible.
type runner struct {
	*config
	leakedGoroutine bool // a goroutine of a hanging run is still there
	failureMasked   bool // the code under test has marked the test as failed
}

// execute makes one run, with crypto/rand seeded for it.
func (rn *runner) execute(t *testing.T, r run.Config) *run.Result {
	t.Helper()
	rn.seedCrypto(t, r.Seed)
	return rn.executeUntil(r, rn.deadline)
}

// executeUntil is the [run.Executor] through which all runs go.
func (rn *runner) executeUntil(r run.Config, deadline time.Time) *run.Result {
	x := rn.opt.Execute(r, deadline)
	rn.leakedGoroutine = rn.leakedGoroutine || x.TimeoutReason != ""
	return x
}

// forShrinker returns a function that runs schedules as variations of a run.
func (rn *runner) forShrinker(t *testing.T, base run.Config) shrinker.Runner {
	return shrinker.NewRunner(rn.executeUntil, base, func(seed uint64) { rn.seedCrypto(t, seed) }, rn.deadline)
}

// seedCrypto seeds crypto/rand for one run.
func (rn *runner) seedCrypto(t *testing.T, seed uint64) {
	if rn.opt.NoCryptoSeed {
		return
	}
	t.Helper()
	defer func() {
		if v := recover(); v != nil {
			t.Fatalf("faultline: crypto/rand cannot be seeded (%v); do not call t.Parallel in this test or above it, or set Options.NoCryptoSeed", v)
		}
	}()
	cryptotest.SetGlobalRandom(t, seed)
}

// try makes one run, and with again a second one to see whether it is the same.
func (rn *runner) try(t *testing.T, r run.Config, again bool) *run.Result {
	t.Helper()
	failedBefore := rn.t.Failed()
	x := rn.execute(t, r)
	if x.Failure == nil && x.SetupErr == nil && rn.t.Failed() && !failedBefore {
		rn.failureMasked = true
		x.Failure = &kernel.Failure{
			Kind:    failure.KindError,
			Check:   failure.KindError,
			Time:    x.End.Time,
			Event:   x.End.Events,
			Message: "the code under test called t.Error or t.Fail, or t.FailNow in a deferred call; its text is in the output of the test",
		}
		if slices.Contains(rn.test.Flags, "-race") {
			x.Failure.Message += "\na data race outside of ordinary programs has the same effect"
		}
	}
	if x.Failure == nil && x.SetupErr == nil && again {
		r.Silent = true
		switch again := rn.execute(t, r); {
		case isRace(again.Failure):
			return again
		case again.System == nil || again.End.Hash != x.End.Hash:
			if rn.undetermined(t, r, x); rn.known().Covers(x) {
				x.Failure = nil
			}
		}
	}
	return x
}

// isRace reports whether a failure is a data race. The race detector forgets some accesses, so it can
// miss a race in one run of a seed and find it in the next. That is no lack of determinism.
func isRace(f *kernel.Failure) bool { return f != nil && f.Kind == simgo.KindRace }

// record runs a failing seed again with a full trace. A run that hangs is recorded up to the event
// that hangs. If the second run differs, the failure becomes one of determinism.
func (rn *runner) record(t *testing.T, r run.Config, x *run.Result) *run.Result {
	t.Helper()
	hung := x.TimeoutReason != ""
	if hung && x.Begun <= 1 && !x.InFinalCheck {
		return x // it hangs before there is anything to record
	}
	r.Level, r.Measure, r.Contents, r.Silent = kernel.LevelFull, true, true, true
	switch {
	case x.InFinalCheck, isRace(x.Failure):
		r.Limit = x.Begun
	case hung:
		r.Limit = x.Begun - 1
	case x.Failure.Kind == failure.KindLimit:
		r.Limit = min(x.Begun, limitTrace) // the beginning shows what multiplies
	}
	full := rn.execute(t, r)
	switch {
	case full.TimeoutReason != "" || x.Failure.Kind == failure.KindDeterminism || x.Failure.Kind == failure.KindLimit:
	case hung:
		x.Failure.Time = full.End.Time
		if n := full.Next; n.Known && !x.InFinalCheck {
			x.Failure.Time, x.Failure.Node, full.End.Time = n.At, n.Node, n.At
			if n.Proc != "" {
				event := fmt.Sprintf("event %d ", x.Begun)
				x.Failure.Message = strings.Replace(x.Failure.Message, event, event+fmt.Sprintf("in the proc %q ", n.Proc), 1)
			}
		}
	case isRace(full.Failure):
		x.Failure = full.Failure
	case isRace(x.Failure) && full.Failure == nil, x.Failure.Kind == failure.KindError && full.End.Hash == x.End.Hash:
		full.Failure = x.Failure
	case full.End.Hash != x.End.Hash && sameButForText(x, full):
		x.Failure.Message += "\n(two runs of this seed differ in this text only: it holds an address, or something else that is not simulated)"
	case full.End.Hash != x.End.Hash:
		rn.undetermined(t, r, x)
	}
	return full
}

// limitTrace is how many events are recorded of a run that needed too many.
const limitTrace = 100_000

// sameButForText reports whether two runs ended with the same failure at the
// same event, so that only its text can differ.
func sameButForText(a, b *run.Result) bool {
	f, g := a.Failure, b.Failure
	if f == nil || g == nil || f.Message == g.Message {
		return false
	}
	return failure.Same(f, g) && f.Event == g.Event && a.System.Sim.RecordCount() == b.System.Sim.RecordCount()
}

// giveMoreTime repeats a run whose check has missed its deadline, and lets it go on. It returns nil for other failures.
func (rn *runner) giveMoreTime(t *testing.T, r run.Config, full *run.Result, f *kernel.Failure) *run.Overtime {
	t.Helper()
	if !failure.IsOverdue(f) || rn.leakedGoroutine || full.System == nil || r.Debugger != nil || rn.outOfTime() {
		return nil
	}
	r.Overtime, r.Level, r.Silent = &run.Overtime{Check: f.Check}, kernel.LevelHash, true
	r.Goroutines = false
	if rn.execute(t, r).System == nil || r.Overtime.Until <= f.Time {
		return nil
	}
	return r.Overtime
}

// scheduleReplays reports whether the schedule of a recorded run fails in the same way. It does not try failures
// that a replay need not show, such as data races and hangs.
func (rn *runner) scheduleReplays(t *testing.T, r run.Config, full *run.Result, f *kernel.Failure) bool {
	t.Helper()
	if rn.leakedGoroutine || isRace(f) || failure.IsHang(f) || !shrinker.Shrinkable(full, f) {
		return true
	}
	r.Replay, r.Silent = full.System.Schedule(), true
	return failure.Same(rn.execute(t, r).Failure, f)
}

// reasonToStop says why no seed can run after one that has failed. It returns "" if one can.
func (rn *runner) reasonToStop() string {
	switch {
	case rn.leakedGoroutine:
		return "a goroutine of the run that hung is still running"
	case rn.failureMasked:
		return "the test has already failed, so further t.Error calls cannot be detected; return an error from a check instead"
	}
	return ""
}

// outOfTime reports whether the next seed may not end before the deadline.
func (rn *runner) outOfTime() bool {
	return !rn.deadline.IsZero() && time.Now().Add(2*rn.summary.Longest).After(rn.deadline)
}
