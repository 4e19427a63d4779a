package driver

import (
	"testing"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/pins"
)

// A run ends at its first failure, so a bug that fails most seeds early would leave nothing of them for other bugs.

// lookBehind repeats a seed whose failure has been told, without the faults that this failure needs. It returns the
// first run that fails in a new way, or nil. The seed pays for those runs.
//
// It first removes only the faults that have fired, because later faults of their kinds can reach other bugs. If the
// failure comes again, it removes those too.
func (s *Sweep) lookBehind(t *testing.T, seed *attempt) *attempt {
	t.Helper()
	hasMet := map[*sighting]bool{}
	for x := seed.run; s.CanRepeat() && !s.runner.outOfTime(); {
		known := s.findings.toldBefore(x)
		if known == nil || known.Without == nil {
			return nil
		}
		rest := known.Without(x.System.Schedule(), hasMet[known])
		if hasMet[known] = true; rest == nil {
			return nil
		}
		a := &attempt{job: seed.job.behind(rest)}
		a.recipe = s.recipe(a.job)
		a.recipe.FaultsOnly, a.recipe.Silent = true, true // the seed decides the rest, also after the failure
		a.run = s.runner.execute(t, a.recipe)
		s.Summary.Behind++
		seed.outcome.Work += a.run.Work()
		switch x = a.run; {
		case x.Failure == nil || x.SetupErr != nil:
			return nil
		case !s.isTold(a):
			return a
		}
	}
	return nil
}

// behind returns the job that repeats a seed with some of its faults.
func (j job) behind(faults *fault.Schedule) job {
	faults.Choices = nil
	j = j.near(pins.Nearby{Schedule: faults, How: "without the faults of another finding"})
	j.name, j.isBehind = j.name+" with fewer faults", true
	return j
}
