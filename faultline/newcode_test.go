package faultline

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/run"
	"github.com/hmdsefi/faultline/kernel"
)

// A run observes the moment at which the coverage has grown.
// Reading the coverage does not change a run.
func TestNewCode(t *testing.T) {
	opt, err := Options{}.complete()
	if err != nil {
		t.Fatal(err)
	}
	const grows = kernel.Time(3 * time.Second)
	x := runConfig{Config: run.Config{Seed: 1}, opt: opt, setup: func(w *World) {
		climb(100)(w)
		w.observeNewCode(func() float64 { return float64(1+min(w.Sim().Now()/grows, 1)) / 4 })
	}}.execute(time.Time{})
	if plain := (runConfig{Config: run.Config{Seed: 1}, opt: opt, setup: climb(100)}).execute(time.Time{}); plain.End.Hash != x.End.Hash {
		t.Error("reading the coverage changes the trace")
	}
	seen := x.System.Observed
	if len(seen) != 1 || !seen[0].NewCode || seen[0].At < grows || seen[0].At > grows.Add(250*time.Millisecond) {
		t.Errorf("the run has observed %+v, want new code soon after %v", seen, grows)
	}
}
