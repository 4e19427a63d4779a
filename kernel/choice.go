package kernel

import (
	"fmt"
	"unicode/utf8"
)

// Choice is one random decision that did not take its default: a message dropped, a sync failed, a
// write torn. A run's schedule is its planned faults and its choices. A run with the same choices
// does the same, whatever the probabilities are.
type Choice struct {
	Point string // who chose what, such as "net/n1>n2/drop"
	N     uint64 // which occurrence at that point
	Value int64  // what was chosen; never 0, which is the default
	Time  Time   // when it was made; not part of its identity

	// Of is an optional key for the subject of the choice, such as a message's link, kind and
	// approximate send time; see [Namer]. A replay finds the choice by this key, even if N has
	// changed. With 0, it finds the choice by N.
	Of uint64
}

// Identity returns the fields by which a replay finds the choice: Point, and Of or, if Of is 0, N.
// The other fields are zero.
func (c Choice) Identity() Choice {
	if c.Of != 0 {
		return Choice{Point: c.Point, Of: c.Of}
	}
	return Choice{Point: c.Point, N: c.N}
}

// ChoicePoint is a place where choices with the default 0 are made. A component keeps a point for
// each thing it decides; see [Sim.ChoicePoint].
type ChoicePoint struct {
	sim    *Sim
	name   string
	stream Stream
	given  map[occurrence]*replayed // what to choose instead, when replaying
}

// occurrence is where a given choice is to be made: what it is about or, when that
// is 0, its number. A choice that is about something is also found as the numbered
// one of those, for [ChoicePoint.SettleRenamed].
type occurrence struct {
	n, of uint64
	named bool
}

func (c *Choice) occurrence() occurrence {
	if c.Of != 0 {
		return occurrence{of: c.Of}
	}
	return occurrence{n: c.N}
}

// replayed is a given choice.
type replayed struct {
	Choice
	met bool
}

// ChoicePoint returns the choice point with that name; equal names give points that decide alike.
// Creating a point is slow, so keep it. A name that is not valid UTF-8 is a misuse, because a
// schedule cannot store it.
func (s *Sim) ChoicePoint(name string) *ChoicePoint {
	if !utf8.ValidString(name) {
		s.Misuse(fmt.Errorf("kernel: a choice point cannot be called %q: it is not valid UTF-8", name))
	}
	p := &ChoicePoint{sim: s, name: name, stream: s.seed.Derive(name)}
	if s.replay != nil {
		p.given = s.replay[name]
	}
	return p
}

// Stream returns the stream of the same name, to draw from.
func (p *ChoicePoint) Stream() Stream { return p.sim.Again(p.stream) }

// Replaying reports whether the run replays given choices. Drawn values are then ignored, and a
// component must ask at every occurrence, even if its probability is 0.
func (p *ChoicePoint) Replaying() bool { return p.sim.replay != nil && !p.sim.Redrawn() }

// Settle decides occurrence n. It returns drawn, the value from the seed, unless the run replays
// given choices, which then decide alone. An answer other than the default 0 is recorded.
func (p *ChoicePoint) Settle(n uint64, drawn int64) int64 { return p.SettleOf(n, 0, drawn) }

// SettleOf is [ChoicePoint.Settle] for an occurrence with a key; see [Choice.Of]. Keys must be
// unique in a run, and 0 means no key. A choice given by key takes precedence over a choice given
// by number.
func (p *ChoicePoint) SettleOf(n, of uint64, drawn int64) int64 {
	s := p.sim
	if s.replay != nil && !s.Redrawn() {
		var g *replayed
		if of != 0 {
			g = p.given[occurrence{of: of}]
		}
		if g == nil {
			g = p.given[occurrence{n: n}]
		}
		if g == nil {
			return 0
		}
		drawn, g.met = g.Value, true
	}
	p.record(n, of, drawn)
	return drawn
}

// SettleRenamed decides an occurrence for which [ChoicePoint.SettleOf] has found no given choice.
// It handles renames in the program. It uses the choice recorded for occurrence n under another
// key, if that key has not come up and isGone reports that it cannot occur in this run.
func (p *ChoicePoint) SettleRenamed(n, of uint64, isGone func(Choice) bool) int64 {
	g := p.given[occurrence{n: n, named: true}]
	if g == nil || g.met || !isGone(g.Choice) {
		return 0
	}
	g.met = true
	p.record(n, of, g.Value)
	return g.Value
}

// record keeps a choice that is not the default.
func (p *ChoicePoint) record(n, of uint64, value int64) {
	if s := p.sim; value != 0 && s.trace.level == LevelFull && !s.closed {
		s.choices = append(s.choices, Choice{p.name, n, value, s.now, of})
	}
}

// SettleWithin is [ChoicePoint.Settle] for choices from 0 to most. A given
// choice outside of that is a misuse, which fails the run, and counts as 0.
func (p *ChoicePoint) SettleWithin(n uint64, drawn, most int64) int64 {
	v := p.Settle(n, drawn)
	if v < 0 || v > most {
		p.sim.Misuse(fmt.Errorf("kernel: the choice given for occurrence %d at %s is %d; it must be between 1 and %d", n, p.name, v, most))
		return 0
	}
	return v
}

// Choices returns the choices that were not the default, in the order in which
// they were made. They are kept only at [LevelFull].
func (s *Sim) Choices() []Choice { return s.choices }

// UnmetChoices returns the given choices whose occurrence never came up, in
// the order of [Config.Replay].
func (s *Sim) UnmetChoices() []Choice {
	var out []Choice
	for _, c := range s.cfg.Replay {
		if g := s.replay[c.Point][c.occurrence()]; g != nil && !g.met {
			out = append(out, c)
		}
	}
	return out
}

func (s *Sim) loadReplay(given []Choice) {
	if given == nil {
		return
	}
	s.replay = make(map[string]map[occurrence]*replayed)
	for _, c := range given {
		m := s.replay[c.Point]
		if m == nil {
			m = make(map[occurrence]*replayed)
			s.replay[c.Point] = m
		}
		switch {
		case c.Value == 0:
			s.Misuse(fmt.Errorf("kernel: Config.Replay: choice %d at %q is 0, the default; leave it out", c.N, c.Point))
		case m[c.occurrence()] != nil:
			s.Misuse(fmt.Errorf("kernel: Config.Replay: choice %d at %q is given twice", c.N, c.Point))
		default:
			g := &replayed{Choice: c}
			m[c.occurrence()] = g
			if numbered := (occurrence{n: c.N, named: true}); c.Of != 0 && m[numbered] == nil {
				m[numbered] = g
			}
		}
	}
}
