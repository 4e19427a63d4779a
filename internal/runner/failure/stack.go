package failure

import (
	"cmp"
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

// ownModules are the modules whose frames are never the site of a failure.
var ownModules = []string{"kernel", "simnet", "simdisk", "simgo", "fault", "history", "faultline"}

// culprit returns the function in the stack of a failure that identifies it, or "".
func culprit(f *kernel.Failure) string {
	if f.Facts != nil && f.Facts.Breach != nil { // Its promise identifies it, and its stack comes from another run.
		return ""
	}
	if f.Kind == simgo.KindRace {
		return racingFunctions(f.Stack)
	}
	if f.Kind != simgo.KindLoop && f.Kind != simgo.KindRealIO {
		return userFrame(f.Stack)
	}
	frames := underTest(f.Stack)
	switch {
	case len(frames) == 0:
		return ""
	case f.Kind == simgo.KindLoop: // the inner ones depend on when the watchdog has stopped it
		return frames[len(frames)-1].Function
	}
	return frames[0].Function
}

// racingFunctions names the function of each access of a data race. It sorts them, because either
// access can come first.
func racingFunctions(stacks string) string {
	var names []string
	for access := range strings.SplitSeq(stacks, "\n\n") {
		_, stack, _ := strings.Cut(access, "\n")
		if frames := underTest(stack); len(frames) > 0 {
			names = append(names, frames[0].Function)
		}
	}
	slices.Sort(names)
	return strings.Join(names, " and ")
}

// printedArguments matches what follows the name of a function in the stack of a panic. It has addresses, which differ between runs.
var printedArguments = regexp.MustCompile(`\([^()]*\)$`)

// underTest returns the frames under test in the stack of a panic or of a [simgo.Goroutine], the innermost first.
func underTest(stack string) (frames []runtime.Frame) {
	lines := strings.Split(strings.TrimRight(stack, "\n"), "\n")
	for ; len(lines) >= 2 && strings.HasPrefix(lines[1], "\t"); lines = lines[2:] {
		place := strings.TrimSpace(lines[1])
		colon := max(strings.LastIndexByte(place, ':'), 0)
		f := runtime.Frame{Function: printedArguments.ReplaceAllString(lines[0], ""), File: place[:colon]}
		if _, _ = fmt.Sscanf(place[colon:], ":%d", &f.Line); simgo.UnderTest(f) {
			frames = append(frames, f)
		}
	}
	return frames
}

// SplitWaits splits the message of a deadlock or a leak into its text and its stacks. Each stack becomes
// one line with the places in the code under test. Other messages have no stacks.
func SplitWaits(f *kernel.Failure) (text string, waits []string) {
	text = f.Message
	if f.Facts == nil {
		return text, nil
	}
	for _, w := range f.Facts.Waits {
		var places []string
		for _, frame := range w.Stack {
			if simgo.UnderTest(frame) {
				places = append(places, fmt.Sprintf("%s:%d", path.Base(frame.File), frame.Line))
			}
		}
		if len(places) == 0 {
			continue
		}
		text = strings.Replace(text, "\n\n"+w.String(), "", 1)
		if line := w.Heading + ": " + strings.Join(places, " ← "); !slices.Contains(waits, line) {
			waits = append(waits, line)
		}
	}
	return text, waits
}

// userFrame returns the first function in a stack that is neither the standard
// library's nor faultline's own: a panic in strings.Repeat is told by who called it.
// Where there is none but of the standard library, it is the first of those.
func userFrame(stack string) string {
	const ours = "github.com/hmdsefi/faultline/"
	std, first := standardRoot(stack), ""
	lines := strings.Split(stack, "\n")
	for n, line := range lines {
		line = strings.TrimSpace(line)
		arguments := strings.LastIndex(line, "(")
		name := line[:max(arguments, 0)]
		switch {
		case arguments < 0, strings.HasPrefix(line, "goroutine "), strings.HasPrefix(line, "created by"),
			strings.HasPrefix(line, "runtime"), strings.HasPrefix(line, "panic("), strings.HasPrefix(line, "testing."):
			continue
		case std != "" && n+1 < len(lines) && strings.HasPrefix(strings.TrimSpace(lines[n+1]), std):
			first = cmp.Or(first, name)
			continue
		}
		if rest, is := strings.CutPrefix(name, ours); is {
			module, _, _ := strings.Cut(rest, ".")
			if slices.Contains(ownModules, module) || strings.HasPrefix(module, "faultline/internal/") || strings.HasPrefix(module, "internal/") {
				continue
			}
		}
		return name
	}
	return first
}

// standardRoot returns the directory of the standard library in a stack, with a
// slash at its end, as the place of a function of the runtime has it. It is empty
// where places are trimmed.
func standardRoot(stack string) string {
	_, rest, found := strings.Cut(stack, "runtime/debug.Stack(")
	if !found {
		return ""
	}
	_, rest, _ = strings.Cut(rest, "\n")
	place, _, _ := strings.Cut(strings.TrimSpace(rest), "\n")
	root, _, _ := strings.Cut(place, "runtime/debug/")
	return root
}

// internalFrames are the frames between the code that panicked and the call that captured
// its stack. They name functions: keep them in step when one is renamed.
var internalFrames = []string{
	"runtime/debug.Stack(", "panic(", "runtime.", "testing.(", "testing.tRunner.",
	"github.com/hmdsefi/faultline/kernel.(*Sim).guarded.", "github.com/hmdsefi/faultline/kernel.(*Proc).run.func",
	"github.com/hmdsefi/faultline/internal/runner/world.(*execution).build.func",
	"github.com/hmdsefi/faultline/simgo.(*Process).failed(", "github.com/hmdsefi/faultline/simgo.(*Runtime).panicked(",
}

// TrimInternalFrames makes a stack begin at the code that panicked, after the line that
// names the goroutine.
func TrimInternalFrames(stack string) string {
	head, rest, _ := strings.Cut(stack, "\n")
	for slices.ContainsFunc(internalFrames, func(frame string) bool { return strings.HasPrefix(rest, frame) }) {
		_, rest, _ = strings.Cut(rest, "\n") // the function, and its place
		_, rest, _ = strings.Cut(rest, "\n")
	}
	if rest == "" {
		return stack
	}
	return head + "\n" + rest
}

// simulatorFrames are the frames that call the code of the user.
var simulatorFrames = []string{
	"github.com/hmdsefi/faultline/kernel.", "github.com/hmdsefi/faultline/simnet", "github.com/hmdsefi/faultline/simdisk.",
	"github.com/hmdsefi/faultline/fault.", "github.com/hmdsefi/faultline/faultline.runConfig.", "github.com/hmdsefi/faultline/faultline.(*World).",
	"github.com/hmdsefi/faultline/internal/runner/world",
	"iter.Pull", "created by ",
}

const maxStack = 40 // lines

// ShortenStack keeps the frames down to the simulator, and not more than maxStack lines.
func ShortenStack(stack string) string {
	goroutines := strings.Split(strings.TrimSpace(stack), "\n\n")
	for i, g := range goroutines {
		goroutines[i] = withoutSimulator(g)
	}
	lines := strings.Split(strings.Join(goroutines, "\n\n"), "\n")
	if len(lines) > maxStack {
		lines = append(lines[:maxStack], "… "+human.Plural(len(lines)-maxStack, "more line")+" in the artifact's report")
	}
	return strings.Join(lines, "\n")
}

// BriefStack returns the innermost frame of a stack and the next few frames of the user's own code, one on each
// line. It returns [ShortenStack] for the stacks of several goroutines, or if no frame is the user's.
func BriefStack(stack string) string {
	const most = 4
	var lines []string
	hasOwn := false
	for _, m := range stackFrame.FindAllStringSubmatch(stack, -1) {
		frame := runtime.Frame{Function: m[1], File: m[2]}
		isOwn := simgo.UnderTest(frame) && !InDependency(frame)
		isInnermost := len(lines) == 0 && !strings.HasPrefix(path.Base(m[1]), "simgo.") // that only recovers
		if hasOwn = hasOwn || isOwn; (isInnermost || isOwn) && len(lines) < most {
			lines = append(lines, path.Base(m[1])+" "+m[2]+":"+m[3])
		}
	}
	if !hasOwn || strings.Contains(strings.TrimSpace(stack), "\n\n") {
		return ShortenStack(stack)
	}
	return strings.Join(lines, "\n")
}

// OwnLines returns the lines of the user's own code in a stack, the innermost first.
func OwnLines(stack string) (lines []string) {
	for _, m := range stackFrame.FindAllStringSubmatch(stack, -1) {
		if frame := (runtime.Frame{Function: m[1], File: m[2]}); simgo.UnderTest(frame) && !InDependency(frame) {
			lines = append(lines, m[2]+":"+m[3])
		}
	}
	return lines
}

// stackFrame matches a function of a stack trace, with its file and its line.
var stackFrame = regexp.MustCompile(`(?m)^(\S+)\(.*\)\n\t(.+):(\d+)`)

// withoutSimulator removes the simulator's frames at the end of a stack, unless there are no
// others. A frame has two lines: the function and its position.
func withoutSimulator(stack string) string {
	lines := strings.Split(stack, "\n")
	end := len(lines)
	for end > 2 && slices.ContainsFunc(simulatorFrames, func(frame string) bool { return strings.HasPrefix(lines[end-2], frame) }) {
		end -= 2
	}
	if end <= 2 {
		return stack
	}
	return strings.Join(lines[:end], "\n")
}
