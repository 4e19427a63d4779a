package timeline

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/timeline/internal/draw"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// logsAround is how many log lines before and after a step the page shows with it.
const logsAround = 3

// stepDetails returns a hidden section for each step, which a click on the step shows.
func stepDetails(summary draw.Summary, steps []artifact.Step, logs []artifact.LogLine) string {
	var b strings.Builder
	for i, s := range steps {
		fmt.Fprintf(&b, `<section id="step-%d" hidden>%s`, i, summary.Details(s))
		writeLogs(&b, s, logs)
		b.WriteString("</section>\n")
	}
	return b.String()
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
