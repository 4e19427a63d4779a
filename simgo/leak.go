package simgo

import (
	"cmp"
	"slices"

	"github.com/hmdsefi/faultline/kernel"
)

// Leak is a number of goroutines that were started at one place and wait at one place.
type Leak struct {
	Node    *kernel.Node // that they run on
	Started string       // their go statement, such as store.go:88; empty for the main goroutine
	Blocked string       // where they wait, such as store.go:139, or a function of the standard library
	Reason  string       // what they wait for, in the words of a Go stack trace
	N       int          // how many there are
}

// Leaks returns the places at which at least n goroutines of a process have waited since
// before a moment, those with the most goroutines first. They may be idle workers;
// [Runtime.Inspect] finds those that can never continue. Goroutines that wait for the network do not count: servers keep them for
// connections that may be used again.
func (r *Runtime) Leaks(since kernel.Time, n int) []Leak {
	if r != running || !manyWait(since, n) {
		return nil
	}
	var out []Leak
	for _, g := range r.Goroutines() {
		if g.Since > since || g.usesDescriptor() {
			continue
		}
		l := Leak{Node: g.Node, Started: g.Started, Blocked: g.blocked(), Reason: g.Reason, N: 1}
		i := slices.IndexFunc(out, func(o Leak) bool { l.N = o.N; return o == l })
		if i < 0 {
			l.N = 1
			out = append(out, l)
			continue
		}
		out[i].N++
	}
	out = slices.DeleteFunc(out, func(l Leak) bool { return l.N < n })
	slices.SortStableFunc(out, func(a, b Leak) int { return cmp.Compare(b.N, a.N) })
	return out
}

// manyWait reports whether at least n goroutines of one process have waited since before a
// moment. Without them there is no leak, and describing all goroutines is slow.
func manyWait(since kernel.Time, n int) bool {
	counts := map[uint32]int{}
	for _, i := range goroutineInfos(0, false) {
		if i.since <= epoch+int64(since) {
			if counts[i.process]++; counts[i.process] >= n {
				return true
			}
		}
	}
	return false
}
