package testproc

import "strings"

// maxOutput is how many bytes of a process's output are kept at least.
const maxOutput = 16 << 10

// maxReport is how many bytes are kept of the start of a long crash report.
const maxReport = 2 << 10

// Output keeps the end of what is written to it. If that is part of a crash report of the runtime,
// it also keeps the start of the report, which has the reason.
type Output struct {
	report string // start of the last crash report that was cut off
	text   []byte
}

// Write never fails.
func (o *Output) Write(p []byte) (int, error) {
	o.text = append(o.text, p...)
	if len(o.text) > 2*maxOutput {
		cut := len(o.text) - maxOutput
		if i := lastFatalLine(string(o.text)); i >= 0 && i < cut {
			o.report = string(o.text[i:i+maxReport]) + "\n...\n"
		}
		o.text = append(o.text[:0], o.text[cut:]...)
	}
	return len(p), nil
}

// String returns the end, as valid text.
func (o *Output) String() string {
	text := string(o.text)
	if o.report != "" && frame.MatchString(text) {
		text = o.report + text
	}
	return strings.ToValidUTF8(text, "")
}
