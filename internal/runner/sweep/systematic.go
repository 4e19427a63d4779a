package sweep

import (
	"errors"
	"fmt"
	"math/bits"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/sweep/enumerate"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// searchSeed stands for the systematic search of an ordinary test. All of its runs draw random numbers,
// the order of maps and the order of timers from this seed.
const searchSeed = 0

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
	// seedsPerSchedule limits the seeds of a test whose schedules have all run, and which has no timers.
	// Seeds still vary stalls, random numbers and the order of maps.
	seedsPerSchedule = DefaultSeeds
)

// systematic is the systematic search of one test.
type systematic struct {
	*Sweep
	search  *enumerate.Search
	found   simgo.Alternatives // of the latest run
	limit   time.Duration      // the most work
	timed   bool               // a stall can reorder the timers of some run
	partial bool               // the last run of the search had too many alternatives
}

// searchInOrder runs the schedules of an ordinary test in order of their number of preemptions. It returns the
// first that fails. Otherwise it notes in the summary what it has covered, and returns nil.
func (s *Sweep) searchInOrder(t *testing.T) *attempt {
	t.Helper()
	e := &systematic{Sweep: s, limit: s.budget.total * 2 / 3}
	if s.bound >= 0 {
		e.limit = boundBudget * s.budget.whole
	}
	failed, err := e.run(t)
	s.budget.searched = min(s.budget.searched, s.budget.total*2/3) // the seeds keep their share
	if failed != nil {
		return failed
	}
	covered := &protocol.Schedules{}
	switch {
	case errors.Is(err, errCutShort), errors.Is(err, enumerate.ErrNotRepeated), e.search == nil, e.search.Bound < 0:
		covered.Why = err.Error()
	default:
		covered.Enumerated, covered.Preemptions, covered.Exhaustive = e.search.Schedules, e.search.Bound, e.search.Done()
		covered.Timers = e.timed
	}
	if covered.Exhaustive && !covered.Timers {
		s.budget.seeds = seedsPerSchedule * covered.Enumerated * int(max(s.budget.whole/defaultBudget, 1))
	}
	s.summary.Schedules = covered
	if s.bound >= 0 && err != nil && !s.late {
		t.Error(e.incomplete(covered, err))
	}
	return nil
}

// errCutShort says that real time has ended a search.
var errCutShort = errors.New("too slow to enumerate")

// run runs schedules until one fails, the bound is complete, or the error says why the search has ended.
func (e *systematic) run(t *testing.T) (failed *attempt, err error) {
	t.Helper()
	if 10*e.budget.searched > e.limit { // so far that is the work of one run
		return nil, enumerate.ErrTooLarge
	}
	first := e.calibrate()
	e.search = enumerate.New(int(hopeless * e.limit / (first.Work() + e.budget.perRun)))
	for x := first; ; x = e.runSchedule(&fault.Schedule{Choices: e.search.Next()}) {
		if x.Failure != nil || x.SetupErr != nil {
			return e.failed(t, x, e.search.Next()), nil
		}
		err = e.search.Record(&e.found)
		if e.search.Done() || e.bound >= 0 && e.search.Bound == e.bound {
			err = nil
			break
		}
		if err == nil && e.budget.searched >= e.limit {
			err = enumerate.ErrTooLarge
		}
		if err != nil {
			break
		}
		if e.late = e.outOfTime(); e.late {
			t.Errorf("faultline: only %s schedules were run: the test's deadline is near; raise go test -timeout", human.Grouped(e.enumerated))
		}
		if e.showProgress(0); e.late || e.bound < 0 && e.overtime() {
			return nil, errCutShort
		}
	}
	e.partial = e.found.Partial
	switch again := e.runSchedule(&fault.Schedule{}); {
	case again.Failure != nil:
		return e.failed(t, again, nil), nil
	case again.End != first.End: // something outlives a run
		return nil, enumerate.ErrNotRepeated
	}
	return nil, err
}

// runSchedule runs a schedule, and lists its alternatives.
func (e *systematic) runSchedule(schedule *fault.Schedule) *run.Result {
	x := e.opt.Execute(run.Config{Seed: searchSeed, Replay: schedule, Silent: true, Alternatives: &e.found}, e.deadline)
	e.budget.searched += x.Work() + e.budget.perRun
	e.enumerated++
	e.timed = e.timed || e.found.Timed && e.found.Operations > 0
	return x
}

// The typical CPU time of what Work does not count.
const (
	operationWork  = 30 * time.Nanosecond
	allocationWork = 100 * time.Nanosecond
	kibibyteWork   = 200 * time.Nanosecond
)

// calibrate runs the default schedule, and estimates the work of a run from its operations and
// allocations. Allocations vary a little between processes, so they count in powers of two, and not at all if they are few.
func (e *systematic) calibrate() *run.Result {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	x := e.runSchedule(&fault.Schedule{})
	runtime.ReadMemStats(&after)
	e.budget.perRun = time.Duration(e.found.Operations) * operationWork
	allocating := time.Duration(after.Mallocs-before.Mallocs)*allocationWork + time.Duration((after.TotalAlloc-before.TotalAlloc)>>10)*kibibyteWork
	if allocating >= time.Millisecond/2 {
		e.budget.perRun += 1 << bits.Len64(uint64(allocating))
	}
	return x
}

// failed turns the schedule that has just failed into a job, which is an ordinary replay.
func (e *systematic) failed(t *testing.T, x *run.Result, choices []kernel.Choice) *attempt {
	t.Helper()
	a := &attempt{job: searchJob(), run: x}
	a.job.replay = &fault.Schedule{Seed: searchSeed, Choices: slices.Concat(choices, e.found.Implied)}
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
