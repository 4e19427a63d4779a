package faultline

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/antithesis"
	"github.com/hmdsefi/faultline/kernel"
)

// property is one in a run.
type property struct {
	kind, name string
	met        bool
	max        int64
}

func (w *World) property(call, kind, name string) *property {
	p := &property{kind: kind, name: name}
	if w.reserveCheck(call, name, true) {
		w.properties = append(w.properties, p)
	}
	return p
}

// Sometimes adds a property that should be true after at least one event of one seed. It shows
// that the test reaches the states where the system can break. A sweep lists its properties at the
// end; see also [Options.RequireSometimes].
func (w *World) Sometimes(name string, holds func() bool) {
	if !w.reserveCheck("Sometimes", name, holds != nil) {
		return
	}
	p := &property{kind: run.PropertySometimes, name: name}
	w.properties = append(w.properties, p)
	w.sim.Invariant(name, func(*kernel.Node) error {
		if !holds() {
			return nil
		}
		p.met = true
		return kernel.HoldsUntil(kernel.MaxTime)
	})
}

// Reachable returns a function to call at a place in the code that some seed should reach. It is
// reported like a property of [World.Sometimes].
func (w *World) Reachable(name string) (reached func()) {
	p := w.property("Reachable", run.PropertyReachable, name)
	return func() {
		defer leave(w.enter())
		p.met = p.met || !w.sim.Unwinding()
	}
}

// Unreachable returns a function to call at a place in the code that must never be reached. A call
// fails the run with its message after the current event.
func (w *World) Unreachable(name string) (reached func(format string, args ...any)) {
	w.reserveCheck("Unreachable", name, true)
	return func(format string, args ...any) {
		defer leave(w.enter())
		w.sim.Fail(kernel.Failure{Kind: KindUnreachable, Check: name, Message: fmt.Sprintf(format, args...)})
	}
}

// Always returns an assertion for the code to call with a condition and a message. A false
// condition fails the run after the current event. Some seed should reach the assertion.
func (w *World) Always(name string) (holds func(ok bool, format string, args ...any)) {
	p := w.property("Always", run.PropertyAlways, name)
	return func(ok bool, format string, args ...any) {
		defer leave(w.enter())
		p.met = p.met || !w.sim.Unwinding()
		if !ok {
			w.sim.Fail(kernel.Failure{Kind: KindAlways, Check: name, Message: fmt.Sprintf(format, args...)})
		}
	}
}

// Watermark tracks a maximum, such as the length of a queue. Call the returned function with each
// value. The test's summary lists the largest value and its seed.
func (w *World) Watermark(name string) (reached func(value int64)) {
	p := w.property("Watermark", run.PropertyWatermark, name)
	return func(value int64) {
		defer leave(w.enter())
		if !w.sim.Unwinding() && (!p.met || value > p.max) {
			p.met, p.max = true, value
		}
	}
}

// coverage returns what a run has covered.
func (w *World) coverage() artifact.Coverage {
	c := artifact.Coverage{Runs: 1}
	guided := artifact.Run{Seed: w.Seed(), Branches: w.branches}.Guided()
	for _, p := range w.properties {
		x := artifact.Coverable{Kind: p.kind, Name: p.name}
		if p.met {
			x.Seen, x.Max, x.Seed, x.Guided = 1, p.max, artifact.Hex64(w.Seed()), guided
		}
		c.Properties = append(c.Properties, x)
	}
	return c
}

// noteAssertion counts what a program has written through the Antithesis SDK as a property of the
// world, or as its failure.
func (w *World) noteAssertion(line []byte) {
	a, ok := antithesis.Parse(line)
	if !ok {
		return
	}
	kind := run.PropertyAlways
	switch {
	case a.Violated() && a.Type == antithesis.Reachability:
		w.sim.Fail(kernel.Failure{Kind: KindUnreachable, Check: a.Message, Message: a.Describe()})
	case a.Violated():
		w.sim.Fail(kernel.Failure{Kind: KindAlways, Check: a.Message, Message: a.Describe()})
	case a.Type == antithesis.Sometimes:
		kind = run.PropertySometimes
	case a.Type == antithesis.Reachability:
		kind = run.PropertyReachable
	}
	w.checked = w.checked || kind == run.PropertyAlways
	if !a.MustHit {
		return
	}
	i := slices.IndexFunc(w.properties, func(p *property) bool { return p.kind == kind && p.name == a.Message })
	if i < 0 {
		i, w.properties = len(w.properties), append(w.properties, &property{kind: kind, name: a.Message})
	}
	w.properties[i].met = w.properties[i].met || a.Hit && (a.Condition || kind == run.PropertyAlways)
}
