// Package sweep makes the runs of one test. Its driver takes them from a [search.Plan], shares them among
// worker processes, checks that they are deterministic, and hands those that fail to packages diagnose
// and explain. It knows the system under test only as a [run.Executor].
package sweep

import (
	"cmp"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/release"
	"github.com/hmdsefi/faultline/internal/runner/diagnose"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/explain"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
)

// Sweep is one call of Run: all seeds and pinned failures of a test.
type Sweep struct {
	*config
	runner    *runner
	explainer *explain.Explainer
	accepted  diagnose.Accepted
	findings  *findings // of a scenario

	jobs          jobs
	onlyFinds     bool // it looks for one failure, and reports no other
	defaultFailed bool // the default schedule has failed before the sweep

	start    time.Time // when the first run began
	watchdog *watchdog // nil for a test of faultline.Run
	workers  *workers  // nil until they pay off
	lead     *leadRun  // the first seed, once it has passed

	runs       int      // that drivers have made
	hasRepeats bool     // some failure has come up twice
	stalePins  []string // pins that do not fit the setup any more, and why

	passedNearby passedRuns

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
func New(t *testing.T, opt Options, set *env.Settings) (*Sweep, error) {
	t.Helper()
	leaveToStarter(set)
	c := &config{
		t:          t,
		test:       gotest.Find(t.Name()),
		function:   pins.FunctionOf(t),
		opt:        opt,
		env:        set,
		deadline:   Deadline(t),
		processors: runtime.GOMAXPROCS(0),
	}
	p, rn := &planner{c}, &runner{config: c}
	s := &Sweep{config: c, runner: rn, explainer: c.newExplainer(), passedNearby: passedRuns{}}
	switch {
	case opt.Seeds > 0:
	case testing.Short():
		s.opt.Seeds = shortSeeds
	default:
		s.opt.Seeds, s.byDefault = DefaultSeeds, true
	}
	s.findings = &findings{config: c, runner: rn, explainer: s.explainer, accepted: &s.accepted}
	var err error
	if opt.Ordinary != nil {
		p.planOrdinary(opt.Ordinary)
	} else if s.accepted, err = diagnose.ReadAccepted(s.test, opt.Scenario != nil); err != nil {
		return nil, err
	}
	s.reporter = report.Reporter{
		Test:      s.test,
		Artifacts: cmp.Or(opt.Artifacts, artifact.DefaultRoot()),
		Version:   release.Version,
		Options:   opt.Settings,
		Env:       set.Used,
	}
	again := opt.Ordinary != nil && opt.Ordinary.Again
	if !again {
		p.logSettings()
	}
	if err := appendable(set); err != nil {
		return nil, err
	}
	if err := report.Writable(opt.Artifacts); err != nil {
		return nil, err
	}
	if s.jobs, err = p.listJobs(); err != nil {
		return nil, err
	}
	if s.jobs.seeds > 0 && !again && !firstCall(t, s.jobs.run(0).Seed) {
		return nil, errors.New("faultline: Run was called twice in one test; give each call a t.Run of its own, so that it has its own seeds and artifacts")
	}
	return s, p.checkDurationFits()
}

// logSettings says what is wrong with the environment, and what it has set. faultline test sets variables itself.
func (p *planner) logSettings() {
	p.t.Helper()
	for _, w := range p.env.Warnings {
		p.t.Logf("faultline: warning: %s", w)
	}
	if len(p.env.Used) > 0 && p.test.Via == nil {
		p.t.Logf("faultline: settings from the environment: %s", strings.Join(p.env.Used, " "))
	}
}

// calls has the calls of Run in tests that have not ended.
var calls sync.Map

// firstCall reports whether no other call of Run in this test began with this seed.
func firstCall(t *testing.T, seed uint64) bool {
	type call struct {
		t    *testing.T
		seed uint64
	}
	_, again := calls.LoadOrStore(call{t, seed}, true)
	t.Cleanup(func() { calls.Delete(call{t, seed}) })
	return !again
}

// Run runs the jobs, by default up to the first that fails, and logs a summary. In a worker
// process it runs the seeds that the test's process sends. If the system cannot run on this machine,
// Run reports nothing and returns why.
func (s *Sweep) Run() (unavailable *run.SkipError) {
	s.t.Helper()
	if s.opt.Ordinary != nil { // a program cannot notice it, and short runs are faster when no other thread wakes up
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	}
	if env.WorkerOf != "" {
		if env.WorkerOf == s.t.Name() { // else the worker is on its way to another test
			w := &worker{config: s.config, runner: s.runner}
			w.serve()
		}
		return nil
	}
	if s.env.CoverageMerge != "" {
		s.mergeCoverage(s.t)
		return nil
	}
	if protocol.Debugging != nil {
		return s.debug(*protocol.Debugging)
	}
	defer run.RelaxGC()()
	defer func() { s.workers.close() }()
	s.start = time.Now()
	if s.env.Recheck != "" {
		s.recheck()
		return nil
	}
	d := s.newDriver()
	if !s.failsAgain() {
		d.runAll()
	}
	if s.unavailable != nil {
		return s.unavailable
	}
	if !s.t.Failed() {
		s.checkWorkerHash()
	}
	s.workers.close()
	s.workers.reportLost(s.t)
	s.siftAgain()
	s.findings.tellAll()
	s.runner.dataRaces.report(s.t)
	s.repeatDefault()
	s.logSeedCount()
	s.noteClaim(d.plan.Claim())
	s.summary.More = s.howToRunMore()
	s.reportStalePins()
	if s.opt.Scenario != nil && s.env.OwnSeeds() {
		s.reporter.Publish(s.t, &s.summary, s.env)
	}
	if s.opt.Ordinary == nil || s.summary.Schedules != nil || s.opt.KeepGoing || s.opt.RequireSometimes { // a failure of an ordinary test says it all
		s.summary.Log(s.t, s.opt.RequireSometimes, s.env)
	}
	s.reportAccepted()
	s.saveCoverage(s.t)
	s.findings.withdraw()
	return nil
}

// FirstSeed returns the seed of the first run that this process will start by itself. ok is false if there is none.
func (s *Sweep) FirstSeed() (seed uint64, ok bool) {
	switch {
	case env.WorkerOf != "" || s.env.CoverageMerge != "" || protocol.Debugging != nil:
		return 0, false
	case len(s.jobs.first) > 0:
		return s.jobs.first[0].run.Seed, true
	case s.jobs.seeds > 0:
		return s.jobs.run(0).Seed, true
	}
	return search.EnumerationSeed, s.jobs.enumerates
}

// noteClaim adds to the summary what the plan has covered. It fails the test if the user has asked for more.
func (s *Sweep) noteClaim(c *search.Claim) {
	s.t.Helper()
	if c.Unmet != "" && !s.late && s.summary.Failed == 0 {
		s.t.Error("faultline: " + c.Unmet)
	}
	s.summary.Sites, s.summary.Finish = c.Sites, s.howToFinish(c)
	s.warnOfFewSeeds()
	if s.env.OwnSeeds() {
		s.summary.Scenario = c.Scenario
	}
	if s.opt.Ordinary != nil {
		s.noteSchedules(&c.Schedules)
	}
	if s.opt.Scenario != nil && s.watchdog.hasCut {
		s.summary.Warn(fmt.Sprintf("the search was cut short, because its runs took over %d times their budget in CPU time; "+
			"a larger %sBUDGET lets it go on", scenarioFactor, env.Prefix))
	}
	s.warnOfBroadEntries()
}

// skipErrorOf returns the setup error of a run if it says that the system cannot run on this machine.
func skipErrorOf(x *run.Result) *run.SkipError {
	skip, _ := errors.AsType[*run.SkipError](x.SetupErr)
	return skip
}

// settings returns what the jobs and the variables say about the plan.
func (s *Sweep) settings() search.Settings {
	settings := search.Settings{
		Budget:     s.env.Budget,
		BaseSeed:   s.jobs.baseSeed,
		Given:      len(s.jobs.first),
		Seed:       s.jobs.run,
		Seeds:      s.jobs.seeds,
		FixedSeeds: !s.byDefault || !s.env.OwnSeeds(),
		Enumerates: s.jobs.enumerates,
	}
	if s.timed() {
		settings.For = s.env.SweepTime
	}
	return settings
}

// newDriver returns the driver of the test's plan.
func (s *Sweep) newDriver() *driver {
	if o := s.opt.Ordinary; o != nil {
		return s.driverOf(o.plan, s.jobs.first)
	}
	system := search.System{Sites: s.env.Sites, SeedsFirst: s.onlyFinds}
	if s.opt.Scenario != nil {
		system.Races = s.opt.Scenario.Strategy(s.jobs.baseSeed)
	}
	plan := search.ForSystem(s.settings(), system)
	if s.opt.Scenario != nil {
		s.watchdog = newScenarioWatchdog(plan.Budget(), protocol.SweepsAccept())
	}
	return s.driverOf(plan, s.jobs.first)
}

// driverOf returns the driver of a plan whose given runs stand for some jobs.
func (s *Sweep) driverOf(plan *search.Plan, given []job) *driver {
	return &driver{config: s.config, sweep: s, runner: s.runner, plan: plan, given: given, shown: time.Now()}
}
