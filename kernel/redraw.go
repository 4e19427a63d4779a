package kernel

import "slices"

// Redraw makes a run diverge at a given time, to explore how else it could have continued. Until
// then the run follows its seed and given choices. Afterward, choice points ignore the given
// choices, and they and [Sim.Stream] draw different values for each salt. Generators created
// earlier are unaffected.
type Redraw struct {
	At   Time   // the moment
	Salt uint64 // selects the continuation; 0 means no redraw
}

// Redrawn reports whether the moment of [Config.Redraw] has come.
func (s *Sim) Redrawn() bool { return s.cfg.Redraw.Salt != 0 && s.now >= s.cfg.Redraw.At }

// Again returns the stream that replaces st after a redraw, and st itself before.
func (s *Sim) Again(st Stream) Stream {
	if s.redraws {
		return s.redrawn(st)
	}
	return st
}

func (s *Sim) redrawn(st Stream) Stream {
	for _, b := range slices.Backward(s.cfg.Branches) {
		if s.now >= b.At {
			st = b.Again(st)
			break
		}
	}
	if s.Redrawn() {
		st = st.salted(s.cfg.Redraw.Salt)
	}
	return st
}

func (s Stream) salted(salt uint64) Stream { return Stream{mix64(s.key ^ mix64(salt+golden))} }

// Branch switches a run to another seed at a given time, see [Config.Branches].
type Branch struct {
	At   Time
	Seed uint64
}

// Again returns the stream that replaces st in this branch.
func (b Branch) Again(st Stream) Stream { return st.salted(b.Seed) }
