package postmortem

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/actions"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/internal/runner/wording"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// shrinkAndSave shrinks a recorded failure, and writes its artifact. Shrinking can take long and be interrupted, so it
// first writes an artifact with the run up to the violation. small and note are as for [Explainer.shrink].
func (ex *Explainer) shrinkAndSave(c Case, x *run.Result, f *kernel.Failure, progress func(string)) (small *shrinker.Result, left *report.Saved, note string) {
	memory := shrinker.NewCache(failure.Signature(f))
	var search *shrinker.Shrinker
	var cut *shrinker.Result
	hasBegun := ex.Reporter.Contain("shrinking", func() {
		from := shrinker.Config{Cache: memory, Fallback: ex.earlierMinimal(c), Progress: progress, Enumerated: c.IsEnumerated}
		if search = ex.newSearch(c, x, f, from); from.Fallback == nil { // otherwise the artifact has a smaller run already
			cut = search.Cut()
		}
	})
	if left = ex.save(c, x, f, cut); cut != nil && left.Dir != "" {
		_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: shrinking %s: the story so far is in %s\n", c.Subtest, filepath.Join(left.Dir, artifact.TextFile))
	}
	if !hasBegun {
		return nil, left, internalError
	}
	defer memory.KeepIn(left.Dir)()
	small, note = ex.shrink(c, x, search)
	if small = cmp.Or(small, cut); small != cut {
		small.Cache = nil // a search that is resumed begins with the shrunk schedule
		left = ex.save(c, x, f, small).OrPrevious(left)
	}
	return small, left, note
}

const internalError = "an internal error, see below"

// newSearch completes the configuration of a search for a smaller run.
func (ex *Explainer) newSearch(c Case, x *run.Result, f *kernel.Failure, from shrinker.Config) *shrinker.Shrinker {
	if len(c.Causes) > 0 {
		from.Fate = x.FateWith(c.Causes[0])
	}
	from.Run = keepingCause(c.Runner.ForShrinker(c.Config), f, from.Fate)
	from.Unrestricted, from.Budget, from.Deadline = ex.Unrestricted, ex.Budget, ex.Deadline
	from.IsPatient = ex.IsPatient
	return shrinker.New(from.For(x, f))
}

// shrink makes the search within the budget. It returns nil if there is no smaller run; the note says why.
func (ex *Explainer) shrink(c Case, x *run.Result, search *shrinker.Shrinker) (small *shrinker.Result, note string) {
	finished := ex.Reporter.Contain("shrinking", func() {
		if !ex.IsPatient { // patience is for short schedules, which need too few runs for workers
			workers, stop := c.Runner.ShrinkWorkers(x, search.Schedule)
			defer stop()
			search.Workers = workers
		}
		if small, note = search.Shrink(); small != nil && small != search.Cut() {
			small.Why = search.Explain(small)
		}
	})
	if !finished && small == nil {
		note = internalError
	}
	return small, note
}

// passingOfReplay returns the nearest run that passes, if a failure is the replay of a shrunk schedule, such
// as a pin. Such a failure is not shrunk again, and gets the same story nevertheless.
func (ex *Explainer) passingOfReplay(c Case, x *run.Result, f *kernel.Failure) *shrinker.Passing {
	if c.Config.Replay == nil || !c.Config.Replay.Shrunk || !ex.canShrink(c, x, f) {
		return nil
	}
	search := ex.newSearch(c, x, f, shrinker.Config{})
	return search.NearestPassing(search.Schedule, x)
}

// canShrink reports whether a failure can be shrunk now.
func (ex *Explainer) canShrink(c Case, x *run.Result, f *kernel.Failure) bool {
	return ex.Budget >= 0 && !c.Runner.IsStuck() && shrinker.Shrinkable(x, f)
}

// progressEvery is the least real time between two lines about the progress of shrinking.
const progressEvery = 2 * time.Second

// announce prints a failure on the terminal, because go test prints nothing before shrinking has
// ended. It adds the replay command, in case the process is killed meanwhile. It returns the function
// that prints the progress of shrinking.
func (ex *Explainer) announce(c Case, f *kernel.Failure) (progress func(summary string)) {
	if c.Heading == nil { // a finding was announced when it was found
		_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: shrinking %s: %s\n", c.Subtest, actions.Defuse(artifact.Visible(failure.OneLine(f))))
		_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: shrinking %s: it replays with %s\n", c.Subtest, c.ReplayCommand)
	}
	last := time.Now()
	return func(summary string) {
		if time.Since(last) >= progressEvery {
			last = time.Now()
			_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: shrinking %s: down to %s\n", c.Subtest, summary)
		}
	}
}

// announceSeed prints the replay command of a failure that is not shrunk, in case the process dies while it makes
// the report. It prints nothing if the user or faultline test knows the run already.
func (ex *Explainer) announceSeed(c Case) {
	if c.Heading == nil && c.Config.Replay == nil && ex.Env.Run == nil && protocol.CurrentSuite() == nil {
		_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: a run fails; it replays with %s\n", c.ReplayCommand)
	}
}

// shrunkBefore says where the result of earlier shrinking is, because a replay does not shrink
// again unless FAULTLINE_SHRINK asks for it. It returns "" for a failure that was not shrunk.
func (ex *Explainer) shrunkBefore(c Case, x *run.Result, f *kernel.Failure) string {
	again := fmt.Sprintf("%sSHRINK=%v shrinks it again", env.Prefix, shrinker.DefaultBudget)
	isAsked := ex.Env.Shrink != 0
	if dir := os.Getenv(protocol.ReplayedVariable); dir != "" { // FAULTLINE_SHRINK is left over from the search
		isAsked, again = false, "faultline shrink "+human.ShellQuote(dir)+" goes on from there"
	}
	switch {
	case isAsked || c.IsNearPin || c.ShrinksAgain:
		return ""
	case c.Config.Replay != nil && c.Config.Replay.Shrunk && pins.Expects(c.Config.Replay.Expect, f):
		return "this schedule is shrunk already; " + again
	}
	small := ex.shrunkScheduleOf(c)
	if small == "" {
		return ""
	}
	schedule, err := pins.LoadSchedule(small)
	if err != nil || schedule.Expect == nil {
		return ""
	}
	isOfOtherCause := func(fate run.Fate) bool { return fate.Check == schedule.Expect.Check && fate.Check != f.Check }
	if !pins.Expects(schedule.Expect, f) && !slices.ContainsFunc(x.Fates, isOfOtherCause) {
		return ""
	}
	return fmt.Sprintf("it was shrunk before, to %v in %s; %s", wording.Count(schedule), small, again)
}

// shrunkScheduleOf returns the path of the shrunk schedule that belongs to a replay, or "": beside
// the schedule, in the artifact, or in the artifact of the seed.
func (ex *Explainer) shrunkScheduleOf(c Case) string {
	switch replayed := os.Getenv(protocol.ReplayedVariable); {
	case c.IsPin:
		return ""
	case replayed != "" && c.Config.Replay == nil:
		return filepath.Join(replayed, artifact.MinimalFile)
	case ex.Env.Replay != "":
		return filepath.Join(c.Source, artifact.MinimalFile)
	case c.Config.Replay != nil && filepath.Base(c.Source) == artifact.ScheduleFile:
		return filepath.Join(filepath.Dir(c.Source), artifact.MinimalFile)
	case ex.Env.Run != nil && ex.Reporter.Artifacts != "off":
		return ex.Reporter.File(c.Run.Seed, c.Variant, artifact.MinimalFile)
	}
	return ""
}

// Resumed is an artifact whose shrinking goes on.
type Resumed struct {
	Dir     string
	Variant string          // of its run
	Key     finding.Key     // of the failure
	Command string          // that replays it
	Fate    *artifact.Fate  // that its report tells first; nil unless the failure is of a workload
	Small   *fault.Schedule // found before, nil if there is none
	Why     *artifact.Why   // what is known of it, may be nil
}

// Resume continues to shrink an artifact's schedule, and says what has come of that. It replaces the artifact
// only when there is a result.
func (ex *Explainer) Resume(c Case, was *Resumed, full *run.Result, f *kernel.Failure) (string, error) {
	signature := failure.Signature(f)
	if !finding.SameAfterEdits(was.Key, failure.KeyOf(f)) {
		const format = "the run does not fail as it was recorded: now it is %q, it was %q"
		return "", fmt.Errorf(format, signature, was.Key.Signature())
	}
	c.Causes = causesToResume(full, was.Fate)
	memory := shrinker.ReadCache(was.Dir, signature)
	defer memory.KeepIn(was.Dir)()
	var small *shrinker.Result
	var note string
	if ex.canShrink(c, full, f) {
		small, note = ex.shrink(c, full, ex.newSearch(c, full, f, shrinker.Config{Cache: memory, Start: was.Small, IsThorough: true}))
	}
	if small == nil {
		note = cmp.Or(note, "there is nothing to gain")
		memory.Log(note)
		return "", errors.New("shrunk: " + note)
	}
	memory.Log(small.Text())
	if was.Small != nil && shrinker.SameItems(small.After, was.Small) && !hasMoreDetail(small.Why, was.Why) {
		return small.Text() + "          not smaller than before; the artifact is unchanged\n", nil
	}
	if left := ex.save(c, full, f, small); left.Err != nil {
		return "", fmt.Errorf("the artifact cannot be written: %w", left.Err)
	}
	return small.Text(), nil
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

// earlierMinimal returns the result of earlier shrinking: the schedule that is replayed, or one that the same
// run has left in its artifact. It returns nil if there is none.
func (ex *Explainer) earlierMinimal(c Case) *fault.Schedule {
	if replay := c.Config.Replay; replay != nil && replay.Shrunk {
		return replay
	}
	if ex.Reporter.Artifacts == "off" {
		return nil
	}
	s, err := pins.LoadSchedule(ex.Reporter.File(c.Run.Seed, c.Variant, artifact.MinimalFile))
	if err != nil {
		return nil
	}
	return s
}
