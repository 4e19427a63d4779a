package workload_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/workload"
)

func TestSmallSeedsHaveNothingCostly(t *testing.T) {
	skipIfShort(t)
	for name, c := range map[string]struct {
		seedOf func(uint64) uint64
		want   bool
	}{
		"small": {run.Small, false},
		"full":  {func(seed uint64) uint64 { return seed }, true},
	} {
		var hasLargeValue, hasLongOutage bool // the first run counts too
		serve := func(f *front, c command) reply {
			hasLargeValue = hasLargeValue || len(c.Value) > 100
			return f.apply(c)
		}
		for seed := range uint64(20) {
			out, err := faultline.Record(faultline.Options{}, c.seedOf(seed+1), func(w *faultline.World) {
				workload.Add(w, workload.Options{LargestValue: 1000}, addFronts(w, serve).keys())
			})
			if err != nil {
				t.Fatal(err)
			}
			hasLongOutage = hasLongOutage || out.Schedule.Quiet > time.Minute
		}
		if hasLargeValue != c.want || hasLongOutage != c.want {
			t.Errorf("%s seeds have a large value: %t, and a long outage: %t; want %t", name, hasLargeValue, hasLongOutage, c.want)
		}
	}
}

// TestDeterminismIsCheckedAfterTheSmallSeeds has state that changes only once, in the first seed. The budget ends with that seed.
func TestDeterminismIsCheckedAfterTheSmallSeeds(t *testing.T) {
	if effect := os.Getenv("IS_CHILD"); effect != "" {
		var delay time.Duration
		faultline.Run(t, faultline.Options{Timeout: 5 * time.Second}, func(w *faultline.World) {
			if run.IsSmall(w.Seed()) {
				w.Sim().After(delay, func() {
					if delay > 0 && effect == "hang" {
						time.Sleep(time.Hour)
					}
					delay = time.Second
				})
			}
			workload.Add(w, workload.Options{}, newStore(w, design{}).counter())
			w.Faults(fault.None()) // so no failover has the first seed
		})
		return
	}
	for _, effect := range []string{"delay", "hang"} {
		child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(child.Environ(), "IS_CHILD="+effect, "FAULTLINE_ARTIFACTS=off", "FAULTLINE_BUDGET=1ms")
		output, err := child.CombinedOutput()
		if err == nil || !strings.Contains(string(output), "--- FAIL: "+t.Name()+"/first_seed_again") {
			t.Errorf("with a %s, the test ends with %v; want the second run of the first seed to fail\n%s", effect, err, output)
		}
	}
}
