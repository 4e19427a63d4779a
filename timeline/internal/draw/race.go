package draw

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// isRace reports whether some steps are the story of a race in a scenario.
func isRace(steps []artifact.Step) bool {
	return slices.ContainsFunc(steps, func(s artifact.Step) bool { return s.For != "" })
}

// raceLines is [Lines] for a race. Only the order of its steps matters, so they have no times. Their source
// lines are at the right margin, unless the step before has the same.
func raceLines(steps []artifact.Step) (lines []string) {
	const gap = 2
	indent := 0
	for _, s := range steps {
		indent = max(indent, columns(artifact.Visible(s.For))+gap)
	}
	width, message := Width-indent, Message(steps[len(steps)-1])
	for i := 0; i < len(steps); i++ {
		s := steps[i]
		if s.Repeats {
			continue
		}
		text, source := raceText(s), artifact.Visible(SourceOf(s))
		if i > 0 && steps[i-1].For == s.For && SourceOf(steps[i-1]) == SourceOf(s) {
			source = ""
		}
		if i+1 < len(steps) && answers(steps[i+1], s) {
			i++
			text += " → " + SentenceOf(steps[i])
		}
		rows := wrapWords(Abridged(artifact.Visible(text), width, message), width, maxWrapped-1)
		if s.Note != "" && s.Kind != artifact.StepVerdict {
			rows = appendToRows(rows, "["+Abridged(artifact.Visible(s.Note), width, message)+"]", width)
		}
		if source != "" {
			if columns(rows[len(rows)-1])+gap+columns(source) > width {
				rows = append(rows, "")
			}
			rows[len(rows)-1] = padded(rows[len(rows)-1], width-columns(source)) + source
		}
		label := artifact.Visible(s.For)
		for _, row := range rows {
			lines, label = append(lines, padded(label, indent)+row), ""
		}
	}
	return lines
}

// isClient reports whether a node in the story of a scenario is its client.
func isClient(node string) bool { return node == phrase.ShownClient || node == phrase.ScenarioClient }

// maxResponse is how many characters of a response to the client a race shows.
const maxResponse = 60

// raceText returns a step of a race without its note and its source.
func raceText(s artifact.Step) string {
	switch {
	case s.Kind == artifact.StepLog:
		return labelOf(s)
	case s.Kind == artifact.StepResponse && isClient(s.To):
		return "gets " + human.Shorten(s.Text, maxResponse)
	case s.To == "" || isClient(s.Node):
		return s.Text
	}
	return Actor(s) + "  " + s.Text
}

// These match what says least in a statement or its result.
var (
	longToken    = regexp.MustCompile(`([=(, ]'[^' ]{6})[^' ]{14,}([^' ]{4}')`)
	columnNames  = regexp.MustCompile(`\((?:[\w" ]+,){5,}[\w" ]+\) VALUES`)
	assignments  = regexp.MustCompile(`(?:"?\w+"? ?= ?(?:'[^']*'|[^,' ]+), ?){4,}`)
	leadingTimes = regexp.MustCompile(`^(?:"?\w+"? ?= ?'?\d{4}-\d\d-\d\d[^,]*, ?){2,}`)
	oneColumn    = regexp.MustCompile(`"?(\w+)"? ?= ?(?:'[^']*'|[^,' ]+), ?`)
)

// Abridged shortens a text that does not fit a row. Of many columns it keeps those that the failure's message names.
// The page has the whole text.
func Abridged(text string, width int, message string) string {
	if columns(text) <= width {
		return text
	}
	text = columnNames.ReplaceAllString(longToken.ReplaceAllString(text, "${1}…${2}"), "(…) VALUES")
	if columns(text) <= width {
		return text
	}
	plain := func(name string) string { return strings.ToLower(strings.ReplaceAll(name, "_", "")) }
	return assignments.ReplaceAllStringFunc(text, func(list string) string {
		kept := ""
		for _, m := range oneColumn.FindAllStringSubmatch(list, -1) {
			if strings.Contains(plain(message), plain(m[1])) {
				kept += m[0]
			} else if !strings.HasSuffix(kept, "…,") {
				kept += "…,"
			}
		}
		if kept == "…," { // the message does not say which of them matter
			return leadingTimes.ReplaceAllString(list, "…,")
		}
		return kept
	})
}

// appendToRows adds a text to the last row if it fits there, and otherwise below.
func appendToRows(rows []string, text string, width int) []string {
	if last := &rows[len(rows)-1]; columns(*last+" "+text) <= width {
		*last += " " + text
		return rows
	}
	return append(rows, wrapWords(text, width, maxWrapped)...)
}

func padded(text string, width int) string {
	return text + strings.Repeat(" ", max(width-columns(text), 0))
}

// withPartyLifelines returns steps for a diagram. In a race, a node that runs the user's code gets a lifeline for each
// request and job, in place of its goroutines.
func withPartyLifelines(steps []artifact.Step) []artifact.Step {
	runsCode := map[string]bool{}
	for _, s := range steps {
		runsCode[s.Node] = runsCode[s.Node] || s.For != "" && s.Source != nil
	}
	steps = slices.Clone(steps)
	for i, s := range steps {
		if runsCode[s.Node] {
			steps[i].Goroutine = s.For
		}
		if runsCode[s.To] {
			steps[i].ToGoroutine = s.For
		}
	}
	return steps
}
