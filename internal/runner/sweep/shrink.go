package sweep

import (
	"cmp"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/describe"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo/debugger"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// shrinkFailure shrinks the schedule of a recorded failure within the budget. It returns nil if
// there is nothing to shrink; the note says why if that is unexpected.
func (ex *explainer) shrinkFailure(t *testing.T, r run.Config, x *run.Result, f *kernel.Failure, from shrinker.Config) (*shrinker.Result, string) {
	t.Helper()
	var small *shrinker.Result
	var note string
	finished := ex.reporter.Contain("shrinking", func() {
		if !ex.canShrink(x, f) {
			return
		}
		from.Run = ex.runner.forShrinker(t, r)
		from.Unrestricted, from.Budget, from.Deadline = ex.opt.Unrestricted, ex.opt.ShrinkBudget, ex.deadline
		from = from.For(x, f)
		if n := ex.width() - 1; n > 0 && ex.mayRepeatTest(x) {
			workers := &shrinkWorkers{t: ex.t, count: n, failing: from.Schedule, hash: x.End.Hash, began: time.Now()}
			defer workers.close()
			from.Workers = workers
		}
		search := shrinker.New(from)
		if small, note = search.Shrink(); small != nil {
			small.Why = search.Explain(small)
		}
	})
	if !finished && small == nil {
		note = "an internal error, see below"
	}
	return small, note
}

// passingOfReplay returns the nearest run that passes, if a failure is the replay of a shrunk schedule, such
// as a pin. Such a failure is not shrunk again, and gets the same story nevertheless.
func (ex *explainer) passingOfReplay(t *testing.T, j job, r run.Config, x *run.Result, f *kernel.Failure) *shrinker.Passing {
	t.Helper()
	if j.replay == nil || !j.replay.Shrunk || !ex.canShrink(x, f) {
		return nil
	}
	runner := ex.runner.forShrinker(t, r)
	search := shrinker.New(shrinker.Config{Run: runner, Deadline: ex.deadline}.For(x, f))
	return search.NearestPassing(search.Schedule, x)
}

// mayRepeatTest reports whether other processes may run the test function for shrinking. Options.Seeds
// keeps a test in one process, but a test with programs runs in a second process anyway.
func (ex *explainer) mayRepeatTest(x *run.Result) bool {
	return (ex.opt.InProcessSeeds == 0 || ex.env.Parallel > 0 || x.System.HasPrograms) && !debugger.Attached()
}

// canShrink reports whether shrinkFailure will search.
func (ex *explainer) canShrink(x *run.Result, f *kernel.Failure) bool {
	return ex.opt.ShrinkBudget >= 0 && !ex.runner.leakedGoroutine && shrinker.Shrinkable(x, f)
}

// progressEvery is the least real time between two lines about the progress of shrinking.
const progressEvery = 2 * time.Second

// announce prints a failure on the terminal, because go test prints nothing before shrinking has
// ended. It adds the replay command, in case the process is killed meanwhile. It returns the function
// that prints the progress of shrinking.
func (ex *explainer) announce(t *testing.T, j job, f *kernel.Failure) (progress func(summary string)) {
	t.Helper()
	if j.heading == nil { // a finding was announced when it was found
		_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: shrinking %s: %s\n", t.Name(), artifact.Visible(failure.OneLine(f)))
		_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: shrinking %s: it replays with %s\n", t.Name(), ex.replayCommand(j))
	}
	last := time.Now()
	return func(summary string) {
		if time.Since(last) >= progressEvery {
			last = time.Now()
			_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: shrinking %s: down to %s\n", t.Name(), summary)
		}
	}
}

// announceSeed prints the replay command of a failure that is not shrunk, in case the process dies while it makes
// the report. It prints nothing if the user or faultline test knows the run already.
func (ex *explainer) announceSeed(j job) {
	if j.heading == nil && j.replay == nil && ex.env.Run == nil && protocol.CurrentSuite() == nil {
		_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: a run fails; it replays with %s\n", ex.replayCommand(j))
	}
}

// shrunkBefore says where the result of earlier shrinking is, because a replay does not shrink
// again unless FAULTLINE_SHRINK asks for it. It returns "" for a failure that was not shrunk.
func (ex *explainer) shrunkBefore(j job, f *kernel.Failure) string {
	again := fmt.Sprintf("%sSHRINK=%v shrinks it again", env.Prefix, shrinker.DefaultBudget)
	switch {
	case ex.env.Shrink != 0 || j.nearPin:
		return ""
	case ex.opt.Ordinary != nil && ex.env.Run != nil: // only shrinking names the switches of an ordinary test
		return ""
	case j.replay != nil && j.replay.Shrunk && pins.Expects(j.replay.Expect, f):
		return "this schedule is shrunk already; " + again
	}
	small := ex.shrunkScheduleOf(j)
	if small == "" {
		return ""
	}
	schedule, err := pins.LoadSchedule(small)
	if err != nil || !pins.Expects(schedule.Expect, f) {
		return ""
	}
	return fmt.Sprintf("it was shrunk before, to %v in %s; %s", describe.Count(schedule), small, again)
}

// shrunkScheduleOf returns the path of the shrunk schedule that belongs to a replay, or "": beside
// the schedule, in the artifact, or in the artifact of the seed.
func (ex *explainer) shrunkScheduleOf(j job) string {
	switch {
	case j.pinned:
		return ""
	case ex.env.Replay != "":
		return filepath.Join(j.source, artifact.MinimalFile)
	case j.replay != nil && filepath.Base(j.source) == artifact.ScheduleFile:
		return filepath.Join(filepath.Dir(j.source), artifact.MinimalFile)
	case ex.env.Run != nil && ex.reporter.Artifacts != "off":
		return ex.reporter.File(j.run.Seed, j.variant(), artifact.MinimalFile)
	}
	return ""
}

// resumeShrink continues to shrink an artifact's schedule. It replaces the artifact only when there
// is a result.
func (ex *explainer) resumeShrink(t *testing.T, j job, r run.Config, full *run.Result, f *kernel.Failure) {
	t.Helper()
	if got := failure.Signature(f); !finding.SameAfterEdits(j.resume.key, failure.KeyOf(f)) {
		t.Errorf("faultline: the run does not fail as it was recorded: now it is %q, it was %q", got, j.resume.key.Signature())
		return
	}
	memory := shrinker.ReadCache(j.resume.dir, failure.Signature(f))
	defer memory.KeepIn(j.resume.dir)()
	small, note := ex.shrinkFailure(t, r, full, f, shrinker.Config{Cache: memory, Start: j.resume.small})
	if small == nil {
		note = cmp.Or(note, "there is nothing to gain")
		memory.Log(note)
		t.Error("faultline: shrunk: " + note)
		return
	}
	memory.Log(small.Text())
	if was := j.resume.small; was != nil && shrinker.SameItems(small.After, was) && !hasMoreDetail(small.Why, j.resume.why) {
		t.Log("faultline: " + small.Text() + "          not smaller than before; the artifact is unchanged\n")
		return
	}
	left := ex.save(j, full, f, small)
	if left.Err != nil {
		t.Errorf("faultline: the artifact cannot be written: %v", left.Err)
		return
	}
	t.Log("faultline: " + small.Text())
}

// hasMoreDetail reports whether why is based on more runs than was.
func hasMoreDetail(why, was *artifact.Why) bool {
	answers := func(w *artifact.Why) int {
		if w == nil {
			return 0
		}
		return len(w.Reasons) + len(w.Moments)
	}
	return answers(why) > answers(was)
}

// earlierMinimal returns the shrunk schedule that an earlier failure left in an artifact; nil if
// there is none.
func earlierMinimal(a *report.Saved) *fault.Schedule {
	s, err := pins.LoadSchedule(filepath.Join(a.Dir, artifact.MinimalFile))
	if a.Dir == "" || err != nil {
		return nil
	}
	return s
}
