package index

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
)

// tried writes what the search has covered.
func (p *page) tried(all *artifact.Findings) {
	p.printf(`<article id="tried"><h2>What was tried</h2><table class="counts">`)
	for _, t := range all.Tried {
		p.printf(`<tr><td>%d of %d<th scope="row">%s<td><progress value="%[1]d" max="%[2]d"></progress>`+"\n",
			t.Begun, t.All, t.Kind)
	}
	p.printf("</table>\n")
	if all.RunsLeft > 0 {
		p.printf("<p>A case counts here from its first run on. The search needs at least %s.</p>",
			human.Plural(all.RunsLeft, "more run"))
	}
	if all.AcceptedRuns > 0 {
		p.printf("<p>%s had accepted failures.</p>", human.Plural(all.AcceptedRuns, "run"))
	}
	p.callSites(all.CallSites)
	p.remarks("Notes", "notes", all.Notes)
	p.printf("</article>\n")
}

func (p *page) callSites(sites []artifact.CallSite) {
	if len(sites) == 0 {
		return
	}
	p.printf(`<details><summary>The faults at each call site</summary><table class="sites">`)
	p.printf("<tr><th>node<th>call<th>failed<th>no new failure<th>did not fire<th>not tried\n")
	for _, s := range sites {
		p.printf(`<tr><td>%s<td><code>%s</code>`, s.Node, s.Call)
		for i, faults := range columnsOf(s) {
			p.printf(`<td class="%s">%s`, []string{"failed", "", "", ""}[i], strings.Join(faults, ", "))
		}
	}
	p.printf("</table></details>\n")
}

// columnsOf puts each fault of a call site into one column: that of its worst result. A fault has several runs there, so
// its name says if some of them are left.
func columnsOf(s artifact.CallSite) (columns [4][]string) {
	isListed := map[string]bool{}
	for i, faults := range [][]string{s.Failed, s.Passed, s.Missed, s.Left} {
		for _, name := range faults {
			switch {
			case isListed[name]:
			case i < len(columns)-1 && slices.Contains(s.Left, name):
				columns[i] = append(columns[i], name+" (runs left)")
			default:
				columns[i] = append(columns[i], name)
			}
			isListed[name] = true
		}
	}
	return columns
}

func (p *page) remarks(heading, class string, list []artifact.Remark) {
	if len(list) == 0 {
		return
	}
	p.printf(`<h3>%s</h3><ul class="%s">`, heading, class)
	for _, r := range list {
		p.printf("<li>%s", r.Text)
		if len(r.Similar) > 0 {
			p.printf(`<details><summary class="quiet">%d more like it</summary>`, len(r.Similar))
			p.text("details", strings.Join(r.Similar, "\n"))
			p.printf("</details>")
		}
		p.command("Replay it", r.Replay)
	}
	p.printf("</ul>\n")
}
