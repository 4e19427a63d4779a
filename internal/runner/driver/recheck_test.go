package driver

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/search"
)

func TestSlowRunsNearAFinding(t *testing.T) {
	for _, c := range []struct{ similar, least, want int }{{48, 0, 1}, {48, leastRuns, leastRuns}, {5, leastRuns, 5}} {
		plan, runs := neighbors{similar: make([]job, c.similar), least: c.least}.plan(1), 0
		for ; plan.Next() != nil; runs++ {
			plan.Learn(&search.Outcome{Work: time.Minute})
		}
		if runs != c.want {
			t.Errorf("%+v: the plan has %d runs", c, runs)
		}
	}
}
