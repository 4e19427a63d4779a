package simgo

import (
	"cmp"
	"slices"
	"strings"
	"syscall"

	"github.com/hmdsefi/faultline/kernel"
)

// The methods in this file serve package scenario, and may change in any release.

// TerminationHandler returns the line at which the program of a node has asked for SIGTERM.
// ok is false if the program does not handle that signal.
func (r *Runtime) TerminationHandler(n *kernel.Node) (line kernel.Frame, ok bool) {
	return r.handlerOf(n, sigTERM)
}

// InterruptHandler is like [Runtime.TerminationHandler], but for SIGINT.
func (r *Runtime) InterruptHandler(n *kernel.Node) (line kernel.Frame, ok bool) {
	return r.handlerOf(n, sigINT)
}

func (r *Runtime) handlerOf(n *kernel.Node, signal syscall.Signal) (line kernel.Frame, ok bool) {
	i := slices.IndexFunc(r.live, func(p *Process) bool { return p.node == n })
	if i < 0 {
		return line, false
	}
	var own, others []kernel.Frame
	for _, l := range r.live[i].signals.listeners {
		if l.wants&setOf(signal) != 0 {
			stack := slices.DeleteFunc(l.stack[:], func(pc uintptr) bool { return pc == 0 })
			own = append(own, linesOf(stack, 1, isUsersFrame)...)
			others = append(others, linesOf(stack, 1, UnderTest)...)
			ok = true
		}
	}
	return cmp.Or(append(own, others...)...), ok
}

// Handlers returns how many handlers of requests have begun on a node, and have not returned. It is slow.
func (r *Runtime) Handlers(n *kernel.Node) (count int) {
	for _, g := range r.Goroutines() {
		if g.Node != n || !g.servesRequests() {
			continue
		}
		// A deep stack lacks its outer frames, but an idle connection has no deep stack.
		isDeep := g.info.depth() == len(g.info.stack)
		if isDeep || strings.Contains(g.Stack, ".ServeHTTP\n") || slices.ContainsFunc(g.info.frames(), isUsersFrame) {
			count++
		}
	}
	return count
}

// ShutdownWaiting says where the program of a node waits after a signal. That is the wait of the
// main goroutine, unless the signal has moved only other goroutines. It is slow.
func (r *Runtime) ShutdownWaiting(n *kernel.Node, signaled kernel.Time) RequestWait {
	all := r.goroutines()
	suspects := slices.DeleteFunc(slices.Clone(all), func(g Goroutine) bool {
		isMoved := g.Since >= signaled && !g.servesRequests() && slices.ContainsFunc(g.info.frames(), isUsersFrame)
		return g.Node != n || g.info.ended || !g.info.main && !isMoved
	})
	if len(suspects) == 0 {
		return RequestWait{}
	}
	distance := func(g Goroutine) int {
		switch {
		case g.Since < signaled:
			return 2
		case g.info.main:
			return 0
		}
		return 1
	}
	return waitOf(slices.MinFunc(suspects, func(a, b Goroutine) int { return distance(a) - distance(b) }), all)
}
