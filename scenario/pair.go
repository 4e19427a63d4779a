package scenario

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// pair is two steps that can run at once. They can be the same step.
type pair struct {
	steps     [2]int
	before    []int // the steps that run first
	name      string
	key       uint64 // stays the same when other steps are added
	conflicts bool   // the steps were seen to touch the same data

	isPlaced    bool         // before is final
	overtakings []overtaking // nil until the pair is surveyed
	work        sharedWork   // of its survey
}

func (p *pair) isDouble() bool { return p.steps[0] == p.steps[1] }

func (p *pair) check() string { return areSerial.of(p.name) }

// id is the pair's part in the names of runs.
func (p *pair) id() string { return fmt.Sprintf("%08x", uint32(p.key)) }

// course returns the course that sends some sides of the pair, one after the other.
func (p *pair) course(sides ...int) course { return course{steps: p.before, pair: p, sides: sides} }

// listPairs returns the pairs whose values can exist. Those that touch the same data come first.
func (m *model) listPairs() []*pair {
	var conflicting, others []*pair
	for i, first := range m.scenario.steps {
		for j, second := range m.scenario.steps {
			if j < i || first.prepares || second.prepares {
				continue
			}
			before, isPossible := m.stepsBefore(i, j)
			p := &pair{
				steps:     [2]int{i, j},
				before:    before,
				work:      sharedWork{},
				name:      first.name + " and " + second.name + " at once",
				key:       kernel.KeyOf(first.id + "\n" + second.id),
				conflicts: i == j || m.steps[i].conflictsWith(&m.steps[j]),
			}
			if i == j {
				p.name = "two " + first.name + " at once"
			}
			switch {
			case !isPossible:
			case p.conflicts:
				conflicting = append(conflicting, p)
			default:
				others = append(others, p)
			}
		}
	}
	return append(conflicting, others...)
}

// stepsBefore returns the steps that come before steps i and j run at once: those before i, and those whose values j
// needs. isPossible is false if j needs a value that only i can supply.
func (m *model) stepsBefore(i, j int) (before []int, isPossible bool) {
	before = inOrder(i).steps
	for needy := []int{j}; len(needy) > 0; needy = needy[1:] {
		for _, name := range m.steps[needy[0]].answer.used {
			source := slices.IndexFunc(m.steps, func(s stepModel) bool { return s.answer.saved[name] != "" })
			switch {
			case source >= needy[0]: // a read has set this cookie
			case source == i && isName(name): // a request can be sent without a cookie
				return nil, false
			case source > i && !slices.Contains(before, source):
				before, needy = append(before, source), append(needy, source)
			}
		}
	}
	slices.Sort(before)
	return before, true
}

func (s *stepModel) conflictsWith(other *stepModel) bool {
	changeOneRead := slices.ContainsFunc(s.effects, func(f state.Field) bool { return other.changes(state.Field{Read: f.Read}) })
	return changeOneRead || s.data.Conflicts(other.data)
}

// choice returns the entry of a schedule that makes a run this race. Its value is 1, so shrinking keeps it as it is.
func (r race) choice() kernel.Choice {
	return kernel.Choice{Point: choice.Race, Of: kernel.KeyOf(fmt.Sprint(r.key, r.leader, r.atOnce)), Value: 1}
}

// raceIn returns the race of a schedule. It has no pair if the schedule sends the steps in order.
func (m *model) raceIn(s *fault.Schedule) race {
	i := slices.IndexFunc(s.Choices, choice.IsRace)
	for _, p := range m.pairs {
		for _, r := range []race{{p, 0, true}, {p, 0, false}, {p, 1, false}} {
			if i >= 0 && r.choice().Of == s.Choices[i].Of {
				return r
			}
		}
	}
	return race{}
}

// overtaking is a run in which one step of a pair overtakes the other at some place.
type overtaking struct {
	run.Overtaking
	schedule *fault.Schedule
	suspect  string // stands for the code that is held up; may be empty
}

// place lets the steps between those of a pair come first, if the second step fails without them and they do not need
// the first step.
func (r *runner) place(p *pair) {
	i, j := p.steps[0], p.steps[1]
	if p.isPlaced || j <= i+1 {
		return
	}
	p.isPlaced = true
	works := func(c course) bool {
		ref := r.referenceFor(p, c)
		return !ref.isUnreachable && ref.sides[1] == ""
	}
	later := p.course(0, 1)
	later.steps = slices.Delete(inOrder(j).steps, i, i+1)
	if !works(p.course(0, 1)) && works(later) {
		p.before = later.steps
	}
}

// referenceFor returns a reference that the survey of a pair needs.
func (r *runner) referenceFor(p *pair, c course) *reference {
	d := demand{course: c}
	ref := r.referenceOf(d)
	p.work[d.key()] = ref.work
	return ref
}

// survey lists the overtakings of a pair, unless that has been done. There are none if the steps before the pair fail.
func (r *runner) survey(p *pair) {
	if p.overtakings != nil {
		return
	}
	p.overtakings = []overtaking{}
	r.place(p)
	for leader := range 2 {
		ref := r.referenceFor(p, p.course(leader, 1-leader))
		switch {
		case ref.failure != "": // the same order fails again as a run of the search, which has a story
			p.overtakings = []overtaking{race{p, leader, false}.overtaking(true)}
			return
		case ref.isUnreachable:
			return
		}
	}
	r.surveyLeader(race{p, 0, false})
	if !p.isDouble() {
		r.surveyLeader(race{p, 1, false})
	}
	// The run without a hold follows the likely holds, because its failure does not show which step is to blame.
	p.overtakings = append(p.overtakings, race{p, 0, true}.overtaking(true))
	first := slices.IndexFunc(p.overtakings, func(o overtaking) bool { return o.IsLikely })
	p.overtakings[0], p.overtakings[first] = p.overtakings[first], p.overtakings[0]
}

func (r race) overtaking(isLikely bool, stalls ...kernel.Choice) overtaking {
	return overtaking{
		Overtaking: run.Overtaking{Leader: r.leader, AtOnce: r.atOnce, IsLikely: isLikely},
		schedule:   &fault.Schedule{Seed: variation{}.seed(), Choices: append(stalls, r.choice())},
	}
}

// surveyLeader adds an overtaking for each place at which the leader of a race can be held up: its calls to files and
// sockets, and the lines at which its goroutines synchronize.
func (r *runner) surveyLeader(of race) {
	hold := (2*r.model.steps[of.steps[1-of.leader]].answer.took + moment).Truncate(time.Millisecond)
	var survey *fault.Survey
	var stalls []kernel.Choice
	var ready time.Duration
	x := r.observe(variation{isRecorded: true, surveys: true}, func(c *customer) {
		c.sendAll(of.before)
		inSimulator(func() {
			survey, ready = c.parts.Machines.Injector.Survey(nil, nil, nil), c.parts.Plan.Ready
			c.parts.Programs.Runtime.BeginVisits()
		})
		c.sendOverlapping(of, c.values, func() {
			inSimulator(func() { stalls = c.parts.Programs.Runtime.StallsAtVisits(hold) })
			c.isDone = true
			c.stop()
		})
	})
	of.work[of.name] += x.Work()
	if describeFailure(x) != "" {
		of.overtakings = append(of.overtakings, of.overtaking(true))
		return
	}
	hasChanges := false
	for _, trial := range survey.Holds(hold) {
		o := of.overtaking(!trial.Reads)
		o.suspect = trial.Site
		o.schedule.Ready, o.schedule.Faults = ready, []fault.Fault{trial.Fault}
		of.overtakings = append(of.overtakings, o)
		hasChanges = hasChanges || !trial.Reads
	}
	for _, stall := range stalls { // a step that changes nothing else keeps its state in memory
		o := of.overtaking(!hasChanges, stall)
		o.suspect = fmt.Sprint(of.steps[of.leader], stall.Of) // a stall has no callers, and many steps can share a lock
		of.overtakings = append(of.overtakings, o)
	}
}
