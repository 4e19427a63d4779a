// Package system has the kind of test of faultline.Run: a system whose workload and checks the user has written.
package system

import (
	"time"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/accept"
	"github.com/hmdsefi/faultline/internal/runner/driver"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/internal/runner/searches"
	"github.com/hmdsefi/faultline/internal/runner/variant"
)

// Kind is the [driver.Kind] of such a test. Each sweep needs a new value. Other kinds of system can embed it.
type Kind struct {
	Sweep *driver.Sweep // Prepare sets it

	// HasOverview makes failures findings, which get a last screen, a page and a JSON file.
	HasOverview bool

	accepted *accept.Ledger
	watchdog *driver.Watchdog        // may be nil
	told     []finding.WorkloadCause // by the reports so far
}

// Prepare implements [driver.Kind].
func (k *Kind) Prepare(s *driver.Sweep) (_ driver.Policy, err error) {
	k.Sweep = s
	k.accepted, err = accept.Read(s.Test)
	wantsSearches := s.Env.Sites != env.SitesOff && s.SeedCount() >= search.LeastSeeds
	hasBudget := s.Env.OwnSeeds() && (s.HasDefaultSeeds || s.IsEndless())
	mustStop := s.Env.KeepGoing != nil && !*s.Env.KeepGoing
	k.HasOverview = hasBudget && !mustStop
	policy := driver.Policy{Searches: searches.OfRun, Accepted: k.accepted}
	policy.BeginsSmall = s.HasDefaultSeeds && !s.IsTimed() && !s.Env.OnlySites()
	if wantsSearches || s.Env.OnlySites() {
		policy.Runs = driver.SeedsAndSearches
	}
	if k.HasOverview {
		policy.Failures = driver.TellAndGoOn
	}
	return policy, err
}

// Plan implements [driver.Kind].
func (k *Kind) Plan(settings search.Settings) *driver.Search {
	if settings.SeedsFirst { // such a test fails unless a run does, so no real time may end its search
		return &driver.Search{Plan: searches.ForExpectFailure().Plan(settings)}
	}
	return k.Watched(searches.ForRun().Plan(settings))
}

// A search may use this many times its budget of CPU time. The work of a system is close to its CPU time.
const watchdogFactor, leastWatchdog = 3, 3 * time.Second

// Watched adds the limit on CPU time to a plan.
func (k *Kind) Watched(plan *search.Plan) *driver.Search {
	limit := func() time.Duration { return watchdogFactor * plan.Budget() }
	k.watchdog = driver.NewWatchdog(limit, protocol.SweepsAccept())
	k.watchdog.FreeTime = leastWatchdog
	k.watchdog.FreeRuns = 1 // the first run also starts the services
	return &driver.Search{Plan: plan, Watchdog: k.watchdog}
}

// Near implements [driver.Kind].
func (*Kind) Near(r pins.Recorded) pins.Neighbors {
	return pins.Neighbors{Runs: append(r.AtNearbyCalls(), r.AtTodaysCalls()...), Optional: r.InSameSituation(), IsFragile: true}
}

// Diagnose implements [driver.Kind].
func (*Kind) Diagnose(try variant.Try, f *accept.Failed, ledger *accept.Ledger) accept.Cover {
	if variant.Follow(try, f.Config, f.Result); len(f.Result.Fates) > 0 {
		return accept.Cover{IsAccepted: len(ledger.Uncovered(f.Result)) == 0}
	}
	return ledger.CoverByFaults(try, f, true)
}
