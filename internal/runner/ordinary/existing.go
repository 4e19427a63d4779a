package ordinary

import (
	"cmp"
	"flag"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/cputime"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/driver"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/ordinary/classify"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/suite"
	"github.com/hmdsefi/faultline/internal/runner/unit"
	"github.com/hmdsefi/faultline/internal/testpattern"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// existingTest is a test or a subtest that faultline test searches in this process.
type existingTest struct {
	*Search
	suite  *protocol.Suite
	search protocol.Search
	result *protocol.SearchResult
}

// ExistingTest returns the test function that a search of faultline test runs.
func ExistingTest(s *protocol.Suite, search protocol.Search) unit.Test {
	return unit.Test{
		Name:     testpattern.Top(search.Test),
		Index:    search.Index,
		Args:     flag.Args(),
		Run:      s.Run,
		Skip:     s.Skip,
		Parallel: s.Parallel,
		Timeout:  cmp.Or(s.Timeout, unit.DefaultPatience),
		Patience: max(s.Timeout, unit.DefaultPatience),
	}
}

// RunExisting carries out a search, and fills in its result. T has the name of the test that is searched.
func (o *Search) RunExisting(s *protocol.Suite, search protocol.Search, result *protocol.SearchResult) {
	o.T.Helper()
	e := newExistingTest(o, s, search, result)
	if protocol.Debugging != nil { // breakpoints are for the replay alone
		e.runSweep()
		return
	}
	began := cputime.Used()
	e.Test.MostWork = driver.LargestRun(e.Settings)
	x := e.runAloneOrWithSiblings()
	e.Test.MostWork = 0
	var unreached []string
	if x.Test != nil {
		unreached, result.FailsLate = x.Test.Unreached(), x.Failure != nil && x.Test.HasPassed()
	}
	defer func() {
		result.UsedServer, result.Unreached = e.Kind.UsedServer, unreached
		if x.System != nil && x.System.Tally.Hint != "" {
			result.Warnings = append(result.Warnings, x.System.Tally.Hint)
		}
	}()
	if e.tookTooLong(x) {
		return
	}
	e.endIfBroken(x)
	result.Touched = x.System.Tally.Touched
	e.limitLaterRuns(x, cputime.Used()-began)
	if search.Subtests == nil && e.survey(x) {
		return
	}
	if x.Failure != nil && e.isSetAside(x) {
		return
	}
	if x.Failure == nil {
		if e.hasNothingToSearch(x) {
			return
		}
		e.showLog(x, e.showsLogOf)
	}
	skips := x.Failure == nil && x.Test.Skipped()
	e.sweep(x)
	if skips && len(result.Findings) == 0 { // no other schedule fails before the skip
		result.SkippedItself, result.NotSimulated, result.Schedules = true, x.System.Tally.Touched, nil
	}
}

func newExistingTest(
	o *Search, s *protocol.Suite, search protocol.Search, result *protocol.SearchResult,
) *existingTest {
	e := &existingTest{Search: o, suite: s, search: search, result: result}
	e.Shown = true // not the runs before the sweep
	e.Kind.Shares, e.Kind.Rounds, e.Kind.Accepting = search.Shares, s.Count, s.Accept
	hasEntries := slices.ContainsFunc(search.Excuses, func(e finding.Excuse) bool { return e.Entry != "" })
	e.Kind.ExactClass = hasEntries || s.Accept || s.Since != "" || s.WarnOnTiming
	e.Kind.Known.ChecksStalls = e.Kind.ExactClass
	e.Kind.Told, e.Kind.WarnOnTiming = search.Told, s.WarnOnTiming
	e.Kind.Tell = func(f protocol.Failure) {
		f.Test, f.WithSiblings = search.Test, result.WithSiblings
		suite.Tell(search, f)
		e.Kind.Told = suite.WithCause(e.Kind.Told, f)
	}
	e.wanted = search.Wanted
	e.setScope(search.WithSiblings)
	return e
}

// setScope chooses whether the test runs alone, as with go test -run, or in its whole test function.
func (e *existingTest) setScope(withSiblings bool) {
	name := e.search.Test
	scope := unit.Scope{Target: name, WithSiblings: withSiblings}
	for _, other := range e.search.Without {
		if !testpattern.Contains(other, name) && (withSiblings || testpattern.Contains(name, other)) {
			scope.Without = append(scope.Without, other)
		}
	}
	for _, s := range e.search.Subtests {
		if s.Searched && s.Apart {
			scope.Held = append(scope.Held, s.Name)
		}
		e.Kind.NoBound = e.Kind.NoBound || s.Searched && !s.Apart // their schedules multiply, and each has met the bound
	}
	e.Test.Scope, e.result.WithSiblings, e.Kind.Via = scope, withSiblings, e.invocation(scope)
}

// invocation returns the command line that runs the same scope again.
func (e *existingTest) invocation(scope unit.Scope) *gotest.Invocation {
	words, selected := slices.Clone(e.suite.Command), scope.Target
	if scope.WithSiblings {
		words, selected = append(words, "--focus="+scope.Target), testpattern.Top(scope.Target)
	}
	var skips []string
	if e.suite.Skip != "" {
		skips = append(skips, e.suite.Skip)
	}
	for _, name := range scope.Without {
		skips = append(skips, testpattern.Exact(name))
	}
	if len(skips) > 0 {
		words = append(words, "-skip="+strings.Join(skips, "|"))
	}
	return &gotest.Invocation{Words: append(words, "-run", testpattern.Within(selected, e.suite.Run)), Args: e.suite.Args}
}

// runAloneOrWithSiblings runs the default schedule. A subtest runs alone, unless the runs show that it needs its siblings.
func (e *existingTest) runAloneOrWithSiblings() *Result {
	alone, surveyed := e.runDefault(), e.search.Surveyed
	hasChoice := surveyed != nil && !e.search.WithSiblings
	if !hasChoice || alone.Hangs || alone.Test != nil && alone.Test.TooLarge() != "" {
		return alone
	}
	if alone.Failure == nil && !doesLess(alone, surveyed) {
		return alone
	}
	e.setScope(true)
	if together := e.runDefault(); !together.Hangs && isBetter(together, alone) {
		return together
	}
	e.setScope(false)
	return alone
}

// doesLess reports whether a subtest has done less in a run than among its siblings.
func doesLess(x *Result, amongSiblings *protocol.Subtest) bool {
	seen := x.Test.Subtests()
	if len(seen) == 0 {
		return true
	}
	skipsNow := seen[0].Status == protocol.Skipped && amongSiblings.Status != protocol.Skipped
	startsFewer := seen[0].Goroutines < amongSiblings.Goroutines && !amongSiblings.Parallel // those of parallel siblings count too
	return skipsNow || startsFewer
}

// isBetter reports whether a subtest gets further with its siblings than alone.
func isBetter(together, alone *Result) bool {
	seen := together.Test.Subtests()
	switch {
	case len(seen) == 0:
		return false
	case len(alone.Test.Subtests()) == 0 && alone.Failure == nil:
		return true
	case together.Failure != nil && together.Failure.Kind != simgo.KindLeak:
		return false
	case alone.Failure != nil:
		return together.Failure == nil || alone.Failure.Kind != simgo.KindLeak
	}
	return doesLess(alone, &seen[0].Subtest)
}

// tookTooLong sets the test aside if its default schedule is too large, or if a watchdog has abandoned it
// and go test has time left. Only a run on the real machine can tell a long computation from an endless loop.
func (e *existingTest) tookTooLong(x *Result) bool {
	if x.Test != nil && x.Test.TooLarge() != "" {
		e.result.NotSimulated, e.result.TooLarge = x.Test.TooLarge(), true
		return true
	}
	if deadline := driver.Deadline(e.T); !x.Hangs || !deadline.IsZero() && time.Now().After(deadline) {
		return false
	}
	e.result.NotSimulated, e.result.Failure = "it takes too long in the simulation", x.Failure.Message
	return true
}

// limitLaterRuns lets other schedules take several times as long as the default schedule, however long that is.
func (e *existingTest) limitLaterRuns(x *Result, took time.Duration) {
	const moreTime = 10 // half of it is the limit for one step
	e.Simulator.AllowEvents(unit.Leeway * x.End.Events)
	if x.Failure == nil {
		e.Test.Usual = unit.Usual{Work: x.System.ProgramWork, Virtual: x.End.Time.Sub(0)}
		e.Kind.Large = e.Test.Usual.IsLarge()
		e.Simulator.AllowTime(moreTime * took)
	}
}

// isSetAside reports whether the default schedule fails for lack of something that is not simulated. It takes two
// observations: the run has asked for such a thing, and no other schedule passes. The third is the run on the real machine.
func (e *existingTest) isSetAside(x *Result) bool {
	why := x.System.Tally.Refusal
	switch class := classify.ClassOfKind(x.Failure); {
	case why != "":
	case x.System.Tally.UsedServer && x.System.Tally.FailedCheck:
		return false
	case x.Interrupted:
		why = "it computes for too long without waiting"
	case class == finding.DataRace || class == finding.Leak:
		return false
	case x.System.Tally.UsedServer: // no run on the real machine could check the suspicion
		return false
	default:
		if why = cmp.Or(e.suspectOf(x), e.search.Suspect); why == "" || e.hasPassingSchedule(x.Failure) {
			return false
		}
	}
	e.result.NotSimulated, e.result.Failure = why, x.Failure.Message
	return true
}

// suspectOf says what may have failed a run of the default schedule and is not simulated, or returns "". Libraries look
// for many files that they do not need. So a file is no suspect if the test fails in the same way when it sees the real files.
func (e *existingTest) suspectOf(x *Result) string {
	suspect := x.Test.Suspect()
	if suspect == "" || x.Interrupted || x.System.Tally.Refusal != "" {
		return suspect
	}
	e.Test.SeesRealFiles = true
	again := e.runDefault()
	e.Test.SeesRealFiles = false
	if !again.Hangs && failure.Same(again.Failure, x.Failure) {
		return again.Test.Suspect()
	}
	return suspect
}

func (e *existingTest) hasPassingSchedule(f *kernel.Failure) bool {
	_, _, found := classify.PassingSeed(func(c run.Config) *run.Result {
		x := e.Simulator.RunOnce(c)
		if !x.Hangs { // a test that waits for a finalizer collects hundreds of times
			x.System.ProgramWork += x.Test.CollectionWork()
		}
		return &x.Result
	}, f)
	return found
}

// hasNothingToSearch reports whether a run that has passed has tested nothing, and notes why.
func (e *existingTest) hasNothingToSearch(x *Result) bool {
	u := x.Test
	switch seen := u.Subtests(); {
	case len(seen) == 0 && e.search.Surveyed != nil: // its name varies, and the search of its parent covers it
		return true
	case len(seen) == 0: // TestMain or its parent has not started it
		e.showLog(x, e.showsLogOf)
		e.result.SkippedItself, e.result.NotSimulated = true, x.System.Tally.Touched
		return true
	case len(seen) == 1 && !u.Skipped() && u.Unselected() != "" && testpattern.Narrows(e.search.Test, e.suite.Run):
		e.result.Unselected = u.Unselected()
		return true
	}
	return false
}

// showsLogOf reports whether -v shows the log of a test here, and not with another search.
func (e *existingTest) showsLogOf(test string) bool {
	hasOwnSearch := func(s protocol.Subtest) bool { return s.Searched && testpattern.Contains(s.Name, test) }
	return testpattern.Contains(e.search.Test, test) && !slices.ContainsFunc(e.search.Subtests, hasOwnSearch)
}

// sweep searches the schedules of the test, past the failures that are accepted or reported already.
func (e *existingTest) sweep(x *Result) {
	e.T.Helper()
	for _, excuse := range e.search.Excuses {
		e.Kind.Known.Add(excuse)
	}
	if e.Kind.Known.AllBut(e.wanted); e.replaysWanted() {
		return
	}
	e.Shown, e.Kind.Touched = false, e.result.Touched
	e.result.Outcome = e.Search.search(x)
	e.result.Touched = e.Kind.Touched
	if why := e.Kind.Refusal; why != "" {
		e.result.Warnings = append(e.result.Warnings, "some schedules have no verdict, because they are not simulated: "+why)
	}
	e.result.Accepted = e.metEntries()
	switch scope := e.Test.Scope; {
	case len(scope.Held) > 0:
		e.result.Scope = "outside its subtests"
	case scope.WithSiblings:
		e.result.Scope = "with its siblings in the default order"
	}
}

// replaysWanted reports whether the schedule of the wanted failure has that failure here too. It notes the finding.
func (e *existingTest) replaysWanted() bool {
	if e.wanted == nil {
		return false
	}
	schedule, err := fault.ParseSchedule(e.wanted.Schedule, protocol.WantedFile)
	if err != nil { // some failures have no schedule
		return false
	}
	x := e.runPastKnown(run.Config{Seed: schedule.Seed, Replay: schedule, Level: kernel.LevelFull, Silent: true})
	if x.Failure == nil {
		return false
	}
	verdict := classify.Classify(e.Kind.Known.Isolate(e.runPastKnown, x.Failure), x, x.Failure)
	if found := classify.FindingOf(x.Failure, verdict); classify.IsWanted(e.wanted, found) {
		e.result.Findings, e.result.Cut = []finding.Finding{found}, true
	}
	return e.result.Cut
}
