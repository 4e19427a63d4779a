package kv

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
)

// BenchmarkPair compares the real time that TestKV takes with two workers and as two independent processes.
// Both sides use two cores, because a busy core can slow down the other core.
func BenchmarkPair(b *testing.B) {
	const seeds = 3000
	b.Run("two-processes/ours", func(b *testing.B) {
		for b.Loop() {
			runOnCores(b, seeds, 2)
		}
	})
	b.Run("two-processes/base", func(b *testing.B) {
		for b.Loop() {
			var halves sync.WaitGroup
			for range 2 {
				halves.Go(func() { runOnCores(b, seeds/2, 1) })
			}
			halves.Wait()
		}
	})
}

// runOnCores runs TestKV with one process for each core.
func runOnCores(b *testing.B, seeds, cores int) {
	b.Helper()
	cmd := exec.CommandContext(b.Context(), os.Args[0], "-test.run=^TestKV$", "-test.v")
	cmd.Env = append(os.Environ(),
		fmt.Sprint("FAULTLINE_SEEDS=", seeds),
		fmt.Sprint("FAULTLINE_PARALLEL=", cores),
		fmt.Sprint("GOMAXPROCS=", cores),
	)
	out, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(out), fmt.Sprintf(" %d runs ", seeds+1)) { // one is a pin
		b.Errorf("not all seeds have passed (%v):\n%s", err, out)
	}
}
