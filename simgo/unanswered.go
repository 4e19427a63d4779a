package simgo

import (
	"cmp"
	"fmt"
	"runtime"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
)

// RequestWait says where a program has left a request waiting. It serves package scenario, and may change in any release.
type RequestWait struct {
	Summary string // such as "it waits at store.go:88 for a lock that was taken at store.go:61"
	Cause   string // the line that has taken that lock, or else the function and the line that wait
	ForPool bool   // it waits for a connection of database/sql or pgxpool

	ForMutex bool // it waits for a sync.Mutex or a sync.RWMutex
}

// RequestWaiting finds the goroutine that has got stuck with a request. sent is when the node named client has sent the
// request. It is for reports, and slow.
func (r *Runtime) RequestWaiting(sent kernel.Time, client string) (wait RequestWait, ok bool) {
	all := r.goroutines()
	suspects := slices.DeleteFunc(slices.Clone(all), func(g Goroutine) bool {
		isIdle := g.rank() >= rankIdle && !g.servesHTTP() && !g.waitsForResource()
		return g.info.ended || g.Since < sent || g.at == "" || isIdle
	})
	if len(suspects) == 0 {
		return RequestWait{}, false
	}
	distance := func(g Goroutine) int {
		switch {
		case g.Node.Name() == client: // a step that is a Go function can wait by itself
			return 4
		case g.servesHTTP():
			return 0
		case g.waitsForResource():
			return 1
		case slices.ContainsFunc(g.info.frames(), isUsersFrame):
			return 2
		}
		return 3 // frameworks start helper goroutines for each call
	}
	g := slices.MinFunc(suspects, func(a, b Goroutine) int {
		return cmp.Or(distance(a)-distance(b), a.rank()-b.rank(), cmp.Compare(a.Since, b.Since))
	})
	wait = waitOf(g, all)
	wait.ForMutex = g.waitsForResource() && !g.waitsForPool()
	return wait, true
}

// BlockedSends returns the function and the line of each goroutine that waits to send on a channel. The longest
// wait comes first. It serves package scenario, and may change in any release.
func (r *Runtime) BlockedSends() (lines []string) {
	senders := slices.DeleteFunc(r.Goroutines(), func(g Goroutine) bool { return g.Reason != waitsToSend || g.at == "" })
	slices.SortStableFunc(senders, func(a, b Goroutine) int { return cmp.Compare(a.Since, b.Since) })
	for _, g := range senders {
		lines = append(lines, waitOf(g, nil).Cause)
	}
	return lines
}

// waitOf says where a goroutine waits, and for which of the others.
func waitOf(g Goroutine, all []Goroutine) RequestWait {
	wait := RequestWait{Summary: "it waits at " + g.at, Cause: g.at}
	if lines := linesOf(g.info.stack[:g.info.depth()], 1, isUsersFrame); len(lines) > 0 {
		wait = RequestWait{Summary: fmt.Sprint("it waits at ", lines[0]), Cause: fmt.Sprint(lines[0].Function, " ", lines[0])}
	}
	for _, holder := range all {
		if i := slices.IndexFunc(holder.Holds, func(h Held) bool { return h.Lock == g.Lock }); i >= 0 {
			at := holder.Holds[i].At
			return RequestWait{Summary: wait.Summary + " for a lock that was taken at " + at, Cause: "the lock of " + at}
		}
	}
	if wait.ForPool = g.waitsForPool(); wait.ForPool {
		wait.Summary += " for a connection of its pool"
	}
	return wait
}

// servesHTTP reports whether package net/http has started the goroutine for a handler. A deep stack lacks its outer frames.
func (g *Goroutine) servesHTTP() bool {
	return strings.Contains(g.Stack, ".ServeHTTP\n") || strings.HasPrefix(runtime.FuncForPC(g.info.started).Name(), "net/http.(*Server).")
}
