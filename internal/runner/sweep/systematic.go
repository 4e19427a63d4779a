package sweep

import (
	"errors"
	"fmt"
	"math/bits"
	"os"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/sweep/enumerate"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// searchSeed stands for the systematic search of an ordinary test. All of its runs draw random numbers,
// the order of maps and the order of timers from this seed.
const searchSeed = 0

// searchSchedule returns the schedule of the search that has these choices of the scheduler.
func searchSchedule(choices []kernel.Choice) *fault.Schedule {
	instantFiles := kernel.Choice{Point: choice.InstantFiles, Value: 1}
	return &fault.Schedule{Seed: searchSeed, Choices: append(slices.Clip(choices), instantFiles)}
}

// searchJob is the job that enumerates schedules.
func searchJob() job {
	j := seedJob(artifact.Run{Seed: searchSeed})
	j.name, j.search = "systematic", true
	return j
}

const (
	// boundBudget is how many budgets a test may use to complete a bound that the user has asked for.
	boundBudget = 30
	// hopeless is how many times the affordable number of schedules must wait before a bound is given up.
	// Up to there, a part of a bound finds more bugs than as many random schedules.
	hopeless = 4
	// usualBound is how many preemptions most bugs need at most. Beyond it, the reduced search comes first.
	usualBound = 2
	// afterthought is what fraction of the search's share the bounded search gets once the reduced search is complete.
	afterthought = 8
)

// onlyReducedVariable turns the bounded search off. Our own tests set it, because that search could hide a
// schedule that the reduction loses.
const onlyReducedVariable = "SIMGO_ONLY_REDUCED"

// systematic is the systematic search of one test. It has two parts that take turns. The reduced search can cover all
// schedules of a much larger test, but it proves nothing until it is complete. The bounded search runs the
// schedules in order of their number of preemptions, so it finds simple bugs first and always has a claim.
// If both pass, stalls.go and draws.go vary what they have held fixed.
type systematic struct {
	*Sweep
	found    simgo.Alternatives // of the latest run
	limit    time.Duration      // the most work
	timed    bool               // a stall can reorder the timers of some run
	cutShort bool               // real time has ended it
	first    *run.Result        // of the default schedule

	concurrent bool            // some run has had a second goroutine
	draws      simgo.Draws     // of all runs, without those that have been enumerated since
	readings   []time.Duration // of the clock, in the default schedule

	bounded      *enumerate.Search
	boundedWork  time.Duration
	boundedExits bool  // it also switches where a goroutine ends
	boundedErr   error // why it cannot go on
	partial      bool  // its last run had too many alternatives

	reduced     simgo.Reduction
	reducedWork time.Duration
	deep        *deepFailure // ends the reduced search
}

// deepFailure is a failure that the reduced search has found. Its schedule can have many needless preemptions.
type deepFailure struct {
	run     *run.Result
	choices []kernel.Choice
}

// searchInOrder runs the systematic search of an ordinary test. It returns the schedule that fails, if one
// does. Otherwise it notes in the summary what it has covered, and returns nil.
func (s *Sweep) searchInOrder(t *testing.T) *attempt {
	t.Helper()
	if s.hasStatements {
		return s.searchStatements(t)
	}
	return s.searchSchedules(t)
}

// searchSchedules is searchInOrder for the goroutines of a test.
func (s *Sweep) searchSchedules(t *testing.T) *attempt {
	t.Helper()
	e := &systematic{Sweep: s, limit: s.searchShare()}
	if s.bound >= 0 {
		e.limit = boundBudget * s.budget.whole
	}
	failed, err := e.run(t)
	covered := &protocol.Schedules{}
	if failed == nil {
		covered = e.covered(err)
	}
	canGoOn := e.first != nil && !e.cutShort && !errors.Is(err, enumerate.ErrNotRepeated)
	if failed == nil && canGoOn {
		failed = e.searchStalls(t, covered)
	}
	if failed == nil && canGoOn && isComplete(covered) {
		failed = e.searchStartTimes(t)
	}
	s.budget.searched = min(s.budget.searched, s.searchShare()) // the seeds keep their share
	if failed != nil {
		return failed
	}
	if !isComplete(covered) {
		s.budget.borrowForSeeds()
	}
	if isComplete(covered) && s.byDefault && s.jobs.seeds > 0 && !s.timed() {
		e.keepUsefulSeeds(covered)
	}
	s.summary.Schedules = covered
	if s.bound >= 0 && err != nil && !s.late {
		t.Error(e.incomplete(covered, err))
	}
	return nil
}

// searchShare returns the part of the budget that is for the systematic search.
func (s *Sweep) searchShare() time.Duration { return s.budget.total * 2 / 3 }

// covered returns the claim of a search that has ended with err.
func (e *systematic) covered(err error) *protocol.Schedules {
	covered := &protocol.Schedules{}
	switch {
	case errors.Is(err, errCutShort), errors.Is(err, enumerate.ErrNotRepeated), e.bounded == nil:
		covered.Why = err.Error()
		return covered
	case e.reduced.Complete():
		covered.Enumerated, covered.Exhaustive, covered.Reduced = e.reduced.Schedules(), true, true
	case e.bounded.Bound < 0:
		covered.Why = err.Error()
		return covered
	default:
		covered.Enumerated, covered.Preemptions, covered.Exhaustive = e.bounded.Schedules, e.bounded.Bound, e.bounded.Done()
	}
	covered.Timers, covered.OneGoroutine = e.timed, covered.Exhaustive && !e.concurrent
	return covered
}

// errCutShort says that real time has ended a search.
var errCutShort = errors.New("too slow to enumerate")

// run runs schedules until one fails, all that were asked for have run, or the error says why the search has ended.
func (e *systematic) run(t *testing.T) (failed *attempt, err error) {
	t.Helper()
	if 10*e.budget.searched > e.limit { // so far that is the work of one run
		return e.runOnlyDefault(t), enumerate.ErrTooLarge
	}
	e.first = e.calibrate()
	e.beginBounded(false)
	for x := e.first; x != nil; x = e.nextBounded() {
		if x.Failure != nil || x.SetupErr != nil {
			return e.failed(t, x, slices.Concat(e.bounded.Next(), e.found.Implied)), nil
		}
		if e.found.Exits != e.boundedExits {
			e.beginBounded(true)
			continue
		}
		e.boundedErr, e.partial = e.bounded.Record(&e.found), e.found.Partial
		if os.Getenv(onlyReducedVariable) != "" {
			e.boundedErr = enumerate.ErrTooLarge
		}
		for e.reducedIsNext() && !e.mustStop(t) {
			e.runReduced()
		}
		if e.mustStop(t) {
			break
		}
	}
	switch {
	case e.deep != nil:
		return e.failed(t, e.deep.run, e.deep.choices), nil
	case e.cutShort:
		return nil, errCutShort
	case errors.Is(e.boundedErr, enumerate.ErrNotRepeated):
		return nil, e.boundedErr
	}
	switch again := e.runSchedule(nil); {
	case again.Failure != nil:
		return e.failed(t, again, e.found.Implied), nil
	case again.End != e.first.End: // something outlives a run
		return nil, enumerate.ErrNotRepeated
	case e.reduced.Complete() || e.boundedIsComplete():
		return nil, nil
	}
	return nil, enumerate.ErrTooLarge
}

// runOnlyDefault prepares the search for stalls in a test whose orders are out of reach, if it can afford that search.
func (e *systematic) runOnlyDefault(t *testing.T) (failed *attempt) {
	t.Helper()
	if 10*e.budget.searched > e.budget.whole {
		return nil
	}
	if e.first = e.calibrate(); e.first.Failure != nil || e.first.SetupErr != nil {
		return e.failed(t, e.first, e.found.Implied)
	}
	return nil
}

// beginBounded begins the bounded search. It begins again when a run shows that the ends of goroutines matter.
func (e *systematic) beginBounded(exits bool) {
	e.bounded, e.boundedExits = enumerate.New(int(hopeless*e.limit/e.runWork())), exits
}

// mustStop reports whether real time ends the search.
func (e *systematic) mustStop(t *testing.T) bool {
	t.Helper()
	if e.cutShort || e.reduced.Complete() || e.boundedIsComplete() {
		return e.cutShort
	}
	return e.timeIsOver(t)
}

// timeIsOver reports whether the test's deadline or the watchdog ends the search.
func (e *systematic) timeIsOver(t *testing.T) bool {
	t.Helper()
	if e.cutShort {
		return true
	}
	if e.late = e.outOfTime(); e.late {
		t.Errorf("faultline: only %s schedules were run: the test's deadline is near; raise go test -timeout", human.Grouped(e.enumerated))
	}
	e.showProgress(0)
	e.cutShort = e.late || e.bound < 0 && e.overtime()
	return e.cutShort
}

// runWork returns the work of the default schedule.
func (e *systematic) runWork() time.Duration { return e.first.Work() + e.budget.perRun }

// boundedIsComplete reports whether the bounded search has run all schedules, or all that the user has asked for.
func (e *systematic) boundedIsComplete() bool {
	return e.bounded.Done() || e.bound >= 0 && e.bounded.Bound >= e.bound
}

// boundedCanGoOn reports whether the bounded search has a next schedule that is worth its work.
func (e *systematic) boundedCanGoOn() bool {
	switch {
	case e.boundedErr != nil, e.boundedIsComplete(), e.budget.searched >= e.limit:
		return false
	case e.reduced.Complete():
		// The claim is made. A few more schedules show many data races, which the reduction takes to be absent.
		return e.bounded.Bound < usualBound && e.boundedWork < e.searchShare()/afterthought
	}
	return true
}

// reducedIsNext reports whether the reduced search has the next turn.
func (e *systematic) reducedIsNext() bool {
	ended := e.reduced.Complete() || e.reduced.GaveUp() || e.deep != nil || errors.Is(e.boundedErr, enumerate.ErrNotRepeated)
	switch {
	case ended, e.boundedIsComplete(), e.budget.searched >= e.limit:
		return false
	case e.boundedErr != nil:
		return true
	case e.bound >= 0: // the bound that was asked for comes first
		return e.reducedWork+e.searchShare()/2 < e.boundedWork
	}
	outOfReach := time.Duration(e.bounded.Waiting())*e.runWork() > e.limit-e.budget.searched
	return outOfReach || e.bounded.Bound >= usualBound || e.reducedWork < e.boundedWork
}

// nextBounded runs the next schedule of the bounded search. It returns nil if there is none.
func (e *systematic) nextBounded() *run.Result {
	if !e.boundedCanGoOn() {
		return nil
	}
	before := e.budget.searched
	x := e.runSchedule(e.bounded.Next())
	e.boundedWork += e.budget.searched - before
	return x
}

// runReduced runs the next schedule of the reduced search. After a failure the bounded search goes on,
// because it may find a schedule that fails with fewer preemptions.
func (e *systematic) runReduced() {
	before := e.budget.searched
	x := e.runGuided(&e.reduced)
	e.reducedWork += e.budget.searched - before
	if x.Failure != nil || x.SetupErr != nil {
		e.deep = &deepFailure{x, e.found.Implied}
		e.limit = min(e.limit, e.budget.searched+e.searchShare()/2)
		e.cutShort = x.TimeoutReason != ""
	}
}

// runGuided runs the next schedule of a reduction.
func (e *systematic) runGuided(search *simgo.Reduction) *run.Result {
	e.found.Reduction = search
	x := e.runSchedule(nil)
	e.found.Reduction = nil
	e.budget.searched += time.Duration(e.found.Operations) * stepWork
	return x
}

// runSchedule runs a schedule, and lists its alternatives.
func (e *systematic) runSchedule(choices []kernel.Choice) *run.Result {
	x := e.opt.Execute(run.Config{Seed: searchSeed, Replay: searchSchedule(choices), Silent: true, Alternatives: &e.found}, e.deadline)
	e.budget.searched += x.Work() + e.budget.perRun
	e.enumerated++
	if search := e.found.Reduction; search == nil || !search.Stalls { // a stall lets time pass in any test
		e.timed = e.timed || e.found.Timed && e.found.Operations > 0
	}
	e.concurrent, e.draws = e.concurrent || e.found.Concurrent, e.draws|e.found.Draws
	return x
}

// The typical CPU time of what Work does not count.
const (
	operationWork  = 30 * time.Nanosecond
	stepWork       = 300 * time.Nanosecond // of an operation in the reduced search
	allocationWork = 100 * time.Nanosecond
	kibibyteWork   = 200 * time.Nanosecond
)

// calibrate runs the default schedule, and estimates the work of a run from its operations and
// allocations. Allocations vary a little between processes, so they count in powers of two, and not at all if they are few.
func (e *systematic) calibrate() *run.Result {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	x := e.runSchedule(nil)
	runtime.ReadMemStats(&after)
	e.readings = e.found.Readings
	e.budget.perRun = time.Duration(e.found.Operations) * operationWork
	allocating := time.Duration(after.Mallocs-before.Mallocs)*allocationWork + time.Duration((after.TotalAlloc-before.TotalAlloc)>>10)*kibibyteWork
	if allocating >= time.Millisecond/2 {
		e.budget.perRun += 1 << bits.Len64(uint64(allocating))
	}
	return x
}

// failed turns a schedule that has failed into a job, which is an ordinary replay.
func (e *systematic) failed(t *testing.T, x *run.Result, choices []kernel.Choice) *attempt {
	t.Helper()
	a := &attempt{job: searchJob(), run: x}
	a.job.replay = searchSchedule(choices)
	a.recipe = e.recipe(a.job)
	if x.TimeoutReason == "" && !e.env.OwnSeeds() { // a replay shows what the test prints
		e.try(t, a.recipe, false)
	}
	return a
}

// repeatDefault reports that the default schedule of an ordinary test fails, if nothing else has failed.
// A failure that does not come again belongs to the first run of a process.
func (s *Sweep) repeatDefault() {
	s.t.Helper()
	if !s.defaultFailed || s.summary.Failed > 0 || s.late || !s.env.OwnSeeds() && !s.jobs.at(0).search {
		return
	}
	a := &attempt{job: searchJob()}
	a.job.replay = &fault.Schedule{}
	a.recipe = s.recipe(a.job)
	if a.run = s.try(s.t, a.recipe, false); !a.passed() {
		s.t.Run(a.job.name, func(t *testing.T) { s.finish(t, a) })
	}
}

// incomplete says why the bound that the user has asked for is not complete.
func (e *systematic) incomplete(covered *protocol.Schedules, err error) string {
	text := fmt.Sprintf("faultline: the schedules with up to %s cannot all be run: ", human.Plural(e.bound, "preemption"))
	switch {
	case errors.Is(err, enumerate.ErrNotRepeated):
		return text + "the runs of the test do not repeat exactly; create everything that the test changes inside its body"
	case e.partial:
		return text + "a run has too many synchronizing operations, or a goroutine spins; make the test smaller, and wait on a channel or a lock"
	}
	text += fmt.Sprintf("they need more than %v of simulated work", e.limit)
	if covered.Enumerated > 0 {
		text += fmt.Sprintf(", and only %v", covered)
	}
	return text + fmt.Sprintf("; lower the bound, make the test smaller, or raise %sBUDGET", env.Prefix)
}

// searchSettings returns the variables that repeat the search up to the failing schedule of a job.
func (s *Sweep) searchSettings(j job) []string {
	settings := s.seedSettings(j)
	if s.env.Preemptions != nil {
		settings = append(settings, fmt.Sprintf("%sPREEMPTIONS=%d", env.Prefix, s.bound))
	}
	if s.env.Budget > defaultBudget {
		settings = append(settings, fmt.Sprintf("%sBUDGET=%v", env.Prefix, s.env.Budget))
	}
	return settings
}
