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

// waitsOf returns the goroutines of a deadlock or a leak.
func waitsOf(f *kernel.Failure) []kernel.Wait {
	if f.Facts == nil || IsHang(f) {
		return nil
	}
	return f.Facts.Waits
}

// blamedWaits returns where the goroutines wait that tell one deadlock or leak from another. Others only pile up
// behind the goroutines that hold locks. Leaked goroutines are independent of each other, so the first stands for all.
func blamedWaits(f *kernel.Failure) []runtime.Frame {
	waits := waitsOf(f)
	holders := slices.DeleteFunc(slices.Clone(waits), func(w kernel.Wait) bool { return !w.HoldsLock })
	if len(holders) > 0 && f.Kind == KindDeadlock {
		waits = holders
	}
	places := firstOfEach(waits, simgo.UnderTest)
	if f.Kind != simgo.KindLeak {
		return places
	}
	if len(places) > 0 {
		return places[:1]
	}
	outsideSync := func(f runtime.Frame) bool { return !strings.HasPrefix(f.Function, "sync.") }
	if inLibrary := firstOfEach(waits, outsideSync); len(inLibrary) > 0 {
		return []runtime.Frame{{Function: inLibrary[0].Function}} // its line changes with each Go release
	}
	return nil
}

// firstOfEach returns the innermost frame that fits of each goroutine that has such a frame, sorted.
func firstOfEach(waits []kernel.Wait, fits func(runtime.Frame) bool) (list []runtime.Frame) {
	for _, w := range waits {
		if i := slices.IndexFunc(w.Stack, fits); i >= 0 {
			list = append(list, w.Stack[i])
		}
	}
	return sorted(list)
}

// innermostOfEach returns the innermost frame under test of each stack that has one. A stack begins with a line
// that names its goroutine.
func innermostOfEach(stacks []string) (list []runtime.Frame) {
	for _, text := range stacks {
		_, stack, _ := strings.Cut(text, "\n")
		if frames := underTest(stack); len(frames) > 0 {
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
