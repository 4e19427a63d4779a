// Package testoutput reads what a test binary prints: the reports of package testing, the messages of
// package protocol, and everything else.
//
// A reader can run while a simulation holds the process, so it uses no lock, no pool and no package variable.
package testoutput

import (
	"bytes"
	"strings"

	"github.com/hmdsefi/faultline/internal/protocol"
)

// Kind says what a line is.
type Kind uint8

// The kinds of lines.
const (
	Text    Kind = iota // something that a test has logged or printed
	Start               // a test starts
	Switch              // a test pauses or continues, or the next lines are from this test
	Attr                // a call of T.Attr
	Result              // a test has ended
	Summary             // what a test binary prints last, such as PASS
	Message             // a message of package protocol
)

// The results of tests.
const (
	Pass = "PASS"
	Fail = "FAIL"
	Skip = "SKIP"
)

// Indent is what package testing puts before each line of a log, and before each level of subtests.
const Indent = "    "

// Line is a line of output. Text that was printed without a line end is a line too.
type Line struct {
	Kind Kind
	Text string // as a person should see it, with its line end; empty for a message

	Test       string           // for Start, Switch, Attr and Result
	Result     string           // Pass, Fail or Skip
	Depth      int              // how many times a result is indented
	Key, Value string           // of an attribute
	Message    protocol.Message // for Message
}

// Reader splits output into lines. It is an [io.Writer] that never fails.
type Reader struct {
	// Marked says that the binary runs with -test.v=test2json. Package testing then marks its own lines,
	// so a test cannot imitate them.
	Marked bool
	// Take receives each line.
	Take func(Line)

	partial []byte
}

// Write takes output.
func (r *Reader) Write(p []byte) (int, error) {
	for part := range bytes.Lines(p) {
		r.partial = append(r.partial, part...)
		if bytes.HasSuffix(part, []byte("\n")) {
			r.Flush()
		}
	}
	return len(p), nil
}

// Flush passes on a last line that has no line end.
func (r *Reader) Flush() {
	line := string(r.partial)
	r.partial = r.partial[:0]
	if before, message, found := strings.Cut(line, protocol.MessagePrefix); found {
		r.takeMessage(before, message)
		return
	}
	if !r.Marked {
		r.take(parse(line))
		return
	}
	before, report, found := cutAtMarker(line)
	r.take(Line{Text: before})
	if found {
		r.take(parse(report))
	}
}

func (r *Reader) take(l Line) {
	if l.Text != "" {
		r.Take(l)
	}
}

// takeMessage takes a message, and the text that was printed before it without a line end.
func (r *Reader) takeMessage(before, message string) {
	before = strings.TrimSuffix(before, string(escape)) // of a message in a log
	if r.Marked {
		before, _, _ = cutAtMarker(before)
	}
	if strings.TrimSpace(before) != "" {
		r.take(Line{Text: before})
	}
	kind, body, _ := strings.Cut(strings.TrimRight(message, "\r\n"), " ")
	r.Take(Line{Kind: Message, Message: protocol.Message{Kind: protocol.MessageKind(kind), Body: body}})
}

// The control characters of -test.v=test2json.
const (
	marker     = '\x16' // begins a report of package testing
	errorBegin = '\x0f'
	errorEnd   = '\x0e'
	escape     = '\x1b' // precedes a control character that the test has logged itself
)

func isControl(c byte) bool { return c == marker || c == errorBegin || c == errorEnd || c == escape }

// cutAtMarker splits a line at the marker. It returns the text before the marker as the test has logged it.
func cutAtMarker(line string) (text, report string, found bool) {
	var b strings.Builder
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case c == escape && i+1 < len(line) && isControl(line[i+1]):
			i++
			b.WriteByte(line[i])
		case c == marker:
			return b.String(), line[i+1:], true
		case c != errorBegin && c != errorEnd:
			b.WriteByte(c)
		}
	}
	return b.String(), "", false
}

// parse reads a line that may be a report of package testing.
func parse(line string) Line {
	l := Line{Text: line}
	text := strings.TrimRight(line, "\r\n")
	if isSummary(text) {
		l.Kind = Summary
		return l
	}
	if report, ok := strings.CutPrefix(text, "=== "); ok {
		l.parseProgress(report)
		return l
	}
	unindented := strings.TrimLeft(text, " ")
	if report, ok := strings.CutPrefix(unindented, "--- "); ok {
		l.parseResult(report, (len(text)-len(unindented))/len(Indent))
	}
	return l
}

// NoTests is the summary of a binary that has found no test to run.
const NoTests = "testing: warning: no tests to run"

func isSummary(text string) bool {
	return text == Pass || text == Fail || text == NoTests || strings.HasPrefix(text, "coverage: ")
}

// parseProgress reads a report such as "RUN   TestA" or "ATTR  TestA owner storage".
func (l *Line) parseProgress(report string) {
	verb, rest, _ := strings.Cut(report, " ")
	test, rest, _ := strings.Cut(strings.TrimLeft(rest, " "), " ")
	switch {
	case verb == "ATTR":
		l.Kind, l.Test = Attr, test
		l.Key, l.Value, _ = strings.Cut(rest, " ")
	case rest != "":
	case verb == "RUN":
		l.Kind, l.Test = Start, test
	case verb == "PAUSE", verb == "CONT", verb == "NAME":
		l.Kind, l.Test = Switch, test
	}
}

// parseResult reads a report such as "FAIL: TestA (0.01s)".
func (l *Line) parseResult(report string, depth int) {
	result, rest, _ := strings.Cut(report, ": ")
	test, took, _ := strings.Cut(rest, " ")
	isResult := result == Pass || result == Fail || result == Skip
	if isResult && strings.HasPrefix(took, "(") && strings.HasSuffix(took, "s)") {
		l.Kind, l.Test, l.Result, l.Depth = Result, test, result, depth
	}
}

// HasTimedOut reports whether some output has the panic with which package testing ends a binary at its deadline.
func HasTimedOut(output string) bool {
	return strings.Contains("\n"+output, "\npanic: test timed out after ")
}
