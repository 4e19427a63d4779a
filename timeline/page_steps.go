package timeline

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/timeline/internal/draw"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// logsAround is how many log lines before and after a step the page shows with it.
const logsAround = 3

// stepDetails returns a hidden section for each step, which a click on the step shows.
func stepDetails(steps []artifact.Step, logs []artifact.LogLine) string {
	var b strings.Builder
	for i, s := range steps {
		fmt.Fprintf(&b, `<section id="step-%d" hidden><h3>%s</h3>`, i, draw.Paragraphs(strings.TrimSpace(draw.Actor(s)+" "+draw.SentenceOf(s))))
		if s.For != "" {
			fmt.Fprintf(&b, `<p class="quiet">for %s</p>`, draw.Safe(s.For))
		}
		if s.Event > 0 {
			fmt.Fprintf(&b, `<p class="quiet">at %v, event %d</p>`, kernel.Time(s.Time), s.Event)
		}
		if s.Source != nil {
			writeSource(&b, s.Source)
		}
		writeLogs(&b, s, logs)
		b.WriteString("</section>\n")
	}
	return b.String()
}

func writeSource(b *strings.Builder, s *artifact.Source) {
	fmt.Fprintf(b, `<h4>Source: %s</h4>`, draw.Safe(strings.TrimSpace(s.Place+" "+s.Function)))
	if s.File == "" {
		return
	}
	line, _ := strconv.Atoi(s.Place[strings.LastIndexByte(s.Place, ':')+1:]) // without it, the numbers are relative
	b.WriteString(`<pre class="source">`)
	for i, code := range slices.Concat(s.Before, []string{s.Code}, s.After) {
		text := fmt.Sprintf("%4d  %s", line-len(s.Before)+i, draw.Safe(strings.ReplaceAll(code, "\t", "  ")))
		if i == len(s.Before) {
			text = "<mark>" + text + "</mark>"
		}
		b.WriteString(text + "\n")
	}
	fmt.Fprintf(b, `</pre><p class="quiet mono">%s:%d</p>`, draw.Safe(s.File), line)
}

// writeLogs writes what the nodes of a step printed around it.
func writeLogs(b *strings.Builder, s artifact.Step, logs []artifact.LogLine) {
	var before, after []*artifact.LogLine
	for i := range logs {
		switch l := &logs[i]; {
		case s.Event == 0 || s.Node != "" && phrase.Shown(l.Node) != s.Node && phrase.Shown(l.Node) != s.To:
		case l.Event <= s.Event:
			before = append(before[max(len(before)-logsAround+1, 0):], l)
		case len(after) < logsAround:
			after = append(after, l)
		}
	}
	if len(before)+len(after) == 0 {
		return
	}
	b.WriteString(`<h4>Logs around it</h4><ul class="logs">`)
	for _, l := range slices.Concat(before, after) {
		fmt.Fprintf(b, `<li>%v %s <span>%s</span></li>`, l.Time, draw.Safe(phrase.Shown(l.Node)), draw.Safe(phrase.Shown(l.Text)))
	}
	b.WriteString("</ul>")
}
