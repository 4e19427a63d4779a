package faultline

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
)

// The guide returns to the moment at which the coverage has grown, unless that was in one of the
// first runs. Reading the coverage does not change a run.
func TestNewCode(t *testing.T) {
	opt, err := Options{}.complete(true)
	if err != nil {
		t.Fatal(err)
	}
	const grows = kernel.Time(3 * time.Second)
	x := runConfig{opt: opt, seed: 1, setup: func(w *World) {
		climb(100)(w)
		w.observeNewCode(func() float64 { return float64(1+min(w.Sim().Now()/grows, 1)) / 4 })
	}}.execute(time.Time{})
	if plain := (runConfig{opt: opt, seed: 1, setup: climb(100)}).execute(time.Time{}); plain.End.Hash != x.End.Hash {
		t.Error("reading the coverage changes the trace")
	}

	g := newGuide(opt, kernel.Stream{})
	seen, own := seedJob(artifact.Run{Seed: 1}), seedJob(artifact.Run{Seed: 2})
	for range plainStart {
		g.note(seen, x.System.Observed)
	}
	if len(g.order) > 0 {
		t.Fatal("new code of the first runs counts as a state")
	}
	g.note(seen, x.System.Observed)
	next := g.direct(plainStart+2, own).run
	if len(g.order) != 1 || next.Seed != 1 || len(next.Branches) != 1 {
		t.Fatalf("%d states lead to the run %v, want one state and a branch of seed 1", len(g.order), next)
	}
	if late := next.Branches[0].At.Sub(grows); late < 0 || late > 250*time.Millisecond {
		t.Errorf("the run branches at %v, want soon after %v", next.Branches[0].At, grows)
	}
}
