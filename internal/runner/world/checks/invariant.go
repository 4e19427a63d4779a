package checks

import (
	"errors"
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/world/programs"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// invariant is a check of World.Invariant.
type invariant struct {
	programs *programs.Set
	name     string
	check    func(*kernel.Node) error
	owed     []*kernel.Node // whose events it has not seen yet, because a program had locked a mutex that it needs
}

// Invariant adds a check that is called after the events of some nodes, or of all. Its name has been reserved.
func (s *Set) Invariant(name string, check func(*kernel.Node) error, nodes []*kernel.Node) {
	v := &invariant{programs: s.programs, name: name, check: check}
	s.invariants = append(s.invariants, v)
	s.sim.Invariant(name, v.afterEvent, nodes...)
}

func (v *invariant) afterEvent(n *kernel.Node) error {
	if !v.programs.Any() {
		return v.check(n)
	}
	if !slices.Contains(v.owed, n) {
		v.owed = append(v.owed, n)
	}
	if err := v.catchUp(); !errors.Is(err, simgo.ErrLocked) {
		return err
	}
	return nil
}

// catchUp makes the calls that are owed, up to the first error.
func (v *invariant) catchUp() error {
	for len(v.owed) > 0 {
		err := v.programs.Try(&v.name, func() error { return v.check(v.owed[0]) })
		if !errors.Is(err, simgo.ErrLocked) {
			v.owed = slices.Delete(v.owed, 0, 1)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// atEnd makes the calls that are still owed when the run is over.
func (v *invariant) atEnd() error {
	err := v.catchUp()
	if _, holds := errors.AsType[kernel.HoldsUntil](err); holds {
		return nil
	}
	return err
}
