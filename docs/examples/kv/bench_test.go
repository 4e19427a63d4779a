package kv

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// BenchmarkPair compares the real time that TestKV takes on two cores and on one.
func BenchmarkPair(b *testing.B) {
	b.Run("two-processes/ours", func(b *testing.B) { onCores(b, "2") })
	b.Run("two-processes/base", func(b *testing.B) { onCores(b, "1") })
}

// onCores runs TestKV with one process for each core.
func onCores(b *testing.B, cores string) {
	for b.Loop() {
		cmd := exec.Command(os.Args[0], "-test.run=^TestKV$", "-test.v")
		cmd.Env = append(os.Environ(), "FAULTLINE_SEEDS=3000", "FAULTLINE_PARALLEL="+cores, "GOMAXPROCS="+cores)
		out, err := cmd.CombinedOutput()
		if err != nil || !strings.Contains(string(out), " 3001 runs ") { // one is a pin
			b.Fatalf("not all seeds have passed (%v):\n%s", err, out)
		}
	}
}
