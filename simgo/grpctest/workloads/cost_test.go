package workloads

import (
	"fmt"
	"net/http"
	"os"
	"runtime"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/cputime"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload"
)

// TestCost prints the table of BENCHMARKS.md: what each workload costs with 3 and 30 servers, through each interface.
func TestCost(t *testing.T) {
	if os.Getenv("MEASURE") == "" {
		t.Skip("set MEASURE=1")
	}
	simulate(t)
	withFunctions := map[string]workload.Workload{
		"Keys": keys, "Counter": counter, "Log": log, "Queue": queue, "Lock": lock, "Set": set, "Stream": stream, "Transactions": transactions,
	}
	for _, transport := range []string{"HTTP", "gRPC", "callbacks"} {
		for _, name := range []string{"Keys", "Counter", "Log", "Queue", "Lock", "Set", "Stream", "Transactions"} {
			chosen := withFunctions[name]
			if transport == "HTTP" {
				chosen = overHTTP[name]
			}
			if chosen == nil {
				continue
			}
			t.Run(transport+"/"+name, func(t *testing.T) {
				small, large := costOf(t, transport, chosen, 3), costOf(t, transport, chosen, 30)
				t.Logf("3 servers: %v; 30 servers: %v", small, large)
			})
		}
	}
}

// cost is the mean of some seeds.
type cost struct {
	cpu        time.Duration
	operations int
	allocated  uint64
}

func (c cost) String() string {
	return fmt.Sprintf("%v, %d operations, %d MB allocated", c.cpu.Round(time.Millisecond), c.operations, c.allocated>>20)
}

// costOf runs some seeds of the correct store with the default faults.
func costOf(t *testing.T, transport string, chosen workload.Workload, servers int) (total cost) {
	const seeds = 3
	var world *faultline.World
	setup := func(w *faultline.World) {
		world = w
		addServers(w, transport, servers)
		workload.Add(w, workload.Options{Takeover: time.Second}, chosen)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	began := cputime.Used()
	for seed := range uint64(seeds) {
		if out, err := faultline.Once(faultline.Options{}, seed+1, setup); err != nil || out.Failure != nil {
			t.Fatalf("seed %d with %d servers: %v, %v", seed+1, servers, err, out)
		}
		total.operations += world.History().Len()
	}
	runtime.ReadMemStats(&after)
	return cost{(cputime.Used() - began) / seeds, total.operations / seeds, (after.TotalAlloc - before.TotalAlloc) / seeds}
}

func addServers(w *faultline.World, transport string, count int) {
	s := newStore(w, none, count)
	switch transport {
	case "gRPC":
		w.GoServers(count, s.program("v1"))
	case "HTTP":
		w.GoServers(count, func(n *faultline.Node) { _ = http.ListenAndServe(":80", &server{store: s, name: n.Name()}) })
	default:
		w.Servers(count, func(n *faultline.Node) kernel.Handler {
			return &callbackServer{server: &server{store: s, name: n.Name()}, node: n}
		})
	}
}
