// Package draw lays out the steps of a story: as lines of text, as SVG, and in Mermaid.
// It never sees a trace, and it chooses nothing.
package draw

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
)

// LateAfter is how long a message must take to be shown as late.
const LateAfter = 50 * time.Millisecond

// Width is how many columns a line has. go test indents it by 14 more.
const Width = 86

const (
	maxActor   = 30 // columns for who acts
	maxWrapped = 4  // lines of one text
)

// Lines returns steps as aligned lines of at most 86 columns: the time, who acts, and what happens. A
// long step continues on indented lines. Times are rounded to the digits that tell most steps apart.
// If the run was compared with a passing run, + marks the steps that differ, and - those that are missing.
// The race of a scenario has other columns: the request or the job, what happens, and where.
func Lines(steps []artifact.Step) []string {
	steps = slices.DeleteFunc(slices.Clone(steps), impliedIn(steps))
	if isRace(steps) {
		return raceLines(steps)
	}
	steps = slices.DeleteFunc(steps, OnlyRepeats)
	for i := range steps {
		if steps[i].Repeats {
			steps[i].Note = ""
		}
	}
	clock, timeWidth, actorWidth := clockOf(steps), 0, 0
	actor := Actor
	if lines := lifelinesOf(steps); len(lines) > 0 && lines[0].goroutine != "" && lines[0].node == lines[len(lines)-1].node {
		actor = func(artifact.Step) string { return "" } // a race within one node, as in a unit test
	}
	for _, s := range steps {
		timeWidth, actorWidth = max(timeWidth, len(clock(s))), max(actorWidth, columns(actor(s)))
	}
	markWidth := 0
	if slices.ContainsFunc(steps, func(s artifact.Step) bool { return Mark(s) != "" }) {
		markWidth = len("+ ")
	}
	var lines []string
	for i := 0; i < len(steps); i++ {
		s := steps[i]
		head, text := fmt.Sprintf("%-*s%*s  ", markWidth, Mark(s), timeWidth, clock(s)), SentenceOf(s)
		if who := actor(s); who != "" {
			head += who + strings.Repeat(" ", actorWidth-columns(who)+2)
		}
		if i+1 < len(steps) && answers(steps[i+1], s) {
			i++
			text += " → " + SentenceOf(steps[i])
		}
		width := Width - columns(head)
		if source := "(" + SourceOf(s) + ")"; s.Source != nil && len(wrapWords(text, width, maxWrapped+1)) > maxWrapped {
			text = strings.Replace(text, " "+source, "\n"+source, 1) // a long text is cut, and its line is not
		} else if s.Note != "" && len(wrapWords(text, width, maxWrapped+1)) > maxWrapped {
			text = strings.Replace(text, " ["+s.Note+"]", "\n["+s.Note+"]", 1) // a long text is cut, and its note is not
		}
		if s.Kind == artifact.StepFault {
			text = breakBeforeEffect(text, s.Note, width)
		}
		for paragraph := range strings.SplitSeq(text, "\n") {
			for _, line := range wrapWords(artifact.Visible(paragraph), width, maxWrapped) {
				lines = append(lines, head+line)
				head = strings.Repeat(" ", columns(head))
			}
		}
	}
	return lines
}

// OnlyRepeats reports whether a step is the verdict of a scenario's client. That verdict is the
// failure's message, which stands above the story.
func OnlyRepeats(s artifact.Step) bool { return s.Repeats && isClient(s.Node) }

// Message returns the failure's message, as far as a verdict has it.
func Message(verdict artifact.Step) string {
	if OnlyRepeats(verdict) {
		return verdict.Text + "\n" + verdict.Note
	}
	return verdict.Note
}

// breakBeforeEffect gives the effect of a fault a line of its own, if the text needs two lines anyway.
func breakBeforeEffect(text, effect string, width int) string {
	fault, found := strings.CutSuffix(text, " "+effect)
	if found && columns(text) > width && max(columns(fault), columns(effect)) <= width {
		return fault + "\n" + effect
	}
	return text
}

// Mark returns "+" for a step that differs from the passing run, "-" for a missing step, and otherwise "".
func Mark(s artifact.Step) string {
	switch {
	case s.Kind == artifact.StepMissing:
		return "-"
	case s.Differs:
		return "+"
	}
	return ""
}

// marked returns a text of a step after the step's mark, as diagrams show it.
func marked(s artifact.Step, text string) string { return strings.TrimSpace(Mark(s) + " " + text) }

// impliedIn returns a function that reports whether a step is a crash that the step of its fault already tells.
func impliedIn(steps []artifact.Step) func(artifact.Step) bool {
	return func(s artifact.Step) bool {
		return s.Kind == artifact.StepCrash && slices.ContainsFunc(steps, func(f artifact.Step) bool {
			return f.Kind == artifact.StepFault && f.Event == s.Event
		})
	}
}

// answers reports whether a response fits on the line of a request.
func answers(response, request artifact.Step) bool {
	if request.Kind != artifact.StepRequest || response.Kind != artifact.StepResponse || request.Lost {
		return false
	}
	belongs := request.Exchange == response.Exchange && request.Exchange != 0
	return belongs && time.Duration(response.Time-request.Time) < LateAfter
}

// Actor returns the second column of a step. Faults, summaries and the verdict have none.
func Actor(s artifact.Step) string {
	name := func(node, other string) string { // it may use the columns that the other name leaves
		return human.Shorten(artifact.Visible(node), max(maxActor/2-1, maxActor-columns(" → "+artifact.Visible(other))))
	}
	switch s.Kind {
	case artifact.StepRequest:
		return name(s.Node, s.To) + " → " + name(s.To, s.Node)
	case artifact.StepResponse:
		return name(s.To, s.Node) + " ← " + name(s.Node, s.To)
	case artifact.StepFault, artifact.StepMissing, artifact.StepSummary, artifact.StepVerdict:
		return ""
	}
	return human.Shorten(artifact.Visible(s.Node), maxActor)
}

// SentenceOf returns a step without its time and its nodes.
func SentenceOf(s artifact.Step) string {
	text := labelOf(s)
	if s.Goroutine != "" && s.Kind != artifact.StepRequest && s.Kind != artifact.StepResponse && s.Kind != artifact.StepLog {
		text = "goroutine " + s.Goroutine + " " + text
	}
	switch {
	case s.Note == "":
		return text
	case s.Kind == artifact.StepVerdict:
		return text + ":\n" + s.Note
	case s.Kind == artifact.StepFault:
		return text + ": " + s.Note
	}
	return text + " [" + s.Note + "]"
}

// labelOf returns the text of a step with its source line.
func labelOf(s artifact.Step) string {
	switch {
	case s.Kind == artifact.StepLog:
		return "logs: " + s.Text
	case SourceOf(s) != "":
		return s.Text + " (" + SourceOf(s) + ")"
	}
	return s.Text
}

// CalledBy stands between a source line and its caller.
const CalledBy = " < "

// SourceOf returns the line of a step with its callers, unless its text has that line.
func SourceOf(s artifact.Step) string {
	if s.Source == nil || strings.Contains(s.Text, s.Source.Place) {
		return ""
	}
	return strings.TrimSuffix(s.Source.Place+CalledBy+s.Callers, CalledBy)
}

// clockOf returns a function that writes the time of a step: in milliseconds, or with as many more digits
// as it takes to tell a third of the times apart.
func clockOf(steps []artifact.Step) func(artifact.Step) string {
	distinct := func(unit time.Duration) int {
		times := map[time.Duration]bool{}
		for _, s := range steps {
			if s.Kind != artifact.StepSummary {
				times[time.Duration(s.Time)/unit] = true
			}
		}
		return len(times)
	}
	digits, unit := 3, time.Millisecond
	for all := distinct(1); 3*distinct(unit) < all; digits++ {
		unit /= 10
	}
	return func(s artifact.Step) string {
		if s.Kind == artifact.StepSummary {
			return ""
		}
		t := time.Duration(s.Time)
		return fmt.Sprintf("%d.%0*ds", t/time.Second, digits, t%time.Second/unit)
	}
}

// columns returns how wide a text is in a monospace font.
func columns(text string) (n int) {
	for _, r := range text {
		n++
		if unicode.In(r, unicode.Han, unicode.Hangul, unicode.Hiragana, unicode.Katakana) || r >= 0xff00 {
			n++
		}
	}
	return n
}

// wrapWords breaks a text into lines of that many columns, between words if it can. If that takes more than
// most lines, the last one ends in an ellipsis.
func wrapWords(text string, width, most int) (lines []string) {
	width = max(width, 4)
	for columns(text) > width {
		end, space, used := 0, 0, 0
		for i, r := range text {
			if r == ' ' || r == '&' || r == '?' { // a URL breaks before a parameter
				space = i
			}
			if used += columns(string(r)); used > width {
				break
			}
			end = i
		}
		if len(lines) == most-1 {
			return append(lines, text[:end]+"…")
		}
		if note := strings.LastIndex(text[:end], " ["); note > end/3 && !strings.Contains(text[note:end+1], "]") && columns(text[note:]) <= width {
			space = note // a note stays in one piece
		}
		if space > end/3 {
			end = space
		}
		lines, text = append(lines, text[:end]), strings.TrimLeft(text[end:], " ")
	}
	return append(lines, text)
}
