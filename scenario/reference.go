package scenario

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// course is some steps, one at a time.
type course struct {
	steps []int
	pair  *pair // follows those steps; may be nil
	sides []int // of the pair, in the order in which they are sent; neither gets the values that the other saves
}

// inOrder returns the course of the first n steps.
func inOrder(n int) (c course) {
	for i := range n {
		c.steps = append(c.steps, i)
	}
	return c
}

func (c course) then(step int) course { return course{steps: append(slices.Clip(c.steps), step)} }

// all returns the steps with those of the pair.
func (c course) all() []int {
	all := slices.Clone(c.steps)
	for _, side := range c.sides {
		all = append(all, c.pair.steps[side])
	}
	return all
}

func (c course) describe(s *Scenario) string {
	var names []string
	for _, i := range c.all() {
		names = append(names, s.steps[i].name)
	}
	return strings.Join(names, ", ")
}

// demand asks for the reference of a course. A wide reference has more runs. Every difference is checked against a wide
// reference before it is reported.
type demand struct {
	course
	wide bool
}

func (d demand) key() string { return fmt.Sprint(d.all(), d.sides, d.wide) }

// sharedWork is the work of some reference runs, see run.Scenario.SharedWork.
type sharedWork map[string]time.Duration

// reference is how a course ends without faults.
type reference struct {
	mask          *state.Mask
	states        []*state.State // each of them is right
	hurried       []*state.State // those among them of a hurried run
	last          string         // the problem of the course's last step; empty if it succeeds
	sides         [2]string      // the problems of its pair
	expires       bool           // that last step fails if it comes late
	isUnreachable bool           // a step before its pair fails
	failure       string         // of a reference run; then the other fields mean nothing
	work          time.Duration
}

func (r *reference) matches(got *state.State) bool {
	return slices.ContainsFunc(r.states, func(want *state.State) bool { return r.mask.Matches(got, want) })
}

// diff returns how a state differs from the nearest state of the reference.
func (r *reference) diff(got *state.State) (nearest []state.Difference) {
	for i, want := range r.states {
		if d := r.mask.Diff(got, want); i == 0 || len(d) < len(nearest) {
			nearest = d
		}
		if len(nearest) == 0 {
			break
		}
	}
	return nearest
}

// needsHurry reports whether no run but a hurried run has a state.
func (r *reference) needsHurry(got *state.State) bool {
	return !slices.ContainsFunc(r.states, func(want *state.State) bool {
		return !slices.Contains(r.hurried, want) && r.mask.Matches(got, want)
	})
}

// pace says how long the customer pauses in a reference run.
type pace uint8

const (
	usual   pace = iota // as in the runs of the search
	hurried             // no step waits for the background work of the step before it
	late                // the last step comes as late as after a fault, and the reads go on for as long
)

// sample is one reference run of a course.
type sample struct {
	lingers time.Duration // before its reads, so that fields such as an age differ between samples
	answers []*answer     // of all its steps
	states  []*state.State
}

// play sends the steps of a course, and reads the state.
func (s *sample) play(c *customer, of course, p pace) {
	all := of.all()
	var known values
	var sides [2]*answer
	for n, i := range all {
		if p == late && n == len(all)-1 {
			time.Sleep(c.model.lateness())
		}
		if n < len(of.steps) {
			s.answers = append(s.answers, c.send(i))
		} else {
			side := of.sides[n-len(of.steps)]
			if known == nil {
				known = maps.Clone(c.values)
			}
			sides[side] = c.sendWith(c.steps[i], known, side)
			s.answers = append(s.answers, sides[side])
		}
		if p != hurried {
			time.Sleep(c.model.steps[i].pause)
		}
	}
	c.remember(sides[:])
	time.Sleep(c.model.settle + s.lingers)
	s.states = append(s.states, c.look())
	for end := c.now() + c.model.patience(); p == late && c.now() < end; {
		time.Sleep(c.model.lateness())
		s.states = append(s.states, c.look())
	}
}

// answersLike reports whether the same steps have succeeded in two samples.
func (s *sample) answersLike(other *sample) bool {
	return slices.EqualFunc(s.answers, other.answers, func(a, b *answer) bool { return a.ok() == b.ok() })
}

// wideSamples is how many runs at the usual pace a wide reference has. With the model's own runs, a field with
// two equally likely values then looks steady about once in a thousand times.
const wideSamples = 6

// referenceOf returns a reference, and makes its runs if that has not been done.
func (r *runner) referenceOf(d demand) *reference {
	if known := r.model.references[d.key()]; known != nil {
		return known
	}
	ref := &reference{mask: r.model.mask.Clone()}
	take := func(v variation, p pace) *sample {
		s := &sample{lingers: time.Duration(v.number%2) * lingering}
		if ref.failure == "" {
			x := r.observe(v, func(c *customer) { s.play(c, d.course, p) })
			ref.failure, ref.work = describeFailure(x), ref.work+x.Work()
		}
		return s
	}
	r.model.references[d.key()] = ref
	first := take(variation{}, usual)
	if ref.failure != "" {
		return ref
	}
	ref.begin(first, d.course)

	samples := 1
	if d.wide {
		samples = wideSamples
	} else if ref.mask.ComparesWords() {
		samples = 2
	}
	for n := 1; n < samples; n++ {
		if s := take(variation{number: modelRuns + n, isShifted: n%2 == 1}, usual); ref.add(s, first) {
			ref.mask.Learn(s.states[0], first.states[0])
		}
	}
	if d.wide { // these runs may end in other states, which are right too
		if s := take(variation{number: modelRuns + samples}, hurried); ref.add(s, first) {
			ref.hurried = s.states
		}
		ref.expires = !ref.add(take(variation{number: modelRuns + samples + 1}, late), first)
	}
	return ref
}

// begin takes the first sample of a course.
func (r *reference) begin(first *sample, of course) {
	r.states = first.states
	for n, got := range first.answers {
		r.last = got.problem
		if n >= len(of.steps) {
			r.sides[of.sides[n-len(of.steps)]] = got.problem
		} else if !got.ok() {
			r.isUnreachable = true
		}
	}
}

// add takes another sample if its steps have ended like those of the first sample, and reports whether they have.
func (r *reference) add(s, first *sample) bool {
	if len(s.states) == 0 || !s.answersLike(first) {
		return false
	}
	r.states = append(r.states, s.states...)
	return true
}
