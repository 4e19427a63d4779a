package state

import (
	"slices"
	"strings"
)

// headingsOf returns the texts of a row that consists of th elements, or nil. A heading with a number in it may change,
// so it is left empty.
func headingsOf(row block) (headings []string) {
	for t := range tokensOf(markupOf([]any{row})) {
		switch {
		case t.name == "td":
			return nil
		case t.name == "th" && !t.isEnd:
			headings = append(headings, "")
		case t.name == "" && len(headings) > 0:
			headings[len(headings)-1] += t.source
		}
	}
	for i, heading := range headings {
		if headings[i] = strings.Join(strings.Fields(heading), " "); strings.ContainsAny(heading, digits) {
			headings[i] = ""
		}
	}
	return headings
}

// heading returns the heading of the innermost column of an HTML table that has the field, or "".
func (f Field) heading() string {
	for _, s := range slices.Backward(f.path.steps()) {
		if s.kind == toCell && s.name != "" {
			return s.name
		}
	}
	return ""
}

// visibleText returns what a reader sees of a cell, or of one of its lines.
func visibleText(value any) string {
	if kindOf(value) == list {
		return withoutTags(markupOf(itemsOf(value)))
	}
	return withoutTags(textOf(value))
}
