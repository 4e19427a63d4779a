package speed

import (
	"sync"
	"testing"
	"testing/synctest"

	"github.com/hmdsefi/faultline/faultline"
)

// twoGoroutines is a small test of concurrent code.
func twoGoroutines(t *testing.T) {
	var mu sync.Mutex
	var wg sync.WaitGroup
	count := 0
	for range 2 {
		wg.Go(func() {
			for range 4 {
				mu.Lock()
				count++
				mu.Unlock()
			}
		})
	}
	if wg.Wait(); count != 8 {
		t.Fatal(count)
	}
}

// schedules compares the CPU time of a random schedule of that test with a run in a synctest bubble.
func schedules(b *testing.B) {
	const runs = 2000
	side := func(f func(t *testing.T)) func(*testing.B) {
		return func(b *testing.B) {
			asTest(b, f) // what only the first run of a process does
			began := cpuTime()
			for b.Loop() {
				asTest(b, f)
			}
			b.ReportMetric(float64(cpuTime()-began)/float64(b.N*runs), "cpu-ns/op")
		}
	}
	b.Run("ours", side(func(t *testing.T) { faultline.TestWith(t, faultline.Options{Seeds: runs}, twoGoroutines) }))
	b.Run("base", side(func(t *testing.T) {
		for range runs {
			synctest.Test(t, twoGoroutines)
		}
	}))
}
