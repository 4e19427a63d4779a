// Package system has the kind of test of faultline.Run: a system whose workload and checks the user has written.
package system

import (
	"github.com/hmdsefi/faultline/internal/finding"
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
	if wantsSearches || s.Env.OnlySites() {
		policy.Runs = driver.SeedsAndSearches
	}
	if k.HasOverview {
		policy.Failures = driver.TellAndGoOn
	}
	return policy, err
}

// Plan implements [driver.Kind].
func (*Kind) Plan(settings search.Settings) *driver.Search {
	if settings.SeedsFirst {
		return &driver.Search{Plan: searches.ForExpectFailure().Plan(settings)}
	}
	return &driver.Search{Plan: searches.ForRun().Plan(settings)}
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
