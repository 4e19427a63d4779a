package sweep

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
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
func (s *Sweep) shrinkFailure(t *testing.T, r run.Config, x *run.Result, f *kernel.Failure, from shrinker.Config) (*shrinker.Result, string) {
	t.Helper()
	var small *shrinker.Result
	var note string
	finished := s.reporter.Contain("shrinking", func() {
		if !s.canShrink(x, f) {
			return
		}
		from.Run = shrinker.NewRunner(s.opt.Execute, r, func(seed uint64) { s.seedCrypto(t, seed) }, s.deadline)
		from.Unrestricted, from.Budget, from.Deadline = s.opt.Unrestricted, s.opt.ShrinkBudget, s.deadline
		from = from.For(x, f)
		if n := s.width() - 1; n > 0 && s.mayRepeatTest(x) {
			workers := &shrinkWorkers{t: s.t, count: n, failing: from.Schedule, hash: x.End.Hash, began: time.Now()}
			defer workers.close()
			from.Workers = workers
		}
		search := shrinker.New(from)
		defer func() { s.leakedGoroutine = s.leakedGoroutine || search.Abandoned != "" }()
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
func (s *Sweep) passingOfReplay(t *testing.T, j job, r run.Config, x *run.Result, f *kernel.Failure) *shrinker.Passing {
	t.Helper()
	if j.replay == nil || !j.replay.Shrunk || !s.canShrink(x, f) {
		return nil
	}
	runner := shrinker.NewRunner(s.opt.Execute, r, func(seed uint64) { s.seedCrypto(t, seed) }, s.deadline)
	search := shrinker.New(shrinker.Config{Run: runner, Deadline: s.deadline}.For(x, f))
	passing := search.NearestPassing(search.Schedule, x)
	s.leakedGoroutine = s.leakedGoroutine || search.Abandoned != ""
	return passing
}

// mayRepeatTest reports whether other processes may run the test function for shrinking. Options.Seeds
// keeps a test in one process, but a test with programs runs in a second process anyway.
func (s *Sweep) mayRepeatTest(x *run.Result) bool {
	return (s.opt.InProcessSeeds == 0 || s.env.Parallel > 0 || x.System.HasPrograms) && !debugger.Attached()
}

// canShrink reports whether shrinkFailure will search.
func (s *Sweep) canShrink(x *run.Result, f *kernel.Failure) bool {
	return s.opt.ShrinkBudget >= 0 && !s.leakedGoroutine && shrinker.Shrinkable(x, f)
}

// progressEvery is the least real time between two lines about the progress of shrinking.
const progressEvery = 2 * time.Second

// announce prints a failure on the terminal, because go test prints nothing before shrinking has
// ended. It adds the replay command, in case the process is killed meanwhile. It returns the function
// that prints the progress of shrinking.
func announce(t *testing.T, f *kernel.Failure, replay string) (progress func(summary string)) {
	t.Helper()
	_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: shrinking %s: %s\n", t.Name(), artifact.Visible(failure.OneLine(f)))
	_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: shrinking %s: it replays with %s\n", t.Name(), replay)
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
func (s *Sweep) announceSeed(j job) {
	if j.replay == nil && s.env.Run == nil && protocol.CurrentSuite() == nil {
		_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: a run fails; it replays with %s\n", s.replayCommand(j))
	}
}

// shrunkBefore says where the result of earlier shrinking is, because a replay does not shrink
// again unless FAULTLINE_SHRINK asks for it. It returns "" for a failure that was not shrunk.
func (s *Sweep) shrunkBefore(j job, f *kernel.Failure) string {
	again := fmt.Sprintf("%sSHRINK=%v shrinks it again", env.Prefix, shrinker.DefaultBudget)
	switch {
	case s.env.Shrink != 0 || j.nearPin:
		return ""
	case s.opt.Ordinary != nil && s.env.Run != nil: // only shrinking names the switches of an ordinary test
		return ""
	case j.replay != nil && j.replay.Shrunk && pins.Expects(j.replay.Expect, f):
		return "this schedule is shrunk already; " + again
	}
	small := s.shrunkScheduleOf(j)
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
func (s *Sweep) shrunkScheduleOf(j job) string {
	switch {
	case j.pinned:
		return ""
	case s.env.Replay != "":
		return filepath.Join(j.source, artifact.MinimalFile)
	case j.replay != nil && filepath.Base(j.source) == artifact.ScheduleFile:
		return filepath.Join(filepath.Dir(j.source), artifact.MinimalFile)
	case s.env.Run != nil && s.reporter.Artifacts != "off":
		return s.reporter.File(j.run.Seed, j.variant(), artifact.MinimalFile)
	}
	return ""
}

// planShrink makes the job that resumes shrinking an artifact. The test runs nothing else.
func (s *Sweep) planShrink(dir string) (jobs, error) {
	a, err := artifact.Read(dir)
	if err != nil {
		return jobs{}, fmt.Errorf("faultline: %sSHRINK_DIR: %w", env.Prefix, err)
	}
	r := a.Report
	if r.Test != s.test.Name {
		s.skipOtherTest(r.Test, fmt.Sprintf("%s is an artifact of %s", dir, r.Test))
	}
	if a.Schedule == nil || r.Failure == nil {
		return jobs{}, fmt.Errorf("faultline: %sSHRINK_DIR: %s has no failure with a schedule file, so there is nothing to shrink", env.Prefix, dir)
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return jobs{}, err
	}
	root := filepath.Dir(filepath.Dir(filepath.Dir(dir)))
	if key := (artifact.Key{Package: r.Package, Test: r.Test, Seed: uint64(r.Seed), Variant: r.Variant}); filepath.Join(root, key.Dir()) != dir {
		return jobs{}, fmt.Errorf("faultline: %sSHRINK_DIR: %s is not where its test leaves it; move it to <any directory>/%s", env.Prefix, dir, key.Dir())
	}
	s.reporter.Artifacts = root
	j := job{name: "shrink=" + r.Seed.String(), run: artifact.RunOf(a.Schedule), replay: a.Schedule, source: dir, expect: a.Schedule.Expect,
		resume: &resumed{dir: dir, variant: r.Variant, signature: r.Signature, command: r.Replay.Command, why: r.Why}}
	if slices.ContainsFunc(r.Files, func(f artifact.File) bool { return f.Name == artifact.MinimalFile }) {
		j.resume.small, err = pins.LoadSchedule(filepath.Join(dir, artifact.MinimalFile))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return jobs{}, fmt.Errorf("faultline: %sSHRINK_DIR: %w", env.Prefix, err)
		}
	}
	return jobs{first: []job{j}}, nil
}

// resumeShrink continues to shrink an artifact's schedule. It replaces the artifact only when there
// is a result.
func (s *Sweep) resumeShrink(t *testing.T, j job, r run.Config, full *run.Result, f *kernel.Failure) {
	t.Helper()
	if got := failure.Signature(f); !failure.Same(j.resume.signature, got) {
		t.Errorf("faultline: the run does not fail as it was recorded: now it is %q, it was %q", got, j.resume.signature)
		return
	}
	memory := shrinker.ReadCache(j.resume.dir, failure.Signature(f))
	defer memory.KeepIn(j.resume.dir)()
	small, note := s.shrinkFailure(t, r, full, f, shrinker.Config{Cache: memory, Start: j.resume.small})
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
	left := s.save(j, full, f, small)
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
