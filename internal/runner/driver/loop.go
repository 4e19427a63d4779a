package driver

import (
	"runtime"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/cputime"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/accept"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/internal/runner/variant"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// loop makes the runs that a plan proposes. It is the only part of a search that sees real time.
// Call next, attempt and learn in turn.
type loop struct {
	*State
	sweep  *Sweep
	runner *runner

	plan      *search.Plan
	given     []job       // what the plan's given runs stand for
	isOver    bool        // a failure has ended it
	tentative *run.Result // the latest tentative failure
	pace      pace
	shown     time.Time // when progress was last shown
}

// attempt is a job that has run.
type attempt struct {
	job     job
	recipe  run.Config
	run     *run.Result // nil if a worker has seen it pass
	verdict *verdict    // of a worker; nil without one
	outcome *search.Outcome
	took    time.Duration
	sifted  *accept.Verdict // nil until accepted failures were looked for

	freeShare float64 // of its work, for which the budget does not pay; see [waits]
}

// passed reports whether the job has passed, so that there is nothing to report.
func (a *attempt) passed() bool {
	return a.run == nil || a.run.SetupErr == nil && a.run.Failure == nil && !a.disputed()
}

// isAccepted reports whether the job has failed, and is known to have only accepted failures.
func (a *attempt) isAccepted() bool { return a.sifted != nil && a.sifted.New == nil }

// disputed reports whether it passed here and failed in a worker.
func (a *attempt) disputed() bool {
	return a.verdict != nil && a.verdict.Failure != "" && !a.verdict.Timeout && a.run.Failure == nil
}

// next returns the next run, or nil if the search ends. It returns the same run until the plan has learned of it.
func (l *loop) next() *search.Run {
	l.T.Helper()
	if l.isOver || !l.sweep.CanRepeat() || l.sweep.unavailable != nil {
		return nil
	}
	r := l.plan.Next()
	for r != nil && l.cutsRow(r) {
		r = l.plan.Next()
	}
	if r == nil || l.isLate(r) {
		return nil
	}
	return r
}

// cutsRow ends the plan's current row if its time is over, and reports whether that has canceled a run.
func (l *loop) cutsRow(r *search.Run) bool {
	if l.plan.IsOverdue(time.Since(l.sweep.start)) {
		return l.plan.Cut()
	}
	return l.isWatched(r) && l.search.Watchdog.cuts(l.plan)
}

// isWatched reports whether the watchdog counts a run. It never ends runs that the user has asked for.
func (l *loop) isWatched(r *search.Run) bool {
	return r.Kind != search.Given && l.search.Watchdog != nil && !l.plan.IsAsked()
}

// isLate fails the test if a run may not end before the deadline, because an unfinished search is no pass.
func (l *loop) isLate(r *search.Run) bool {
	l.T.Helper()
	l.sweep.late = l.runner.outOfTime()
	if l.sweep.late && !l.failIfRoundIsCut() {
		l.T.Error(l.sweep.deadlineMessage(r))
	}
	return l.sweep.late
}

// jobOf returns the job of a run.
func (l *loop) jobOf(r *search.Run) job {
	switch r.Kind {
	case search.Given:
		return l.given[r.Index]
	case search.Enumerated:
		return enumeratedJob(r.Schedule())
	case search.Systematic:
		return systematicJob(r)
	}
	j := seedJob(r.Name)
	j.leadSeed = l.sweep.jobs.whole && r.Index == 0 && !l.sweep.onlyFinds
	return j
}

// attempt makes the next run, unless a worker has seen it pass. It returns nil if the deadline or a failed baseline ends the search first.
func (l *loop) attempt(t *testing.T, r *search.Run) *attempt {
	t.Helper()
	if l.Env.OwnSeeds() && !l.sweep.onlyFinds {
		l.sweep.findings.update(t, l.plan)
	}
	endsSmallSeeds := l.sweep.repeatLeadBefore(t, r)
	a := &attempt{job: l.jobOf(r), verdict: l.askWorkers(r)}
	l.sweep.unmet.note(t, a.job)
	var cpu time.Duration
	switch {
	case a.verdict != nil && a.verdict.Failure == "":
		a.verdict.print(t)
		a.outcome, a.took, cpu = a.verdict.Outcome, a.verdict.Took, a.verdict.CPU
		cpu -= a.outcome.References.StartCPU
		l.runner.dataRaces.addReferences(a.outcome.References)
	case l.sweep.workers != nil && l.isLate(r): // workers give up before this process does
		return nil
	default:
		began, used := time.Now(), cputime.Used()
		l.sweep.mutation.begin(a.job)
		l.runHere(t, r, a)
		a.took = time.Since(began)
		l.pace.add(a.took)
		l.diagnose(t, r, a)
		cpu = time.Duration(float64(cputime.Used()-used) * (1 - a.freeShare))
		l.sweep.mutation.note(r, a, cpu, l.isPortable(r))
		if l.tellBaseline(r, a); l.isOver {
			return nil
		}
	}
	if l.sweep.runs++; l.sweep.runs > 1 { // the first run also starts the system
		l.sweep.speed.add(a)
	}
	l.sweep.hasBatches = l.sweep.hasBatches || l.policy.Searches.HasEndless(a.outcome.Fitting)
	l.Summary.Longest = max(l.Summary.Longest, a.took)
	if l.isWatched(r) && !endsSmallSeeds { // that run has a baseline of its own, like the first run
		l.search.Watchdog.charge(cpu, l.sweep.runs)
		l.showProgress()
	}
	return a
}

// runHere makes a run in this process.
func (l *loop) runHere(t *testing.T, r *search.Run, a *attempt) {
	t.Helper()
	if r.Kind == search.Enumerated {
		l.runEnumerated(r, a)
		return
	}
	j := l.runner.resolve(t, a.job)
	if r.Kind == search.Given { // the user has asked for the verdict of this very run
		l.runJob(t, r, a, j, 0)
		return
	}
	owed, made := l.sweep.runPatiently(a, func(patience time.Duration) { l.runJob(t, r, a, j, patience) })
	a.outcome.Work += owed - a.run.Work()
	a.freeShare = 1 - float64(owed+1)/float64(made+1)
}

// runJob fills an attempt with one run of a job.
func (l *loop) runJob(t *testing.T, r *search.Run, a *attempt, j job, patience time.Duration) {
	t.Helper()
	a.job, a.recipe = j, l.recipe(j)
	a.recipe.Goroutines = l.Summary.Runs == 0 && !l.sweep.onlyFinds
	config := surveying(r, a.recipe)
	config.Silent, config.Patience = a.job.nearPin, patience
	if j.leadSeed || l.Env.Rerun == env.RerunAll || simgo.Available() { // next to programs, the records cost nothing
		config = keepingRecords(config)
	}
	a.run = l.runner.try(t, config)
	if l.runsTwice(r, a) {
		a.run = l.runner.repeat(t, config, a.run)
	}
	a.outcome = search.OutcomeOf(r, a.run)
	a.outcome.Fitting = l.policy.Searches.Fitting(r, a.run)
	if made := a.run.Replaced; made != nil { // reports and replays are about that run
		a.job.run.Experiment, a.job.experiment, a.recipe.Experiment = made.Name(), made, made
		a.job.name = seedJob(a.job.run).name
	}
	if hasWaited := a.run.HasGivenUp || a.run.EventsInVain > 0; l.sweep.onlyFinds && !hasWaited {
		return // only a report and [waits] need the cause of a failure
	}
	variant.Follow(l.runner.in(t).Execute, a.recipe, a.run)
	a.outcome.Work += a.run.FollowWork
}

// diagnose finds the cause of a failure that is to be told after the search. If that is accepted, the plan learns of the run behind it.
func (l *loop) diagnose(t *testing.T, r *search.Run, a *attempt) {
	t.Helper()
	if l.policy.Failures != TellAfterSearch || !a.run.IsRepeatable() || a.job.nearPin {
		return
	}
	glance := l.kind.Glance(a.run)
	if glance == nil {
		return
	}
	a.sifted = l.sweep.findings.recall(a, glance)
	if passed := l.sweep.sift(t, a, surveying(r, a.recipe)).Passed; passed != nil {
		first := a.outcome
		a.outcome = search.OutcomeOf(r, passed)
		a.outcome.Work, a.outcome.Fitting = first.Work, first.Fitting
	}
}

// surveying gives a survey of call sites a full trace, because only that says which calls change something.
func surveying(r *search.Run, c run.Config) run.Config {
	if r.Experiment != nil && r.Experiment.Conditions().OnlySurveys {
		c.Level, c.Contents = kernel.LevelFull, true
	}
	return c
}

// runsTwice reports whether a job that has passed runs again at once, to check that the test is deterministic.
func (l *loop) runsTwice(r *search.Run, a *attempt) bool {
	if a.run.Failure != nil || a.run.SetupErr != nil {
		return false
	}
	isDue := a.job.leadSeed && !r.Heavy && !l.repeatsLater(a.job, a.run) || a.job.mayStandForDifference()
	return l.Env.Rerun == env.RerunAll || l.Env.Rerun == env.RerunFirst && isDue
}

// runEnumerated makes an enumerated run. If the run fails, its job becomes an ordinary replay.
func (l *loop) runEnumerated(r *search.Run, a *attempt) {
	var allocated search.Allocations
	execute := func() {
		config := run.Config{Seed: search.EnumerationSeed, Replay: a.job.replay, Silent: true, Alternatives: r.Alternatives}
		a.run = l.runner.executeUntil(config, l.deadline)
	}
	switch {
	case r.Made != nil && r.Made == l.tentative: // the failure of an earlier sweep may be known by now
		a.run = r.Made
	case r.Measured:
		allocated = allocationsOf(execute)
	default:
		execute()
	}
	a.outcome = search.OutcomeOf(r, a.run)
	a.outcome.Allocations = allocated
	if r.Tentative && !a.passed() {
		l.tentative = a.run
	}
	if !a.passed() {
		a.job.replay = r.Replay()
		a.recipe = l.recipe(a.job)
	}
}

func allocationsOf(f func()) search.Allocations {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return search.Allocations{Objects: after.Mallocs - before.Mallocs, Bytes: after.TotalAlloc - before.TotalAlloc}
}

// learn tells the plan how a run has ended.
func (l *loop) learn(a *attempt) {
	a.outcome.Failed = !a.passed() && (a.sifted == nil || a.sifted.Passed == nil)
	a.outcome.MayBeAccepted = !l.policy.Accepted.IsEmpty() || protocol.SweepsAccept()
	a.outcome.IsAccepted = a.outcome.Failed && a.isAccepted() && l.Env.OwnSeeds() || a.isUndecided()
	l.plan.Learn(a.outcome)
	l.sweep.checked.add(l.Test.Name, a)
	l.endIfFutile(a)
}

// find makes runs without reports, up to the first that is wanted. It returns nil if no run is.
func (l *loop) find(t *testing.T, isWanted func(*search.Run, *attempt) bool) *attempt {
	t.Helper()
	for r := l.next(); r != nil; r = l.next() {
		a := l.attempt(t, r)
		if a == nil {
			break
		}
		l.learn(a)
		if b := l.baselineToFind(t, a); b != nil && isWanted(r, b) {
			return b
		}
		if isWanted(r, a) {
			return a
		}
	}
	return nil
}
