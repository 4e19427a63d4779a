package draw

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
)

// lifeline is a node, or one of its goroutines.
type lifeline struct{ node, goroutine string }

// lifelinesOf returns the lifelines of steps. Nodes that send requests come before the nodes that get them,
// and the goroutines of a node are next to each other.
func lifelinesOf(steps []artifact.Step) (lines []lifeline) {
	type link struct{ from, to string }
	depth, asked := map[string]int{}, map[link]bool{}
	add := func(l lifeline) {
		if l.node != "" && !slices.Contains(lines, l) {
			lines = append(lines, l)
		}
	}
	for _, s := range steps {
		if s.To != "" {
			add(lifeline{s.Node, s.Goroutine})
			add(lifeline{s.To, s.ToGoroutine})
		}
		if s.Kind == artifact.StepRequest && !asked[link{s.Node, s.To}] && !asked[link{s.To, s.Node}] {
			asked[link{s.Node, s.To}], depth[s.Node] = true, max(depth[s.Node], 1)
			depth[s.To] = max(depth[s.To], depth[s.Node]+1)
		}
	}
	for _, ofGoroutine := range []bool{true, false} {
		for _, s := range steps {
			known := slices.ContainsFunc(lines, func(l lifeline) bool { return l.node == s.Node })
			if s.Kind != artifact.StepVerdict && (s.Goroutine != "" || !ofGoroutine && !known) {
				add(lifeline{s.Node, s.Goroutine})
			}
		}
	}
	first := slices.Clone(lines)
	place := func(l lifeline) int {
		return slices.IndexFunc(first, func(other lifeline) bool { return other.node == l.node })
	}
	slices.SortStableFunc(lines, func(a, b lifeline) int {
		return cmp.Or(cmp.Or(depth[a.node], len(steps))-cmp.Or(depth[b.node], len(steps)), place(a)-place(b))
	})
	return lines
}

// placeOf returns the index of a lifeline, or of the first lifeline of its node, or -1.
func placeOf(lines []lifeline, node, goroutine string) int {
	if i := slices.Index(lines, lifeline{node, goroutine}); i >= 0 {
		return i
	}
	return slices.IndexFunc(lines, func(l lifeline) bool { return l.node == node })
}

// Sizes in a sequence diagram. All its text is in a monospace font, so that its width is known.
const (
	charWide    = 7.3
	lineHigh    = 16.0
	margin      = 16.0
	labelInset  = 12.0 // between a lifeline and a label
	downHigh    = 24.0 // the least gap in the lifeline of a node that crashes
	headHigh    = 28.0
	minGap      = 130.0 // between lifelines
	idealWide   = 1200.0
	minDiagram  = 720.0
	maxLabel    = 64 // columns
	maxLifeName = 32
	flowColors  = 4
)

// sequence draws a sequence diagram from top to bottom. Each step has rows of its own, so labels cannot overlap.
type sequence struct {
	SVG         // the steps
	back   SVG  // what lies behind them: lifelines and bands
	names  SVG  // of the lifelines
	passed bool // the verdict is good

	inPage   bool    // each step is a button
	isNarrow bool    // see sequence.squeeze
	gap      float64 // between the lifelines of a narrow diagram

	lines  []lifeline
	x      []float64 // of each lifeline
	since  []float64 // where its current piece began; 0 while its node is down
	paused []float64 // where its goroutine stopped; 0 while it runs
	left   float64   // where labels can begin
	y      float64
}

// Sequence draws steps as a picture that stands alone.
func Sequence(steps []artifact.Step, passed bool) *SVG {
	return drawSequence(steps, sequence{passed: passed}).picture()
}

// drawSequence draws steps with the settings of an empty diagram.
func drawSequence(steps []artifact.Step, empty sequence) *sequence {
	steps = withPartyLifelines(steps)
	d := &empty
	d.lines, d.y = lifelinesOf(steps), margin
	clock, implied := clockOf(steps), impliedIn(steps)
	for _, s := range steps {
		d.left = max(d.left, 2*margin+charWide*float64(len(clock(s))))
	}
	if d.isNarrow {
		d.squeeze()
	} else {
		d.spread(steps)
	}
	d.heads()
	for i, s := range steps {
		if implied(s) {
			d.stop(s.Node, d.y+4)
			d.y += downHigh
			continue
		}
		top, class, button := d.y, Safe(string(s.Kind)), ""
		if d.inPage {
			button = fmt.Sprintf(` data-step="%d" data-event="%d" data-record="%d" tabindex="0" role="button"`, i, s.Event, s.Record)
		}
		if s.IsWrong {
			class += " wrong"
		}
		d.Printf(`<g class="step %s flow%d"%s>`, class, (max(s.Flow, 0)+flowColors-1)%flowColors+min(s.Flow, 1), button)
		d.Text(d.left-margin, d.step(s)+4, "time", "end", clock(s))
		if d.inPage {
			d.Rect(1, top, float64(d.Width)-2, d.y-top, "row", "")
		}
		d.Printf(`</g>`)
	}
	return d
}

func (d *sequence) picture() *SVG {
	out := &SVG{Width: d.Width, Height: int(d.y + margin)}
	out.Printf(`<g class="sequence">`+"\n%s%s%s</g>", d.back.String(), d.names.String(), d.String())
	return out
}

func textWide(text string) float64 { return charWide * float64(columns(text)) }

// spread places the lifelines as far apart as the labels of their arrows need, or less if that gets too wide.
func (d *sequence) spread(steps []artifact.Step) {
	for label := maxLabel; ; label -= 4 {
		d.x = make([]float64, len(d.lines))
		right := minDiagram
		for i, l := range d.lines {
			d.x[i] = d.left + headWide(l)/2
			if i > 0 {
				d.x[i] = d.x[i-1] + max(minGap, (headWide(l)+headWide(d.lines[i-1]))/2+labelInset)
			}
			right = max(right, d.x[i]+headWide(l)/2)
			for _, s := range steps {
				from, to := placeOf(d.lines, s.Node, s.Goroutine), placeOf(d.lines, s.To, s.ToGoroutine)
				need := min(max(textWide(marked(s, labelOf(s))), textWide(s.Note), textWide(codeOf(s))), charWide*float64(label)) + 2*labelInset + 1
				if other := min(from, to); other >= 0 && other < i && max(from, to) == i {
					d.x[i] = max(d.x[i], d.x[other]+need)
				}
			}
		}
		for _, s := range steps {
			if i := placeOf(d.lines, s.Node, s.Goroutine); i >= 0 && s.Kind != artifact.StepVerdict {
				need := min(max(textWide(marked(s, labelOf(s))), textWide(s.Note), textWide(codeOf(s))), charWide*float64(max(label-16, maxLabel/2)))
				if s.To != "" && s.To != s.Node {
					need, i = 0, max(i, placeOf(d.lines, s.To, s.ToGoroutine))
				}
				right = max(right, d.x[i]+max(need+2*labelInset+1, headWide(d.lines[i])/2))
			}
		}
		if d.Width = int(right + margin); right <= idealWide || label <= maxLabel/2 {
			return
		}
	}
}

// title returns the lines that name a lifeline: its node, its goroutine, and where that was started.
func (l lifeline) title() []string {
	lines := []string{l.node}
	if number, started, ok := strings.Cut(strings.TrimSuffix(l.goroutine, ")"), "("); ok {
		lines = append(lines, strings.TrimSpace("goroutine "+number), started)
	} else if l.goroutine != "" { // see withPartyLifelines
		lines = append(lines, l.goroutine)
	}
	for i := range lines {
		lines[i] = human.Shorten(artifact.Visible(lines[i]), maxLifeName)
	}
	return lines
}

func headWide(l lifeline) float64 {
	wide := 40.0
	for _, line := range l.title() {
		wide = max(wide, textWide(line))
	}
	return wide + 2*labelInset
}

// heads draws the names of the lifelines.
func (d *sequence) heads() {
	bottom := d.y
	for i, l := range d.lines {
		title, wide := l.title(), headWide(l)
		classes := []string{"name", "name", "aside"}
		if d.isNarrow {
			title, wide = d.squeezed(title), min(wide, d.gap-2)
			classes = slices.Repeat(classes[:1], len(title))
		}
		high := headHigh + lineHigh*float64(len(title)-1)
		d.names.Printf(`<rect x="%s" y="%s" width="%s" height="%s" rx="6" class="head"/>`, Coord(d.x[i]-wide/2), Coord(d.y), Coord(wide), Coord(high))
		for k, line := range title {
			d.names.Text(d.x[i], d.y+headHigh/2+4+lineHigh*float64(k), classes[k], "middle", line)
		}
		d.since, d.paused, bottom = append(d.since, d.y+high), append(d.paused, 0), max(bottom, d.y+high+10)
	}
	d.y, d.names.Height = bottom, int(bottom)-8
}

// step draws a step below the others, and returns the height at which it happens.
func (d *sequence) step(s artifact.Step) float64 {
	from, to := placeOf(d.lines, s.Node, s.Goroutine), placeOf(d.lines, s.To, s.ToGoroutine)
	switch {
	case s.Kind == artifact.StepVerdict:
		for i := range d.lines {
			d.end(i, d.y+8)
		}
		return d.band(s)
	case from < 0 || s.Kind == artifact.StepFault:
		return d.band(s)
	case to >= 0 && to != from:
		return d.arrow(s, from, to)
	}
	return d.local(s, from)
}

// write draws a text that begins at x, in as many lines as it takes to stay left of right. A backing hides
// the lifelines behind it.
func (d *sequence) write(x, right float64, class, text string, backed bool) {
	if d.isNarrow && backed {
		x, right = d.startOf(text, x), float64(d.Width)-margin
	}
	for paragraph := range strings.SplitSeq(text, "\n") {
		if paragraph == "" {
			continue
		}
		for _, line := range wrapWords(artifact.Visible(paragraph), int((right-x)/charWide), maxWrapped) {
			if backed {
				d.Rect(x-3, d.y, textWide(line)+6, lineHigh, "backing", "")
			}
			d.Text(x, d.y+12, class, "start", line)
			d.y += lineHigh
		}
	}
}

// band draws a step across all lifelines.
func (d *sequence) band(s artifact.Step) float64 {
	d.y += 8
	top, right, class := d.y, float64(d.Width)-margin, "band"
	if s.Kind == artifact.StepVerdict && d.passed {
		class = "band good"
	}
	d.y += 6
	var words sequence
	words.y = d.y
	words.write(d.left+labelInset, right-labelInset, "label", marked(s, s.Text), false)
	words.write(d.left+labelInset, right-labelInset, "note", s.Note, false)
	d.y = words.y + 6
	d.Printf(`<rect x="%s" y="%s" width="%s" height="%s" rx="5" class="%s"/>`, Coord(d.left), Coord(top), Coord(right-d.left), Coord(d.y-top), class)
	d.WriteString(words.String())
	d.y += 8
	return top + 6 + lineHigh/2
}

// arrow draws a message, or a preemption. A lost message ends in a cross before it reaches its lifeline.
func (d *sequence) arrow(s artifact.Step, from, to int) float64 {
	x1, x2 := d.x[from], d.x[to]
	left, right := min(x1, x2)+labelInset, max(x1, x2)-labelInset
	start := func(text string) float64 { // next to the sender
		if x1 > x2 {
			return max(left, right-textWide(artifact.Visible(text))-1)
		}
		return left
	}
	d.y += 4
	if s.IsWrong {
		const text = "the wrong response:"
		d.write(start(text), right, "note bad", text, true)
	}
	d.write(start(marked(s, s.Text)), right, "label", marked(s, s.Text), true)
	d.write(start(codeOf(s)), right, "code", codeOf(s), true)
	if d.y += 4; s.Lost {
		d.y += 3 // for its cross
	}
	y, back := d.y, 8*float64(cmp.Compare(x1, x2))
	d.proceed(from, y)
	if s.Lost {
		x2 += (x1 - x2) * 0.3
		d.Line(x1, y, x2, y, "arrow broken")
		d.cross(x2, y)
	} else {
		d.Line(x1, y, x2+back, y, "arrow")
		d.Printf(`<path d="M%s %sl%s -4v8z" class="tip"/>`, Coord(x2), Coord(y), Coord(back))
	}
	d.y += 6
	class := "note"
	if s.Lost {
		class = "note bad"
	}
	if s.Note != "" {
		d.y -= 2
		d.write(start(s.Note), right, class, s.Note, true)
		d.y += 6
	}
	return y
}

func (d *sequence) cross(x, y float64) {
	d.Printf(`<path d="M%s %sl10 10m0 -10l-10 10" class="cross"/>`, Coord(x-5), Coord(y-5))
}

// codeOf returns the source line of a switch between goroutines, with its function.
func codeOf(s artifact.Step) string {
	if s.Goroutine == "" || s.Source == nil || s.Source.Code == "" || !strings.Contains(s.Text, s.Source.Place) {
		return ""
	}
	return s.Source.Function + ": " + strings.TrimSpace(s.Source.Code)
}

// local draws a step beside its lifeline.
func (d *sequence) local(s artifact.Step, i int) float64 {
	d.y += 4
	x, y, right := d.x[i], d.y+lineHigh/2, float64(d.Width)-margin
	d.proceed(i, y)
	switch s.Kind {
	case artifact.StepCrash:
		d.stop(s.Node, y)
	case artifact.StepBoot:
		for k, l := range d.lines {
			if l.node == s.Node && d.since[k] == 0 {
				d.since[k] = y
			}
		}
	case artifact.StepSwitch:
		d.paused[i] = y
	}
	if s.Kind != artifact.StepCrash {
		d.Printf(`<circle cx="%s" cy="%s" r="3.5" class="dot"/>`, Coord(x), Coord(y))
	}
	label, note := "label", "note"
	if s.Lost {
		label, note = "label undone", "note bad"
	}
	d.write(x+labelInset, right, label, marked(s, labelOf(s)), true)
	d.write(x+labelInset, right, "code", codeOf(s), true)
	d.write(x+labelInset, right, note, s.Note, true)
	if d.y += 2; s.Kind == artifact.StepCrash {
		d.y += downHigh / 2
	}
	return y
}

// proceed ends the bar that shows for how long a goroutine has not run.
func (d *sequence) proceed(i int, y float64) {
	if d.paused[i] > 0 {
		d.back.Rect(d.x[i]-3.5, d.paused[i], 7, y-d.paused[i], "pause", "")
		d.paused[i] = 0
	}
}

// end draws a lifeline up to a height, and interrupts it there.
func (d *sequence) end(i int, y float64) {
	if d.since[i] > 0 {
		d.back.Line(d.x[i], d.since[i], d.x[i], y, "life")
	}
	d.proceed(i, y)
	d.since[i] = 0
}

// stop ends the lifelines of a node with a cross. A gap follows until its next boot.
func (d *sequence) stop(node string, y float64) {
	for i, l := range d.lines {
		if l.node == node {
			d.end(i, y)
			d.cross(d.x[i], y)
		}
	}
}

// SequenceColors are the variables of page.css that sequenceStyle uses, for a diagram that stands alone.
const SequenceColors = `
svg{--paper:#fcfbf9;--raised:#fff;--ink:#24272d;--quiet:#666b74;--faint:#b9b6ae;--wash:#f4f2ed;--failure:#c2410c;--failure-wash:#fdf0e8;
--fault-wash:#fcf3d9;--passed:#2c7a5b;--delivered:#3a6ea5;--clock:#1f7a72;--copied:#8a4fa8;--process:#4a5058;--disk:#9a6b12;background:var(--paper)}
@media (prefers-color-scheme:dark){svg{--paper:#16181c;--raised:#1e2126;--ink:#e6e4df;--quiet:#9a9ea6;--faint:#50545c;--wash:#1b1d22;--failure:#f0875a;
--failure-wash:#2c1f19;--fault-wash:#2e2815;--passed:#6cc3a0;--delivered:#7fb0e0;--clock:#5cbcb2;--copied:#c497dd;--process:#aab0b8;--disk:#d2a24c}}`

// SequenceStyle is the style of a sequence diagram, in the page and alone.
const SequenceStyle = `
.sequence text{font:12px ui-monospace,Menlo,Consolas,"DejaVu Sans Mono","Liberation Mono",monospace;fill:var(--ink);white-space:pre}
.sequence .step{--flow:var(--process);fill:none;stroke:none}
.sequence .flow1{--flow:var(--delivered)}.sequence .flow2{--flow:var(--copied)}.sequence .flow3{--flow:var(--clock)}
.sequence .head{fill:var(--raised);stroke:var(--quiet)}.sequence .life{stroke:var(--faint);stroke-width:1.5}.sequence .backing{fill:var(--paper)}
.sequence .name,.sequence .fault .label,.sequence .verdict .label,.sequence .switch .label,.sequence .crash .label{font-weight:700}
.sequence .time,.sequence .aside,.sequence .note,.sequence .log .label,.sequence .summary .label{fill:var(--quiet)}
.sequence .arrow{stroke:var(--flow);stroke-width:1.5}.sequence .response .arrow{stroke-dasharray:5 4}.sequence .tip,.sequence .dot,.sequence .code{fill:var(--flow)}
.sequence .broken,.sequence .cross{stroke:var(--failure)}.sequence .cross{stroke-width:2;stroke-linecap:round}
.sequence .bad,.sequence .crash .label,.sequence .undone{fill:var(--failure)}.sequence .undone{text-decoration:line-through}
.sequence .band{fill:var(--wash)}.sequence .fault .band,.sequence .pause{fill:var(--fault-wash);stroke:var(--disk)}.sequence .step.switch{--flow:var(--disk)}
.sequence .verdict .band{fill:var(--failure-wash);stroke:var(--failure)}.sequence .verdict .good{fill:var(--wash);stroke:var(--passed)}
.sequence .step.wrong{--flow:var(--failure)}.sequence .wrong .arrow{stroke-width:3}.sequence .wrong .label{fill:var(--failure);font-weight:700}
.sequence .missing .band{fill:none;stroke:var(--faint);stroke-dasharray:5 4}
.sequence .fault .note,.sequence .verdict .note{fill:var(--ink)}
`
