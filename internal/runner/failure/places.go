package failure

import (
	"cmp"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// Places returns the lines under test that a failure is about, in a fixed order: the accesses of a race, the
// waits of a deadlock or a leak, the line that panics, or the failed check of an ordinary test. Of that check
// only the name of the file and the line are known.
func Places(f *kernel.Failure) []runtime.Frame {
	switch f.Kind {
	case KindDeadlock, simgo.KindLeak:
		return blamedWaits(f)
	case simgo.KindRace:
		return sorted(innermostOfEach(strings.Split(f.Stack, "\n\n")))
	case kernel.KindPanic:
		return innermostOfEach([]string{f.Stack})
	case KindUser:
		if m := logPrefix.FindStringSubmatch(f.Message); m != nil {
			line, _ := strconv.Atoi(m[2]) // no file has line 0
			return []runtime.Frame{{File: m[1], Line: line}}
		}
	}
	return nil
}

// logPrefix matches what package testing puts before a message.
var logPrefix = regexp.MustCompile(`^(.+?\.go):(\d+):`)

// blamedWaits returns where the goroutines wait that tell one deadlock or leak from another. Others only pile up
// behind the goroutines that hold locks. Leaked goroutines are independent of each other, so the first stands for all.
func blamedWaits(f *kernel.Failure) []runtime.Frame {
	if f.Kind != KindDeadlock && f.Kind != simgo.KindLeak {
		return nil
	}
	stacks := strings.Split(f.Message, "\n\n")[1:]
	holdsNoLock := func(stack string) bool { return !strings.Contains(stack, simgo.HoldsLock+":\n") }
	if holders := slices.DeleteFunc(slices.Clone(stacks), holdsNoLock); len(holders) > 0 && f.Kind == KindDeadlock {
		stacks = holders
	}
	waits := sorted(innermostOfEach(stacks))
	if f.Kind != simgo.KindLeak {
		return waits
	}
	if len(waits) == 0 {
		waits = sorted(inLibrary(stacks))
	}
	return waits[:min(len(waits), 1)]
}

// inLibrary returns the functions in which goroutines of the standard library wait. It leaves out their lines,
// which change with each Go release.
func inLibrary(stacks []string) (list []runtime.Frame) {
	for _, text := range stacks {
		lines := strings.Split(text, "\n")
		for i := 1; i+1 < len(lines) && strings.HasPrefix(lines[i+1], "\t"); i += 2 {
			if !strings.HasPrefix(lines[i], "sync.") {
				list = append(list, runtime.Frame{Function: lines[i]})
				break
			}
		}
	}
	return list
}

// innermostOfEach returns the innermost frame under test of each stack that has one. A stack begins with a line
// that names its goroutine.
func innermostOfEach(stacks []string) (list []runtime.Frame) {
	for _, text := range stacks {
		_, stack, _ := strings.Cut(text, "\n")
		if frames, _ := underTest(stack); len(frames) > 0 {
			list = append(list, frames[0])
		}
	}
	return list
}

// sorted sorts frames by function and line, and removes repeats.
func sorted(frames []runtime.Frame) []runtime.Frame {
	order := func(a, b runtime.Frame) int {
		return cmp.Or(cmp.Compare(a.Function, b.Function), cmp.Compare(a.Line, b.Line))
	}
	slices.SortFunc(frames, order)
	return slices.CompactFunc(frames, func(a, b runtime.Frame) bool { return order(a, b) == 0 })
}

// functionsOf lists the functions of sorted frames, each once.
func functionsOf(frames []runtime.Frame) string {
	var names []string
	for _, f := range frames {
		names = append(names, f.Function)
	}
	return strings.Join(slices.Compact(names), " and ")
}
