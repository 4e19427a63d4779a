package simgo_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/internal/testprogram"
)

func TestPollingLetsTimePass(t *testing.T) {
	for name, main := range testprogram.Pollers() {
		for seed := range uint64(4) {
			w := simulate(t, kernel.Config{Seed: seed}, func(w *world) { w.AddNode("n1", w.rt.Main(main)) }, runFor(time.Second))
			w.mustPass(t)
			if len(w.rt.Exits()) != 1 {
				t.Errorf("%s, seed %d: it has not returned", name, seed)
			}
		}
	}
}

// An endless loop is found by a count, so that each run of its seed is the same.
func TestEndlessLoopReplays(t *testing.T) {
	hashes := map[any]bool{}
	for range 2 {
		w := simulate(t, kernel.Config{Replay: []kernel.Choice{}}, func(w *world) { w.AddNode("n1", w.rt.Main(testprogram.PingPong)) }, func(w *world) {
			w.RunFor(3 * time.Second)
			w.rt.Inspect(kernel.Time(time.Second))
		})
		if f := w.Failure(); f == nil || f.Kind != simgo.KindLoop || !strings.Contains(f.Stack, "polling.go:") {
			t.Fatalf("got %v", f)
		}
		hashes[w.Hash()] = true
	}
	if len(hashes) != 1 {
		t.Error("the runs differ")
	}
}

func TestSwitchBetweenCheckAndAct(t *testing.T) {
	for name, main := range testprogram.CheckThenAct() {
		found := false
		for seed := uint64(0); seed < 500 && !found; seed++ {
			w := simulate(t, kernel.Config{Seed: seed}, func(w *world) { w.AddNode("n1", w.rt.Main(main)) }, runFor(time.Second))
			found = w.Failure() != nil && w.Failure().Kind == kernel.KindPanic
		}
		if !found {
			t.Errorf("%s: 500 seeds pass", name)
		}
	}
}
