//go:build amd64 || arm64

package linux_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/gofs"
	"github.com/hmdsefi/faultline/simgo/gonet"
	"github.com/hmdsefi/faultline/simgo/testbinary"
	"github.com/hmdsefi/faultline/simnet"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// simulated continues a test in a binary that has the simulated runtime.
func simulated(t *testing.T) {
	t.Helper()
	testbinary.Continue(t, simgo.Available())
}

// world is a run whose nodes have files and a network. What they say is kept in lines.
type world struct {
	t       *testing.T
	runtime *simgo.Runtime
	sim     *kernel.Sim
	net     *simnet.Network
	streams *stream.Streams
	disks   *simdisk.Disks
	files   *gofs.FS
	lines   []string
	hash    string
}

// simulate runs a world for a virtual hour. The run must not fail.
func simulate(t *testing.T, seed uint64, setup func(w *world)) *world {
	t.Helper()
	w := try(t, seed, setup)
	if f := w.sim.Failure(); f != nil {
		t.Fatalf("seed %d: %v\n%s", seed, f, f.Stack)
	}
	return w
}

// try is simulate for a run that may fail.
func try(t *testing.T, seed uint64, setup func(w *world)) *world {
	t.Helper()
	cfg := kernel.Config{Seed: seed}
	w := &world{t: t, runtime: must(simgo.New(&cfg))}
	w.sim = kernel.New(cfg)
	w.net = must(simnet.New(w.sim, simnet.Config{}))
	w.streams = must(stream.New(w.net, stream.Config{}))
	w.disks = must(simdisk.New(w.sim, simdisk.Config{}))
	w.runtime.Run(func() {
		must(gonet.Install(w.sim, w.streams))
		w.files = must(gofs.Install(w.sim, w.disks))
		setup(w)
		w.hash = fmt.Sprintf("%x", w.sim.RunFor(time.Hour).Hash)
	})
	return w
}

// node adds a node with a program.
func (w *world) node(name string, main func()) *kernel.Node {
	n := w.sim.AddNode(name, w.runtime.Main(main))
	must(w.streams.Attach(must(w.net.Attach(n))))
	must(w.disks.Attach(n))
	return n
}

func (w *world) say(values ...any) { w.lines = append(w.lines, sentence(values...)) }

// expect compares what the programs have said.
func (w *world) expect(want ...string) {
	w.t.Helper()
	if i := firstDifference(w.lines, want); i >= 0 {
		w.t.Errorf("line %d is\n\t%s\nwant\n\t%s", i+1, line(w.lines, i), line(want, i))
	}
}

func sentence(values ...any) string {
	text := fmt.Sprintln(values...)
	return text[:len(text)-1]
}

func line(lines []string, i int) string {
	if i < len(lines) {
		return lines[i]
	}
	return "(nothing)"
}

// firstDifference returns the index of the first line that differs, or -1.
func firstDifference(a, b []string) int {
	for i := range max(len(a), len(b)) {
		if line(a, i) != line(b, i) {
			return i
		}
	}
	return -1
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

// errorOf returns the error of a call with one result before it.
func errorOf[T any](_ T, err error) error { return err }
