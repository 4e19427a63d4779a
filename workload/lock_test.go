package workload_test

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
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
