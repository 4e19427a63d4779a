package browsertest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/timeline"
)

// misplaced is a JavaScript expression for the labels of the diagram that overlap, or that leave it.
const misplaced = `(() => {
	const diagram = [...document.querySelectorAll('.sequence')].find((e) => e.ownerSVGElement.getBoundingClientRect().width), frame = diagram.ownerSVGElement.getBoundingClientRect();
	const labels = [...diagram.querySelectorAll('text')].filter((e) => e.textContent).map((e) => [e.textContent, e.getBoundingClientRect()]);
	const meet = (a, b) => a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom - 1 && b.top < a.bottom - 1;
	return labels.filter(([, a], i) => a.left < frame.left || a.right > frame.right || a.bottom > frame.bottom ||
		labels.slice(i + 1).some(([, b]) => meet(a, b))).map(([text]) => text).join('; ');
})()`

// A step leads to its source line, its logs and its place in the timeline, by mouse and by keyboard.
func TestDiagramLeadsToTheTimeline(t *testing.T) {
	slow(t)
	a, err := artifact.Read(filepath.Join("..", "testdata", "artifacts", "accounts"))
	if err != nil {
		t.Fatal(err)
	}
	a.Report.Steps = timeline.StorySteps(a, timeline.StoryOptions{})
	for _, s := range a.Report.Steps {
		if s.Kind == artifact.StepSwitch {
			s.Source.File, s.Source.Function, s.Source.Code = "/src/store.go", "(*Store).Add", "\ta.mu.Lock()"
			a.Logs = []artifact.LogLine{{Event: s.Event, Node: s.Node, Text: "adding 1"}}
		}
	}
	const details = "document.querySelector('.details section:not([hidden])')"
	for _, dark := range []bool{false, true} {
		b := open(t, pageOf(t, a), options{dark: dark})
		b.expect("document.getElementById('sequence').getBoundingClientRect().top < innerHeight / 3", "true")
		b.expect("[...document.querySelector('.sequence').querySelectorAll('.name')].map((e) => e.textContent).join().endsWith('n1,goroutine,n1')", "true")
		b.expect("getComputedStyle(document.querySelector('.sequence .name')).fill === getComputedStyle(document.body).color", "true")
		b.clickShown(".sequence .switch .row")
		b.expect(details+".querySelector('mark').textContent", " 170    a.mu.Lock()")
		b.expect(details+".querySelector('.logs span').textContent", "adding 1")
		b.picture(fmt.Sprintf("diagram-dark-%v", dark))
		b.click("#step-logs")
		b.expect(selected, "stalls for 8.192ms at store.go:170 (goroutine started at server.go:42)")
		b.expect("document.getElementById('panel-logs').hidden", "false")

		b.eval("document.querySelector('.sequence .step').focus()", new(any))
		b.run(chromedp.KeyEvent(kb.ArrowDown), chromedp.KeyEvent(kb.Enter))
		b.expect(details+".id", "step-1")
		b.expect("faultline.trace.event[faultline.selected]", fmt.Sprint(a.Report.Steps[1].Event))
		b.expect("document.activeElement.id", "canvas")
		b.clean()
	}
}

// Names, paths, messages and source lines stay text, in the page and in the SVG file.
func TestDiagramOfHostileTexts(t *testing.T) {
	for i, s := range []string{`</text><script>alert(1)</script>`, `"><img src=x onerror=alert(1)>`, "]]>&lt;\x00\u202e\n", strings.Repeat("W", 5000)} {
		a := incident(s)
		a.Logs = []artifact.LogLine{{Event: 1, Node: s, Text: s}}
		source := &artifact.Source{Place: s, File: s, Function: s, Before: []string{s}, Code: s}
		a.Report.Steps = timeline.StorySteps(a, timeline.StoryOptions{})
		for _, kind := range []artifact.StepKind{artifact.StepRequest, artifact.StepSwitch, artifact.StepFault, artifact.StepKind(s)} {
			step := artifact.Step{Kind: kind, Event: 1, Node: s, Goroutine: s, Text: s, Note: s, Source: source}
			if kind == artifact.StepRequest {
				step.To = "b" + s
			}
			a.Report.Steps = append([]artifact.Step{step}, a.Report.Steps...)
		}
		page := open(t, pageOf(t, a), options{})
		page.clickShown(".sequence .switch .row")
		page.picture(fmt.Sprintf("diagram-hostile-%d", i))
		picture, err := timeline.SpaceTime(a, 0)
		if err != nil {
			t.Fatal(err)
		}
		file := filepath.Join(t.TempDir(), artifact.SpaceFile)
		page.must(os.WriteFile(file, picture, 0o600))
		alone := openFile(t, file, options{ready: "document.readyState === 'complete'"})
		for b, scripts := range map[*tab]string{page: "2", alone: "0"} {
			b.expect("document.querySelectorAll('img, image, parsererror, script').length", scripts)
			b.expect(fmt.Sprintf("document.querySelector('.sequence').textContent.includes(%q)", s[:7]), "true")
			b.expect(misplaced, "")
			b.clean()
		}
	}
}
