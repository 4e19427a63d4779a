// Package logs splits what programs print into lines, and keeps the last lines for a report.
package logs

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
)

const (
	maxLine  = 4 << 10 // bytes of one line
	maxTotal = 8 << 20 // bytes of all lines
	overhead = 100     // bytes that a line counts for besides its text
)

// Display says whether and how output appears in the output of the test.
type Display uint8

// The ways to display output.
const (
	Plain   Display = iota // as the program wrote it
	Labeled                // each line with its virtual time and node
	Hidden                 // not at all
)

// Recorder receives the output of all programs of a run.
type Recorder struct {
	Keep    bool // keep the lines for Lines
	Display Display

	nodes []*nodeLog
	index map[*kernel.Node]*nodeLog
	count int // lines so far
	size  int // of the lines that are kept
}

// nodeLog is what one node has printed.
type nodeLog struct {
	lines []*line
	open  [2]*line // the line of each stream that has no line break yet
	size  int
}

type line struct {
	artifact.LogLine
	number int // orders the lines of all nodes
}

// Write takes what a node wrote to its standard output (stream 1) or error (stream 2). It returns what
// the test should print. It does not keep b.
func (r *Recorder) Write(n *kernel.Node, stream int, b []byte) (show []byte) {
	if r.Display == Plain {
		show = b
	}
	if !r.Keep && r.Display != Labeled {
		return show
	}
	log := r.logOf(n)
	for part := range bytes.Lines(b) {
		text, complete := bytes.CutSuffix(part, []byte("\n"))
		l := log.open[stream-1]
		if l == nil || l.Boot != n.Boot() {
			show = r.label(show, l) // its process has ended
			l = r.begin(log, n, stream)
		}
		kept := min(len(text), maxLine-len(l.Text))
		l.Text += string(text[:kept])
		l.Cut += len(text) - kept
		r.grow(log, kept)
		if !complete {
			continue
		}
		log.open[stream-1] = nil
		show = r.label(show, l)
	}
	return show
}

// Unfinished returns what the test should print at the end of the run: the lines without a line break.
func (r *Recorder) Unfinished() (show []byte) {
	for _, log := range r.nodes {
		show = r.label(r.label(show, log.open[0]), log.open[1])
	}
	return show
}

// label appends a line with its time and node, if lines are displayed that way. l may be nil.
func (r *Recorder) label(show []byte, l *line) []byte {
	if l == nil || r.Display != Labeled {
		return show
	}
	return fmt.Appendf(show, "%-13v %s  %s\n", l.Time, artifact.Visible(l.Node), l.Shown())
}

func (r *Recorder) logOf(n *kernel.Node) *nodeLog {
	if r.index == nil {
		r.index = map[*kernel.Node]*nodeLog{}
	}
	if r.index[n] == nil {
		r.index[n] = &nodeLog{}
		r.nodes = append(r.nodes, r.index[n])
	}
	return r.index[n]
}

// begin starts a new line of a stream.
func (r *Recorder) begin(log *nodeLog, n *kernel.Node, stream int) *line {
	r.count++
	l := &line{artifact.LogLine{Time: n.Sim().Now(), Event: n.Sim().Event(), Node: n.Name(), Boot: n.Boot(), Stderr: stream == 2}, r.count}
	log.lines, log.open[stream-1] = append(log.lines, l), l
	r.grow(log, overhead)
	return l
}

// grow counts more bytes of a node. If there are too many, the node that has most loses the older half of
// its lines, so that a noisy node does not push out the lines of a quiet node.
func (r *Recorder) grow(log *nodeLog, n int) {
	log.size += n
	if r.size += n; r.size <= maxTotal {
		return
	}
	noisy := slices.MaxFunc(r.nodes, func(a, b *nodeLog) int { return cmp.Compare(a.size, b.size) })
	half := len(noisy.lines) / 2
	for _, l := range noisy.lines[:half] {
		noisy.size -= overhead + len(l.Text)
		r.size -= overhead + len(l.Text)
		noisy.lines[half].Gap += l.Gap + 1
	}
	noisy.lines = slices.Delete(noisy.lines, 0, half)
}

// Lines returns the lines that were kept, in the order in which they began.
func (r *Recorder) Lines() []artifact.LogLine {
	if !r.Keep {
		return nil
	}
	var all []*line
	for _, log := range r.nodes {
		all = append(all, log.lines...)
	}
	slices.SortFunc(all, func(a, b *line) int { return cmp.Compare(a.number, b.number) })
	var lines []artifact.LogLine
	for _, l := range all {
		lines = append(lines, l.LogLine)
	}
	return lines
}
