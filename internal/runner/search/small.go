package search

import (
	"time"

	"github.com/hmdsefi/faultline/internal/runner/run"
)

// A small seed finds most bugs of a workload sooner, see [run.IsSmall]. So if the first seed is small, and shows a workload,
// the seeds of the early laps are small too. The seed that follows them checks determinism, because it reaches more code.

// staysSmall reports whether small seeds follow a seed. budget is what its system has asked for, as only a workload does.
func staysSmall(seed uint64, budget time.Duration) bool { return run.IsSmall(seed) && budget > 0 }

// smallSeeds takes the next seeds from a list, and makes them small.
type smallSeeds struct{ *seeds }

func (s smallSeeds) Next(left time.Duration) *Run {
	if s.seeds.Next(left) == nil {
		return nil
	}
	return s.Ahead(0)
}

func (s smallSeeds) Learn(o *Outcome) {
	s.seeds.Learn(o)
	s.checker = s.next
}

func (s smallSeeds) Ahead(n int) *Run {
	r := s.seeds.Ahead(n)
	r.Name.Seed, r.ChecksDeterminism = run.Small(r.Name.Seed), false
	return r
}
