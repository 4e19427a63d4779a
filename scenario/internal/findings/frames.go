package findings

import (
	"slices"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/source"
)

// A stack in this file is a list of the user's lines, such as "store.go:17". The innermost line
// comes first, and the trace leaves out the outer lines of a deep stack.

// side is a call with its part in a failure.
type side struct {
	stack []string
	role  finding.Role
}

// between returns the location of two calls of one request, in the function that leads to both.
func (all accesses) between(at, other side) finding.Location {
	i, k := fork(at.stack, other.stack)
	l := finding.Location{
		At:    finding.Line{Place: at.stack[i], Role: at.role},
		Other: finding.Line{Place: other.stack[k], Role: other.role},
	}
	if inner := all.pastWrappers(at.stack); inner < i {
		l.Via = append(l.Via, finding.Line{Place: at.stack[inner], Role: at.role})
	}
	if inner := all.pastWrappers(other.stack); inner < k {
		l.Via = append(l.Via, finding.Line{Place: other.stack[inner], Role: other.role})
	}
	return l
}

// fork returns the indexes of the outermost lines in which two stacks differ. Those lines are in
// the function that leads to both calls.
func fork(a, b []string) (i, k int) {
	for i := range a {
		k := slices.Index(b, a[i])
		if n := min(len(a)-i, len(b)-k); k >= 0 && slices.Equal(a[i:i+n], b[k:k+n]) {
			return max(i-1, 0), max(k-1, 0)
		}
	}
	// They have no common caller, so either they fork in the handler, or the trace has cut them.
	for i := range slices.Backward(a) {
		for k := range slices.Backward(b) {
			if source.FileIn(a[i]) == source.FileIn(b[k]) {
				return i, k
			}
		}
	}
	return 0, 0
}

// locationOf returns the location of one call.
func (all accesses) locationOf(stack []string, role finding.Role) finding.Location {
	return locationAt(stack, all.pastWrappers(stack), role)
}

func locationAt(stack []string, i int, role finding.Role) finding.Location {
	l := finding.Location{At: finding.Line{Place: stack[i], Role: role}}
	if i > 0 {
		l.Via = []finding.Line{{Place: stack[0], Role: role}}
	}
	return l
}

// pastWrappers returns the index of the innermost line that is no mere wrapper, such as a method
// that logs all queries. The run shows a wrapper: different callers use it for different data.
func (all accesses) pastWrappers(stack []string) int {
	own, ok := all.last(func(a access) bool { return len(a.Objects) > 0 && slices.Equal(a.lines, stack) })
	if !ok {
		return 0
	}
	wrappers := 0
	for _, a := range all {
		if len(a.Objects) == 0 || a.Objects[0].Name == own.Objects[0].Name {
			continue
		}
		common := 0
		for common < min(len(stack), len(a.lines)) && stack[common] == a.lines[common] {
			common++
		}
		if common < len(stack) {
			wrappers = max(wrappers, common)
		}
	}
	return wrappers
}
