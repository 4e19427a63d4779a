// Package driver makes the runs of one test. It owns the budget, the deadline, the workers and the pins. It takes the runs
// from a [search.Plan], checks that they are deterministic, and groups those that fail into findings.
//
// It knows the system under test only as a [run.Executor], and the kind of test only as a [Kind].
package driver

import (
	"cmp"
	"errors"
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/release"
	"github.com/hmdsefi/faultline/internal/runner/accept"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/postmortem"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
)

// Sweep is one call of Run: all seeds and pinned failures of a test.
type Sweep struct {
	*State
	Explainer *postmortem.Explainer
	// NeedsCommands says that the setup has failed, because the binary lacks the test's commands.
	NeedsCommands bool

	runner   *runner
	findings *findings
	waits    waits
	unmet    unmetPattern
	futility futility
	checked  checkedRuns
	speed    speed
	mutation *mutation // nil except under faultline mutate

	jobs      jobs
	onlyFinds bool // it looks for one failure, and reports no other

	start   time.Time // when the first run began
	workers *workers  // nil until they pay off
	lead    *leadRun  // the first seed, once it has passed

	runs       int      // that loops have made
	reports    int      // how many failures have had one in a subtest
	hasBatches bool     // a seed has shown that an endless search fits
	hasRepeats bool     // some failure has come up twice
	stalePins  []string // pins that do not fit the setup any more, and why

	passedNearby    passedRuns
	failedBaselines map[string]bool // by [baselineKey]

	// Each of these fields ends the sweep.
	unavailable *run.SkipError // why the system cannot run on this machine
	late        bool           // the deadline is near
	gaveUp      bool           // a watchdog has stopped a seed that was only slow
}

// DefaultSeeds is the largest number of seeds that a sweep runs by default.
const DefaultSeeds = search.DefaultSeeds

// shortSeeds is the number of seeds with go test -short.
const shortSeeds = 5

// New plans the sweep of a test. The error says what is wrong with the settings or the pins.
func New(t *testing.T, kind Kind, opt Options, set *env.Settings) (*Sweep, error) {
	t.Helper()
	leaveToStarter(set)
	c := &State{
		T:          t,
		Test:       gotest.Find(t.Name()),
		Options:    opt,
		Env:        set,
		kind:       kind,
		deadline:   Deadline(t),
		processors: runtime.GOMAXPROCS(0),
	}
	switch {
	case opt.Seeds > 0:
	case set.Batch != nil: // no budget decides its runs
		c.Options.Seeds = DefaultSeeds
	case testing.Short():
		c.Options.Seeds = shortSeeds
	default:
		c.Options.Seeds, c.HasDefaultSeeds = DefaultSeeds, true
	}
	s := &Sweep{State: c, Explainer: c.newExplainer(), runner: &runner{State: c}, passedNearby: passedRuns{}, failedBaselines: map[string]bool{}}
	var err error
	if c.policy, err = kind.Prepare(s); err != nil {
		return nil, err
	}
	c.policy.Accepted = cmp.Or(c.policy.Accepted, new(accept.Ledger))
	c.Reporter = report.Reporter{
		Test:            c.Test,
		Artifacts:       cmp.Or(opt.Artifacts, artifact.DefaultRoot()),
		Version:         release.Version,
		Options:         opt.Settings,
		Env:             set.Used,
		HasIndex:        c.policy.Failures != TellAndStop && set.OwnSeeds(),
		RecheckEvidence: c.evidenceOf,
	}
	if err := c.chooseFindings(); err != nil {
		return nil, fmt.Errorf("faultline: --finding: %w", err)
	}
	s.findings = &findings{State: c, runner: s.runner, explainer: s.Explainer}
	s.jobs, err = newPlanner(c).plan()
	return s, err
}

// Run runs the jobs, by default up to the first that fails, and logs a summary. In a worker
// process it runs the seeds that the test's process sends. If the system cannot run on this machine,
// Run reports nothing and returns why.
func (s *Sweep) Run() (unavailable *run.SkipError) {
	s.T.Helper()
	if env.WorkerOf != "" {
		if env.WorkerOf == s.T.Name() { // else the worker is on its way to another test
			w := &worker{State: s.State, runner: s.runner}
			w.serve()
		}
		return nil
	}
	if s.Env.CoverageMerge != "" {
		s.mergeCoverage(s.T)
		return nil
	}
	if protocol.Debugging != nil {
		return s.debug(*protocol.Debugging)
	}
	defer run.RelaxGC()()
	defer func() { s.workers.close() }()
	defer s.markIfLate()
	s.start = time.Now()
	if s.Env.Recheck != "" {
		s.recheck()
		return nil
	}
	s.unmet = s.aimedPattern()
	if s.observeMutation(); s.mutation.repeatRuns() {
		return nil
	}
	l := s.newLoop()
	if !s.failsAgain() {
		l.runAll()
		l.runKnownFailures()
	}
	if s.unavailable != nil {
		return s.unavailable
	}
	if s.runner.leakedGoroutine && !s.late && s.isOverdue() { // the deadline has come during a run
		l.failIfRoundIsCut()
	}
	if isStopped := s.T.Failed() && (l.isOver || s.late); !isStopped {
		s.checkLeadAtEnd()
	}
	s.workers.close()
	s.workers.reportLost(s.T)
	s.siftAgain()
	s.findings.tellAll()
	s.runner.dataRaces.report(s.T)
	s.failIfUnchecked()
	s.logSeedCount()
	end := Ending{
		Claim:      l.plan.Claim(),
		HasFailed:  s.T.Failed(),
		IsStopped:  l.isOver || s.T.Failed() && gotest.FailsFast(),
		IsFutile:   s.futility.hasEnded,
		IsLate:     s.late,
		IsWhole:    s.jobs.whole,
		Enumerates: s.jobs.enumerates,
	}
	s.Summary.Accounts = end.Claim.Accounts
	if end.IsStopped || end.IsLate {
		s.Summary.Accounts.DropBudgetWarnings()
	}
	s.reportStalePins()
	s.unmet.failIfUnmet(s.T)
	s.kind.Summarize(end)
	s.saveCoverage(s.T)
	s.findings.withdraw()
	s.mutation.end()
	return nil
}

// FirstSeed returns the seed of the first run that this process will start by itself. ok is false if there is none.
func (s *Sweep) FirstSeed() (seed uint64, ok bool) {
	switch {
	case env.WorkerOf != "" || s.Env.CoverageMerge != "" || protocol.Debugging != nil:
		return 0, false
	case len(s.jobs.first) > 0:
		return s.jobs.first[0].run.Seed, true
	case s.jobs.seeds > 0:
		return s.jobs.run(0).Seed, true
	}
	return search.EnumerationSeed, s.jobs.enumerates
}

// skipErrorOf returns the setup error of a run if it says that the system cannot run on this machine.
func skipErrorOf(x *run.Result) *run.SkipError {
	skip, _ := errors.AsType[*run.SkipError](x.SetupErr)
	return skip
}

// settings returns what the jobs and the variables say about the plan.
func (s *Sweep) settings() search.Settings {
	settings := search.Settings{
		Budget:     s.Env.Budget,
		BaseSeed:   s.jobs.baseSeed,
		Given:      len(s.jobs.first),
		Seed:       s.jobs.run,
		Seeds:      s.jobs.seeds,
		FixedSeeds: !s.HasDefaultSeeds || !s.Env.OwnSeeds() || s.jobs.run == nil,
		Enumerates: s.jobs.enumerates,
		Sites:      s.Env.Sites,
		Batch:      s.Env.Batch,
		SeedsFirst: s.onlyFinds,
	}
	if s.IsTimed() {
		settings.For = s.Env.SweepTime
	}
	return settings
}

// newLoop returns the loop of the test's plan.
func (s *Sweep) newLoop() *loop {
	s.search = s.kind.Plan(s.settings())
	return s.loopOf(s.search.Plan, s.jobs.first)
}

// loopOf returns the loop of a plan whose given runs stand for some jobs.
func (s *Sweep) loopOf(plan *search.Plan, given []job) *loop {
	return &loop{State: s.State, sweep: s, runner: s.runner, plan: plan, given: given, shown: time.Now()}
}
