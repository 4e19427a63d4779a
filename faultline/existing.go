package faultline

import (
	"cmp"
	"flag"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline/internal/unit"
	"github.com/hmdsefi/faultline/internal/cputime"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/suite"
	"github.com/hmdsefi/faultline/internal/runner/sweep"
	"github.com/hmdsefi/faultline/internal/runner/triage"
	"github.com/hmdsefi/faultline/internal/testpattern"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// The command faultline test links this package into the test binaries of any module.
func init() {
	if s := protocol.CurrentSuite(); s != nil && simgo.Available() {
		suite.TakeOver(s, searchExisting)
	}
}

// existingTest is a test or a subtest that faultline test searches in this process.
type existingTest struct {
	*ordinaryTest
	suite  *protocol.Suite
	search protocol.Search
	result *protocol.SearchResult
}

// searchExisting carries out a search, and fills in its result. t has the name of the test that is searched.
func searchExisting(t *testing.T, s *protocol.Suite, search protocol.Search, result *protocol.SearchResult) {
	t.Helper()
	simgo.IsolateTests()
	ContinueSimulated(t)
	e := newExistingTest(t, s, search, result)
	if protocol.Debugging != nil { // breakpoints are for the replay alone
		skipIfUnavailable(t, e.newSweep().Run())
		return
	}
	began := cputime.Used()
	x := e.runAloneOrWithSiblings()
	defer func() {
		if result.UsedServer = e.plan.UsedServer; x.System != nil && x.System.Tally.Hint != "" {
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
	e.sweep(x)
	if x.Failure == nil && x.world.test.Skipped() && len(result.Findings) == 0 { // no other schedule fails before the skip
		result.SkippedItself, result.NotSimulated, result.Schedules = true, x.System.Tally.Touched, nil
	}
}

func newExistingTest(t *testing.T, s *protocol.Suite, search protocol.Search, result *protocol.SearchResult) *existingTest {
	t.Helper()
	opt := Options{VaryStart: true, MaxEvents: math.MaxInt64} // the default schedule shows how long the test is
	opt.With = localServersOf(s)
	if s.WarnOnLeaks {
		opt.Leaks = WarnOnLeaks
	}
	test := unit.Test{
		Name:      testpattern.Top(search.Test),
		Index:     search.Index,
		Args:      flag.Args(),
		Run:       s.Run,
		Skip:      s.Skip,
		Parallel:  s.Parallel,
		Timeout:   cmp.Or(s.Timeout, unit.DefaultPatience),
		OldTimers: s.OldTimers,
		Patience:  max(s.Timeout, unit.DefaultPatience),
	}
	e := &existingTest{ordinaryTest: newOrdinaryTest(t, opt, test), suite: s, search: search, result: result}
	e.shown = true // not the runs before the sweep
	e.plan.Shares, e.plan.Rounds, e.plan.Accepting = search.Shares, s.Count, s.Accept
	e.plan.Tell = func(f protocol.Failure) {
		f.Test, f.WithSiblings = search.Test, result.WithSiblings
		suite.Tell(search, f)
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
		e.plan.NoBound = e.plan.NoBound || s.Searched && !s.Apart // their schedules multiply, and each has met the bound
	}
	e.test.Scope, e.result.WithSiblings, e.plan.Via = scope, withSiblings, e.invocation(scope)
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
func (e *existingTest) runAloneOrWithSiblings() *runResult {
	alone, surveyed := e.runDefault(), e.search.Surveyed
	hasChoice := surveyed != nil && !e.search.WithSiblings
	if !hasChoice || alone.world == nil {
		return alone
	}
	if alone.Failure == nil && !doesLess(alone, surveyed) {
		return alone
	}
	e.setScope(true)
	if together := e.runDefault(); together.world != nil && isBetter(together, alone) {
		return together
	}
	e.setScope(false)
	return alone
}

// doesLess reports whether a subtest has done less in a run than among its siblings.
func doesLess(x *runResult, amongSiblings *protocol.Subtest) bool {
	seen := x.world.test.Subtests()
	if len(seen) == 0 {
		return true
	}
	skipsNow := seen[0].Status == protocol.Skipped && amongSiblings.Status != protocol.Skipped
	startsFewer := seen[0].Goroutines < amongSiblings.Goroutines && !amongSiblings.Parallel // those of parallel siblings count too
	return skipsNow || startsFewer
}

// isBetter reports whether a subtest gets further with its siblings than alone.
func isBetter(together, alone *runResult) bool {
	seen := together.world.test.Subtests()
	switch {
	case len(seen) == 0:
		return false
	case len(alone.world.test.Subtests()) == 0 && alone.Failure == nil:
		return true
	case together.Failure != nil && together.Failure.Kind != simgo.KindLeak:
		return false
	case alone.Failure != nil:
		return together.Failure == nil || alone.Failure.Kind != simgo.KindLeak
	}
	return doesLess(alone, &seen[0].Subtest)
}

// tookTooLong sets the test aside if a watchdog has abandoned its default schedule, and go test has time left.
// Only a run on the real machine can tell a long computation from an endless loop.
func (e *existingTest) tookTooLong(x *runResult) bool {
	if deadline := sweep.Deadline(e.t); x.world != nil || !deadline.IsZero() && time.Now().After(deadline) {
		return false
	}
	e.result.NotSimulated, e.result.Failure = "it takes too long in the simulation", x.Failure.Message
	return true
}

// limitLaterRuns lets other schedules take several times as long as the default schedule, however long that is.
func (e *existingTest) limitLaterRuns(x *runResult, took time.Duration) {
	const moreTime = 10 // half of it is the limit for one step
	e.opt.MaxEvents = max(defaultMaxEvents, unit.Leeway*x.End.Events)
	if x.Failure == nil {
		e.test.Usual = unit.Usual{Work: x.System.ProgramWork, Virtual: x.End.Time.Sub(0)}
		e.plan.Large = e.test.Usual.IsLarge()
		e.opt.Timeout = max(defaultTimeout, moreTime*took)
	}
}

// isSetAside reports whether the default schedule fails for lack of something that is not simulated. It takes two
// observations: the run has asked for such a thing, and no other schedule passes. The third is the run on the real machine.
func (e *existingTest) isSetAside(x *runResult) bool {
	why := x.System.Tally.Refusal
	switch class := triage.ClassOfKind(x.Failure); {
	case why != "":
	case x.Interrupted:
		why = "it computes for too long without waiting"
	case class == protocol.DataRace || class == protocol.Leak:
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
func (e *existingTest) suspectOf(x *runResult) string {
	suspect := x.world.test.Suspect()
	if suspect == "" || x.Interrupted || x.System.Tally.Refusal != "" {
		return suspect
	}
	e.test.SeesRealFiles = true
	again := e.runDefault()
	e.test.SeesRealFiles = false
	if again.world != nil && again.Failure != nil && failure.Identity(again.Failure) == failure.Identity(x.Failure) {
		return again.world.test.Suspect()
	}
	return suspect
}

func (e *existingTest) hasPassingSchedule(f *kernel.Failure) bool {
	_, _, found := triage.PassingSeed(func(c run.Config) *run.Result {
		x := e.run(c)
		if x.world != nil { // a test that waits for a finalizer collects hundreds of times
			x.System.ProgramWork += x.world.test.CollectionWork()
		}
		return &x.Result
	}, f)
	return found
}

// hasNothingToSearch reports whether a run that has passed has tested nothing, and notes why.
func (e *existingTest) hasNothingToSearch(x *runResult) bool {
	u := x.world.test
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
func (e *existingTest) sweep(x *runResult) {
	e.t.Helper()
	for _, excuse := range e.search.Excuses {
		e.plan.Known.Add(excuse)
	}
	if e.plan.Known.AllBut(e.wanted); e.replaysWanted() {
		return
	}
	e.shown, e.plan.Touched = false, e.result.Touched
	e.result.Outcome = e.ordinaryTest.search(x)
	e.result.Touched = e.plan.Touched
	if why := e.plan.Refusal; why != "" {
		e.result.Warnings = append(e.result.Warnings, "some schedules have no verdict, because they are not simulated: "+why)
	}
	for _, met := range e.plan.Known.Met() {
		isOfThisRun := func(excuse protocol.Excuse) bool { return excuse.Entry == "" }
		if met.By = slices.DeleteFunc(met.By, isOfThisRun); len(met.By) > 0 {
			e.result.Accepted = append(e.result.Accepted, met)
		}
	}
	switch scope := e.test.Scope; {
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
	verdict := triage.Classify(e.plan.Known.Isolate(e.runPastKnown, x.Failure), x, x.Failure)
	if found := triage.FindingOf(x.Failure, verdict); triage.IsWanted(e.wanted, found) {
		e.result.Findings, e.result.Cut = []protocol.Finding{found}, true
	}
	return e.result.Cut
}
