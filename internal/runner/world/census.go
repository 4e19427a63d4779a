package world

import (
	"fmt"
	"maps"
	"runtime"
	"slices"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// census counts the events that each line of the code under test causes. A line of a program causes them with its timers
// and its calls, and a line of a callback schedules them.
type census struct {
	calls     map[kernel.Frame]int
	callbacks map[callers]int
	scheduled int
}

type callers [32]uintptr

// sampleEvery is how many scheduled events share one stack. It is a prime, so that a cycle of events rarely hides a line.
const sampleEvery = 13

func newCensus() *census {
	return &census{calls: map[kernel.Frame]int{}, callbacks: map[callers]int{}}
}

func (c *census) noteCall(s kernel.Site) {
	if s.Call != nil && s.Call.Code != nil && len(s.Call.Code.Stack) > 0 {
		c.calls[s.Call.Code.Stack[0]]++
	}
}

func (c *census) noteScheduled(kernel.Time) {
	if c.scheduled++; c.scheduled%sampleEvery == 0 && simgo.Current() == nil {
		var stack callers
		runtime.Callers(1, stack[:])
		c.callbacks[stack] += sampleEvery
	}
}

// describe returns a line of text that names the busiest line. It returns "" if no line explains even a hundredth of
// the run's events. rt may be nil.
func (c *census) describe(rt *simgo.Runtime, events uint64) string {
	counts := map[string]int{}
	for line, n := range c.calls {
		counts[line.String()] += n
	}
	for stack, n := range c.callbacks {
		if line, ok := stack.innermost(); ok {
			counts[line.String()] += n
		}
	}
	if rt != nil {
		for line, n := range rt.FiredTimers() {
			counts[line.String()] += n
		}
	}
	maps.DeleteFunc(counts, func(_ string, n int) bool { return uint64(n) < events/100 })
	if len(counts) == 0 {
		return ""
	}
	lines := slices.Sorted(maps.Keys(counts))
	busiest := slices.MaxFunc(lines, func(a, b string) int { return counts[a] - counts[b] })
	return fmt.Sprintf("\nthe busiest line is %s, with about %s timers, messages or calls", busiest, human.Grouped(counts[busiest]))
}

// innermost returns the innermost line of the code under test.
func (stack callers) innermost() (line kernel.Frame, ok bool) {
	frames := runtime.CallersFrames(stack[:])
	for more := true; more; {
		var f runtime.Frame
		if f, more = frames.Next(); simgo.UnderTest(f) {
			return kernel.Frame{File: f.File, Line: f.Line}, true
		}
	}
	return kernel.Frame{}, false
}
