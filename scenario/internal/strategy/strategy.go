package strategy

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/internal/runner/search/enumerate"
	"github.com/hmdsefi/faultline/internal/runner/searches/sites"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// strategy proposes the runs of all trials. The first run of a trial lists its other runs.
//
// The search goes breadth first. In its opening, each kind of run reaches each request. After that
// the trials take turns, and each turn begins one more trial of each kind for each request. So the
// pairs, whose number is quadratic, never crowd out the runs that need only one step.
type strategy struct {
	model    *model.Model
	catalog  *trial.Catalog
	baseSeed uint64
	limits   func() []string
	hasBegun bool
	queue    []queuedRun

	tallies    map[*trial.Kind]*tally
	impossible []string
}

// round is a part of the search. The search of call sites has a first round too, see package sites.
type round int

const (
	opening        round = iota
	selfRaces            // the likely runs of the steps that have raced with themselves in the opening
	firstRound           // the likely runs of the likely trials
	unlikelyTrials       // their likely runs
	lastRound
)

// queuedRun is a run of a trial.
type queuedRun struct {
	run.Overtaking // of the first run it is not known in advance
	trial          *trial.Trial
	index          int
	round          round
	turn           int // in that round
}

// Next implements [search.Strategy].
func (s *strategy) Next(time.Duration) *search.Run {
	if s.model.Scenario == nil && !s.hasBegun { // go test has left out the first seed, so a run without faults learns the model
		return search.RunOf(reference.UsualSeed, &sites.Run{Phase: run.WorkPhase})
	}
	s.begin()
	if len(s.queue) == 0 {
		return nil
	}
	return s.Ahead(0)
}

// Waiting implements [search.Foreseeing].
func (s *strategy) Waiting() int { return len(s.queue) }

// Ahead implements [search.Foreseeing].
func (s *strategy) Ahead(n int) *search.Run {
	r := RunOf(s.queue[n].trial, s.queue[n].index)
	switch queued := s.queue[n]; {
	case queued.round > firstRound:
		r.Round = search.LaterRound
	case queued.round > opening:
		r.Round = search.FirstRound
	default:
		r.Round = search.Opening
	}
	return r
}

func (s *strategy) begin() {
	if s.hasBegun {
		return
	}
	s.hasBegun, s.tallies = true, map[*trial.Kind]*tally{}
	var byKind [][]queuedRun
	for _, k := range s.catalog.Kinds {
		s.tallies[k] = &tally{}
		trials := slices.DeleteFunc(slices.Clone(s.catalog.Trials), func(t *trial.Trial) bool { return t.Kind != k || t.IsCovered })
		enumerate.Shuffle(trials, s.baseSeed)
		doubles := slices.DeleteFunc(slices.Clone(trials), func(t *trial.Trial) bool { return !t.IsDouble() })
		byKind = append(byKind, s.firstRuns(doubles), s.firstRuns(slices.DeleteFunc(trials, (*trial.Trial).IsDouble)))
	}
	for n := 0; slices.ContainsFunc(byKind, func(runs []queuedRun) bool { return n < len(runs) }); n++ {
		for _, runs := range byKind {
			s.queue = append(s.queue, runs[min(n, len(runs)):min(n+1, len(runs))]...)
		}
	}
	s.sortQueue()
}

// firstRuns returns the first runs of some trials of one kind, in the order of their turns.
func (s *strategy) firstRuns(trials []*trial.Trial) (runs []queuedRun) {
	likely := slices.DeleteFunc(slices.Clone(trials), func(t *trial.Trial) bool { return t.IsUnlikely })
	unlikely := slices.DeleteFunc(trials, func(t *trial.Trial) bool { return !t.IsUnlikely })
	isReached, byRoute := map[judge.Actor]bool{}, map[string]int{}
	for _, t := range slices.Concat(likely, unlikely) {
		r, route := queuedRun{trial: t, turn: t.Kind.FirstTurn}, routeOf(s.model, t)
		if t.IsPair() && !t.IsDouble() {
			r.turn = trial.TurnOfPairs
		}
		isNew := len(t.Sides) == 0 || slices.ContainsFunc(t.Sides, func(a judge.Actor) bool { return !isReached[a] })
		if isTwoOfAKind := len(t.Sides) == 2 && t.Sides[0].Role == t.Sides[1].Role && !t.IsDouble(); isTwoOfAKind {
			isNew = !t.IsUnlikely && !isReached[t.Sides[0]] // Its sides have raced with themselves.
		}
		switch earlier := byRoute[route]; {
		case isNew && (earlier == 0 || len(t.Sides) == 0 || isReached[t.Sides[0]]):
		case isNew, !t.IsUnlikely:
			r.round, r.turn = firstRound, earlier
		default:
			r.round, r.turn = unlikelyTrials, earlier
		}
		for _, side := range t.Sides {
			isReached[side] = true
		}
		byRoute[route]++
		runs = append(runs, r)
	}
	slices.SortStableFunc(runs, queuedRun.compare)
	return runs
}

// routeOf names the first side of a trial. Steps that differ only in their bodies run the same code.
func routeOf(m *model.Model, t *trial.Trial) string {
	switch {
	case len(t.Sides) == 0:
		return t.Name
	case t.Sides[0].Role != judge.RoleStep:
		return fmt.Sprint(t.Sides[0])
	}
	route, _, _ := strings.Cut(m.Scenario.Steps[t.Sides[0].Index].ID, "\n")
	return route
}

func (r queuedRun) compare(other queuedRun) int {
	return cmp.Or(cmp.Compare(r.round, other.round), r.turn-other.turn)
}

func (s *strategy) sortQueue() { slices.SortStableFunc(s.queue, queuedRun.compare) }

// Learn implements [search.Strategy].
func (s *strategy) Learn(o *search.Outcome) {
	if !s.hasBegun {
		s.begin()
		return
	}
	done := s.queue[0]
	s.queue = s.queue[1:]
	count := s.tallies[done.trial.Kind]
	count.runs++
	var all []run.Overtaking
	if seen := search.Observed[observation](o); seen != nil {
		all = seen.Overtakings
	}
	switch {
	case done.index > 0:
		count.laterRuns++
		count.laterWork += o.Work
		if len(all) > 0 {
			done.Overtaking = all[0]
			s.enqueue(done, all)
		}
	case len(all) == 0:
		s.impossible = append(s.impossible, done.trial.Name)
	default:
		count.trials++
		count.firstWork += o.Work
		done.Overtaking = all[0]
		s.enqueue(done, all)
	}
	if !o.Failed {
		return
	}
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
	return other.trial == r.trial && r.trial.Kind.Overlaps && !r.AtOnce && (other.AtOnce || other.Leader == r.Leader)
}

// enqueue adds the runs of a trial that follow the first run of a list.
func (s *strategy) enqueue(first queuedRun, all []run.Overtaking) {
	var likely, others []queuedRun
	for i := 1; i < len(all); i++ {
		r := queuedRun{Overtaking: all[i], trial: first.trial, index: first.index + i}
		switch {
		case !r.IsLikely:
			r.round = lastRound
			others = append(others, r)
		case first.trial.IsUnlikely:
			r.round = unlikelyTrials
			likely = append(likely, r)
		case first.round == opening && first.trial.IsPair() && first.trial.IsDouble():
			r.round = selfRaces
			likely = append(likely, r)
		default:
			r.round = firstRound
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
	count := s.tallies[first.trial.Kind]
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
