package store

import (
	"errors"
	"os"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

// A variant takes one thing away from the full test.
type variant struct {
	without    workload.Promise
	noCrash    bool
	noCounter  bool
	hasOwnFlaw bool // a check fails in each run with a restart, whatever the store does
	hasRareBug bool // see rareBug
	served     *int // receives how many requests the store has counted; may be nil
}

func TestFull(t *testing.T)           { run(t, variant{}) }
func TestWithoutPromise(t *testing.T) { run(t, variant{without: workload.Persistence}) }
func TestWithoutFault(t *testing.T)   { run(t, variant{noCrash: true}) }
func TestWithoutCounter(t *testing.T) { run(t, variant{noCounter: true}) }
func TestFlawed(t *testing.T)         { run(t, variant{without: workload.Persistence, hasOwnFlaw: true}) }
func TestRareBug(t *testing.T)        { run(t, variant{hasRareBug: true}) }

// TestCountsRequests has a check that is in no run.
func TestCountsRequests(t *testing.T) {
	served := 0
	if run(t, variant{served: &served}); served == 0 {
		t.Error("the store has counted no request")
	}
}

func run(t *testing.T, v variant) {
	faultline.Run(t, faultline.Options{Seeds: 6, Duration: 2 * time.Second}, func(w *faultline.World) {
		server := w.Server("store", New)
		rules := fault.Default().Only(fault.Kill, fault.PowerLoss)
		if v.noCrash {
			rules = fault.Default().Only(fault.Kill)
		}
		w.Faults(rules)
		w.Reachable("the store is reset")
		if v.hasOwnFlaw {
			w.Final("no restart", func() error { return restarts(server) })
		}
		if v.hasRareBug {
			w.Final("no rare bug", func() error { return rareBug(server) })
		}
		if v.served != nil {
			w.Final("the count is read", func() error { return addServed(v.served, server) })
		}
		keys, counter := workloads()
		opt := workload.Options{Without: v.without, LargestValue: 16, Within: time.Minute}
		if v.noCounter {
			workload.Add(w, opt, keys)
		} else {
			workload.Add(w, opt, keys, counter)
		}
	})
}

func addServed(sum *int, n *faultline.Node) error {
	if s, isUp := faultline.Program[*server](n); isUp {
		*sum += s.served
	}
	return nil
}

func restarts(n *faultline.Node) error {
	if n.Boot() > 1 {
		return errors.New("the store has restarted")
	}
	return nil
}

// rareBug stands for a bug that no seed shows, until a harmless mutant leads to its schedule. That mutant stops the
// count of requests.
func rareBug(n *faultline.Node) error {
	s, isUp := faultline.Program[*server](n)
	if isUp && s.served == 0 || os.Getenv("FAULTLINE_SCHEDULE") != "" {
		return restarts(n)
	}
	return nil
}

func workloads() (workload.Keys, workload.Counter) {
	seq := 0
	call := func(c workload.Call, r Request) (reply Reply, err error) {
		seq++
		r.Seq = seq
		c.Client.Send(c.Node, r)
		if !c.Client.Await(100*time.Millisecond, func(_ string, msg any) bool { reply = msg.(Reply); return reply.Seq == r.Seq }) {
			return Reply{}, errors.New("no reply")
		}
		return reply, nil
	}
	keys := workload.Keys{
		Put: func(c workload.Call, key, value string) error {
			_, err := call(c, Request{Op: "put", Key: key, Value: value})
			return err
		},
		Get: func(c workload.Call, key string) (string, error) {
			reply, err := call(c, Request{Op: "get", Key: key})
			return reply.Value, err
		},
	}
	counter := workload.Counter{
		Increment: func(c workload.Call) error {
			_, err := call(c, Request{Op: "increment"})
			return err
		},
		Get: func(c workload.Call) (int64, error) {
			reply, err := call(c, Request{Op: "count"})
			return reply.Count, err
		},
	}
	return keys, counter
}
