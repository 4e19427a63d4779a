package testproc

import (
	"regexp"
	"strings"

	"github.com/hmdsefi/faultline/internal/mask"
)

// maxCause is the length in bytes at which a cause is cut off.
const maxCause = 160

var (
	// frame is a function in a stack trace.
	frame = regexp.MustCompile(`(?m)^(\S+)\(.*\)\n\t`)
	// logMessage is the message of a structured log line, in logfmt or JSON.
	logMessage = regexp.MustCompile(`^(?:\{|\w+=).*?\b(?:msg|message)(?:=|": ?)(?:"((?:\\.|[^"\\])*)"|(\S+))`)
)

// Cause tells the crashes of a test apart, whatever their seeds are. It returns how, the result
// of Crash, followed by what the process printed last, without values.
func Cause(how, output string) string {
	text := runtimeError(output)
	if text == "" && !strings.Contains(how, "signal") { // a signal can come after any line
		text = withoutValues(lastMessage(output))
	}
	if text == "" {
		return how
	}
	return how + ": " + strings.ToValidUTF8(text[:min(len(text), maxCause)], "")
}

// runtimeError returns the panic or fatal error that the output ends with, or "". It names the
// function of a panic. A fatal error, such as running out of memory, can hit any function.
func runtimeError(output string) string {
	start := lastFatalLine(output)
	if start < 0 {
		return ""
	}
	line, stack, _ := strings.Cut(output[start:], "\n")
	if !strings.Contains(stack, "goroutine ") {
		return ""
	}
	if strings.HasPrefix(line, "panic") {
		for _, m := range frame.FindAllStringSubmatch(stack, -1) {
			switch pkg, _, _ := strings.Cut(m[1], "."); pkg {
			case "panic", "runtime", "testing", "log":
			default:
				return m[1][strings.LastIndexByte(m[1], '/')+1:] + ": " + withoutValues(line)
			}
		}
	}
	return withoutValues(line)
}

// lastFatalLine returns the offset of the last line that begins a crash report of the runtime, or -1.
func lastFatalLine(output string) int {
	output = "\n" + output
	return max(strings.LastIndex(output, "\npanic: "), strings.LastIndex(output, "\nfatal error: "))
}

// lastMessage returns the last line of the output, or its message if the line is structured.
func lastMessage(output string) string {
	output = strings.TrimSpace(output)
	line := output[strings.LastIndexByte(output, '\n')+1:]
	if m := logMessage.FindStringSubmatch(line); m != nil {
		return strings.ReplaceAll(m[1]+m[2], `\"`, `"`)
	}
	return line
}

// withoutValues replaces values with #: text in quotes or brackets, single letters, and words with
// a digit or an equals sign. It drops those at the start, such as the time of a log line.
func withoutValues(line string) string {
	var words []string
	for word := range strings.FieldsSeq(mask.Bracketed(mask.Quoted(line))) {
		bare := mask.Bare(word)
		switch {
		case bare != "" && !mask.IsValue(bare):
			words = append(words, word)
		case len(words) > 0 && words[len(words)-1] != mask.Value:
			words = append(words, mask.Value)
		}
	}
	return strings.Join(words, " ")
}
