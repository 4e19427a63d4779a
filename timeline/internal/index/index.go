// Package index writes index.html, the page with all findings of a test.
package index

import (
	"bytes"
	_ "embed" // for the style and the script
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/timeline/internal/draw"
)

var (
	//go:embed index.css
	style string
	//go:embed index.js
	script string
)

// page collects HTML. Package html/template is not used, because every test binary would have to
// link it, and its use of reflection keeps the linker from dropping unused methods.
type page struct{ bytes.Buffer }

// markup is HTML that [page.printf] does not escape.
type markup string

// printf writes HTML. It escapes each argument that is not a number or markup.
func (p *page) printf(format string, args ...any) {
	escaped := slices.Clone(args)
	for i, arg := range args {
		switch arg.(type) {
		case markup, int:
		default:
			escaped[i] = draw.Paragraphs(strings.ReplaceAll(fmt.Sprint(arg), "\t", "    "))
		}
	}
	fmt.Fprintf(&p.Buffer, format, escaped...)
}

// Page returns the page. It loads nothing, and only its buttons for copying and the details of steps need a script.
func Page(all *artifact.Findings) []byte {
	// A browser hashes a script with LF, even if git has checked it out with CRLF.
	css, js := strings.ReplaceAll(style, "\r", "")+draw.PageStyle, strings.ReplaceAll(script, "\r", "")
	p := &page{}
	p.printf(`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="%s">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>%s: %s</title>
<style>%s</style>
<main id="top">
`, markup(draw.Policy(js, css)), all.Test, all.Summary, markup(css))
	p.overview(all)
	for i := range all.Findings {
		p.finding(&all.Findings[i])
	}
	p.tried(all)
	p.printf(`<footer>faultline %s · <a href="%s">%[2]s</a> has these findings for programs.</footer>`,
		all.Faultline, artifact.FindingsFile)
	p.printf("\n</main>\n<script type=\"module\">%s</script>\n</html>\n", markup(js))
	return p.Bytes()
}

// overview writes what the last screen of the test says.
func (p *page) overview(all *artifact.Findings) {
	verdict := "failed"
	if len(all.Findings) == 0 {
		verdict = "passed"
	}
	p.printf(`<header><p class="quiet mono">%s</p><h1>%s <span class="%s">%s</span></h1></header>`,
		all.Package, all.Test, verdict, all.Summary)
	p.printf(`<nav aria-label="Findings">`)
	for _, f := range all.Findings {
		p.printf(`<a href="#finding-%d"><span class="quiet">%[1]d</span><b class="harm">%s</b>`, f.Number, f.Harm)
		p.printf("<code>%s</code><span>%s</span></a>\n", f.Place(), f.Title)
	}
	p.printf(`</nav><p class="quiet"><a href="#tried">What was tried</a>`)
	if all.Progress != "" {
		p.printf(": %s", all.Progress)
	}
	p.printf("</p>\n")
	p.command("After a fix", all.Recheck)
	p.remarks("Warnings", "warnings", all.Warnings)
}

// command writes a shell command that can be copied, unless it is empty.
func (p *page) command(label, text string) {
	if text != "" {
		p.printf(`<div class="command"><span class="quiet">%s</span><pre>%s</pre></div>`+"\n", label, text)
	}
}

// text writes preformatted text, unless it is empty.
func (p *page) text(class, text string) {
	if text != "" {
		p.printf("<pre class=\"%s\">\n%s</pre>\n", class, text) // HTML drops the first line break
	}
}
