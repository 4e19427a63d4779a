package simgo_test

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// TestStatistics demands that what programs read about the runtime does not depend on the rest
// of the test, because services send it.
func TestStatistics(t *testing.T) {
	read := func() (all []string) {
		var samples []metrics.Sample
		for _, d := range metrics.All() {
			samples = append(samples, metrics.Sample{Name: d.Name})
		}
		w := simulate(t, kernel.Config{Seed: 1}, func(w *world) {
			w.AddNode("n2", w.rt.Main(func() {
				for range 7 {
					go func() { select {} }()
				}
				select {}
			}))
			w.AddNode("n1", w.rt.Main(func() {
				for range 3 {
					go func() { select {} }()
				}
				time.Sleep(time.Second)
				var m runtime.MemStats
				runtime.ReadMemStats(&m)
				var gc debug.GCStats
				debug.ReadGCStats(&gc)
				threads, _ := runtime.ThreadCreateProfile(nil)
				all = append(all, fmt.Sprint(m), fmt.Sprint(gc), fmt.Sprint("threads ", threads), fmt.Sprint("goroutines ", runtime.NumGoroutine()))
				if m.Alloc == 0 || m.Sys < m.Alloc {
					t.Errorf("%d of %d bytes are in use", m.Alloc, m.Sys)
				}
				metrics.Read(samples)
				for _, s := range samples {
					switch s.Value.Kind() {
					case metrics.KindUint64:
						all = append(all, fmt.Sprint(s.Name, " ", s.Value.Uint64()))
					case metrics.KindFloat64:
						all = append(all, fmt.Sprint(s.Name, " ", s.Value.Float64()))
					case metrics.KindFloat64Histogram:
						all = append(all, fmt.Sprint(s.Name, " ", s.Value.Float64Histogram().Counts))
					}
				}
			}))
		}, runFor(2*time.Second))
		w.mustPass(t)
		return all
	}
	first := read()
	garbage := make([][]byte, 100)
	for i := range garbage {
		garbage[i] = make([]byte, 1<<20)
	}
	stop := make(chan bool)
	for range 5 {
		go func() { <-stop }()
	}
	defer close(stop)
	defer debug.SetGCPercent(debug.SetGCPercent(50))
	runtime.GC()
	second := read()
	runtime.KeepAlive(garbage)
	if len(first) != len(second) || len(first) < 50 {
		t.Fatalf("read %d and %d values", len(first), len(second))
	}
	for i := range first {
		if first[i] != second[i] {
			t.Errorf("%.200s\nis at another time\n%.200s", first[i], second[i])
		}
	}
	if want := "goroutines 5"; first[3] != want { // main, three, and one of package testprogram
		t.Errorf("got %s, want %s", first[3], want)
	}
}

// TestGlobalsHaveFewPointers guards the tables of the simulated runtime. The garbage collector scans every
// variable that has a pointer in each cycle, and lets the heap grow in proportion to their size.
func TestGlobalsHaveFewPointers(t *testing.T) {
	const limit = 1 << 20
	scanned := []metrics.Sample{{Name: "/gc/scan/globals:bytes"}}
	runtime.GC()
	metrics.Read(scanned)
	if n := scanned[0].Value.Uint64(); n == 0 || n > limit {
		t.Errorf("the garbage collector scans %d bytes of package variables; want at most %d", n, limit)
	}
}
