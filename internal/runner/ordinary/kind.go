package ordinary

import (
	"cmp"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/accept"
	"github.com/hmdsefi/faultline/internal/runner/driver"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/ordinary/classify"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/internal/runner/variant"
)

// Kind is the [driver.Kind] of an ordinary test, which has a budget of work and a systematic search. One value serves all
// sweeps of a test.
type Kind struct {
	Preemptions int             // the bound that the search must complete; 0 for none
	MaxDelay    time.Duration   // the limit on stalls, as in the options of a test
	VaryStart   bool            // seeds vary the start time
	Known       *classify.Known // failures that do not fail a run
	Again       bool            // an earlier sweep of the test has ended at a failure that is known now
	Default     *run.Result     // of the default schedule, which has run before the sweep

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

	search      driver.Search // a sweep goes on where the sweep before it has ended
	wasCutShort bool          // the default schedule has failed before that sweep

	sweep    *driver.Sweep     // the latest
	findings []finding.Finding // that it has reported
}

// watching returns an executor that notes what its runs touch. A run that the simulation cannot go on with has no verdict,
// unless a check has failed first.
func (k *Kind) watching(execute run.Executor) run.Executor {
	return func(c run.Config, deadline time.Time) *run.Result {
		x := execute(c, deadline)
		if x.System == nil {
			return x
		}
		tally := &x.System.Tally
		k.Touched, k.UsedServer = cmp.Or(k.Touched, tally.Touched), k.UsedServer || tally.UsedServer
		if tally.Refusal != "" && !x.Interrupted && !tally.FailedCheck {
			k.Refusal, x.Failure, tally.EndedEarly = tally.Refusal, nil, true
		}
		return x
	}
}

// Prepare implements [driver.Kind].
func (k *Kind) Prepare(s *driver.Sweep) (driver.Policy, error) {
	k.sweep, k.findings = s, nil
	s.Options.Execute = k.Known.Filter(k.watching(s.Options.Execute))
	s.Options.Seeds = int(min(int64(s.Options.Seeds)*int64(max(k.Rounds, 1)), env.MaxSeeds))
	if s.HasDefaultSeeds { // only the budget ends them
		s.Options.Seeds = env.MaxSeeds
	}
	s.Test.Via = k.Via
	policy := driver.Policy{
		IsFurtherSweep:   k.Again,
		Shares:           k.Shares,
		GivesUpSlowSeeds: k.Large,
		Recheck:          driver.Recheck{Obstacle: "an edit changes the schedules of an ordinary test"},
	}
	switch named := s.Env.Run; {
	case named != nil && named.Seed == search.EnumerationSeed && named.Guided() == "":
		policy.Runs = driver.OnlySearches
	case s.HasDefaultSeeds || k.bound() >= 0:
		policy.Runs = driver.SeedsAndSearches
	}
	if !k.Known.Empty() {
		policy.IsKnown = k.Known.Covers
	}
	return policy, nil
}

// bound returns how many preemptions the enumeration must complete, or -1.
func (k *Kind) bound() int {
	switch asked := k.sweep.Env.Preemptions; {
	case k.NoBound:
		return -1
	case asked != nil:
		return *asked
	}
	return cmp.Or(k.Preemptions, -1)
}

const (
	// watchdogFactor is how many times its budget a test may use of CPU time.
	watchdogFactor = 5
	// leastWatchdog keeps noise, such as a garbage collection, from ending the search of a test with a small budget.
	leastWatchdog = time.Second / 2
)

// Plan implements [driver.Kind].
//
// All sweeps of a test share one plan, and so one budget. Only if failures are being accepted, each sweep begins anew.
// The last sweep is then the same as the sweep of a later day, for which those failures are known from the start.
func (k *Kind) Plan(settings search.Settings) *driver.Search {
	test := search.Test{
		Default:      k.Default.Outline(),
		Tests:        k.Shares,
		Ordinal:      ordinal(),
		Rounds:       max(k.Rounds, 1),
		Bound:        k.bound(),
		MaxDelay:     k.MaxDelay,
		VaryStart:    k.VaryStart,
		RaceDetector: k.sweep.HasRaceDetector(),
		Replays:      k.sweep.Env.Run != nil,
	}
	// A default schedule that has failed may have ended early, and says little about the test.
	if k.search.Plan == nil || k.Accepting || k.wasCutShort || k.sweep.Options.KeepGoing {
		_, budget := test.Budget(settings.Budget)
		k.search.Plan, k.search.IsResumed = search.ForTest(settings, test), true
		limit := func() time.Duration { return max(watchdogFactor*budget, leastWatchdog) }
		k.search.Watchdog = driver.NewWatchdog(limit, k.Accepting)
		k.search.Progress = driver.Progress{Unit: "schedules", Every: 4 * time.Second}
	}
	k.wasCutShort = k.Default.Failure != nil
	return &k.search
}

// Near implements [driver.Kind].
func (*Kind) Near(r pins.Recorded) pins.Neighbors { return pins.Neighbors{Runs: r.AtNearbyCalls()} }

// Glance implements [driver.Kind]. Only shrinking shows the class of a failure, so [Kind.Explain] makes the findings.
func (*Kind) Glance(*run.Result) *report.Diagnosis { return nil }

// Diagnose implements [driver.Kind]. The executor has passed over the accepted failures already.
func (*Kind) Diagnose(variant.Try, *accept.Failed, *accept.Ledger) accept.Cover {
	return accept.Cover{}
}

// Summarize implements [driver.Kind].
func (k *Kind) Summarize(end driver.Ending) {
	s := k.sweep
	s.T.Helper()
	// A failure of the default schedule that does not come again belongs to the first run of a process.
	if k.Default.Failure != nil && s.Summary.Failed == 0 && !end.IsLate && (s.Env.OwnSeeds() || end.Enumerates) {
		s.Repeat(&fault.Schedule{})
	}
	if unmet := end.Claim.Unmet; unmet != "" && !end.IsLate && s.Summary.Failed == 0 {
		s.T.Error("faultline: " + unmet)
	}
	k.noteSchedules(&end.Claim.Schedules)
	if s.Summary.Schedules != nil || s.Options.KeepGoing || s.Options.RequireSometimes { // a failure says it all
		s.Summary.Log(s.T, s.Options.RequireSometimes, s.Env)
	}
}

// noteSchedules completes the claim. It takes the claim back if the test has failed, also with a known failure.
func (k *Kind) noteSchedules(covered *protocol.Schedules) {
	s := k.sweep
	k.Touched = cmp.Or(k.Touched, s.Summary.Touched) // in a worker
	covered.Random = s.Summary.Runs - s.Summary.Pins - s.Summary.GivenUp
	covered.Stopped, covered.RaceDetector = k.search.Watchdog.HasCut(), s.HasRaceDetector()
	ranNothing := covered.Enumerated == 0 && (covered.Random == 0 || !s.Env.OwnSeeds())
	if !s.T.Failed() && len(k.findings) == 0 && !ranNothing && !k.Known.CutsRuns() && k.Refusal == "" {
		s.Summary.Schedules = covered
	}
}
