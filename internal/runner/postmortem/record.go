package postmortem

import (
	"fmt"
	"strings"

	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// Record runs a failing seed again with a full trace. A run that hangs is recorded up to the event
// that hangs. If the second run differs, the failure becomes one of determinism.
func Record(rn Runner, r run.Config, x *run.Result) *run.Result {
	hung := x.TimeoutReason != ""
	if hung && x.Begun <= 1 && !x.InFinalCheck {
		return x // it hangs before there is anything to record
	}
	if hung && simgo.Available() {
		return x // it keeps the simulated runtime, so a second run would only wait for the watchdog
	}
	nameBusiestLine(rn, r, x.Failure)
	r = Recording(r)
	r.Patience = x.Patience
	r.Follow = x.Violations
	isTooLong := x.Failure.Kind == failure.KindLimit || x.IsOverlong
	switch {
	case x.InFinalCheck, failure.IsDataRace(x.Failure):
		r.Limit = x.Begun
	case hung:
		r.Limit = x.Begun - 1
	case isTooLong:
		r.Limit = min(x.Begun, limitTrace) // the beginning shows what multiplies
	}
	full := rn.Execute(r)
	switch {
	case full.TimeoutReason != "" || x.Failure.Kind == failure.KindDeterminism || isTooLong:
	case hung:
		x.Failure.Time = full.End.Time
		if n := full.Next; n.Known && !x.InFinalCheck {
			x.Failure.Time, x.Failure.Node, full.End.Time = n.At, n.Node, n.At
			if n.Proc != "" {
				event := fmt.Sprintf("event %d ", x.Begun)
				x.Failure.Message = strings.Replace(x.Failure.Message, event, event+fmt.Sprintf("in the proc %q ", n.Proc), 1)
			}
		}
	case failure.IsDataRace(full.Failure):
		x.Failure = full.Failure
	case failure.IsDataRace(x.Failure) && full.Failure == nil,
		x.Failure.Kind == failure.KindError && full.End.Hash == x.End.Hash:
		full.Failure = x.Failure
	case full.End.Hash != x.End.Hash && sameButForText(x, full):
		x.Failure.Message += "\n(two runs of this seed differ in this text only: it holds an address, or something else that is not simulated)"
	case full.End.Hash != x.End.Hash:
		Undetermined(rn, r, x, TraceOf("first run", x), TraceOf("second run", full))
	}
	return full
}

// nameBusiestLine repeats a run that has needed too many events, and adds to its failure which line has made most of them.
func nameBusiestLine(rn Runner, r run.Config, f *kernel.Failure) {
	if !failure.IsTooBusy(f) || rn.IsLate() {
		return
	}
	r.Census, r.Level, r.Contents, r.Silent = true, kernel.LevelHash, false, true
	if counted := rn.Execute(r).Failure; failure.Same(counted, f) {
		f.Message = counted.Message
	}
}

// Recording returns how to repeat a run with all that its report needs.
func Recording(r run.Config) run.Config {
	r.Level, r.Measure, r.Contents, r.Silent = kernel.LevelFull, true, true, true
	return r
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
func giveMoreTime(rn Runner, r run.Config, full *run.Result, f *kernel.Failure) *run.Overtime {
	if !failure.IsOverdue(f) || rn.IsStuck() || full.System == nil || r.Debugger != nil || rn.IsLate() {
		return nil
	}
	r.Overtime, r.Level, r.Silent = &run.Overtime{Check: f.Check}, kernel.LevelHash, true
	r.Goroutines = false
	if rn.Execute(r).System == nil || r.Overtime.Until <= f.Time {
		return nil
	}
	return r.Overtime
}

// scheduleReplays reports whether the schedule of a recorded run fails in the same way. It does not try failures
// that a replay need not show, such as data races and hangs.
func scheduleReplays(rn Runner, r run.Config, full *run.Result, f *kernel.Failure) bool {
	if rn.IsStuck() || failure.IsDataRace(f) || failure.IsHang(f) || !shrinker.Shrinkable(full, f) {
		return true
	}
	r.Replay, r.Silent = full.System.Schedule(), true
	return failure.Same(rn.Execute(r).Failure, f)
}
