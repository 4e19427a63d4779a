package speed

import (
	"bytes"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
)

// dropped is a writer that package log does not know to be useless, so each line is still formatted.
type dropped struct{}

func (dropped) Write(b []byte) (int, error) { return len(b), nil }

// logCapture compares a passing seed that logs each request with the same seed whose program drops
// its lines. The sides take turns. Other work only adds to CPU time, so the faster half counts.
func logCapture(b *testing.B) {
	var used [2][]time.Duration // with the lines dropped, and captured
	b.Run("ours", func(b *testing.B) {
		b.Setenv("FAULTLINE_CHECK_DETERMINISM", "0")
		used = [2][]time.Duration{}
		for first := 0; b.Loop(); first = 1 - first {
			for _, side := range []int{first, 1 - first} {
				used[side] = append(used[side], loggingSeed(b, side == 1))
			}
		}
		b.ReportMetric(fasterHalf(used[1]), "cpu-ns/op")
	})
	b.Run("base", func(b *testing.B) { b.ReportMetric(fasterHalf(used[0]), "cpu-ns/op") })
}

// loggingSeed returns the CPU time of a seed. It uses Run, because Once prints what programs log.
func loggingSeed(b *testing.B, captured bool) (used time.Duration) {
	lines := 0
	asTest(b, func(t *testing.T) {
		faultline.Run(t, faultline.Options{Seeds: 1, Duration: 5 * time.Second}, func(w *faultline.World) {
			began := cpuTime()
			w.GoServers(3, func(*faultline.Node) {
				if !captured {
					log.SetOutput(dropped{})
				}
				serve(func(r *http.Request) {
					lines++
					log.Println("serving", r.Method, r.URL.Path, "for", r.RemoteAddr)
				})
			})
			addClients(w)
			w.Final("measured", func() error {
				if used = cpuTime() - began; lines < 400 {
					return fmt.Errorf("only %d lines were logged", lines)
				}
				return nil
			})
		})
	})
	return used
}

func fasterHalf(runs []time.Duration) float64 {
	faster := slices.Sorted(slices.Values(runs))[:(len(runs)+1)/2]
	var sum time.Duration
	for _, d := range faster {
		sum += d
	}
	return float64(sum) / float64(len(faster))
}

// sweptSeeds is how many seeds the processes of a side share.
const sweptSeeds = 1200

// TestSweep is the work of these processes.
func TestSweep(t *testing.T) {
	if os.Getenv("SPEED_SWEEP") == "" {
		t.Skip("BenchmarkPair runs it")
	}
	faultline.Run(t, faultline.Options{Duration: 2 * time.Second}, ordinary)
}

// sweep has the settings of each process that runs TestSweep.
type sweep [][]string

// The two sides of the benchmarks of workers.
var (
	twoWorkers = sweep{{"FAULTLINE_PARALLEL=2"}}
	twoShards  = sweep{{"FAULTLINE_PARALLEL=1", "FAULTLINE_SHARD=0/2"}, {"FAULTLINE_PARALLEL=1", "FAULTLINE_SHARD=1/2"}}
)

// workersCPU compares the CPU time of two workers and of two independent processes. Both sides run at the same
// time, because the speed of a shared machine varies by more than the sides differ.
func workersCPU(b *testing.B) {
	var base float64
	b.Run("ours", func(b *testing.B) {
		var inWorkers, inShards time.Duration
		for b.Loop() {
			workers, shards := twoWorkers.start(b), twoShards.start(b)
			inWorkers += waitForSweep(b, workers)
			inShards += waitForSweep(b, shards)
		}
		seeds := float64(b.N) * sweptSeeds
		base = float64(inShards) / seeds
		b.ReportMetric(float64(inWorkers)/seeds, "cpu-ns/op")
	})
	b.Run("base", func(b *testing.B) { b.ReportMetric(base, "cpu-ns/op") })
}

// realTime measures how long the sweep takes when it runs alone.
func (s sweep) realTime(b *testing.B) {
	for b.Loop() {
		waitForSweep(b, s.start(b))
	}
}

// start starts all processes of the sweep.
func (s sweep) start(b *testing.B) (running []*exec.Cmd) {
	for _, env := range s {
		cmd := exec.CommandContext(b.Context(), os.Args[0], "-test.run=^TestSweep$", "-test.v")
		cmd.Env = slices.Concat(os.Environ(), []string{"SPEED_SWEEP=1", fmt.Sprint("FAULTLINE_SEEDS=", sweptSeeds)}, env)
		cmd.Stdout, cmd.Stderr = new(bytes.Buffer), io.Discard
		if err := cmd.Start(); err != nil {
			b.Fatal(err)
		}
		running = append(running, cmd)
	}
	return running
}

// waitForSweep waits for the processes of a sweep, and returns their CPU time.
func waitForSweep(b *testing.B, running []*exec.Cmd) (used time.Duration) {
	for _, cmd := range running {
		err := cmd.Wait()
		if out := cmd.Stdout.(*bytes.Buffer).Bytes(); err != nil || !bytes.Contains(out, fmt.Appendf(nil, " %d runs", sweptSeeds/len(running))) {
			b.Fatalf("not all seeds have passed (%v):\n%s", err, out)
		}
		used += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	return used
}
