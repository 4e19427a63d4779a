// Package sweep makes the runs of one test. Its driver takes them from a [search.Plan], shares them among
// worker processes, checks that they are deterministic, and shrinks and reports those that fail. It
// knows the system under test only as a [run.Executor].
package sweep

import (
	"cmp"
	"errors"
	"iter"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/release"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
)

// Sweep is one call of Run: all seeds and pinned failures of a test.
type Sweep struct {
	t         *testing.T
	test      gotest.Test
	function  *pins.Function // that the test is of; nil if its end cannot be seen
	opt       Options
	reporter  report.Reporter
	env       *env.Settings
	jobs      jobs
	byDefault bool // nobody has said how many seeds to run
	onlyFinds bool // it looks for one failure, and reports no other

	deadline time.Time // when runs must be given up; zero without a deadline
	start    time.Time // when the first run began
	shown    time.Time // when progress was last shown
	watchdog *watchdog // nil unless the test is an ordinary test

	defaultFailed bool // the default schedule has failed before the sweep

	processors int // that the process had before the sweep
	pace       pace
	workers    *workers // nil until they pay off
	lead       *leadRun // the first seed, once it has passed

	runs       int // that drivers have made
	summary    report.Summary
	findings   []protocol.Finding // of an ordinary test
	accepted   acceptedRuns
	hasRepeats bool     // some failure has come up twice
	stalePins  []string // pins that do not fit the setup any more, and why

	// Each of these fields ends the sweep.
	unavailable     *run.SkipError // why the system cannot run on this machine
	late            bool           // the deadline is near
	gaveUp          bool           // a watchdog has stopped a seed that was only slow
	leakedGoroutine bool           // a goroutine of a hanging run is still there
	failureMasked   bool           // the code under test has marked the test as failed
}

// Options says which seeds a sweep runs, and how. Fields without a comment are those of
// faultline.Options, after defaults and environment variables were applied.
type Options struct {
	Execute  run.Executor
	Ordinary *Ordinary // nil unless the system is an ordinary test
	Scenario Scenario  // nil unless the test is a scenario

	Seeds            int // 0 means the default, which depends on the cost of a seed
	InProcessSeeds   int // how many seeds must run in the test's own process
	BaseSeed         uint64
	KeepGoing        bool
	RequireSometimes bool
	NoCryptoSeed     bool
	Unrestricted     bool
	Duration         time.Duration
	Quiet            time.Duration // when the quiet phase begins; 0 means never
	ShrinkBudget     time.Duration
	Artifacts        string

	Settings []artifact.Setting // options that affect a run, for reports
}

// Scenario is what a scenario adds to a sweep.
type Scenario interface {
	// Strategy returns a further row for the test's plan.
	Strategy(baseSeed uint64) search.Races
	// Near returns the schedules that a pin may mean after the steps have changed, and how each differs from the pin.
	Near(pin *fault.Schedule) iter.Seq2[*fault.Schedule, string]
}

// DefaultSeeds is the largest number of seeds that a sweep runs by default.
const DefaultSeeds = search.DefaultSeeds

// shortSeeds is the number of seeds with go test -short.
const shortSeeds = 5

// New plans the sweep of a test. The error says what is wrong with the settings or the pins.
func New(t *testing.T, opt Options, set *env.Settings) (*Sweep, error) {
	t.Helper()
	leaveToStarter(set)
	s := &Sweep{
		t:          t,
		test:       gotest.Find(t.Name()),
		function:   pins.FunctionOf(t),
		opt:        opt,
		env:        set,
		deadline:   Deadline(t),
		processors: runtime.GOMAXPROCS(0),
	}
	switch {
	case opt.Seeds > 0:
	case testing.Short():
		s.opt.Seeds = shortSeeds
	default:
		s.opt.Seeds, s.byDefault = DefaultSeeds, true
	}
	if opt.Ordinary != nil {
		s.planOrdinary(opt.Ordinary)
	} else if err := s.accepted.read(s.test); err != nil {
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
		s.logSettings()
	}
	if err := appendable(set); err != nil {
		return nil, err
	}
	if err := report.Writable(opt.Artifacts); err != nil {
		return nil, err
	}
	var err error
	if s.jobs, err = s.listJobs(); err != nil {
		return nil, err
	}
	if s.jobs.seeds > 0 && !again && !firstCall(t, s.jobs.run(0).Seed) {
		return nil, errors.New("faultline: Run was called twice in one test; give each call a t.Run of its own, so that it has its own seeds and artifacts")
	}
	return s, s.checkDurationFits()
}

// logSettings says what is wrong with the environment, and what it has set. faultline test sets variables itself.
func (s *Sweep) logSettings() {
	s.t.Helper()
	for _, w := range s.env.Warnings {
		s.t.Logf("faultline: warning: %s", w)
	}
	if len(s.env.Used) > 0 && s.test.Via == nil {
		s.t.Logf("faultline: settings from the environment: %s", strings.Join(s.env.Used, " "))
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
			s.serve()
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
	s.start, s.shown = time.Now(), time.Now()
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
	s.repeatDefault()
	s.logSeedCount()
	s.noteClaim(d.plan.Claim())
	s.summary.More = s.howToRunMore()
	s.reportStalePins()
	if s.opt.Ordinary == nil || s.summary.Schedules != nil || s.opt.KeepGoing || s.opt.RequireSometimes { // a failure of an ordinary test says it all
		s.summary.Log(s.t, s.opt.RequireSometimes, s.env)
	}
	s.reportAccepted()
	s.saveCoverage(s.t)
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
	s.summary.Sites, s.summary.Finish = c.Sites, s.howToFinish(c.Budget)
	if s.env.OwnSeeds() {
		s.summary.Scenario = c.Scenario
	}
	if s.opt.Ordinary != nil {
		s.noteSchedules(&c.Schedules)
	}
}

// skipErrorOf returns the setup error of a run if it says that the system cannot run on this machine.
func skipErrorOf(x *run.Result) *run.SkipError {
	skip, _ := errors.AsType[*run.SkipError](x.SetupErr)
	return skip
}
