// Command inlined checks that the stack of each instruction near main has an end, as a profiler needs.
// It fails with the unpatched go1.26.8.
package main

import (
	"os"
	"runtime"
)

type value struct {
	kind   int
	number uint64
	text   string
	list   any
}

func raw(v int64) uint64 { return uint64(v) }

func int64Value(v int64) value { return value{kind: 2, number: raw(v)} }

func intValue(v int) value { return int64Value(int64(v)) }

// The compiler evaluates part of this call, and moves the rest to the start of init.
var three = intValue(3)

func main() {
	const near, deepest = 10_000, 100
	here, _, _, _ := runtime.Caller(0)
	for pc := here - near; pc < here; pc++ {
		frames := runtime.CallersFrames([]uintptr{pc, here})
		for depth, more := 0, true; more; depth++ {
			var frame runtime.Frame
			if frame, more = frames.Next(); depth > deepest {
				println("the stack has no end in", frame.Function)
				os.Exit(1)
			}
		}
	}
	runtime.KeepAlive(three)
}
