package simgo

import (
	"runtime"
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/kernel"
)

//go:linkname currentPosition runtime.simPositionHook
var currentPosition func() (lines callers, route uint64, isOwn, isStart bool) //faultline:allow package-var the runtime sets it

// Position says where a goroutine is in the user's code.
type Position struct {
	Goroutine uint32  // numbers the goroutines of a process
	Line      uintptr // identifies the innermost line of the user on its stack; 0 if it has none
	// IsStart says that the goroutine works for a line that has started a library, such as a call of Serve.
	IsStart bool

	work Work
}

// Position returns where the running goroutine is. It has no effect on the sites of later calls.
func (p *Process) Position() Position {
	lines, route, isOwn, isStart := currentPosition()
	at := Position{Goroutine: runningGoroutine().ordinal, IsStart: isStart, work: Work{lines, route}}
	if isOwn {
		at.Line = lines[0]
	}
	return at
}

// CodeAt returns the lines that the running goroutine works for at its position.
func (p *Process) CodeAt(at Position) *kernel.Code { return p.CodeOf(at.work) }

// IsCopying reports whether the running goroutine is in [io.Copy], or in another function of package io that copies a stream.
func (*Process) IsCopying() bool {
	var stack [64]uintptr
	frames := runtime.CallersFrames(stack[:runtime.Callers(1, stack[:])])
	for f, more := frames.Next(); more; f, more = frames.Next() {
		if f.Function == "io.copyBuffer" {
			return true
		}
	}
	return false
}
