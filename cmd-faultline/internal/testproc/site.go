package testproc

import (
	"regexp"
	"strings"

	"github.com/hmdsefi/faultline/internal/mask"
)

// maxSite is the length in bytes at which a site is cut off.
const maxSite = 160

var (
	// frame is a function in a stack trace.
	frame = regexp.MustCompile(`(?m)^(\S+)\(.*\)\n\t`)
	// logMessage is the message of a structured log line, in logfmt or JSON.
	logMessage = regexp.MustCompile(`^(?:\{|\w+=).*?\b(?:msg|message)(?:=|": ?)(?:"((?:\\.|[^"\\])*)"|(\S+))`)
)

// Site returns finding.Key.Site for the crash of a test process. That is how, the result
// of Crash, followed by what the process printed last, without values.
func Site(how, output string) string {
	text := runtimeError(output)
	if text == "" && !strings.Contains(how, "signal") { // a signal can come after any line
		text = mask.LogLine(lastMessage(output))
	}
	if text == "" {
		return how
	}
	return how + ": " + strings.ToValidUTF8(text[:min(len(text), maxSite)], "")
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
				return m[1][strings.LastIndexByte(m[1], '/')+1:] + ": " + mask.LogLine(line)
			}
		}
	}
	return mask.LogLine(line)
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
