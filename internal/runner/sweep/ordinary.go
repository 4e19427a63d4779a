package sweep

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/internal/runner/triage"
	"github.com/hmdsefi/faultline/kernel"
)

// Ordinary has the options of an ordinary test, which has a budget of work and a systematic search.
type Ordinary struct {
	Preemptions int           // the bound that the search must complete; 0 for none
	MaxDelay    time.Duration // the limit on stalls, as in the options of a test
	VaryStart   bool          // seeds vary the start time
	Known       *triage.Known // failures that do not fail a run
	Again       bool          // an earlier sweep of the test has ended at a failure that is known now

	// These fields are for faultline test.
	Via       *gotest.Invocation     // replays the test
	Shares    int                    // the budget of the package is divided by this number
	Rounds    int                    // multiplies the budget and the seeds; 0 means 1
	NoBound   bool                   // the search need not complete any bound
	Large     bool                   // the default schedule passes and takes much work, so a random schedule may be too slow to finish
	Accepting bool                   // later sweeps must find nothing that this sweep has not found
	Tell      func(protocol.Failure) // is told of each failure before and after shrinking

	Told         []protocol.Failure // were shrunk, and failures with the same cause need not be
	ExactClass   bool               // the class of a failure can decide whether it counts
	WarnOnTiming bool               // a timing failure does not fail the test
	OnlyRecords  bool               // neither does a failure that --accept records for faultline.Test

	// The sweeps of such a test fill in these fields.
	Touched    string // the first thing that a run has used that is not simulated
	UsedServer bool   // a run has dialed a local server
	Refusal    string // why the simulation could not go on with some run

	// A sweep goes on where the sweep before it has ended.
	plan        *search.Plan
	watchdog    *watchdog
	baseSeed    uint64 // of that plan
	wasCutShort bool   // its default schedule has failed

	lastFailed *fault.Schedule // the enumerated schedule that has ended that sweep; may be nil
}

// watching returns an executor that notes what its runs touch. A run that the simulation cannot go on with has no verdict,
// unless a check has failed first.
func (o *Ordinary) watching(execute run.Executor) run.Executor {
	return func(c run.Config, deadline time.Time) *run.Result {
		x := execute(c, deadline)
		if x.System == nil {
			return x
		}
		tally := &x.System.Tally
		o.Touched, o.UsedServer = cmp.Or(o.Touched, tally.Touched), o.UsedServer || tally.UsedServer
		if tally.Refusal != "" && !x.Interrupted && !tally.FailedCheck {
			o.Refusal, x.Failure, tally.EndedEarly = tally.Refusal, nil, true
		}
		return x
	}
}

// planOrdinary sets the executor and the seeds of an ordinary test.
func (p *planner) planOrdinary(o *Ordinary) {
	p.opt.Execute = o.Known.Filter(o.watching(p.opt.Execute))
	if o.Via != nil {
		p.test.Via, p.function = o.Via, nil // the survey of the test has checked the pins of its subtests
	}
	p.opt.Seeds = int(min(int64(p.opt.Seeds)*int64(max(o.Rounds, 1)), env.MaxSeeds))
}

// bound returns how many preemptions the enumeration of an ordinary test must complete, or -1.
func (c *config) bound() int {
	switch {
	case c.opt.Ordinary.NoBound:
		return -1
	case c.env.Preemptions != nil:
		return *c.env.Preemptions
	}
	return cmp.Or(c.opt.Ordinary.Preemptions, -1)
}

func (s *Sweep) hasRaceDetector() bool { return slices.Contains(s.test.Flags, "-race") }

// Charge takes the run of the default schedule that precedes the sweep of an ordinary test, and makes the plan.
//
// All sweeps of a test share one plan, and so one budget. Only if failures are being accepted, each sweep begins anew.
// The last sweep is then the same as the sweep of a later day, for which those failures are known from the start.
func (s *Sweep) Charge(x *run.Result) {
	o := s.opt.Ordinary
	test := search.Test{
		Default:      x.Outline(),
		Tests:        o.Shares,
		Ordinal:      ordinal(),
		Rounds:       max(o.Rounds, 1),
		Bound:        s.bound(),
		MaxDelay:     o.MaxDelay,
		VaryStart:    o.VaryStart,
		RaceDetector: s.hasRaceDetector(),
		Replays:      s.env.Run != nil,
	}
	_, budget := test.Budget(s.env.Budget)
	// A default schedule that has failed may have ended early, and says little about the test.
	if o.plan == nil || o.Accepting || o.wasCutShort || s.opt.KeepGoing {
		o.plan, o.watchdog, o.baseSeed = search.ForTest(s.settings(), test), newWatchdog(budget, o.Accepting), s.jobs.baseSeed
	}
	o.wasCutShort = x.Failure != nil
	s.watchdog, s.defaultFailed = o.watchdog, x.Failure != nil
}

// repeatDefault reports that the default schedule of an ordinary test fails, if nothing else has failed.
// A failure that does not come again belongs to the first run of a process.
func (s *Sweep) repeatDefault() {
	s.t.Helper()
	if !s.defaultFailed || s.summary.Failed > 0 || s.late || !s.env.OwnSeeds() && !s.jobs.enumerates {
		return
	}
	s.repeat(&fault.Schedule{})
}

// failsAgain repeats the enumerated schedule that has ended the previous sweep, because its known failure can hide another.
// The reduced search moves on with each run, so it does not propose that schedule again.
func (s *Sweep) failsAgain() bool {
	s.t.Helper()
	o := s.opt.Ordinary
	if o == nil || o.lastFailed == nil {
		return false
	}
	s.repeat(o.lastFailed)
	if len(s.explainer.Findings) == 0 {
		o.lastFailed = nil
	}
	return o.lastFailed != nil
}

// repeat runs an enumerated schedule outside of the plan, and reports its failure.
func (s *Sweep) repeat(schedule *fault.Schedule) {
	s.t.Helper()
	a := &attempt{job: enumeratedJob(schedule)}
	a.recipe = s.recipe(a.job)
	a.run = s.runner.try(s.t, a.recipe, false)
	if !a.passed() {
		s.t.Run(a.job.name, func(t *testing.T) { s.finish(t, a) })
	}
}

// Schedules returns what an ordinary test has covered. It is nil unless the test has passed its own seeds.
func (s *Sweep) Schedules() *protocol.Schedules { return s.summary.Schedules }

// Remarks returns what the summary says about the programs.
func (s *Sweep) Remarks() []run.Remark { return s.summary.Remarks }

// Findings returns the failures that the sweep of an ordinary test has reported.
func (s *Sweep) Findings() []finding.Finding { return s.explainer.Findings }

// GivenUp returns how many seeds have ended without a verdict.
func (s *Sweep) GivenUp() int { return s.summary.GivenUp }

// CanRepeat reports whether this process can run another sweep.
func (s *Sweep) CanRepeat() bool { return s.runner.reasonToStop() == "" && !s.late && !s.gaveUp }

// noteSchedules completes the claim of an ordinary test. It takes the claim back if the test has failed, also with a known failure.
func (s *Sweep) noteSchedules(covered *protocol.Schedules) {
	o := s.opt.Ordinary
	o.Touched = cmp.Or(o.Touched, s.summary.Touched) // in a worker
	covered.Random = s.summary.Runs - s.summary.Pins - s.summary.GivenUp
	covered.Stopped, covered.RaceDetector = s.watchdog.hasCut, s.hasRaceDetector()
	ranNothing := covered.Enumerated == 0 && (covered.Random == 0 || !s.env.OwnSeeds())
	if !s.t.Failed() && len(s.explainer.Findings) == 0 && !ranNothing && !o.Known.CutsRuns() && o.Refusal == "" {
		s.summary.Schedules = covered
	}
}

// isTooSlow reports whether a watchdog has stopped a random schedule of a large test. With very many goroutines such a
// schedule can cost far more than the default schedule, so the stop says nothing about the test.
func (s *Sweep) isTooSlow(j job, x *run.Result) bool {
	stopped := x.Interrupted || x.TimeoutReason != "" && !s.runner.outOfTime()
	isLarge := s.opt.Ordinary != nil && s.opt.Ordinary.Large
	isRandom := j.replay == nil && !j.pinned
	return stopped && isLarge && isRandom
}

// giveUp ends the sweep after such a run, without a failure.
func (s *Sweep) giveUp() {
	s.summary.Add(false, true, report.Totals{GivenUp: 1})
	s.gaveUp = true
}

// Records reports whether --accept records a failure of faultline.Test.
func (o *Ordinary) Records(f finding.Finding) bool {
	return o.OnlyRecords && f.Indistinct == "" && f.Class.IsAcceptedByTest()
}

// ReportRace fails the test with a data race from a run that is not reported, unless a seed has failed.
// Package testing would fail the test too, but without the stacks. It ignores other failures.
func (s *Sweep) ReportRace(f *kernel.Failure) {
	s.t.Helper()
	if !failure.IsDataRace(f) || s.summary.Failed > 0 {
		return
	}
	s.t.Errorf("faultline: %s\n%s", failure.OneLine(f), f.Stack)
	s.explainer.Findings = append(s.explainer.Findings, triage.FindingOf(f, triage.Verdict{Class: finding.DataRace}))
}

// isOnlyWarning reports whether the latest finding does not fail the test.
func (s *Sweep) isOnlyWarning() bool {
	o := s.opt.Ordinary
	if o == nil {
		return false
	}
	latest := s.explainer.Findings[len(s.explainer.Findings)-1]
	return o.WarnOnTiming && latest.Class == finding.Timing || o.Records(latest)
}
