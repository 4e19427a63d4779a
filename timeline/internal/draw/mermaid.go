package draw

import (
	"cmp"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/hmdsefi/faultline/artifact"
)

// Mermaid returns steps as a sequence diagram in Mermaid.
func Mermaid(steps []artifact.Step) []byte {
	steps = withPartyLifelines(steps)
	lines, clock, implied := lifelinesOf(steps), clockOf(steps), impliedIn(steps)
	if len(lines) == 0 {
		lines = []lifeline{{node: "run"}}
	}
	var b strings.Builder
	b.WriteString("sequenceDiagram\n")
	for i, l := range lines {
		fmt.Fprintf(&b, "    participant p%d as %s\n", i, label(strings.Join(l.title(), "\n")))
	}
	for _, s := range steps {
		from, to := placeOf(lines, s.Node, s.Goroutine), placeOf(lines, s.To, s.ToGoroutine)
		text := label(marked(s, labelOf(s)) + "\n" + codeOf(s) + "\n" + s.Note)
		switch {
		case implied(s):
		case from >= 0 && to >= 0:
			shaft, tip := "-", ">>"
			if s.Kind == artifact.StepResponse {
				shaft = "--"
			}
			if s.Lost {
				tip = "x"
			}
			fmt.Fprintf(&b, "    p%d%s%sp%d: %s\n", from, shaft, tip, to, text)
		case from < 0 || s.Kind == artifact.StepVerdict:
			fmt.Fprintf(&b, "    Note over p0,p%d: %s\n", len(lines)-1, strings.TrimSpace(clock(s)+" "+text))
		default:
			fmt.Fprintf(&b, "    Note over p%d: %s\n", from, text)
		}
	}
	return []byte(b.String())
}

// label wraps and escapes a text for Mermaid: every character that could mean something there becomes a
// numbered entity.
func label(text string) string {
	var lines []string
	for paragraph := range strings.SplitSeq(text, "\n") {
		for _, line := range wrapWords(artifact.Visible(paragraph), maxLabel, maxWrapped) {
			var b strings.Builder
			for i, r := range line {
				keyword := r == ':' && (strings.HasSuffix(line[:i], "wrap") || strings.Contains(text, "style") || strings.Contains(text, "classDef"))
				if !keyword && (unicode.IsLetter(r) || r < utf8.RuneSelf && unicode.IsDigit(r) || strings.ContainsRune(" .,:+-=/?_()[]'→←…", r)) {
					b.WriteRune(r)
				} else {
					fmt.Fprintf(&b, "#%d;", r)
				}
			}
			if line != "" {
				lines = append(lines, b.String())
			}
		}
	}
	return cmp.Or(strings.Join(lines, "<br/>"), "#32;")
}
