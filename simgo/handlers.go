package simgo

import (
	"runtime"
	"slices"
	"strings"
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/kernel"
)

// A server such as gRPC's reads a request, starts a goroutine for it, and sends the response from a third goroutine after the
// handler has returned. No stack has the handler then. So this file looks at the second goroutine whenever it allocates.

var (
	//go:linkname setAllocationHook runtime.simSetAllocationHook
	setAllocationHook func(hook func(watch uint32) (goesOn bool))

	//go:linkname watchChildren runtime.simWatchChildren
	watchChildren func(watch uint32)
)

// handlers is what a run knows of the goroutines that serve requests.
type handlers struct {
	watches []handlerWatch // by their numbers, from 1
	running map[goroutineKey]*handling
}

type handlerWatch struct {
	until    uint64 // an event
	returned func(*kernel.Code)
}

// handling is what a goroutine has done for a request so far.
type handling struct {
	lines    []kernel.Frame // at which its handler was last seen
	stubs    int            // how many stubs were on the stack then
	isInside bool           // it has not been seen outside since
}

// WatchHandlers watches the goroutines that the running goroutine starts from now on, until some event. It calls returned
// whenever one of them has gone back from a handler to its library. The code has the line at which the handler has last
// allocated memory, which is usually the line that has made its response. It changes nothing that a program can see.
func (r *Runtime) WatchHandlers(until uint64, returned func(*kernel.Code)) {
	h := &r.handlers
	if h.running == nil {
		h.running = map[goroutineKey]*handling{}
		setAllocationHook(r.noteAllocation)
	}
	h.watches = append(h.watches, handlerWatch{until, returned})
	watchChildren(uint32(len(h.watches)))
}

func (r *Runtime) noteAllocation(number uint32) (goesOn bool) {
	watch, self := r.handlers.watches[number-1], runningGoroutine()
	own, _, worksFor := currentCallers()
	h := r.handlers.running[self]
	if r.sim.Event() > watch.until || h == nil && worksFor[0] != 0 { // the user's code has started it, so it serves no request
		return false
	}
	if h == nil {
		h = new(handling)
		r.handlers.running[self] = h
	}
	switch lines, stubs := calledByStub(); {
	case stubs > 0:
		if len(lines) > 0 && stubs >= h.stubs {
			h.lines, h.stubs, h.isInside = lines, stubs, true
		}
	case own[0] != 0 && h.stubs == 0:
		h.lines, h.isInside = Work{callers: own}.lines(), true
	case h.isInside:
		h.isInside = false
		watch.returned(&kernel.Code{Stack: h.lines, IsUsers: true})
	}
	return true
}

// calledByStub returns the line in the function that the innermost stub of gRPC has called, unless that function is gRPC's
// own. It looks behind generated wrappers, whose lines then follow. It also counts the stubs on the stack. An interceptor
// runs above one stub, and calls the handler through a second one.
func calledByStub() (lines []kernel.Frame, stubs int) {
	const deepest = 128
	var stack [deepest]uintptr
	all := linesOf(stack[:runtime.Callers(1, stack[:])], deepest, UnderTest)
	for _, f := range all {
		if isStub(f) {
			stubs++
		}
	}
	stub := slices.IndexFunc(all, isStub)
	i := stub
	for i > 0 && strings.HasSuffix(all[i-1].File, ".pb.go") {
		i--
	}
	if i > 0 && !strings.Contains(all[i-1].File, "google.golang.org/grpc") {
		lines = all[i-1 : stub]
	}
	return lines, stubs
}

// isStub reports whether a line is in a function that protoc has written for a method, such as _KV_Put_Handler.
func isStub(f kernel.Frame) bool {
	return strings.HasPrefix(f.Function, "_") && strings.HasSuffix(f.Function, "_Handler")
}

// end is called when the run ends.
func (h *handlers) end() {
	if h.running != nil {
		setAllocationHook(nil)
	}
}
