package simgo

import (
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
)

// An HTTP server survives a panic in a handler, so no client and no check has to notice the bug. Such a panic fails
// the run if the server itself recovers it. Programs also recover panics on purpose, so any other recovery counts only
// if the panic is a runtime error, and the goroutine answers it with a server error. Other recovered runtime
// errors are warnings, because a framework may answer them in a way that the run cannot see.

// abortText is the text of http.ErrAbortHandler. Each process has its own copy of that variable.
const abortText = "net/http: abort Handler"

// recovered is called when a goroutine recovers a panic. It reports whether the goroutine's next status matters.
func (r *Runtime) recovered(goroutine uint64, v any) (isSuspect bool) {
	p := Current()
	if p == nil || r.JudgesHandlers == nil || !r.JudgesHandlers(p.node) {
		return false
	}
	_, isRuntimeError := v.(runtime.Error)
	by := recoverer()
	// TimeoutHandler panics again on another goroutine, without the stack, or drops the panic after the timeout.
	losesStack := isRuntimeError && strings.HasPrefix(by.Function, "net/http.(*timeoutHandler).")
	switch {
	case r.givesUp(v):
	case !isRuntimeError && r.ExcusesHandler != nil && isHTTPServer(by.Function) && r.ExcusesHandler(p.node, v):
	case isHTTPServer(by.Function) || losesStack:
		r.failHandler(p, handlerPanic{message: text(v), stack: stackOfPanic()}, "the server has recovered it")
	case isRuntimeError && UnderTest(by): // package fmt expects nil receivers to panic
		if r.suspects == nil {
			r.suspects = map[uint64]handlerPanic{}
		}
		r.suspects[goroutine] = handlerPanic{message: text(v), stack: stackOfPanic(), event: r.sim.Event()}
		r.warnOfPanic(p, text(v), by.Function)
		return true
	}
	return false
}

// handlerPanic is a panic that was recovered.
type handlerPanic struct {
	message, stack string
	event          uint64 // of its recovery
}

// warnOfPanic notes a panic that fails no run, unless it is deliberate.
func (r *Runtime) warnOfPanic(p *Process, message, recoverer string) {
	w := Warning{Text: p.node.Name() + " has recovered a panic in " + recoverer + ": " + message}
	if !r.isDeliberate(p, message) && !slices.Contains(r.recoveries, w) {
		r.recoveries = append(r.recoveries, w)
	}
}

// givesUp reports whether [Runtime.MayGiveUp] excuses a panic with a value.
func (r *Runtime) givesUp(v any) bool {
	_, isRuntimeError := v.(runtime.Error)
	return !isRuntimeError && r.MayGiveUp != nil && r.MayGiveUp()
}

func (r *Runtime) isDeliberate(p *Process, message string) bool {
	return message == abortText || r.FailStop != nil && r.FailStop(p.node, message)
}

// answered is called with the first status after a goroutine has recovered a runtime error.
func (r *Runtime) answered(goroutine uint64, status int) {
	const leastServerError = 500
	suspect := r.suspects[goroutine]
	// A goroutine that has gone back to work may have met another error since.
	isForPanic := suspect.event == r.sim.Event() || strings.Contains(string(debug.Stack()), "\npanic(")
	if status >= leastServerError && isForPanic {
		r.failHandler(Current(), suspect, "the program has recovered it and answered "+strconv.Itoa(status))
	}
	delete(r.suspects, goroutine)
}

// failHandler fails the run and does not return, unless the panic is deliberate.
func (r *Runtime) failHandler(p *Process, h handlerPanic, recovery string) {
	if r.isDeliberate(p, h.message) {
		return
	}
	r.sim.Fail(kernel.Failure{
		Kind:    kernel.KindPanic,
		Check:   kernel.KindPanic,
		Message: h.message + "\nthe panic was in an HTTP handler, and " + recovery + "; World.FailStop excuses a deliberate panic",
		Stack:   h.stack,
		Node:    p.node.Name(),
	})
	select {} // the server would only log the stack again
}

// recoverer returns the function that is calling recover.
func recoverer() runtime.Frame {
	var pcs [8]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs[:])])
	for {
		f, more := frames.Next()
		if f.Function == "runtime.gorecover" || f.Function == "runtime.gorecoverat" || !more {
			f, _ = frames.Next()
			return f
		}
	}
}

// isHTTPServer reports whether a function is where a server for HTTP/1 or HTTP/2 recovers the panics of handlers.
func isHTTPServer(function string) bool {
	if strings.Contains(function, "http2") {
		return strings.Contains(function, "serverConn).runHandler.") || strings.Contains(function, "serverConn).resumeServe.")
	}
	return strings.HasPrefix(function, "net/http.(*conn).serve.") ||
		strings.HasPrefix(function, "net/http.(*Server).handleRequest.") // since Go 1.28
}

// stackOfPanic returns the stack of a goroutine that is panicking, without the deferred calls since its first panic.
func stackOfPanic() string {
	stack := string(debug.Stack())
	deferred, first := strings.Index(stack, "\n"+simulator), strings.LastIndex(stack, "\npanic(")
	if deferred < 0 || first < deferred {
		return stack
	}
	return stack[:deferred] + stack[first:]
}
