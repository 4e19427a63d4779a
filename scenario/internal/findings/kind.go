// Package findings is the kind of test that a scenario is to the runner. Most of it finds the cause and the location of a
// failure, from the run's trace and from replays. Package finding compares those causes, and the driver groups them.
package findings

import (
	"fmt"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/driver"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/internal/runner/searches"
	"github.com/hmdsefi/faultline/internal/runner/system"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/script"
)

// Engine plays the runs of a scenario.
type Engine interface {
	// Wrap returns the executor of the test. It may make more runs than it is asked for.
	Wrap(run.Executor) run.Executor
	// Trials returns the search that takes turns with the call sites.
	Trials() *search.Search
	// Warnings says why the test may show little. hasTrials says that the search has made some run of a trial.
	Warnings(hasTrials bool) []run.Remark
	// Near returns the schedules that a pin may mean after the steps have changed, and how each differs from the pin.
	Near(pin *fault.Schedule) []pins.Nearby
	// Script returns the steps and the reads that the test lists. It returns nil before the first run.
	Script() *script.Scenario
	// Spec returns what the reference runs have shown of them.
	Spec() *judge.Spec
	// FailedReferences returns the runs that report the reference runs which have failed.
	FailedReferences() []*search.Run
	run.Cache
}

// Kind is the [driver.Kind] of a scenario.
type Kind struct {
	system.Kind
	Engine Engine

	trials *search.Search
}

// nodeNames renames the client in reports. Files keep its stored name.
var nodeNames = run.NodeNames{"customer": "client"}

// Prepare implements [driver.Kind].
func (k *Kind) Prepare(s *driver.Sweep) (driver.Policy, error) {
	policy, err := k.Kind.Prepare(s)
	k.trials, k.HasOverview = k.Engine.Trials(), true
	policy.Searches, policy.References = searches.OfScenario(k.trials), k.Engine
	policy.Failures, policy.BeginsSmall = driver.TellAfterSearch, false
	policy.Recheck = driver.Recheck{Means: k.means, OwnFaults: ownFaults}
	s.Explainer.IsPatient = true // most findings have only one fault to begin with

	execute := k.Engine.Wrap(s.Options.Execute)
	s.Options.Execute = func(c run.Config, deadline time.Time) *run.Result { return k.forReports(execute(c, deadline)) }
	s.Summary.ExpectsRefusals = true // a scenario checks its steps itself
	s.Summary.NeedsExamples = true
	s.Summary.HasSites = true // faultline sweep must enumerate its trials, even if it has no faults
	return policy, err
}

// forReports completes the result of a run.
func (k *Kind) forReports(x *run.Result) *run.Result {
	x.IsFinal = x.SetupErr != nil // all runs rely on the same reference runs
	if x.System == nil {
		return x
	}
	x.System.Words.NodeNames = nodeNames
	addExamples(x)
	return x
}

// Plan implements [driver.Kind].
func (k *Kind) Plan(settings search.Settings) *driver.Search {
	s := k.Watched(searches.ForScenario(k.trials).Plan(settings))
	s.KnownFailures = k.Engine.FailedReferences
	if !protocol.SweepsReport() { // faultline test shows its own progress
		s.Progress = driver.Progress{Unit: "runs", Every: 20 * time.Second}
	}
	return s
}

// Summarize implements [driver.Kind].
func (k *Kind) Summarize(end driver.Ending) {
	s := k.Sweep
	s.T.Helper()
	trials, hasTrials := end.Claim.Accounts.Of(k.trials.Name) // they have no account if the reference runs have failed
	hasAccount := hasTrials && s.Env.OwnSeeds()
	var untried []string
	// A small number of seeds is easily set for another reason.
	if end.IsWhole && !end.Enumerates && s.Env.From == nil && s.Env.Sites != env.SitesOff {
		untried = append(untried, fmt.Sprintf("no race and no call site was tried, because the test has only %s; give it at least %d, "+
			"and set %sBUDGET for a short search", human.Plural(s.Options.Seeds, "seed"), search.LeastSeeds, env.Prefix))
	}
	untried = append(untried, k.Cutoff()...)
	if hasAccount {
		untried = append(untried, k.warnOfSetup(k.Engine.Warnings(trials.Runs > 0))...)
	}
	if hasTrials && end.Enumerates {
		untried = append(untried, k.progress(end))
	}
	s.Summary.Finish = strings.Join(untried, "; ")
	if hasAccount {
		s.Summary.Lines = s.Summary.Outline()
	} else if hasTrials { // a replay says nothing of the trials
		s.Summary.Accounts = nil
	}
	if trials.Runs > 0 { // they let the timers fire
		s.Summary.Horizon.Timers = nil
	}
	k.Publish(end)
}

// progress says how far the rounds have come, and how to make the runs that they have left.
func (k *Kind) progress(end driver.Ending) string {
	s, all, first := k.Sweep, end.Claim.All, end.Claim.FirstRound
	switch {
	case all.Runs > 0 && end.HasFailed && gotest.FailsFast():
		return "the search stopped at a failure; remove -failfast to finish it"
	case all.Runs > 0 && end.HasFailed && !s.Options.KeepGoing:
		return "the search stopped at a failure; unset " + env.Prefix + "KEEP_GOING to finish it"
	case first.Runs > 0 && s.Test.SelectsSubtests():
		return "the first round is not complete"
	case all.Runs > 0 && s.Test.SelectsSubtests(): // no budget makes the runs that go test leaves out
		return "the first round is complete"
	case first.Runs > 0:
		return "the first round is not complete; " + k.HowToFinish(end, first, "it")
	case all.Runs > 0:
		return "the first round is complete; " + k.HowToFinish(end, all, "the search")
	}
	return "all rounds are complete"
}
