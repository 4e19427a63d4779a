package testproc

import (
	"strings"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testoutput"
)

// maxOutput is how many bytes of a process's output are kept at least.
const maxOutput = 16 << 10

// maxReport is how many bytes are kept of the start of a long crash report.
const maxReport = 2 << 10

// Output keeps the end of what a test process prints. If that is part of a crash report of the runtime,
// it also keeps the start of the report, which has the reason.
type Output struct {
	reader      testoutput.Reader
	follow      func(testoutput.Line)
	report      string // start of the last crash report that was cut off
	text        []byte
	notices     []protocol.Message
	beforeCrash string // the end of the output when a child of the process crashed
	finished    bool   // all tests have ended: package testing has printed its last line
}

// Follow passes each line to a function. The process must run with -test.v=test2json.
func (o *Output) Follow(f func(testoutput.Line)) { o.follow, o.reader.Marked = f, true }

// Write never fails.
func (o *Output) Write(p []byte) (int, error) {
	o.reader.Take = o.take
	return o.reader.Write(p)
}

// Notices returns the bodies of the notices of a kind.
func (o *Output) Notices(kind protocol.MessageKind) (bodies []string) {
	for _, m := range o.notices {
		if m.Kind == kind {
			bodies = append(bodies, m.Body)
		}
	}
	return bodies
}

// Notice returns the first of those.
func (o *Output) Notice(kind protocol.MessageKind) (body string, ok bool) {
	if bodies := o.Notices(kind); len(bodies) > 0 {
		return bodies[0], true
	}
	return "", false
}

func (o *Output) take(l testoutput.Line) {
	if o.follow != nil {
		o.follow(l)
	}
	switch l.Kind {
	case testoutput.Message:
		o.notices = append(o.notices, l.Message)
		if l.Message.Kind == protocol.ChildCrashed {
			o.beforeCrash = o.end()
		}
	case testoutput.Summary:
		o.finished = true
	}
	o.text = append(o.text, l.Text...)
	if len(o.text) > 2*maxOutput {
		cut := len(o.text) - maxOutput
		if i := lastFatalLine(string(o.text)); i >= 0 && i < cut {
			o.report = string(o.text[i:i+maxReport]) + "\n...\n"
		}
		o.text = append(o.text[:0], o.text[cut:]...)
	}
}

// String returns the end, as valid text.
func (o *Output) String() string {
	o.reader.Flush()
	return o.end()
}

// LastWords returns the end of the output up to a crash. A process whose child has crashed goes on to report that.
func (o *Output) LastWords() string {
	if _, crashed := o.Notice(protocol.ChildCrashed); crashed {
		return o.beforeCrash
	}
	return o.String()
}

func (o *Output) end() string {
	text := string(o.text)
	if o.report != "" && frame.MatchString(text) {
		text = o.report + text
	}
	return strings.ToValidUTF8(text, "")
}
