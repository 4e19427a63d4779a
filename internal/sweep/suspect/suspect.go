// Package suspect ranks the places in the source that can make two runs of a seed differ.
//
// It reads the packages of the code that wrote the first record that differs, and what these
// import from their module; types of other modules are not known. A place ranks higher the
// fewer steps its value takes, through variables, fields, conditions and calls, to what
// differs.
package suspect

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/hmdsefi/faultline/internal/run/origin"
)

// Class says when runs of a seed differ.
type Class int

// The classes.
const (
	Unknown   Class = iota
	EachRun         // each run is another one, also within a process
	EachBuild       // runs within a process are the same, and differ between processes
	Later           // a run differs after others in its process
)

// Question is what is known of a difference.
type Question struct {
	Stacks [][]origin.Frame // code that wrote the record, innermost first; or that planned its event
	Fields []string         // names of what differs in it, innermost first
	Class  Class
}

// Suspect is a place in the source.
type Suspect struct {
	File string
	Line int
	Why  string
}

func (s Suspect) String() string { return fmt.Sprintf("%s:%d: %s", s.File, s.Line, s.Why) }

// Rank returns the suspects, the likeliest first.
func Rank(q Question) []Suspect {
	var dirs []string
	for _, stack := range q.Stacks {
		for _, f := range stack {
			if dir := filepath.Dir(f.File); !slices.Contains(dirs, dir) {
				dirs = append(dirs, dir)
			}
		}
	}
	s := load(dirs)
	steps := s.distances(q)
	score := func(h *hazard) int {
		d, ok := steps[h]
		if !ok {
			d = unrelated
		}
		return d + h.penalty + misfit(h.class, q.Class)
	}
	slices.SortStableFunc(s.hazards, func(a, b *hazard) int { return cmp.Compare(score(a), score(b)) })
	var out []Suspect
	for _, h := range s.hazards {
		at := Suspect{h.at.Filename, h.at.Line, h.why}
		same := func(o Suspect) bool { return o.File == at.File && o.Line == at.Line }
		if score(h) < unrelated && !slices.ContainsFunc(out, same) {
			out = append(out, at)
		}
	}
	return out
}

const (
	// inFunction is how many steps a hazard is away that is in a function of the stack, and of
	// which no value is known to matter.
	inFunction = 5

	step      = 10        // what one step counts
	unrelated = 40 * step // more than any value that has to do with the record
)

// misfit is what counts against a hazard whose values change at other times than the runs.
func misfit(hazard, runs Class) int {
	switch {
	case runs == Unknown || hazard == runs:
		return 0
	case hazard == Unknown: // it can be any
		return 2 * step
	}
	return 10 * step
}

// distances returns how many steps lead from what differs to each object and hazard, times
// step.
func (s *source) distances(q Question) map[any]int {
	steps := map[any]int{}
	var queue []any
	reach := func(to any, d int) {
		if old, ok := steps[to]; !ok || d < old {
			steps[to] = d
			queue = append(queue, to)
		}
	}
	for i, name := range q.Fields {
		for _, obj := range s.fields[name] {
			reach(obj, i)
		}
	}
	first := 1
	if len(q.Fields) > 0 {
		first = 5 // the fields say more than the call
	}
	for _, stack := range q.Stacks {
		for depth, f := range stack {
			for _, u := range s.usedAt(f.File, f.Line) {
				reach(u.what, (first+depth+u.far)*step)
			}
			for _, h := range s.nextTo(f.File, f.Line) {
				reach(h, (first+depth+inFunction)*step)
			}
		}
	}
	for len(queue) > 0 { // the weights are small, so few places are visited twice
		at := queue[0]
		queue = queue[1:]
		for _, u := range s.from[at] {
			reach(u.what, steps[at]+(1+u.far)*step)
		}
	}
	return steps
}
