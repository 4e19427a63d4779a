package simgo

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// StackGroup is the goroutines of a node that wait at the same place for the same reason.
type StackGroup struct {
	Node    string
	Summary string // such as "2 goroutines of n1 wait at store.go:88 (chan receive, since 1.2s)"
	Stack   string // as in a Go stack trace
	Stuck   bool   // they have waited long in the program's own code, and not for a timer or a new connection
}

// Stacks returns the stacks of all goroutines of programs. The groups that may be stuck come first, then
// the others that have a function of the program. It is for reports, and slow.
func (r *Runtime) Stacks() []StackGroup {
	type key struct{ node, reason, stack string }
	counts := map[key]int{}
	var oldest []Goroutine // of each group
	for _, g := range r.Goroutines() {
		k := key{g.Node.Name(), g.Reason, g.Stack}
		if counts[k]++; counts[k] == 1 {
			oldest = append(oldest, g)
		}
	}
	slices.SortStableFunc(oldest, func(a, b Goroutine) int {
		return cmp.Or(cmp.Compare(a.rank(), b.rank()), cmp.Compare(a.Since, b.Since))
	})
	var groups []StackGroup
	for i := range oldest {
		g := &oldest[i]
		who := g.who() + " waits"
		if n := counts[key{g.Node.Name(), g.Reason, g.Stack}]; n > 1 {
			who = fmt.Sprintf("%d goroutines of %s wait", n, g.Node.Name())
		}
		reason := g.Reason
		if g.usesDescriptor() { // the simulator's own poller waits on a channel
			reason = waitsForIO
		}
		summary := fmt.Sprintf("%s at %s (%s, since %v)", who, g.blocked(), reason, g.Since)
		if at := g.info.panicPlace(); at != "" {
			summary += ", in a deferred call after a panic at " + at
		}
		long := r.sim.Now().Sub(g.Since) >= min(time.Second, r.sim.Now().Sub(0)/4)
		groups = append(groups, StackGroup{g.Node.Name(), summary, g.Stack, g.rank() <= rankWaits && long && !r.mayAwaitSignal(g)})
	}
	return groups
}

// mayAwaitSignal reports whether a goroutine looks like the handler of a signal that its process has asked for. It waits
// on a channel, and either main has started it, or it has waited since that call.
func (r *Runtime) mayAwaitSignal(g *Goroutine) bool {
	s := &r.processes[g.info.process].signals
	onChannel := g.rank() == rankWaits && !g.usesDescriptor()
	return len(s.listeners) > 0 && onChannel && (g.info.fromMain || g.Since == s.notified)
}

// The ranks of goroutines, from the most suspicious to the least.
const (
	rankBlocked = iota // on a lock, a condition, a group or a send, or during a panic
	rankWaits          // for a channel or for input
	rankIdle           // for a timer, a connection or nothing
	rankLibrary        // the stack has no function of the program
)

func (g *Goroutine) rank() int {
	switch {
	case g.at == "":
		return rankLibrary
	case g.Lock != 0 || g.Reason == waitsToSend || g.info.panicPlace() != "":
		return rankBlocked
	case g.Reason == "sleep" || g.Reason == waitsOnPurpose || strings.Contains(g.Stack, ").Accept\n"):
		return rankIdle
	case g.usesDescriptor():
		return rankWaits
	case g.info.main: // usually for a signal
		return rankIdle
	case g.info.timed: // a ticker or a timeout will wake it
		return rankIdle
	}
	return rankWaits
}
