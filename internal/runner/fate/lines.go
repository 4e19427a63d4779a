package fate

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/kernel"
)

// This file decides which lines of a stack a finding shows, and which identify it.

// mostLines is how many lines of one stack count.
const mostLines = 3

// helpers knows the functions that send for several callers, such as one that writes JSON. Their lines say nothing of a response.
type helpers struct {
	callers  map[function]kernel.Frame // the first that was seen
	isHelper map[function]bool
}

// function identifies a function or a closure by its first line.
type function struct {
	file string
	line int
}

func functionOf(f kernel.Frame) function { return function{f.File, f.Line - f.Offset} }

// note takes the code of a send, which may be nil.
func (h *helpers) note(code *kernel.Code) {
	if h.callers == nil {
		h.callers, h.isHelper = map[function]kernel.Frame{}, map[function]bool{}
	}
	for i := 1; code != nil && i < min(len(code.Stack), mostLines); i++ {
		callee := functionOf(code.Stack[i-1])
		if known, ok := h.callers[callee]; !ok {
			h.callers[callee] = code.Stack[i]
		} else if known != code.Stack[i] {
			h.isHelper[callee] = true
		}
	}
}

// count returns how many of the innermost lines of a send are in helpers.
func (h *helpers) count(code *kernel.Code) (n int) {
	for code != nil && n+1 < min(len(code.Stack), mostLines) && h.isHelper[functionOf(code.Stack[n])] {
		n++
	}
	return n
}

// skip returns the code of a send from its handler's line on. It returns nil for nil.
func (h *helpers) skip(code *kernel.Code) *kernel.Code {
	if n := h.count(code); n > 0 {
		return &kernel.Code{Stack: code.Stack[n:], IsUsers: code.IsUsers}
	}
	return code
}

// blame makes some code the first lines of the location, and a part of the cause. Later calls only mention their lines.
func (q *inquiry) blame(role finding.Role, code *kernel.Code) {
	inHelpers := 0
	if role == finding.Responds || role == finding.Confirms {
		inHelpers = q.helpers.count(code)
	}
	switch {
	case placeOf(code) == "":
	case q.Location.At.Place != "":
		q.mention(role, &kernel.Code{Stack: code.Stack[inHelpers:]})
	default:
		q.locate(role, code, inHelpers)
		q.identify(role, code, inHelpers)
	}
}

// locate makes the first line outside of helpers the line to look at. The lines around it follow.
func (q *inquiry) locate(role finding.Role, code *kernel.Code, inHelpers int) {
	for i, f := range linesOf(code) {
		switch {
		case i < inHelpers:
			q.Location.Via = append(q.Location.Via, lineOf(finding.Helps, f))
		case i == inHelpers:
			q.Location.At = lineOf(role, f)
		case role != finding.Panics: // a panic shows its stack
			q.Location.Via = append(q.Location.Via, lineOf(finding.Calls, f))
		}
	}
}

// identify adds some code to the cause.
func (q *inquiry) identify(role finding.Role, code *kernel.Code, inHelpers int) {
	lines := q.identifyingLines(role, code)
	q.Cause.Place = placesOf(lines)
	if !q.Cause.Fate.IsOfConfirmation() {
		q.Cause.Function, q.Cause.Callers = functionsOf(lines[:min(inHelpers+1, len(lines))]), functionsOf(lines)
	}
}

// identifyingLines returns the lines that tell a cause from others. The code may be nil.
func (q *inquiry) identifyingLines(role finding.Role, code *kernel.Code) []kernel.Frame {
	switch {
	case placeOf(code) == "":
		return nil
	case role != finding.Responds && role != finding.Confirms, q.Damage == finding.Outage:
		return code.Stack[:1] // any request can lead to a removal or to a refusal
	case role == finding.Responds && q.isOfSubscriber():
		// One subscription sends from several lines, and it is chance which of them follows a gap.
		outermost := code.Stack[len(code.Stack)-1]
		return []kernel.Frame{{Function: outermost.Function, File: outermost.File}}
	}
	return linesOf(code)
}

// linesOf returns the lines of some code that count. The code may be nil.
func linesOf(code *kernel.Code) []kernel.Frame {
	if code == nil {
		return nil
	}
	return code.Stack[:min(len(code.Stack), mostLines)]
}

// mention adds the innermost line of some code to the location, unless it has that line.
func (q *inquiry) mention(role finding.Role, code *kernel.Code) {
	isKnown := func(l finding.Line) bool { return l.Place == placeOf(code) }
	if placeOf(code) != "" && !slices.ContainsFunc(q.Location.Lines(), isKnown) {
		q.Location.Via = append(q.Location.Via, lineOf(role, code.Stack[0]))
	}
}

// mentionWithCallers is like [inquiry.mention], and adds the lines that have called that line. The code may be nil.
func (q *inquiry) mentionWithCallers(role finding.Role, code *kernel.Code) {
	for i := range linesOf(code) {
		q.mention(role, &kernel.Code{Stack: code.Stack[i:]})
		role = finding.Calls
	}
}

func lineOf(role finding.Role, f kernel.Frame) finding.Line {
	return finding.Line{Place: f.String(), Role: role, File: f.File, Number: f.Line, Function: f.Function}
}

// placeOf returns the innermost line of some code, or "". The code may be nil.
func placeOf(code *kernel.Code) string {
	if code == nil || len(code.Stack) == 0 {
		return ""
	}
	return code.Stack[0].String()
}

// placesOf is like "reply.go:18 in reply < main.go:85 in get".
func placesOf(lines []kernel.Frame) string {
	var places []string
	for _, f := range lines {
		places = append(places, f.String()+" in "+f.Function)
	}
	return strings.Join(places, finding.CalledBy)
}

// functionsOf is like "reply < get". A closure has the name of the function around it, which then stands once.
func functionsOf(lines []kernel.Frame) string {
	var names []string
	for _, f := range lines {
		names = append(names, f.Function)
	}
	return strings.Join(slices.Compact(names), finding.CalledBy)
}
