package services

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

var ctx = context.Background()

// must returns a value, or fails the run with a panic.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// check fails the run with a panic if there is an error.
func check(err error) { must(0, err) }

// client adds a client that must reach the end of its function.
func client(w *faultline.World, name string, f func(c *faultline.Client)) {
	unfinished := errors.New("it is still running")
	w.GoClient(name, func(c *faultline.Client) {
		f(c)
		unfinished = nil
	})
	w.Final(name+" finishes", func() error { return unfinished })
}

// sleepUntil lets a client wait for a moment of the run.
func sleepUntil(c *faultline.Client, at time.Duration) { c.Sleep(at - time.Duration(c.Sim().Now())) }

// faulty reports whether the quiet phase has not begun yet.
func faulty(w *faultline.World) bool {
	quiet, _ := w.QuietAt()
	return time.Duration(w.Sim().Now()) < quiet
}

// restart is a fault that restarts a node at a moment.
func restart(node string, at time.Duration) fault.Fault {
	return fault.Fault{Kind: fault.Kill, At: at, For: 100 * time.Millisecond, Target: fault.Target{Nodes: []string{node}}}
}

// networkFaults turns on the random faults in a world without servers.
func networkFaults(w *faultline.World) {
	w.Faults(fault.Default().Only(fault.Loss, fault.Delay, fault.Duplicate))
}

// deterministic makes every seed of a test run twice.
func deterministic(t *testing.T) { t.Setenv("FAULTLINE_CHECK_DETERMINISM", "1") }
