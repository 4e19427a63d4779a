package simgo

import (
	"math/bits"
	"slices"
)

// A stall accesses nothing, so it is independent of the steps of all other goroutines. It is therefore enough to try it
// right at the end of its goroutine's step. The search treats it as another way to take that step, and reduces
// the orders that follow as usual.
//
// The longest stall runs first, and shows what happens meanwhile. A shorter stall is tried only if it ends between two
// of those things, or if it moves a short timer between them.
//
// The first pass tries only powers of two, so that it soon reaches every place. If no power of two ends between two
// timers, a second pass tries the stall that ends just after the first of those timers.

// decisionPlace is a place at which a stall can end the step of a decision.
type decisionPlace struct {
	index  int  // among the places of a run
	cases  int  // how many selects of the step come before it
	urgent bool // in some run, something could have overtaken the goroutine

	next      *decisionPlace  // if the goroutine goes straight on to it
	onward    []stepAccess    // what it accesses on that way
	meanwhile map[uint32]bool // the classes that others access during the stall, and whether they do more than read
}

// equalsNext reports whether the stalls at the next place have covered this place. They have if the way
// there is independent of everything that has happened during them.
func (p *decisionPlace) equalsNext() bool {
	if p.next == nil || p.next.meanwhile == nil {
		return false
	}
	return !slices.ContainsFunc(p.onward, func(a stepAccess) bool {
		changed, accessed := p.next.meanwhile[a.class]
		return changed || accessed && a.mode != modeRead
	})
}

// trialStall is the stall whose schedules are being searched.
type trialStall struct {
	decision int
	place    *decisionPlace
	value    uint32
	shorter  uint32      // the values that are yet to be tried, as bits
	exact    []uint32    // the values for the second pass
	tried    int         // how many of those have run
	cases    []selection // of the decision's step without the stall
}

// StallsMatter reports whether some run has had a place at which something could have overtaken a stalled goroutine.
// If a search is complete without such a place, Stalls would add no schedule.
func (s *Reduction) StallsMatter() bool { return s.overtaken }

// learn takes the recording of a run with the stall.
func (t *trialStall) learn(r *recording, longest uint32) {
	if t.value == longest && r.overtakers != 0 {
		outlastsAll := uint32(1) << (bits.Len32(r.overtakers) - 1) // as the longest stall does
		t.shorter |= r.overtakers &^ outlastsAll
	}
	stalled := r.steps[t.decision].goroutine
	for i := t.decision + 1; i < len(r.steps) && r.steps[i].goroutine != stalled; i++ {
		for _, a := range r.accessesOf(i) {
			t.place.meanwhile[a.class] = t.place.meanwhile[a.class] || a.mode != modeRead
		}
	}
}

// exactStalls returns the values of the stalls that end between two moments where no power of two does.
func exactStalls(moments []int64) (values []uint32) {
	slices.Sort(moments)
	for i := 1; i < len(moments); i++ {
		micros := moments[i-1]/1000 + 1
		powerOfTwo := max(int64(1)<<bits.Len64(uint64(micros-1)), 2)
		if micros*1000 < moments[i] && powerOfTwo*1000 >= moments[i] {
			values = append(values, exactStall+uint32(micros))
		}
	}
	return values
}

// learnMoments takes the timers that were due during the longest stall.
func (s *Reduction) learnMoments(moments []int64) {
	s.lacksMoments = s.lacksMoments || len(moments) == cap(moments)
	for _, v := range exactStalls(moments) {
		if !slices.Contains(s.stall.exact, v) {
			s.stall.exact, s.needsSecondPass = append(s.stall.exact, v), true
		}
	}
}

// advance makes the guide of the next run, or ends the search.
func (s *Reduction) advance() {
	switch {
	case s.backtrack():
	case s.needsSecondPass && !s.inSecondPass:
		schedules := s.schedules
		s.restart(nil)
		s.schedules, s.inSecondPass = schedules, true
	case s.lacksMoments:
		s.gaveUp = true
	default:
		s.complete = true
	}
}

// learnStalls takes what a run has shown about stalls. branch is its first step that differs from the run before.
func (s *Reduction) learnStalls(r *recording, branch int) {
	if s.stall != nil {
		s.stall.learn(r, s.guide.longestStall)
		if s.stall.value == s.guide.longestStall {
			s.learnMoments(r.moments)
		}
		return
	}
	var previous *decisionPlace
	for index, p := range r.places {
		urgent := p.urgent || p.measures && branch < 0
		s.overtaken = s.overtaken || urgent
		if !s.Stalls || int(p.step) >= len(s.decisions) {
			continue
		}
		d := &s.decisions[p.step]
		if int(p.step) >= branch {
			place := &decisionPlace{index: index, cases: int(p.cases - r.steps[p.step].cases)}
			if p.follows && previous != nil {
				previous.next, previous.onward = place, slices.Clone(r.accessesOf(int(p.step)))
			}
			d.places, previous = append(d.places, place), place
		}
		for _, known := range d.places {
			known.urgent = known.urgent || known.index == index && urgent
		}
	}
}

// nextStall chooses the next stall that ends the step of decision i. It reports false if there is none.
func (s *Reduction) nextStall(i int) bool {
	d := &s.decisions[i]
	switch t := s.stall; {
	case t == nil:
	case t.decision < i: // a run has only one stall
		return false
	case s.inSecondPass && t.tried < len(t.exact):
		t.value = t.exact[t.tried]
		t.tried++
		return true
	case !s.inSecondPass && t.shorter != 0:
		t.value = uint32(bits.Len32(t.shorter) - 1)
		t.shorter &^= 1 << t.value
		return true
	default:
		d.cases, s.stall = t.cases, nil
	}
	for len(d.places) > 0 {
		place := d.places[len(d.places)-1]
		d.places = d.places[:len(d.places)-1]
		switch {
		case !place.urgent:
		case place.equalsNext():
			place.meanwhile = place.next.meanwhile
		default:
			place.meanwhile = map[uint32]bool{}
			s.stall = &trialStall{decision: i, place: place, value: s.guide.longestStall, cases: slices.Clone(d.cases)}
			d.cases = d.cases[:place.cases]
			return true
		}
	}
	return false
}
