package workload_test

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload"
)

// watchingPeers returns a setup whose servers call onLoss each time that they lose a peer. It gets the number of that loss.
func watchingPeers(promises workload.Options, onLoss func(n int), onRequest func()) func(*faultline.World) {
	return func(w *faultline.World) {
		f := newFleet(w, blueprint{})
		w.GoServers(len(f.members), func(n *faultline.Node) {
			go func() {
				for losses, wasWhole := 0, true; ; time.Sleep(2 * time.Second) {
					isWhole := w.Net().Open("n1", "n2") && w.Net().Open("n2", "n3")
					if wasWhole && !isWhole {
						losses++
						onLoss(losses)
					}
					wasWhole = isWhole
				}
			}()
			serve := f.handler(n.Name(), noCheck())
			_ = http.ListenAndServe(":8080", http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
				onRequest()
				serve(out, r)
			}))
		})
		promises.Takeover, promises.LargestValue = 2*time.Second, 256
		web := workload.HTTP{Port: 8080, Refusals: []int{http.StatusConflict}}
		workload.Add(w, promises, web.Keys("PUT /put?key={key}", "GET /get?key={key}"))
		w.Faults(fault.Default().Only(fault.Isolate, fault.Pause))
	}
}

func startSleeper(d time.Duration) { go time.Sleep(d) }

func TestGrowth(t *testing.T) {
	simulated(t)
	const forever = 1000 * time.Hour
	var kept []any // so that no finalizer closes them
	leakAll := func(n int) {
		startSleeper(forever)
		file, _ := os.Create(fmt.Sprint("/part", n))
		socket, _ := net.ListenPacket("udp", ":0")
		kept = append(kept, file, socket)
	}
	fillPool := func(n int) {
		if n <= 20 {
			startSleeper(forever)
		}
	}
	for _, c := range []struct {
		name      string
		without   workload.Promise
		maxEvents uint64
		onLoss    func(n int)
		onRequest func()
		want      []string
	}{
		{name: "leaks", onLoss: leakAll, want: []string{"nothing grows with the faults", "with cuts of the leader", "workload.Cleanup",
			"  goroutines of growth_linux_test.go:", "  connections of growth_", "  open files of growth_", "  files of growth_"}},
		{name: "a busy system", onLoss: func(int) { startSleeper(forever) }, maxEvents: 20_000, want: []string{"goroutines pile up"}},
		{name: "by design", onLoss: leakAll, without: workload.Cleanup},
		{name: "a pool", onLoss: fillPool},
		{name: "a long timeout", onLoss: func(int) { startSleeper(10 * time.Minute) }},
		{name: "data", onLoss: func(int) {}, onRequest: func() { _ = os.WriteFile(fmt.Sprint("/entry", time.Now().UnixNano()), nil, 0o600) }},
		{name: "each request", onLoss: func(int) {}, onRequest: func() { startSleeper(forever) }, want: []string{"goroutines pile up", "also without faults"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.onRequest == nil {
				c.onRequest = func() {}
			}
			got := failureOfSoak(t, c.maxEvents, watchingPeers(workload.Options{Without: c.without}, c.onLoss, c.onRequest))
			for _, want := range c.want {
				if !strings.Contains(got, want) {
					t.Errorf("the failure is %q; want %q in it", got, want)
				}
			}
			if c.want == nil && got != "" {
				t.Errorf("the run fails: %s", got)
			}
		})
	}
}

// failureOfSoak replays the first soak run. It returns its check and its message, or "".
func failureOfSoak(t *testing.T, maxEvents uint64, setup func(*faultline.World)) string {
	t.Helper()
	schedule := &fault.Schedule{Seed: 1, Quiet: time.Second, Duration: 2 * time.Second, Revision: fault.Revision,
		Choices: []kernel.Choice{{Point: "setup/repeated outage", Value: 1}}}
	out, err := faultline.Replay(faultline.Options{MaxEvents: maxEvents}, schedule, setup)
	if err != nil {
		t.Fatal(err)
	}
	if out.Failure == nil {
		return ""
	}
	return out.Failure.Check + ": " + out.Failure.Message
}
