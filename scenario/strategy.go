package scenario

import (
	"cmp"
	"fmt"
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
// Every trial gets its first run before any trial gets more. The likely runs follow, one for each trial in turn, and then
// the other runs in the same way.
type strategy struct {
	model    *model
	baseSeed uint64
	hasBegun bool
	queue    []queuedRun
	later    []queuedRun // wait until each trial has had its first run

	tallies    map[*kind]*tally
	impossible []string
}

// tally counts what the search has done for one kind of run.
type tally struct {
	trials, runs, failed int
	firstWork, laterWork time.Duration // of the first run of each trial, and of the other runs
}

// queuedRun is a run of a trial.
type queuedRun struct {
	run.Overtaking // of the first run it is not known in advance
	trial          *trial
	index          int
	round          int
	turn           int // among the runs of its trial in that round
}

func (s *strategy) Next(time.Duration) *search.Run {
	if s.model.scenario == nil && !s.hasBegun { // go test has left out the first seed, so a run without faults learns the model
		return runNamed(run.WorkPhase)
	}
	s.begin()
	if len(s.queue) == 0 {
		slices.SortStableFunc(s.later, func(a, b queuedRun) int { return cmp.Or(a.round-b.round, a.turn-b.turn) })
		s.queue, s.later = s.later, nil
	}
	if len(s.queue) == 0 {
		return nil
	}
	return s.Ahead(0)
}

func (s *strategy) Waiting() int { return len(s.queue) }

func (s *strategy) Ahead(n int) *search.Run {
	return runNamed(run.Phase(fmt.Sprint(trialPhase, s.queue[n].trial.id(), ".", s.queue[n].index)))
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
					s.queue = append(s.queue, queuedRun{trial: t})
				}
			}
			enumerate.Shuffle(s.queue[start:], s.baseSeed)
			s.tallies[k] = &tally{}
		}
	}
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
		count.laterWork += o.Work
	case len(all) == 0:
		s.impossible = append(s.impossible, done.trial.name)
	default:
		count.trials++
		count.firstWork += o.Work
		done.Overtaking = all[0]
		s.enqueue(done.trial, all)
	}
	if !o.Failed {
		return
	}
	count.failed++
	// A restart loses the same after every overlap, and the check of the race itself comes before that.
	if f := o.Result.Failure; f != nil && f.Facts != nil && f.Facts.Breach != nil && f.Check != string(judge.SurvivesRestart) {
		s.queue, s.later = slices.DeleteFunc(s.queue, done.settles), slices.DeleteFunc(s.later, done.settles)
	}
}

// settles reports whether the failure of a run makes another run needless. The other side of a race can have a bug of its
// own, so that side is still held up.
func (r queuedRun) settles(other queuedRun) bool {
	return other.trial == r.trial && !r.AtOnce && (other.AtOnce || other.Leader == r.Leader)
}

// enqueue adds the runs of a trial that follow its first run.
func (s *strategy) enqueue(t *trial, all []run.Overtaking) {
	var rounds [3][]queuedRun
	for i := 1; i < len(all); i++ {
		r := queuedRun{Overtaking: all[i], trial: t, index: i}
		switch {
		case !r.IsLikely:
			r.round = 2
		case t.isUnlikely:
			r.round = 1
		}
		rounds[r.round] = append(rounds[r.round], r)
	}
	enumerate.Shuffle(rounds[2], s.baseSeed)
	for _, runs := range rounds {
		for turn, r := range runs {
			r.turn = turn
			s.later = append(s.later, r)
		}
	}
}
