// Package shrinker reduces the schedule of a failing run to the few faults, message fates and
// client operations that the failure needs.
//
// [Shrinker.Cut] first ends the run at its violation (cut.go). [Shrinker.Shrink] then tries several strategies (strategy.go) until the budget is used up. Most of
// them hand the items of the schedule (item.go) to shrink.Minimize, which picks the next
// candidate by removing, weakening or joining items. If runs are slow, it begins with big steps
// (bigsteps.go). Random restarts (restart.go) pick small sets of faults and draw everything else
// from new seeds. Aiming (aim.go) moves one or two faults to the requests that they hit. A candidate
// is accepted if it fails at the same check, and for the same reason (cause.go). The result
// comes with the nearest run that passes (passing.go). [Shrinker.Explain] then finds out what each
// remaining item is needed for.
//
// The failure of a workload gets a shorter search, which ends when its summary no longer changes (summary.go).
//
// The budget is an amount of simulated work (budget.go), and worker processes only run ahead of
// the search (trial.go). So the result is the same on every machine.
package shrinker

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/tracediff"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/shrink"
	"github.com/hmdsefi/faultline/simgo"
)

// Runner runs a schedule of the test whose failure is shrunk.
type Runner func(s *fault.Schedule, o RunOptions) *run.Result

// RunOptions say how a schedule is run. The zero value replays it and keeps only its hash.
type RunOptions struct {
	Full       bool            // keep all records, and the schedule
	Contents   bool            // keep what is in messages
	FaultsOnly bool            // take only the faults from the schedule; the seed decides the rest
	Reseed     kernel.Redraw   // from when on the run draws from another seed
	Until      kernel.Time     // when the run ends, without its final checks; 0 means after its duration
	Patience   time.Duration   // see [run.Config.Patience]; 0 means that of the search, and a negative value has no limit
	Follow     []run.Violation // see run.Config
	IsHasty    bool            // a run that fails is not repeated to find its causes
}

// Config says what to shrink, and how.
type Config struct {
	Run          Runner               // runs the candidates
	Schedule     *fault.Schedule      // schedule of the run that failed
	Failure      *kernel.Failure      // failure to be kept
	Work         time.Duration        // of that run
	Patience     time.Duration        // of the candidates, see [run.Result.Patience]; 0 means no limit
	Programs     bool                 // that run had ordinary programs
	Enumerated   bool                 // a systematic search has found that run
	Rules        fault.Rules          // rules of the test, which limit the faults that may be tried
	Unrestricted bool                 // the test has no limits for faults
	Budget       time.Duration        // about the CPU time of the search; it is counted in work
	IsPatient    bool                 // no watchdog limits the CPU time
	Deadline     time.Time            // when runs must be abandoned; zero means never
	Workers      Workers              // run candidates ahead of the search; may be nil
	Progress     func(summary string) // is told of each smaller schedule; may be nil

	// Fate has the cause to keep, if the failure is of a workload. Run repeats each run that fails in the same way, to find
	// its causes. Workers cannot do that.
	Fate *run.Fate
	// IsThorough lets the search of such a failure go on when its summary no longer changes.
	IsThorough bool

	Cache    *Cache          // verdicts of earlier searches; may be nil
	Start    *fault.Schedule // result of an earlier search, from which this one continues; may be nil
	Fallback *fault.Schedule // result of an earlier search, returned if nothing smaller is found; may be nil

	given leads // of Schedule
}

// For returns the configuration with the fields set that describe a recorded run and its failure. Set the fate first.
func (c Config) For(x *run.Result, f *kernel.Failure) Config {
	c.Schedule, c.Failure, c.given, c.Rules = x.System.Schedule(), f, leadsOf(x, c.Fate), x.System.Rules
	c.Work, c.Patience, c.Programs = x.Work(), x.Patience, x.System.HasPrograms
	return c
}

// Shrinker is a search for a smaller schedule that still fails in the same way.
type Shrinker struct {
	Config

	Runs      int // Runs counts the runs so far.
	budget    budget
	start     time.Time
	leastCost int    // smallest cost so far
	restarts  uint64 // seeds that random restarts have reserved
	Abandoned string // Abandoned says why a run did not end, which ends the search.

	slow    bool                      // see isSlow
	last    *kernel.Failure           // of the last run that failed in the same way
	known   map[string]shrink.Verdict // by encoded schedule
	leads   map[*fault.Schedule]leads
	others  []*kernel.Failure
	origins map[uint64]*fault.Schedule // by seed: the schedules that restarts have drawn
	calm    map[string]bool            // see failsCalm; by encoded schedule
	times   times                      // of one run, see timesOf

	isHasty   bool            // see [Shrinker.hastily]
	unchecked map[string]bool // the encoded schedules that have failed in the same way meanwhile

	cut         *Result // may be nil
	hasTriedCut bool
}

// New prepares a search.
func New(c Config) *Shrinker {
	return &Shrinker{Config: c, budget: c.newBudget(c.Budget), start: time.Now(), slow: isSlow(c),
		known:     map[string]shrink.Verdict{},
		origins:   map[uint64]*fault.Schedule{},
		calm:      map[string]bool{},
		unchecked: map[string]bool{},
		leads:     map[*fault.Schedule]leads{c.Schedule: c.given}}
}

// isTiny reports whether the schedule has so few entries that a search is over within the least runs.
func (s *Shrinker) isTiny() bool { return len(s.Schedule.Faults)+len(s.Schedule.Choices) < leastRuns }

// Shrink returns the smallest schedule that it finds, with a recorded run of it. If there is none,
// the note says why. If the budget is too small for a search, it returns the result of [Shrinker.Cut].
func (s *Shrinker) Shrink() (*Result, string) {
	cut, work := s.Cut(), s.Work
	if cut != nil {
		work = cut.Run.Work()
	}
	switch {
	case s.Start != nil || s.Fallback != nil || s.budget.affords(leastRuns, work), s.isTiny() && s.budget.affords(1, work):
	case cut != nil:
		return cut, ""
	default:
		return nil, fmt.Sprintf("the budget is too small for so long a run; %sSHRINK=%v shrinks it", env.Prefix, budgetFor(work))
	}
	best := s.search()
	if s.Abandoned != "" {
		return nil, s.abandonedNote()
	}
	after := scheduleOf(best.before, best.entries)
	after.Shrunk = true
	if !s.confirm(after) {
		s.forget()
		return s.Shrink()
	}
	run := s.execute(after, RunOptions{Full: true, Contents: true})
	if best.flaky || run.System == nil || !s.same(run.Failure) {
		return nil, s.explainFlaky(after)
	}
	recorded, ok := s.replayable(after, run)
	switch {
	case s.Abandoned != "":
		return nil, s.abandonedNote()
	case !ok:
		return nil, s.explainFlaky(after)
	}
	passing := s.NearestPassing(recorded, run)
	small := s.result(recorded, run)
	small.Passing, small.Complete, small.WasStopped = passing, best.complete, s.budget.capped
	return small, ""
}

// budgetFor returns a budget in whole minutes with which a search gets somewhere, if each run has that much work.
func budgetFor(work time.Duration) time.Duration {
	const runs = 20
	return (runs * workShare * work).Truncate(time.Minute) + time.Minute
}

func (s *Shrinker) result(recorded *fault.Schedule, x *run.Result) *Result {
	return &Result{
		Before: s.Schedule,
		After:  recorded,
		Run:    x,
		Runs:   s.Runs,
		Budget: s.Budget,
		Took:   time.Since(s.start),
		Others: s.others,
		Cache:  s.Cache,
	}
}

// confirm reports whether a schedule also fails if its system gets all the time that it may take to recover. Candidates
// wait only as long as the failure has needed, so a system that is only slow fails them too.
func (s *Shrinker) confirm(small *fault.Schedule) bool {
	if s.Patience == 0 {
		return true
	}
	x := s.execute(small, RunOptions{Patience: -1, IsHasty: true})
	if !s.same(x.Failure) {
		return s.Abandoned != ""
	}
	s.Patience = x.Patience
	return true
}

// forget prepares another search, whose candidates wait without a limit.
func (s *Shrinker) forget() {
	s.Patience, s.Start, s.Cache, s.leastCost = 0, nil, nil, 0
	s.budget.reserve = 0
	clear(s.known)
	clear(s.calm)
}

// abandonedNote says that the search stopped because a run did not end.
func (s *Shrinker) abandonedNote() string {
	return "shrinking stopped: with another part of the schedule, " + s.Abandoned
}

// replayable returns a schedule that replays a run exactly: the one that the run recorded or, if
// that does not, the given one. ok is false if neither does.
func (s *Shrinker) replayable(given *fault.Schedule, run *run.Result) (replays *fault.Schedule, ok bool) {
	for _, schedule := range []*fault.Schedule{run.System.Schedule(), given} {
		again := s.execute(schedule, RunOptions{IsHasty: true})
		if again.System != nil && s.same(again.Failure) && again.End.Hash == run.End.Hash {
			return schedule, true
		}
	}
	return nil, false
}

// same reports whether f is the failure that shrinking keeps. f is nil for a run that passed.
func (s *Shrinker) same(f *kernel.Failure) bool { return IsKept(f, s.Failure, s.Fate) }

// IsKept reports whether a run that ends with f fails like the original run. A run fails by the first final check that it
// breaks. So a fate of a later check shows in the failure only when shrinking has removed the others. f and fate may be nil.
func IsKept(f, original *kernel.Failure, fate *run.Fate) bool {
	isOfFate := f != nil && fate != nil && fate.Check != original.Check && f.Kind == failure.KindFinal && f.Check == fate.Check
	return isOfFate || failure.Same(f, original)
}

// record runs a schedule, and returns all that happened in the run as an outcome. The outcome is
// flaky if the run does not fail in the same way.
func (s *Shrinker) record(schedule *fault.Schedule, faultsOnly bool) outcome {
	x := s.execute(schedule, RunOptions{Full: true, FaultsOnly: faultsOnly})
	if x.System == nil || !s.same(x.Failure) {
		return outcome{flaky: true}
	}
	before := x.System.Schedule()
	s.leads[before] = leadsOf(x, s.Fate)
	return outcome{entries: itemsOf(before), before: before, failure: x.Failure}
}

// test returns the verdict on a schedule. It runs each schedule once.
func (s *Shrinker) test(schedule *fault.Schedule) shrink.Verdict {
	return s.testAll([]*fault.Schedule{schedule})[0]
}

// testAll returns the verdicts on schedules, up to the first that fails in the same way or to the
// end of the budget. It always has the verdict on the first schedule.
func (s *Shrinker) testAll(schedules []*fault.Schedule) (verdicts []shrink.Verdict) {
	keys := make([]string, len(schedules))
	trials := make([]func() Trial, len(schedules))
	local := true
	for i, schedule := range schedules {
		keys[i] = string(schedule.Encode())
		if _, known := s.recall(keys[i]); !known {
			trials[i], local = s.begin(Candidate{schedule, RunOptions{Until: s.lastChance(schedule), IsHasty: s.isHasty}}, local), false
		}
	}
	for i, key := range keys {
		if i > 0 && (verdicts[i-1] == shrink.Same || !s.mayRun()) {
			break
		}
		v, known := s.recall(key)
		if !known {
			v = s.judge(schedules[i], trials[i]())
			s.remember(key, v)
		}
		verdicts = append(verdicts, v)
	}
	return verdicts
}

// recall returns the verdict on an encoded schedule that has run before.
func (s *Shrinker) recall(key string) (v shrink.Verdict, known bool) {
	if s.unchecked[key] {
		return shrink.Same, true
	}
	v, known = s.known[key]
	return v, known
}

func (s *Shrinker) remember(key string, v shrink.Verdict) {
	if s.isHasty && v == shrink.Same {
		s.unchecked[key] = true
	} else {
		s.known[key] = v
	}
}

// judge is verdict for the run of a schedule, which must also fail for the same reason.
func (s *Shrinker) judge(schedule *fault.Schedule, t Trial) shrink.Verdict {
	if s.same(t.Failure) && !s.isHasty && !s.keepsCause(schedule, t.Failure) {
		return shrink.Gone
	}
	return s.verdictOn(t)
}

// verdictOn is verdict for a trial. One that has run out of patience shows no other failure.
func (s *Shrinker) verdictOn(t Trial) shrink.Verdict {
	if t.HasGivenUp && !s.same(t.Failure) {
		return shrink.Gone
	}
	return s.verdict(t.Failure)
}

// verdict classifies the failure of a run, which is nil if it passed. It remembers other failures.
func (s *Shrinker) verdict(f *kernel.Failure) shrink.Verdict {
	switch {
	case f == nil:
		return shrink.Gone
	case s.same(f):
		s.last = f
		return shrink.Same
	case f.Kind == kernel.KindMisuse: // the schedule does not fit the setup
		return shrink.Gone
	}
	alike := func(other *kernel.Failure) bool { return failure.Signature(other) == failure.Signature(f) }
	if len(s.others) < 3 && !slices.ContainsFunc(s.others, alike) {
		s.others = append(s.others, f)
	}
	return shrink.Other
}

// explainFlaky says why a schedule failed and then passed.
func (s *Shrinker) explainFlaky(schedule *fault.Schedule) string {
	if s.Failure.Kind == simgo.KindRace {
		return "shrinking stopped: the race detector does not find this race in each run of a schedule"
	}
	var ends [3]*run.Result
	for i := range ends {
		ends[i] = s.execute(schedule, RunOptions{Full: true})
	}
	text := "shrinking stopped: the same schedule first failed and then passed"
	for i := 1; i < len(ends); i++ {
		if ends[i].System == nil || ends[0].System == nil || ends[i].End.Hash != ends[0].End.Hash {
			return text + "; " + tracediff.Explain(ends[0].Sim(), ends[i].Sim(), simgo.Available())
		}
	}
	how := "passes"
	if f := ends[0].Failure; f != nil {
		how = "ends with " + failure.Headline(f)
	}
	return text + "; replayed three more times, it " + how + "; the likely cause is state that outlives a run"
}
