package shrinker

import (
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/schematest"
	"github.com/hmdsefi/faultline/kernel"
)

// The same entries lead to another run under another seed: what was learnt of the one
// says nothing about the other.
func TestMemoryTellsSeedsApart(t *testing.T) {
	lost := &kernel.Failure{Kind: failure.KindFinal, Check: "luck", Message: "bad luck"}
	run := func(s *fault.Schedule, _ RunOptions) *run.Result {
		if s.Seed == 8 {
			return &run.Result{Failure: lost}
		}
		return &run.Result{}
	}
	s := New(Config{Run: run, Failure: lost, Cache: NewCache(failure.Signature(lost)), Budget: time.Hour})
	for seed := range uint64(2) {
		seed, flaky := 7+seed, seed == 0 // the first does not fail
		before := &fault.Schedule{Seed: seed, Duration: time.Second, Quiet: 750 * time.Millisecond, Choices: []kernel.Choice{}}
		s.Schedule = before
		if f := s.minimize(before, lost, itemsOf(before), strategy{}); f.flaky != flaky {
			t.Errorf("seed %d: flaky is %v, want %v", seed, f.flaky, flaky)
		}
	}
}

func TestCacheSchema(t *testing.T) {
	schema := schematest.Compare(t, "shrink", cacheHeader{}, cacheLine{})
	if v := schema.Properties["verdict"]; !slices.Equal(v.Enum, verdictNames[:]) {
		t.Errorf("the schema has the verdicts %v, want %v", v.Enum, verdictNames)
	}
}
