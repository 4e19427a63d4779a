package index

import (
	"fmt"
	"math"
	"net/url"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/timeline/internal/draw"
)

func (p *page) finding(f *artifact.Finding) {
	p.printf(`<article id="finding-%d"><div class="facts"><a href="#finding-%[1]d">Finding %[1]d</a>`, f.Number)
	p.printf(`<b class="harm">%s</b><span>in %s</span>`, f.Harm, human.Plural(f.Runs, "run"))
	if f.Trigger != "" {
		p.printf("<span>trigger: %s</span>", f.Trigger)
	}
	p.printf(`<a class="up" href="#top">All findings</a></div><h2>%s</h2>`+"\n", f.Title)
	p.text("details", f.Details)
	if f.Fault != "" {
		p.printf(`<p class="quiet">In this run, %s.</p>`, f.Fault)
	}
	p.text("advice", f.Advice)
	p.printf(`<div class="sources">`)
	for _, l := range f.Locations {
		p.location(l)
	}
	p.printf("</div>\n")
	p.tabs(f)
	p.command("Replay", f.Replay)
	if f.Artifact != "" {
		p.printf(`<p class="quiet">The <a href="./%s/%s">timeline</a> has every event of this run, and the logs.</p>`,
			url.PathEscape(f.Artifact), artifact.PageFile)
	}
	p.related(f.Related)
	p.printf("</article>\n")
}

// location writes a source line among its neighbors.
func (p *page) location(l artifact.Location) {
	s := l.Source
	p.printf(`<figure><figcaption><b>%s</b><code title="%s">%s</code><code class="quiet">%s</code></figcaption>`,
		l.Role, s.File, s.Place, s.Function)
	if s.Code != "" {
		p.printf(`<pre>`)
		for i, code := range unindented(slices.Concat(s.Before, []string{s.Code}, s.After)) {
			element := markup("span")
			if i == len(s.Before) {
				element = "mark"
			}
			p.printf("<%s data-line=\"%d\">%s\n</%[1]s>", element, l.Line-len(s.Before)+i, code)
		}
		p.printf("</pre>")
	}
	p.printf("</figure>\n")
}

// unindented removes the tabs with which all lines begin.
func unindented(lines []string) []string {
	common := math.MaxInt
	for _, line := range lines {
		if code := strings.TrimLeft(line, "\t"); code != "" {
			common = min(common, len(line)-len(code))
		}
	}
	for i, line := range lines {
		lines[i] = line[min(common, len(line)):]
	}
	return lines
}

// tabs writes the views of a run. They are radio buttons, so they work without a script.
func (p *page) tabs(f *artifact.Finding) {
	checked := markup(" checked")
	tab := func(label string, write func()) {
		p.printf(`<label><input type="radio" name="view-%d"%s>%s</label><section>`, f.Number, checked, label)
		write()
		p.printf("</section>\n")
		checked = ""
	}
	p.printf(`<div class="tabs">`)
	if len(f.Steps) > 1 { // the last step is only the failure
		steps := slices.Clone(f.Steps)
		if verdict := &steps[len(steps)-1]; draw.OnlyRepeats(*verdict) { // the heading has the message
			verdict.Text, verdict.Note = "the client sees the failure: "+f.Harm, ""
		}
		diagram := draw.Sequence(steps, false, false)
		svg := diagram.Inline(fmt.Sprint("diagram-", f.Number), "img", "The story as a sequence diagram")
		tab("Diagram", func() { p.WriteString(svg) })
	}
	if len(f.Story) > 0 {
		tab("Story", func() { p.text("story", strings.Join(f.Story, "\n")) })
	}
	if f.Stack != "" {
		tab("Stack", func() { p.text("story", f.Stack) })
	}
	if len(f.Exchanges) > 0 {
		tab(fmt.Sprintf("Requests (%d)", len(f.Exchanges)), func() { p.exchanges(f.Exchanges) })
	}
	p.printf("</div>\n")
}

// related lists the other failures of a finding, so that a wrong group hides nothing.
func (p *page) related(list []artifact.Related) {
	if len(list) > 0 {
		p.printf("<h3>Grouped with this finding</h3>")
	}
	for _, r := range list {
		p.printf(`<details><summary>%s <span class="quiet">in %s</span></summary>`, r.Title, human.Plural(r.Runs, "run"))
		p.command("Replay", r.Replay)
		p.printf("</details>\n")
	}
}
