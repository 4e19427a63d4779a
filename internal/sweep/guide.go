package sweep

import (
	"cmp"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/run"
	"github.com/hmdsefi/faultline/kernel"
)

const (
	plainStart = 20 // runs of a guided sweep that begin it and are not guided
	plainEvery = 3  // of the later runs, one in so many is not guided either
	maxBranch  = 16 // how often a run can have gone on with another seed
)

// guide chooses the runs of a guided sweep. Most of them repeat an earlier run up to the
// moment at which it came to a state that few runs come to, and go on from there with a
// seed of their own (Ecoffet, Huizinga, Lehman, Stanley, Clune: First return, then
// explore, Nature 2021). What it chooses depends on the seeds and on the runs before
// only, so a sweep is the same each time. With -cover, earlier tests of the process count too.
type guide struct {
	end    kernel.Time // of the faults, after which no run is worth repeating
	draws  kernel.Seq
	runs   int // that it knows
	states map[string]*state
	order  []*state // in which they were found

	next  int // run that was chosen last
	begin job // what it begins with
}

// state is one that a run has been in, see World.Observe.
type state struct {
	run    artifact.Run // that came to it earliest
	at     kernel.Time
	runs   int // that came to it
	chosen int // runs that began with it
}

func newGuide(opt Options, seeds kernel.Stream) *guide {
	end := cmp.Or(opt.Quiet, opt.Duration)
	return &guide{end: kernel.Time(end), draws: kernel.Seq{Stream: seeds.Derive("guide")}, states: map[string]*state{}}
}

// direct returns what run i of the sweep is: its own seed, or an earlier run that goes on
// with that seed.
func (g *guide) direct(i int, own job) job {
	if g == nil || i < plainStart || i%plainEvery == 0 {
		return own
	}
	if g.next != i {
		g.next, g.begin = i, own
		if s := g.choose(); s != nil {
			s.chosen++
			g.begin = seedJob(s.goOn(own.run.Seed))
		}
	}
	return g.begin
}

// choose draws a state, mostly one that few runs have come to and begun with, and that
// leaves time for faults. It returns nil if there is no rare one.
func (g *guide) choose() *state {
	total := uint64(0)
	for _, s := range g.order {
		total += g.weight(s)
	}
	drawn := g.draws.Below(total)
	for _, s := range g.order {
		w := g.weight(s)
		if drawn < w {
			return s
		}
		drawn -= w
	}
	return nil
}

func (g *guide) weight(s *state) uint64 {
	if s.at >= g.end || 4*s.runs > g.runs {
		return 0
	}
	const most = 1 << 20
	left := uint64(float64(most) * float64(g.end-s.at) / float64(g.end))
	return left / uint64((s.runs+1)*(s.chosen+1))
}

// goOn returns a run that comes to the state and then draws from another seed.
func (s *state) goOn(seed uint64) artifact.Run {
	from := s.at + 1 // what led there was drawn before
	branches := slices.DeleteFunc(slices.Clone(s.run.Branches), func(b kernel.Branch) bool { return b.At >= from })
	return artifact.Run{Seed: s.run.Seed, Branches: append(branches, kernel.Branch{At: from, Seed: seed})}
}

// note remembers the states of a run that has passed.
func (g *guide) note(j job, seen []run.Observation) {
	if g == nil || j.pinned {
		return
	}
	g.runs++
	for _, o := range seen {
		s := g.states[o.State]
		switch {
		case o.NewCode && g.runs <= plainStart: // all code is new at first, also what every run reaches
			continue
		case s != nil:
		case len(g.order) == run.MaxStates || len(j.run.Branches) == maxBranch:
			continue
		default:
			s = &state{at: kernel.MaxTime}
			g.states[o.State] = s
			g.order = append(g.order, s)
		}
		s.runs++
		if o.At < s.at && len(j.run.Branches) < maxBranch {
			s.run, s.at = j.run, o.At
		}
	}
}
