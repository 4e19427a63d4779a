package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/internal/runner/search/enumerate"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// racePhase begins the name of a run in which a pair races, such as "race.1f0c22ab.7".
const racePhase = "race."

// races is the strategy that proposes the overtakings of all pairs. The first run of a pair surveys it.
//
// Each pair gets its likely overtakings first. The other overtakings follow, one for each pair in turn.
type races struct {
	model    *model
	baseSeed uint64
	hasBegun bool
	queue    []raceRun
	later    []raceRun

	pairs, runs, failed  int // so far
	impossible           []string
	firstWork, laterWork time.Duration // of the first run of each pair, and of the other runs
}

// raceRun is an overtaking of a pair.
type raceRun struct {
	run.Overtaking // of the first run it is not known in advance
	pair           *pair
	index          int
	turn           int // among the later runs of its pair
}

func (s *races) Next(time.Duration) *search.Run {
	if s.model.scenario == nil && !s.hasBegun { // go test has left out the first seed, so a run without faults learns the model
		return runNamed(run.WorkPhase)
	}
	s.begin()
	if len(s.queue) == 0 {
		slices.SortStableFunc(s.later, func(a, b raceRun) int { return a.turn - b.turn })
		s.queue, s.later = s.later, nil
	}
	if len(s.queue) == 0 {
		return nil
	}
	return s.Ahead(0)
}

func (s *races) Waiting() int { return len(s.queue) }

func (s *races) Ahead(n int) *search.Run {
	return runNamed(run.Phase(fmt.Sprint(racePhase, s.queue[n].pair.id(), ".", s.queue[n].index)))
}

func runNamed(phase run.Phase) *search.Run {
	at := &run.AtSites{Phase: phase}
	return &search.Run{Kind: search.Race, Name: artifact.Run{Seed: variation{}.seed(), Sites: at.Name()}, Sites: at}
}

func (s *races) begin() {
	if s.hasBegun {
		return
	}
	s.hasBegun = true
	conflicting := 0
	for _, p := range s.model.pairs {
		s.queue = append(s.queue, raceRun{pair: p})
		if p.conflicts {
			conflicting++
		}
	}
	enumerate.Shuffle(s.queue[:conflicting], s.baseSeed)
	enumerate.Shuffle(s.queue[conflicting:], s.baseSeed)
}

func (s *races) Learn(o *search.Outcome) {
	if !s.hasBegun {
		s.begin()
		return
	}
	done := s.queue[0]
	s.queue = s.queue[1:]
	s.runs++
	switch all := o.Scenario.Overtakings; {
	case done.index > 0:
		s.laterWork += o.Work
	case len(all) == 0:
		s.impossible = append(s.impossible, done.pair.name)
	default:
		s.pairs++
		s.firstWork += o.Work
		done.Overtaking = all[0]
		s.enqueue(done.pair, all)
	}
	if !o.Failed {
		return
	}
	s.failed++
	if f := o.Result.Failure; f != nil && f.Check == done.pair.check() {
		s.queue, s.later = slices.DeleteFunc(s.queue, done.settles), slices.DeleteFunc(s.later, done.settles)
	}
}

// settles reports whether the failure of a run makes another run needless. The other step of the pair can have a bug of
// its own, so that step is still held up.
func (r raceRun) settles(other raceRun) bool {
	return other.pair == r.pair && !r.AtOnce && (other.AtOnce || other.Leader == r.Leader)
}

// enqueue adds the overtakings of a pair that follow its first run.
func (s *races) enqueue(p *pair, all []run.Overtaking) {
	var likely, others []raceRun
	for i := 1; i < len(all); i++ {
		r := raceRun{Overtaking: all[i], pair: p, index: i}
		if r.IsLikely {
			likely = append(likely, r)
		} else {
			others = append(others, r)
		}
	}
	enumerate.Shuffle(others, s.baseSeed)
	for turn := range others {
		others[turn].turn = turn
	}
	s.queue, s.later = append(likely, s.queue...), append(s.later, others...)
}

// Claim says how many pairs have raced, and what the comparison leaves out.
func (s *races) Claim(c *search.Claim) {
	m := s.model
	if m.mask == nil || m.failure != "" {
		return
	}
	s.begin()
	left := len(s.queue) + len(s.later)
	unseen := len(slices.DeleteFunc(slices.Clone(s.queue), func(r raceRun) bool { return r.index > 0 }))
	c.Scenario = &report.Scenario{Pairs: s.pairs + unseen, Raced: s.pairs, Runs: s.runs, Failed: s.failed, Left: left}
	if s.pairs > 0 {
		perRun := cmp.Or(s.laterWork, s.firstWork) / time.Duration(max(s.runs-s.pairs, 1))
		ofSeenPairs := s.firstWork + s.laterWork + perRun*time.Duration(left)
		c.Scenario.Work = ofSeenPairs / time.Duration(s.pairs) * time.Duration(s.pairs+unseen)
	}
	times, others := m.mask.Varying()
	add := func(lines *[]string, label string, names []string) {
		const most = 20
		if len(names) > 0 {
			*lines = append(*lines, label+": "+artifact.Visible(human.List(names, most)))
		}
	}
	ids := slices.DeleteFunc(slices.Clone(others), func(f state.Field) bool { return !m.mask.IsSerial(f) })
	add(&c.Scenario.Limits, "not compared, because they vary without faults", namesOf(slices.DeleteFunc(others, m.mask.IsSerial)))
	add(&c.Scenario.Limits, "not compared except for duplicates, because they count as IDs", namesOf(ids))
	add(&c.Scenario.Limits, "not tried, because the steps before them fail", s.impossible)
	add(&c.Scenario.Limits, "not compared, as the test asks", m.scenario.ignored)
	add(&c.Scenario.Limits, "compared as times, to within a few minutes", namesOf(times))
	add(&c.Scenario.Warnings, "no read can see these steps, so add a Read that shows them", m.unseenSteps())
	add(&c.Scenario.Warnings, "steps change these numbers and a clean restart resets them, so they count as statistics "+
		"and are not compared", namesOf(m.counters))
}

// unseenSteps returns the names of the steps that change nothing that is compared.
func (m *model) unseenSteps() (names []string) {
	for i, step := range m.scenario.steps {
		if !step.prepares && len(m.steps[i].effects) == 0 {
			names = append(names, step.name)
		}
	}
	return names
}

func namesOf(fields []state.Field) (names []string) {
	for _, f := range fields {
		names = append(names, f.String())
	}
	return names
}
