package failure

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"path"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// Calls returns the lines of the user's code that have led to a failed check, a panic or a hang.
func Calls(f *kernel.Failure) []runtime.Frame {
	switch {
	case IsHang(f):
		return hangingCalls(f)
	case f.Facts != nil && len(f.Facts.Calls) > 0:
		return f.Facts.Calls
	case f.Kind == kernel.KindPanic:
		_, stack, _ := strings.Cut(f.Stack, "\n")
		frames := underTest(stack)
		return slices.DeleteFunc(frames, outsideTestFile)
	case f.Kind == simgo.KindLoop:
		frames := underTest(f.Stack)
		return OwnCalls(frames)
	}
	return nil
}

// lateCall matches the panic of package testing for a call after the end of a test.
var lateCall = regexp.MustCompile(`^(panic: )?(Log|Fail) in goroutine after \S+ has completed`)

// LogsLate reports whether a failure is that panic, in a goroutine that runs only the code of test files.
func LogsLate(f *kernel.Failure) bool {
	if f.Kind != kernel.KindPanic || !lateCall.MatchString(f.Message) {
		return false
	}
	_, stack, _ := strings.Cut(f.Stack, "\n")
	return !slices.ContainsFunc(underTest(stack), outsideTestFile)
}

// hangingCalls returns where the goroutines of a test wait when it is given up.
func hangingCalls(f *kernel.Failure) (calls []runtime.Frame) {
	for _, w := range f.Facts.Waits {
		calls = append(calls, OwnCalls(w.Stack)...)
	}
	return sorted(calls)
}

// OwnCalls picks the frames of a stack that identify a check: the innermost frames of the user's module, and all frames
// in test files. It leaves out the code between a test and its callback, which has no part in the check.
func OwnCalls(stack []runtime.Frame) (calls []runtime.Frame) {
	reachedTest := false
	for _, f := range stack {
		switch {
		case !outsideTestFile(f):
			calls, reachedTest = append(calls, f), true
		case !reachedTest && simgo.UnderTest(f) && !InDependency(f):
			calls = append(calls, f)
		}
	}
	return calls
}

func outsideTestFile(f runtime.Frame) bool { return !strings.HasSuffix(f.File, "_test.go") }

// InDependency reports whether a frame is in the module cache or in a vendor directory.
func InDependency(f runtime.Frame) bool {
	return outsideTestFile(f) && (strings.Contains(f.File, "@v") || strings.Contains(f.File, "/vendor/"))
}

// Reason returns what a failure says beyond its [Site], in one line and without values. It may be empty.
func Reason(f *kernel.Failure) string {
	switch {
	case f.Facts != nil && f.Facts.Spec != "":
		return f.Facts.Spec
	case f.Facts != nil && f.Facts.Reason != "":
		return gist(f.Facts.Reason)
	case f.Kind == kernel.KindPanic:
		first, _, _ := strings.Cut(f.Message, "\n")
		return gist(strings.TrimPrefix(first, "panic: "))
	}
	return ""
}

// gist returns a line of a text without its values, and a digest of the other lines. Their order does not count.
func gist(text string) string {
	var lines []string
	for line := range strings.Lines(text) {
		if line = withoutValues(line); line != "" && line != "#" {
			lines = append(lines, line)
		}
	}
	slices.Sort(lines)
	lines = slices.Compact(lines)
	if len(lines) == 0 {
		return ""
	}
	first := human.Shorten(lines[0], maxSite)
	if len(lines) == 1 {
		return first
	}
	digest := sha256.Sum256([]byte(strings.Join(lines, "\n")))
	return fmt.Sprintf("%s and more %x", first, digest[:4])
}

// Unlogged describes a check that has logged nothing, as if it had: by the line of the test, and by what it has
// printed. It returns "" if the line is not known.
func Unlogged(facts *kernel.Facts) string {
	if facts == nil || len(facts.Calls) == 0 {
		return ""
	}
	call := facts.Calls[len(facts.Calls)-1]
	place := fmt.Sprintf("%s:%d: ", path.Base(call.File), call.Line)
	printed := strings.TrimPrefix(strings.Join(strings.Fields(facts.Reason), " "), place) // many helpers print it too
	return place + cmp.Or(facts.Spec, human.Shorten(printed, maxOneLine), "this check failed")
}
