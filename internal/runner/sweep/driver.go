package sweep

import (
	"runtime"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/cputime"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/diagnose"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/kernel"
)

// driver makes the runs that a plan proposes. It is the only part of a search that sees real time.
// Call next, attempt and learn in turn.
type driver struct {
	*config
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
	sifted  *diagnose.Verdict // nil until accepted failures were looked for
}

// passed reports whether the job has passed, so that there is nothing to report.
func (a *attempt) passed() bool {
	return a.run == nil || a.run.SetupErr == nil && a.run.Failure == nil && !a.disputed()
}

// disputed reports whether it passed here and failed in a worker.
func (a *attempt) disputed() bool {
	return a.verdict != nil && a.verdict.Failure != "" && !a.verdict.Timeout && a.run.Failure == nil
}

// next returns the next run, or nil if the search ends. It returns the same run until the plan has learned of it.
func (d *driver) next() *search.Run {
	d.t.Helper()
	if d.isOver || !d.sweep.CanRepeat() || d.sweep.unavailable != nil {
		return nil
	}
	r := d.plan.Next()
	for r != nil && d.cutsRow(r) {
		r = d.plan.Next()
	}
	if r == nil || d.isLate(r) {
		return nil
	}
	return r
}

// cutsRow ends the plan's current row if its time is over, and reports whether that has canceled a run.
func (d *driver) cutsRow(r *search.Run) bool {
	if until := d.plan.Until(); until > 0 && time.Since(d.sweep.start) >= until {
		return d.plan.Cut()
	}
	return d.isWatched(r) && d.sweep.watchdog.cuts(d.plan)
}

// isWatched reports whether the watchdog counts a run. It never ends runs that the user has asked for.
func (d *driver) isWatched(r *search.Run) bool {
	return d.sweep.watchdog != nil && r.Kind != search.Given && !d.plan.IsAsked()
}

// isLate fails the test if a run may not end before the deadline, because an unfinished search is no pass.
func (d *driver) isLate(r *search.Run) bool {
	d.t.Helper()
	d.sweep.late = d.runner.outOfTime()
	if d.sweep.late {
		d.t.Error(d.sweep.deadlineMessage(r))
	}
	return d.sweep.late
}

// jobOf returns the job of a run.
func (d *driver) jobOf(r *search.Run) job {
	switch r.Kind {
	case search.Given:
		return d.given[r.Index]
	case search.Enumerated:
		return enumeratedJob(r.Schedule())
	case search.AtSites, search.Race:
		return siteJob(r.Name, r.Sites)
	}
	j := seedJob(r.Name)
	j.leadSeed = d.sweep.jobs.whole && r.Index == 0 && !d.sweep.onlyFinds
	return j
}

// attempt makes the next run, unless a worker has seen it pass. It returns nil if the deadline comes first.
func (d *driver) attempt(t *testing.T, r *search.Run) *attempt {
	t.Helper()
	if d.env.OwnSeeds() && !d.sweep.onlyFinds {
		d.sweep.findings.update(t, d.plan)
	}
	a := &attempt{job: d.jobOf(r), verdict: d.askWorkers(r)}
	var cpu time.Duration
	switch {
	case a.verdict != nil && a.verdict.Failure == "":
		a.verdict.print(t)
		a.outcome, a.took, cpu = a.verdict.Outcome, a.verdict.Took, a.verdict.CPU
		cpu -= a.outcome.Scenario.StartCPU
		d.runner.dataRaces.addReferences(a.outcome.Scenario)
	case d.sweep.workers != nil && d.isLate(r): // workers give up before this process does
		return nil
	default:
		began, used := time.Now(), cputime.Used()
		d.runHere(t, r, a)
		a.took = time.Since(began)
		d.pace.add(a.took)
		d.siftScenario(t, r, a)
		cpu = cputime.Used() - used
	}
	d.sweep.runs++
	d.summary.Longest = max(d.summary.Longest, a.took)
	if d.isWatched(r) {
		if d.opt.Scenario == nil || d.sweep.runs > 1 { // the first run of a scenario also starts its services
			d.sweep.watchdog.used += cpu
		}
		d.showProgress()
	}
	return a
}

// runHere makes a run in this process.
func (d *driver) runHere(t *testing.T, r *search.Run, a *attempt) {
	t.Helper()
	if r.Kind == search.Enumerated {
		d.runEnumerated(r, a)
		return
	}
	a.job = d.runner.findFaults(t, a.job)
	a.recipe = d.recipe(a.job)
	a.recipe.Goroutines = d.summary.Runs == 0 && !d.sweep.onlyFinds
	config := surveying(r, a.recipe)
	config.Silent = a.job.nearPin
	a.run = d.runner.try(t, config, d.runsTwice(r, a.job))
	a.outcome = search.OutcomeOf(r, a.run)
}

// siftScenario finds the cause of a scenario's failure. If that is accepted, the plan learns of the run behind it.
func (d *driver) siftScenario(t *testing.T, r *search.Run, a *attempt) {
	t.Helper()
	if d.opt.Scenario == nil || !diagnose.IsRepeatable(a.run) || a.job.nearPin {
		return
	}
	a.sifted = d.sweep.findings.recall(a)
	if passed := d.sweep.sift(t, a, surveying(r, a.recipe)).Passed; passed != nil {
		work := a.outcome.Work
		a.outcome = search.OutcomeOf(r, passed)
		a.outcome.Work = work
	}
}

// surveying gives a survey of call sites a full trace, because only that says which calls change something.
func surveying(r *search.Run, c run.Config) run.Config {
	if r.Kind == search.AtSites && len(r.Sites.Faults) == 0 {
		c.Level, c.Contents = kernel.LevelFull, true
	}
	return c
}

// runsTwice reports whether a job that passes runs again, to check that the test is deterministic.
func (d *driver) runsTwice(r *search.Run, j job) bool {
	return d.env.Rerun == env.RerunAll || d.env.Rerun == env.RerunFirst && j.leadSeed && !r.Heavy
}

// runEnumerated makes an enumerated run. If the run fails, its job becomes an ordinary replay.
func (d *driver) runEnumerated(r *search.Run, a *attempt) {
	var allocated search.Allocations
	execute := func() {
		config := run.Config{Seed: search.EnumerationSeed, Replay: a.job.replay, Silent: true, Alternatives: r.Alternatives}
		a.run = d.runner.executeUntil(config, d.deadline)
	}
	switch {
	case r.Made != nil && r.Made == d.tentative: // the failure of an earlier sweep may be known by now
		a.run = r.Made
	case r.Measured:
		allocated = allocationsOf(execute)
	default:
		execute()
	}
	a.outcome = search.OutcomeOf(r, a.run)
	a.outcome.Allocations = allocated
	if r.Tentative && !a.passed() {
		d.tentative = a.run
	}
	if !a.passed() {
		a.job.replay = r.Replay()
		a.recipe = d.recipe(a.job)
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
func (d *driver) learn(a *attempt) {
	a.outcome.Failed = !a.passed() && (a.sifted == nil || a.sifted.Passed == nil)
	a.outcome.MayBeAccepted = !d.sweep.accepted.IsEmpty() || protocol.SweepsAccept()
	d.plan.Learn(a.outcome)
}

// find makes runs without reports, up to the first that is wanted. It returns nil if no run is.
func (d *driver) find(t *testing.T, isWanted func(*search.Run, *attempt) bool) *attempt {
	t.Helper()
	for r := d.next(); r != nil; r = d.next() {
		a := d.attempt(t, r)
		if a == nil {
			break
		}
		d.learn(a)
		if isWanted(r, a) {
			return a
		}
	}
	return nil
}
