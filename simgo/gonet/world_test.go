//go:build linux && (amd64 || arm64)

package gonet_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/gonet"
	"github.com/hmdsefi/faultline/simgo/testbinary"
	"github.com/hmdsefi/faultline/simnet"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// world is a simulation whose nodes run programs. What they say is kept in lines.
type world struct {
	t       *testing.T
	seed    uint64
	level   kernel.Level
	link    simnet.Link
	rt      *simgo.Runtime
	sim     *kernel.Sim
	net     *simnet.Network
	streams *stream.Streams
	setup   []func(rt *simgo.Runtime)
	lines   []string
	bare    bool // it has no network of package net
	refused []gonet.Refusal
}

// simulated continues a test in a binary that has the simulated runtime. The first build
// takes a minute or more.
func simulated(t *testing.T) {
	t.Helper()
	testbinary.Continue(t, simgo.Available())
}

func newWorld(t *testing.T, seed uint64) *world { return &world{t: t, seed: seed} }

// node adds a node with a program.
func (w *world) node(name string, main func()) {
	w.setup = append(w.setup, func(rt *simgo.Runtime) {
		port, err := w.net.Attach(w.sim.AddNode(name, rt.Main(main)))
		check(w.t, err)
		_, err = w.streams.Attach(port)
		check(w.t, err)
	})
}

// at calls f when d has passed.
func (w *world) at(d time.Duration, f func()) {
	w.setup = append(w.setup, func(*simgo.Runtime) { w.sim.After(d, f) })
}

func (w *world) say(format string, args ...any) {
	w.lines = append(w.lines, fmt.Sprintf(format, args...))
}

// run lets the programs run for d, and returns the hash of the trace.
func (w *world) run(d time.Duration) string {
	w.t.Helper()
	cfg := kernel.Config{Seed: w.seed, Level: w.level}
	rt, err := simgo.New(&cfg)
	check(w.t, err)
	w.rt, w.sim = rt, kernel.New(cfg)
	w.net, err = simnet.New(w.sim, simnet.Config{Link: w.link})
	check(w.t, err)
	w.streams, err = stream.New(w.net, stream.Config{})
	check(w.t, err)
	for _, f := range w.setup {
		f(rt)
	}
	var hash string
	rt.Run(func() {
		if !w.bare {
			n, err := gonet.Install(w.sim, w.streams)
			if err != nil {
				w.t.Error(err)
				return
			}
			defer func() { w.refused = n.Refused() }()
		}
		hash = fmt.Sprintf("%x", w.sim.RunFor(d).Hash)
	})
	if f := w.sim.Failure(); f != nil {
		w.t.Errorf("%v\n%s", f, f.Stack)
	}
	return hash
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
