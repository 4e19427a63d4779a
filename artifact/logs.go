package artifact

import (
	"fmt"
	"regexp"

	"github.com/hmdsefi/faultline/kernel"
)

const logsFormat = "faultline/logs"

// LogLine is a line that a program wrote to its standard output or error.
type LogLine struct {
	Time   kernel.Time `json:"time"`             // virtual time at which the line began
	Event  uint64      `json:"event"`            // event in which the line began
	Node   string      `json:"node"`             // name of the node
	Boot   int         `json:"boot"`             // incarnation of the node, from 1
	Stderr bool        `json:"stderr,omitempty"` // the stream was standard error, not standard output
	Text   string      `json:"text"`             // without the line break
	Cut    int         `json:"cut,omitempty"`    // bytes that are missing at the end of Text
	Gap    int         `json:"gap,omitempty"`    // earlier lines of the node that are missing
}

// colorCode matches the escape sequences with which programs color their output.
var colorCode = regexp.MustCompile(`\x1b\[[0-9;:]*m`)

// WithoutColors removes the escape sequences that set the color or the style of text.
func WithoutColors(text string) string { return colorCode.ReplaceAllString(text, "") }

// Shown returns the text of the line without colors, with a note on what is missing. It is safe to show on
// a terminal.
func (l *LogLine) Shown() string {
	text := Visible(WithoutColors(l.Text))
	if l.Cut > 0 {
		text += fmt.Sprintf("… (%d more bytes)", l.Cut)
	}
	return text
}

// EncodeLogs returns the content of [LogsFile].
func EncodeLogs(lines []LogLine) []byte { return encodeRows(logsFormat, lines) }

// readLogs fills in a.Logs.
func (a *Artifact) readLogs() error {
	name := a.names.logs
	if !a.lists(name) {
		return nil
	}
	data, err := a.File(name)
	if err != nil {
		return err
	}
	a.Logs, err = parseRows[LogLine](data, logsFormat, a.path(name))
	return err
}
