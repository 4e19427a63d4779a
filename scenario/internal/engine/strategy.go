package engine

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/internal/runner/search/enumerate"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// trialPhase begins the name of a run of a trial, such as "race.1f0c22ab.7".
const trialPhase = "race."

// strategy proposes the runs of all trials. The first run of a trial lists its other runs.
//
// Within a round the trials take turns, so every trial gets a run before any trial gets many.
type strategy struct {
	model    *model
	baseSeed uint64
	hasBegun bool
	queue    []queuedRun

	tallies    map[*kind]*tally
	impossible []string
}

// round is a part of the search. The search of call sites has a first round too, see package search.
type round int

const (
	firstRound     round = iota // the likely runs of the likely trials, and one run of every pair of steps
	unlikelyTrials              // their likely runs
	lastRound
)

// headStart is how many turns the pairs of steps get before the kinds below them begin: one for each side.
const headStart = 2

// queuedRun is a run of a trial.
type queuedRun struct {
	run.Overtaking // of the first run it is not known in advance
	trial          *trial
	index          int
	round          round
	turn           int // in that round
}

func (s *strategy) Next(time.Duration) *search.Run {
	if s.model.scenario == nil && !s.hasBegun { // go test has left out the first seed, so a run without faults learns the model
		return runNamed(run.WorkPhase)
	}
	s.begin()
	if len(s.queue) == 0 {
		return nil
	}
	return s.Ahead(0)
}

func (s *strategy) Waiting() int { return len(s.queue) }

func (s *strategy) Ahead(n int) *search.Run {
	r := runNamed(run.Phase(fmt.Sprint(trialPhase, s.queue[n].trial.id(), ".", s.queue[n].index)))
	r.IsLater = s.queue[n].round != firstRound
	return r
}

func runNamed(phase run.Phase) *search.Run {
	at := &run.AtSites{Phase: phase}
	return &search.Run{Kind: search.Race, Name: artifact.Run{Seed: variation{}.seed(), Sites: at.Name()}, Sites: at}
}

func (s *strategy) begin() {
	if s.hasBegun {
		return
	}
	s.hasBegun, s.tallies = true, map[*kind]*tally{}
	for _, isUnlikely := range []bool{false, true} {
		for _, k := range kinds {
			start := len(s.queue)
			for _, t := range s.model.trials {
				if t.kind == k && t.isUnlikely == isUnlikely && !t.isCovered {
					s.queue = append(s.queue, firstRunOf(t))
				}
			}
			enumerate.Shuffle(s.queue[start:], s.baseSeed)
			s.tallies[k] = &tally{}
		}
	}
	s.sortQueue()
}

func firstRunOf(t *trial) queuedRun {
	r := queuedRun{trial: t}
	pairs := slices.IndexFunc(kinds, func(k *kind) bool { return k.isPair })
	switch {
	case slices.Index(kinds, t.kind) <= pairs:
	case t.isUnlikely:
		r.round = unlikelyTrials
	case t.kind.mostWork > 0:
		r.turn = math.MaxInt / 2
	default:
		r.turn = headStart
	}
	return r
}

func (s *strategy) sortQueue() {
	slices.SortStableFunc(s.queue, func(a, b queuedRun) int { return cmp.Or(cmp.Compare(a.round, b.round), a.turn-b.turn) })
}

func (s *strategy) Learn(o *search.Outcome) {
	if !s.hasBegun {
		s.begin()
		return
	}
	done := s.queue[0]
	s.queue = s.queue[1:]
	count := s.tallies[done.trial.kind]
	count.runs++
	switch all := o.Scenario.Overtakings; {
	case done.index > 0:
		count.laterRuns++
		count.laterWork += o.Work
	case len(all) == 0:
		s.impossible = append(s.impossible, done.trial.name)
	default:
		count.trials++
		count.firstWork += o.Work
		done.Overtaking = all[0]
		s.enqueue(done, all)
	}
	if !o.Failed {
		return
	}
	count.failed++
	if o.MayBeAccepted { // the test may still pass, so it must make all runs
		return
	}
	// A restart loses the same after every overlap, and the check of the race itself comes before that.
	if f := o.Result.Failure; f != nil && f.Facts != nil && f.Facts.Breach != nil && f.Check != string(judge.SurvivesRestart) {
		s.queue = slices.DeleteFunc(s.queue, done.settles)
	}
}

// settles reports whether the failure of a run makes another run needless. The other side of a race can have a bug of its
// own, so that side is still held up.
func (r queuedRun) settles(other queuedRun) bool {
	return other.trial == r.trial && r.trial.kind.overlaps && !r.AtOnce && (other.AtOnce || other.Leader == r.Leader)
}

// enqueue adds the runs of a trial that follow its first run.
func (s *strategy) enqueue(first queuedRun, all []run.Overtaking) {
	var likely, others []queuedRun
	for i := 1; i < len(all); i++ {
		r := queuedRun{Overtaking: all[i], trial: first.trial, index: i}
		switch {
		case !r.IsLikely:
			r.round = lastRound
			others = append(others, r)
		case first.trial.isUnlikely:
			r.round = unlikelyTrials
			likely = append(likely, r)
		default:
			likely = append(likely, r)
		}
	}
	alternateSides(likely, first.Leader)
	enumerate.Shuffle(others, s.baseSeed)
	for _, runs := range [][]queuedRun{likely, others} {
		for n, r := range runs {
			r.turn = first.turn + 1 + n
			s.queue = append(s.queue, r)
		}
	}
	s.sortQueue()
	count := s.tallies[first.trial.kind]
	count.likely, count.others = count.likely+len(likely), count.others+len(others)
}

// alternateSides sorts the runs of a trial, so that its sides are held up in turn, each at its most promising place first.
// One side has had a turn already. A run without a hold comes last, because its failure blames neither side.
func alternateSides(runs []queuedRun, hasHadTurn int) {
	slices.SortStableFunc(runs, func(a, b queuedRun) int { return a.Rank - b.Rank })
	turns := map[int]int{hasHadTurn: 1}
	for i, r := range runs {
		if runs[i].turn = len(runs) + 1; !r.AtOnce {
			runs[i].turn = turns[r.Leader]
			turns[r.Leader]++
		}
	}
	slices.SortStableFunc(runs, func(a, b queuedRun) int { return a.turn - b.turn })
}
