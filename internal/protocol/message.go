package protocol

import (
	"io"
	"os"
	"strings"
)

// Message is a line that a test binary prints for the process that has started it. It travels with the
// output, so it keeps its place among the lines around it.
type Message struct {
	Kind MessageKind
	Body string // one line
}

// MessageKind says what a message means, and what its body holds.
type MessageKind string

// A test that continues in a binary with the simulated runtime sends these messages. The body is the
// name of the test.
const (
	// Reached says that the test has come as far as it had in the parent.
	Reached MessageKind = "reached"
	// ReachedInLog marks the same moment in the log of the test.
	ReachedInLog MessageKind = "reached-in-log"
	// Over says that the test has ended.
	Over MessageKind = "over"
)

// IfStopped has the text that the parent prints if such a test does not come to its end. The body is a
// quoted string, which replaces the earlier text.
const IfStopped MessageKind = "if-stopped"

// A worker sends these messages.
const (
	// Ready says that the worker waits for requests. It has no body.
	Ready MessageKind = "ready"
	// Reply answers the oldest open request. The body is JSON.
	Reply MessageKind = "reply"
)

// A search of faultline test sends these messages. The bodies are JSON.
const (
	// Found tells of a [Failure].
	Found MessageKind = "found"
	// Searched ends the search with its [SearchResult].
	Searched MessageKind = "searched"
)

// Fenced says that a test on the real machine has dialed the port of a server of --with. The process ends then.
const Fenced MessageKind = "fenced"

// These messages are notices, which a test binary sends only to a parent that has asked for them.
const (
	// Building says that a binary with the simulated runtime is being built. It has no body.
	Building MessageKind = "building"
	// ProgramsSkipped says that a test is skipped because its programs cannot run here. The body is its name.
	ProgramsSkipped MessageKind = "programs-skipped"
	// ChildCrashed says that the process with the simulated runtime has left no result. The body says how it ended.
	ChildCrashed MessageKind = "child-crashed"
	// SearchEnded says that a systematic search is over. The body is a [SearchAccount] as JSON.
	SearchEnded MessageKind = "search-ended"
	// RunCutShort says that an accepted failure has ended a run of a workload before its checks. The body is the test's name.
	RunCutShort MessageKind = "run-cut-short"
	// RunChecked says that a run of a workload has reached its checks. The body is the test's name.
	RunChecked MessageKind = "run-checked"
	// DiskFull says that results or an artifact could not be written to the real disk. The body is the error.
	DiskFull MessageKind = "disk-full"
)

// MessagePrefix begins a message. It starts with the control character that package testing uses for the same purpose.
const MessagePrefix = "\x16=== FAULTLINE "

// String returns the message as it is printed, with its line end.
func (m Message) String() string {
	return MessagePrefix + string(m.Kind) + " " + strings.ReplaceAll(m.Body, "\n", " ") + "\n"
}

// Send prints a message. A write can fail only if the parent is gone, so there is no error.
func Send(w io.Writer, kind MessageKind, body string) {
	_, _ = io.WriteString(w, Message{kind, body}.String())
}

const noticesVariable = "SIMGO_MESSAGES"

// WantNotices is the entry of the environment with which a parent asks for notices.
const WantNotices = noticesVariable + "=1"

// Notify sends a notice if the parent has asked for notices.
func Notify(kind MessageKind, body string) {
	if os.Getenv(noticesVariable) != "" {
		Send(os.Stdout, kind, body)
	}
}
