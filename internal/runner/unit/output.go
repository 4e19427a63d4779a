package unit

import (
	"fmt"
	"path"
	"runtime"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/simgo"
)

// output is the end of what a test has printed.
type output struct {
	writes  []write
	size    int // bytes in them
	claimed int // how many of them came before the latest failed check
}

// write is one write to the standard output or error.
type write struct {
	text  string
	stack [32]uintptr
}

// The output keeps at most so many writes and bytes, but always the last write.
const (
	mostWrites = 4096
	mostBytes  = 1 << 20
)

// add is called on the goroutine that prints.
func (o *output) add(b []byte) {
	if len(o.writes) >= mostWrites || o.size > mostBytes {
		older := (len(o.writes) + 1) / 2
		for _, w := range o.writes[:older] {
			o.size -= len(w.text)
		}
		o.writes, o.claimed = slices.Delete(o.writes, 0, older), max(o.claimed-older, 0)
	}
	o.writes, o.size = append(o.writes, write{text: string(b)}), o.size+len(b)
	runtime.Callers(2, o.writes[len(o.writes)-1].stack[:])
}

// last returns the last write, if there is one.
func (o *output) last() []write { return o.writes[max(len(o.writes)-1, 0):] }

// claim returns the writes since the previous call.
func (o *output) claim() []write {
	recent := o.writes[o.claimed:]
	o.claimed = len(o.writes)
	return recent
}

// textOf returns the text of writes, without colors.
func textOf(writes []write) string {
	var text strings.Builder
	for _, w := range writes {
		text.WriteString(w.text)
	}
	return failure.WithoutColors(text.String())
}

// explanation returns the text of the writes that can explain a failed check: those of test files, and those of the
// helper package that has failed the test. The log of the code under test is left out, because it changes at any time.
func explanation(writes []write, checker runtime.Frame) string {
	return textOf(slices.DeleteFunc(slices.Clone(writes), func(w write) bool {
		printer := innermost(framesOf(w.stack[:]))
		isHelper := !inTestFile(checker) && strings.HasPrefix(printer.File, path.Dir(checker.File)+"/")
		return !inTestFile(printer) && !isHelper
	}))
}

func inTestFile(f runtime.Frame) bool { return strings.HasSuffix(f.File, "_test.go") }

func framesOf(stack []uintptr) (list []runtime.Frame) {
	frames := runtime.CallersFrames(stack)
	for more := len(stack) > 0; more; {
		var f runtime.Frame
		f, more = frames.Next()
		list = append(list, f)
	}
	return list
}

// innermost returns the first frame outside of the standard library and the simulator, or the zero frame.
func innermost(frames []runtime.Frame) runtime.Frame {
	if i := slices.IndexFunc(frames, simgo.UnderTest); i >= 0 {
		return frames[i]
	}
	return runtime.Frame{}
}

// A failure shows at most so many printed lines, and so many characters of each.
const (
	mostPrinted = 100
	longestLine = 500
)

// tail returns the last lines that are not blank, indented.
func (o *output) tail() string {
	var lines []string
	for line := range strings.SplitSeq(textOf(o.writes), "\n") {
		if strings.TrimSpace(line) != "" {
			lines = append(lines, "  "+human.Shorten(line, longestLine))
		}
	}
	if more := len(lines) - mostPrinted; more > 0 {
		lines = append([]string{fmt.Sprintf("  (the last %d lines; a replay shows all)", mostPrinted)}, lines[more:]...)
	}
	return strings.Join(lines, "\n")
}
