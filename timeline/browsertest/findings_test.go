package browsertest

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/timeline"
)

const markupInText = `</pre><img src="x.png"><script>alert(1)</script>`

func shopFindings() *artifact.Findings {
	source := artifact.Source{Place: "order.go:71", Before: []string{"\tif ok {"}, Code: "\t\tn := stock()"}
	return &artifact.Findings{
		Test:    "TestShop",
		Summary: "1 finding in 435 runs",
		Tried:   []artifact.Tried{{Kind: "bursts", All: 8, Begun: 2}},
		Findings: []artifact.Finding{{
			Number:    1,
			Harm:      "lost update",
			Title:     markupInText + strings.Repeat("long", 80),
			Locations: []artifact.Location{{Role: "stale read", Line: 71, Source: source}},
			Story:     []string{"the story"},
			Steps: []artifact.Step{
				{Kind: artifact.StepRequest, Node: "client", To: "shop", Text: markupInText},
				{Kind: artifact.StepVerdict, Text: "the stock is wrong"},
			},
			Exchanges: []artifact.Exchange{{
				Name:    "POST /orders",
				Method:  "POST",
				Request: artifact.Payload{Body: markupInText},
				Curl:    "curl \"$BASE_URL/orders\" \\\n  --data-raw '" + markupInText + "'",
			}},
		}},
	}
}

func TestFindingsPage(t *testing.T) {
	all := shopFindings()
	for name, o := range map[string]options{"light": {}, "phone": {dark: true, width: 390, height: 800}} {
		o.ready = `!!document.querySelector("button")` // the policy has let the script run
		b := open(t, timeline.FindingsPage(all), o)
		want := func(expression, text string) {
			t.Helper()
			if got := b.text("String(" + expression + ")"); got != text {
				t.Errorf("%s: %s is %q, want %q", name, expression, got, text)
			}
		}
		const visibleViews = `[...document.querySelectorAll(".tabs > section")].map(s => s.checkVisibility())`
		b.run(chromedp.Click(chromedp.CSS("nav a")))
		want(`document.querySelector(":target h2").textContent`, all.Findings[0].Title)
		want(`document.querySelector("mark").dataset.line`, "71")
		want(visibleViews, "true,false,false")

		b.run(chromedp.Click(chromedp.CSS(".tabs > label:last-of-type")))
		b.run(chromedp.Click(chromedp.CSS(".exchange summary")))
		want(visibleViews, "false,false,true")
		want(`document.querySelector(".body").innerText`, markupInText)
		want(`document.documentElement.scrollWidth <= innerWidth`, "true")

		b.text(`navigator.clipboard.writeText = async text => { window.copied = text }, ""`)
		b.run(chromedp.Click(chromedp.CSS(".exchange button")))
		want("window.copied", all.Findings[0].Exchanges[0].Curl)
		b.picture("findings-" + name)
		b.clean()
	}
}
