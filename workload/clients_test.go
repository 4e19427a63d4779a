package workload_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload"
)

// TestLengthsFollowTheTakeover has a store that refuses writes for a while after a server has gone away.
func TestLengthsFollowTheTakeover(t *testing.T) {
	isPaused := func(n *kernel.Node) bool { return n.State() == kernel.Paused }
	lengthOf := func(takeover time.Duration, opt faultline.Options) (faults, quiet time.Duration) {
		out, err := faultline.Record(opt, 1, func(w *faultline.World) {
			s := newStore(w, design{})
			counter, lastComplete := s.counter(), time.Duration(0)
			increment := counter.Increment
			counter.Increment = func(c workload.Call) error {
				if now := w.Sim().Now().Sub(0); !slices.ContainsFunc(w.Sim().Nodes(), isPaused) {
					lastComplete = now
				} else if now < lastComplete+takeover {
					return workload.Refused(errors.New("no leader"))
				}
				return increment(c)
			}
			workload.Add(w, workload.Options{}, counter)
			w.Faults(nil)
		})
		if err != nil || out.Failure != nil {
			t.Fatal(err, out.Failure)
		}
		return out.Schedule.Quiet, out.Result.Time.Sub(0) - out.Schedule.Quiet
	}
	if faults, quiet := lengthOf(0, faultline.Options{}); faults != 10*time.Second || quiet > 2*time.Second {
		t.Errorf("without an election the phases last %v and %v; want 10s, and a run that ends once it is decided", faults, quiet)
	}
	if faults, _ := lengthOf(20*time.Second, faultline.Options{}); faults < 2*time.Minute || faults > 4*time.Minute {
		t.Errorf("with an election of 20s the faults last %v; want several takeovers", faults)
	}
	if faults, _ := lengthOf(20*time.Second, faultline.Options{Duration: 4 * time.Second}); faults != 3*time.Second {
		t.Errorf("the faults last %v of a Duration of 4s; want 3s", faults)
	}
}

// TestClientsProvoke cuts off one server in each run. Some run must have each kind of load.
func TestClientsProvoke(t *testing.T) {
	const cutAt, healAt = 2 * time.Second, 6 * time.Second
	var mostStaying, largestBurst, largestBacklog, mostCompactions int
	for seed := range uint64(12) {
		out, err := faultline.Once(faultline.Options{}, seed+1, func(w *faultline.World) {
			s := newStore(w, design{})
			workload.Add(w, workload.Options{Takeover: 500 * time.Millisecond}, s.workloads("counter", "compact")...)
			w.Faults(nil)
			w.Script(fault.Fault{Kind: fault.Isolate, Target: fault.Target{Nodes: []string{"n1"}}, Peers: s.names, At: cutAt, For: healAt - cutAt})
		})
		if err != nil || out.Failure != nil {
			t.Fatal(err, out.Failure)
		}
		count := func(matches func(*history.Operation) bool) (n int) {
			for op := range out.World.History().All() {
				if op.Invoke.Time >= cutAt && op.Invoke.Time < healAt && matches(op) {
					n++
				}
			}
			return n
		}
		mostStaying = max(mostStaying, count(func(op *history.Operation) bool { return strings.HasPrefix(op.Process, "client-n1") }))
		largestBurst = max(largestBurst, count(func(op *history.Operation) bool { return strings.HasPrefix(op.Process, "burst-n1") }))
		largestBacklog = max(largestBacklog, count(func(op *history.Operation) bool { return op.Function == "increment" && op.Status == history.OK }))
		mostCompactions = max(mostCompactions, count(func(op *history.Operation) bool { return op.Function == "compact" }))
	}
	if mostStaying < 16 || largestBurst < 16 || largestBacklog < 64 || mostCompactions < 2 {
		t.Errorf("the cut server gets up to %d operations and %d writes at once, and misses up to %d writes and %d compactions",
			mostStaying, largestBurst, largestBacklog, mostCompactions)
	}
}

// TestSilenceIsNoStall has a store that refuses writes for a second when a server returns from a long outage. The clients
// may have been silent until then.
func TestSilenceIsNoStall(t *testing.T) {
	const healAt = 30*time.Second - 500*time.Millisecond // progress is checked every ten seconds
	for seed := range uint64(6) {
		out, err := faultline.Once(faultline.Options{Duration: 40 * time.Second, QuietFor: time.Second}, seed+1, func(w *faultline.World) {
			s := newStore(w, design{})
			counter := s.counter()
			counter.Increment = func(c workload.Call) error {
				if now := w.Sim().Now().Sub(0); now >= healAt && now < healAt+time.Second {
					return workload.Refused(errors.New("no leader"))
				}
				return s.counter().Increment(c)
			}
			workload.Add(w, workload.Options{Takeover: 500 * time.Millisecond, Within: 10 * time.Second}, counter)
			w.Faults(nil)
			w.Script(fault.Fault{Kind: fault.Pause, Target: fault.Target{Nodes: []string{"n3"}}, At: time.Second, For: healAt - time.Second})
		})
		if err != nil || out.Failure != nil {
			t.Errorf("seed %d ends with %v, %v", seed+1, out.Failure, err)
		}
	}
}
