package workload_test

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload"
)

// TestHoldOutlastsAnOutage has a store that forgets only a hold that is older than the whole outage of a server.
func TestHoldOutlastsAnOutage(t *testing.T) {
	const killedAt, returnsAt = 2 * time.Second, 5 * time.Second
	wantVerdict(t, 20, "the lock was held twice", func(w *faultline.World) {
		var acquiredAt time.Duration
		store := addFronts(w, func(f *front, c command) reply {
			if acquiredAt < killedAt && f.now() > returnsAt {
				f.agreed.holder = ""
			}
			r := f.apply(c)
			if c.Do == "acquire" && r.Refusal == "" {
				acquiredAt = f.now()
			}
			return r
		})
		workload.Add(w, workload.Options{}, store.workloads("lock-without-tokens")...)
		w.Faults(fault.None())
		w.Script(fault.Fault{Kind: fault.Kill, At: killedAt, For: returnsAt - killedAt, Target: fault.Target{Nodes: []string{"n3"}}})
	})
}

// TestReleaseInVainShowsNoProgress has servers that confirm such a release alone. All other writes need n1, unless the
// others have replaced it.
func TestReleaseInVainShowsNoProgress(t *testing.T) {
	const seeds = 20
	pause := func(node string, at, lasts time.Duration) fault.Fault {
		return fault.Fault{Kind: fault.Pause, At: at, For: lasts, Target: fault.Target{Nodes: []string{node}}}
	}
	for name, c := range map[string]struct {
		takeover    time.Duration
		opt         workload.Options
		least, most int // seeds that fail
	}{
		// Clients cannot tell whether a release is in vain if the outcome of the owner's Acquire is unknown.
		"no takeover":     {time.Hour, workload.Options{Takeover: time.Second}, seeds * 2 / 3, seeds},
		"a slow takeover": {40 * time.Second, workload.Options{}, 0, 0},
		"a tight bound":   {34 * time.Second, workload.Options{Takeover: time.Second, Within: 40 * time.Second}, 0, 0},
	} {
		setup := func(w *faultline.World) {
			var lastSeen time.Duration // n1
			store := addFronts(w, func(f *front, request command) reply {
				if f.node.Sim().Node("n1").State() == kernel.Up {
					lastSeen = f.now()
				}
				isInVain := request.Do == "release" && request.Value != f.agreed.holder
				if away := f.now() - lastSeen; away > 0 && away < c.takeover && !isInVain {
					return reply{Refusal: "no leader"}
				}
				return f.apply(request)
			})
			workload.Add(w, c.opt, store.workloads("lock-alone")...)
			w.Faults(fault.None())
			// After the first pause, an owner may keep the lock until the second begins.
			w.Script(pause("n3", time.Second, time.Second), pause("n1", 10*time.Second, 2*time.Minute))
		}
		failed := 0
		for seed := range uint64(seeds) {
			out, err := faultline.Once(faultline.Options{Duration: 3 * time.Minute}, seed+1, setup)
			if err != nil {
				t.Fatal(err)
			}
			if out.Failure != nil {
				failed++
			}
		}
		if failed < c.least || failed > c.most {
			t.Errorf("%s: %d seeds fail, want %d to %d", name, failed, c.least, c.most)
		}
	}
}
