package sweep

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/cryptotest"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/describe"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/logs"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/internal/runner/triage"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// recipe returns how to run a job.
func (s *Sweep) recipe(j job) run.Config {
	level := kernel.LevelHash
	if s.env.FullTrace {
		level = kernel.LevelFull
	}
	display := logs.Hidden
	if s.env.LiveLogs {
		display = logs.Labeled
	}
	return run.Config{
		Seed:     j.run.Seed,
		Branches: j.run.Branches,
		Level:    level,
		Display:  display,
		Replay:   j.replay,
		Sites:    j.sites,
		Contents: s.env.FullTrace,
	}
}

// try makes one run, and with again a second one to see whether it is the same.
func (s *Sweep) try(t *testing.T, r run.Config, again bool) *run.Result {
	t.Helper()
	failedBefore := s.t.Failed()
	x := s.execute(t, r)
	if x.Failure == nil && x.SetupErr == nil && s.t.Failed() && !failedBefore {
		s.failureMasked = true
		x.Failure = &kernel.Failure{
			Kind:    failure.KindError,
			Check:   failure.KindError,
			Time:    x.End.Time,
			Event:   x.End.Events,
			Message: "the code under test called t.Error or t.Fail, or t.FailNow in a deferred call; its text is in the output of the test",
		}
		if slices.Contains(s.test.Flags, "-race") {
			x.Failure.Message += "\na data race outside of ordinary programs has the same effect"
		}
	}
	if x.Failure == nil && x.SetupErr == nil && again {
		r.Silent = true
		switch again := s.execute(t, r); {
		case isRace(again.Failure):
			return again
		case again.System == nil || again.End.Hash != x.End.Hash:
			if s.undetermined(t, r, x); s.known().Covers(x) {
				x.Failure = nil
			}
		}
	}
	return x
}

// isRace reports whether a failure is a data race. The race detector forgets some accesses, so it can
// miss a race in one run of a seed and find it in the next. That is no lack of determinism.
func isRace(f *kernel.Failure) bool { return f != nil && f.Kind == simgo.KindRace }

// seedCrypto seeds crypto/rand for one run.
func (s *Sweep) seedCrypto(t *testing.T, seed uint64) {
	if s.opt.NoCryptoSeed {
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

// execute makes one run, with crypto/rand seeded for it.
func (s *Sweep) execute(t *testing.T, r run.Config) *run.Result {
	t.Helper()
	s.seedCrypto(t, r.Seed)
	return s.opt.Execute(r, s.deadline)
}

// pass reports a run that passed.
func (s *Sweep) pass(t *testing.T, j job, x *run.Result) {
	t.Helper()
	s.summary.Add(j.pinned, true, report.TotalsOf(x))
	s.summary.Unchecked, s.summary.Unused = !x.System.Tally.Checked, x.System.Tally.Unused
	if j.replay != nil {
		t.Log("faultline: " + replayed(j.replay, x))
	}
	if e := j.expect; e != nil {
		t.Logf("faultline: passes now; it was recorded with: %s %q at %v, event %d", e.Kind, e.Check, e.Time, e.Event)
	}
	if s.env.FullTrace {
		s.save(j, x, nil, nil).LogPass(t)
		s.reporter.ShowPanics(t)
	}
	s.results(t, j, x)
}

// fail records a failing run by running it again, shrinks it, and reports it.
func (s *Sweep) fail(t *testing.T, j job, r run.Config, x *run.Result) {
	t.Helper()
	defer s.reporter.ShowPanics(t)
	full := s.record(t, r, x)
	if s.known().Covers(x) { // two runs differ, as is known
		return
	}
	if j.replay != nil && full.System != nil && !j.nearPin && !j.search {
		t.Log("faultline: " + replayed(j.replay, full))
	}
	if !j.ofSites {
		s.summary.Add(j.pinned, false, report.TotalsOf(full))
	}
	if j.resume != nil {
		s.resumeShrink(t, j, r, full, x.Failure)
		return
	}
	t.Log(s.explain(t, j, r, full, x.Failure))
	if !s.isOnlyWarning() {
		t.Fail()
	}
	s.results(t, j, x)
}

// explain saves and shrinks the failure of a recorded run, and returns its text. The text has the failure and the
// replay command even if every step panics.
func (s *Sweep) explain(t *testing.T, j job, r run.Config, full *run.Result, f *kernel.Failure) string {
	t.Helper()
	s.tellUnshrunk(j, f)
	contain := s.reporter.Contain
	var note, sameAs string
	var verdict triage.Verdict
	var progress func(summary string) // nil unless the failure is to be shrunk
	contain("shrinking", func() {
		if first := s.summary.Found(f, s.causeOf(j, full), j.name); first != "" {
			note = "it is the same failure as in " + first
		} else if sameAs, verdict = s.toldBefore(t, j, full, f); sameAs != "" {
			note = "it has the same cause as a failure of " + sameAs
		} else if note = s.shrunkBefore(j, f); note == "" && s.canShrink(full, f) {
			progress = announce(t, f, s.replayCommand(j))
		} else {
			s.announceSeed(j)
		}
	})
	contain("looking for a run that passes", func() { j.passing = s.passingOfReplay(t, j, r, full, f) })
	left := s.save(j, full, f, nil) // before shrinking, which can take long

	var small *shrinker.Result
	if progress != nil {
		memory := shrinker.NewCache(failure.Signature(f))
		defer memory.KeepIn(left.Dir)()
		from := shrinker.Config{Cache: memory, Fallback: earlierMinimal(left), Progress: progress, Enumerated: j.search}
		small, note = s.shrinkFailure(t, r, full, f, from)
	}
	if small != nil {
		small.Cache = nil // a search that is resumed begins with the shrunk schedule
		left = s.save(j, full, f, small).OrPrevious(left)
	}
	described := s.describe(j, f)
	contain("replaying the schedule", func() {
		if small == nil && left.Dir != "" && !s.scheduleReplays(t, r, full, f) { // the shrinker checks its own result
			described.PinFile, described.NoReplay = "", true
		}
	})

	contain("giving the check more time", func() { described.Overtime = s.giveMoreTime(t, r, full, f) })

	if s.opt.Ordinary != nil {
		verdict = s.noteFinding(t, full, f, small, sameAs, verdict)
	}
	text := report.PlainFailureText(described, f, left)
	contain("describing the failure", func() {
		if s.opt.Ordinary != nil {
			text = s.reporter.OrdinaryFailureText(described, full, f, left, small, note, verdict)
		} else {
			text = s.reporter.FailureText(described, full, f, left, small, note)
		}
	})
	s.tellFinding(j, full, small, text)
	return text
}

// giveMoreTime repeats a run whose check has missed its deadline, and lets it go on. It returns nil for other failures.
func (s *Sweep) giveMoreTime(t *testing.T, r run.Config, full *run.Result, f *kernel.Failure) *run.Overtime {
	t.Helper()
	if !failure.IsOverdue(f) || s.leakedGoroutine || full.System == nil || r.Debugger != nil || s.outOfTime() {
		return nil
	}
	r.Overtime, r.Level, r.Silent = &run.Overtime{Check: f.Check}, kernel.LevelHash, true
	r.Goroutines = false
	if s.leakedGoroutine = s.execute(t, r).System == nil; s.leakedGoroutine || r.Overtime.Until <= f.Time {
		return nil
	}
	return r.Overtime
}

// scheduleReplays reports whether the schedule of a recorded run fails in the same way. It does not try failures
// that a replay need not show, such as data races and hangs.
func (s *Sweep) scheduleReplays(t *testing.T, r run.Config, full *run.Result, f *kernel.Failure) bool {
	t.Helper()
	if s.leakedGoroutine || isRace(f) || failure.IsHang(f) || !shrinker.Shrinkable(full, f) {
		return true
	}
	r.Replay, r.Silent = full.System.Schedule(), true
	again := s.execute(t, r)
	s.leakedGoroutine = again.System == nil
	return again.Failure != nil && failure.Signature(again.Failure) == failure.Signature(f)
}

// record runs a failing seed again with a full trace. A run that hangs is recorded up to the event
// that hangs. If the second run differs, the failure becomes one of determinism.
func (s *Sweep) record(t *testing.T, r run.Config, x *run.Result) *run.Result {
	t.Helper()
	hung := x.TimeoutReason != ""
	s.leakedGoroutine = s.leakedGoroutine || hung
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
	full := s.execute(t, r)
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
		s.undetermined(t, r, x)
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
	sameFailure := f.Kind == g.Kind && f.Check == g.Check && failure.Site(f) == failure.Site(g)
	return sameFailure && f.Event == g.Event && a.System.Sim.RecordCount() == b.System.Sim.RecordCount()
}

// missed returns the entries of a schedule that did not apply when it was replayed.
func missed(s *fault.Schedule, x *run.Result) []string {
	var missed []string
	for i, f := range x.System.Injector.Faults() {
		if was := s.Faults[i].Outcome; was == fault.Fired && f.Outcome != fault.Fired {
			missed = append(missed, "fault "+f.ID)
		}
	}
	for _, c := range x.System.Sim.UnmetChoices() {
		if _, mark := choice.IsMinimal(c); mark || choice.IsShared(c) {
			continue // no entry of its own
		}
		missed = append(missed, fmt.Sprintf("choice %s number %d", c.Point, c.N))
	}
	return missed
}

// replayed says how many entries of a schedule applied when it was replayed.
func replayed(s *fault.Schedule, x *run.Result) string {
	missed, total := missed(s, x), describe.Count(s).Total()
	text := fmt.Sprintf("replayed %d of %d entries", total-len(missed), total)
	if len(missed) == 0 {
		return text
	}
	return fmt.Sprintf("%s; %d did not apply: %s", text, len(missed), human.List(missed, 10))
}
