package fate

import (
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// gRPC sends a unary response after its handler has returned, so that send has no line of the handler.

// handled says that a handler has returned.
type handled struct {
	moment
	request read // has led to that handler
	code    *kernel.Code
}

// watchHandlers is called on a goroutine that has read from a connection.
func (f *Follower) watchHandlers(c channel) {
	var until uint64
	mayBeForwarded := !f.isClient[c.from] && f.wire.roundTrips.isForwardedOn(c)
	for _, call := range slices.Concat(f.wire.calls, f.wire.samples) {
		if (call.Process == c.from || mayBeForwarded) && !call.IsDelivery && isDuring(&call, f.machines.Sim.Event()) {
			until = max(until, call.Return.Event)
		}
	}
	if until == 0 || f.programs == nil {
		return
	}
	request := read{f.now(), c}
	f.programs.WatchHandlers(until, func(code *kernel.Code) {
		f.wire.returns = append(f.wire.returns, handled{f.now(), request, code})
	})
}

func handlerName(code *kernel.Code) string { return code.Stack[len(code.Stack)-1].Function }

// handlerOf returns the line of the handler that has last returned before a response. It returns nil if there is none, or if
// handlers have returned from different lines at once, because either may have served the call.
func (w *wire) handlerOf(s send, call *run.Call) *kernel.Code {
	// A client makes several calls at once, so the sample tells their handlers apart.
	usual, isKnown := last(w.returns, func(h handled) bool {
		return call.Sample != nil && h.request.from == call.Sample.Process && isDuring(call.Sample, h.request.event)
	})
	mayServe := func(h handled) bool {
		isOfCall := h.request.channel == channel{s.connection, s.to, s.from} && isDuring(call, h.request.event)
		return isOfCall && h.order < s.order && (!isKnown || handlerName(h.code) == handlerName(usual.code))
	}
	latest, ok := last(w.returns, mayServe)
	isRival := func(h handled) bool {
		return mayServe(h) && h.time == latest.time && placeOf(h.code) != placeOf(latest.code)
	}
	if !ok || slices.ContainsFunc(w.returns, isRival) {
		return nil
	}
	return latest.code
}
