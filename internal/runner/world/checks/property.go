package checks

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/antithesis"
	"github.com/hmdsefi/faultline/internal/runner/world/programs"
	"github.com/hmdsefi/faultline/kernel"
)

// property is one in a run.
type property struct {
	kind, name string
	met        bool
	max        int64
}

func (s *Set) property(call, kind, name string) *property {
	p := &property{kind: kind, name: name}
	if s.Reserve(call, name, true) {
		s.properties = append(s.properties, p)
	}
	return p
}

// Sometimes adds a property that should be true after some event of some seed.
func (s *Set) Sometimes(name string, holds func() bool) {
	if !s.Reserve("Sometimes", name, holds != nil) {
		return
	}
	p := &property{kind: run.PropertySometimes, name: name}
	s.properties = append(s.properties, p)
	s.sim.Invariant(name, func(*kernel.Node) error {
		if !s.programs.Holds(&name, holds) {
			return nil
		}
		p.met = true
		return kernel.HoldsUntil(kernel.MaxTime)
	})
}

// Reachable adds a place that some seed should reach.
func (s *Set) Reachable(name string) (reached func()) {
	p := s.property("Reachable", run.PropertyReachable, name)
	return func() {
		defer programs.Leave(s.programs.Enter())
		p.met = p.met || !s.sim.Unwinding()
	}
}

// Unreachable adds a place that no run may reach.
func (s *Set) Unreachable(name string) (reached func(format string, args ...any)) {
	s.Reserve("Unreachable", name, true)
	return func(format string, args ...any) {
		defer programs.Leave(s.programs.Enter())
		s.sim.Fail(kernel.Failure{Kind: failure.KindUnreachable, Check: name, Message: fmt.Sprintf(format, args...)})
	}
}

// Always adds an assertion.
func (s *Set) Always(name string) (holds func(ok bool, format string, args ...any)) {
	p := s.property("Always", run.PropertyAlways, name)
	return func(ok bool, format string, args ...any) {
		defer programs.Leave(s.programs.Enter())
		p.met = p.met || !s.sim.Unwinding()
		if !ok {
			s.sim.Fail(kernel.Failure{Kind: failure.KindAlways, Check: name, Message: fmt.Sprintf(format, args...)})
		}
	}
}

// Watermark adds a value whose maximum is tracked.
func (s *Set) Watermark(name string) (reached func(value int64)) {
	p := s.property("Watermark", run.PropertyWatermark, name)
	return func(value int64) {
		defer programs.Leave(s.programs.Enter())
		if !s.sim.Unwinding() && (!p.met || value > p.max) {
			p.met, p.max = true, value
		}
	}
}

// coverage returns what a run has covered.
func (s *Set) coverage(branches []kernel.Branch) artifact.Coverage {
	c := artifact.Coverage{Runs: 1}
	guided := artifact.Run{Seed: s.sim.Seed(), Branches: branches}.Guided()
	for _, p := range s.properties {
		x := artifact.Coverable{Kind: p.kind, Name: p.name}
		if p.met {
			x.Seen, x.Max, x.Seed, x.Guided = 1, p.max, artifact.Hex64(s.sim.Seed()), guided
		}
		c.Properties = append(c.Properties, x)
	}
	return c
}

// NoteAssertion counts what a program has written through the Antithesis SDK as a property of the
// world, or as its failure.
func (s *Set) NoteAssertion(line []byte) {
	a, ok := antithesis.Parse(line)
	if !ok {
		return
	}
	kind := run.PropertyAlways
	switch {
	case a.Violated() && a.Type == antithesis.Reachability:
		s.sim.Fail(kernel.Failure{Kind: failure.KindUnreachable, Check: a.Message, Message: a.Describe()})
	case a.Violated():
		s.sim.Fail(kernel.Failure{Kind: failure.KindAlways, Check: a.Message, Message: a.Describe()})
	case a.Type == antithesis.Sometimes:
		kind = run.PropertySometimes
	case a.Type == antithesis.Reachability:
		kind = run.PropertyReachable
	}
	s.checked = s.checked || kind == run.PropertyAlways
	if !a.MustHit {
		return
	}
	i := slices.IndexFunc(s.properties, func(p *property) bool { return p.kind == kind && p.name == a.Message })
	if i < 0 {
		i, s.properties = len(s.properties), append(s.properties, &property{kind: kind, name: a.Message})
	}
	s.properties[i].met = s.properties[i].met || a.Hit && (a.Condition || kind == run.PropertyAlways)
}
