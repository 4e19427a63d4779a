package faultline

import (
	"runtime"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/cputime"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

func benchRecipe(b *testing.B, d time.Duration, level kernel.Level) runConfig {
	opt, err := Options{Duration: d}.complete()
	if err != nil {
		b.Fatal(err)
	}
	return runConfig{Config: run.Config{Level: level, Seed: 7}, opt: opt, setup: func(w *World) { cluster(w, nil) }}
}

func runOnce(b *testing.B, r runConfig) *runResult {
	x := r.execute(time.Time{})
	if x.Failure != nil || x.SetupErr != nil || x.TimeoutReason != "" {
		b.Fatal(x.Failure, x.SetupErr, x.TimeoutReason)
	}
	return x
}

// The check for determinism runs every seed twice.
func BenchmarkPair(b *testing.B) {
	b.Run("double-run", func(b *testing.B) {
		r := benchRecipe(b, 10*time.Second, kernel.LevelHash)
		defer run.RelaxGC()() // as Run does
		for range 300 {       // the heap grows to its size before either is measured
			runOnce(b, r)
		}
		// The two sides take turns and count CPU time: whatever else the
		// machine does meets both alike.
		var once, twice time.Duration
		rounds := 0
		b.Run("ours", func(b *testing.B) {
			once, twice, rounds = 0, 0, 0
			for b.Loop() {
				began := cputime.Used()
				single := runOnce(b, r)
				middle := cputime.Used()
				first, second := runOnce(b, r), runOnce(b, r)
				once, twice, rounds = once+middle-began, twice+cputime.Used()-middle, rounds+1
				if single.End.Hash != first.End.Hash || first.End.Hash != second.End.Hash {
					b.Fatal("two runs differ")
				}
			}
			b.ReportMetric(float64(twice)/float64(rounds), "cpu-ns/op")
		})
		b.Run("base", func(b *testing.B) {
			b.ReportMetric(float64(once)/float64(rounds), "cpu-ns/op")
		})
	})
	// The memory of a passing seed does not grow with its length: ours has ten
	// times the events of base.
	b.Run("memory-growth", func(b *testing.B) {
		b.Run("ours", func(b *testing.B) { liveBytes(b, 1_000_000) })
		b.Run("base", func(b *testing.B) { liveBytes(b, 100_000) })
	})
}

// liveBytes reports the heap that a passing run of that many events holds on
// to at its end.
func liveBytes(b *testing.B, events uint64) {
	for b.Loop() {
		r := benchRecipe(b, time.Hour, kernel.LevelHash)
		r.Limit = events
		r.setup = func(w *World) {
			peers := []string{"n1", "n2", "n3"}
			w.Servers(3, func(n *Node) kernel.Handler { return &echo{n: n, peers: peers} })
		}
		x := runOnce(b, r)
		if x.Begun != events {
			b.Fatalf("%d events, want %d", x.Begun, events)
		}
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		b.ReportMetric(float64(m.HeapAlloc), "live-B")
		runtime.KeepAlive(x)
	}
}
