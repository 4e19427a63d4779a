package simgo

import (
	"cmp"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
)

// Goroutine is a goroutine of a program that waits.
type Goroutine struct {
	Node    *kernel.Node // that it runs on
	Started string       // its go statement, such as store.go:88; empty for the main goroutine
	Reason  string       // what it waits for, in the words of a Go stack trace
	Since   kernel.Time  // when it began to wait
	Lock    int          // number of the lock, condition or group that it waits for; 0 for something else
	Holds   []Held       // the mutexes that it has locked
	Stack   string       // as in a Go stack trace

	interrupted bool
	ended       bool   // it stands for goroutines that have ended, and left mutexes locked
	at          string // the innermost place of the program in the stack; empty if there is none
}

// Held is a mutex that a goroutine has locked.
type Held struct {
	Lock int    // its number, as in Goroutine.Lock
	At   string // where, such as store.go:139
}

// The reasons for which a goroutine waits, as the Go runtime names them.
const (
	waitsForIO    = "IO wait"
	waitsForMutex = "sync.Mutex.Lock"
	waitsForRead  = "sync.RWMutex.RLock"
	waitsForWrite = "sync.RWMutex.Lock"
)

// Goroutines returns the goroutines of all programs that wait, in the order of their
// nodes and of when they began to. It is for reports, and slow.
func (r *Runtime) Goroutines() []Goroutine {
	return slices.DeleteFunc(r.goroutines(), func(g Goroutine) bool { return g.ended })
}

// goroutines returns them with one more for each process in which some have ended and left
// mutexes locked.
func (r *Runtime) goroutines() []Goroutine {
	if r != running {
		return nil
	}
	infos := goroutineInfos(true)
	slices.SortStableFunc(infos, func(a, b goroutineInfo) int {
		return cmp.Or(cmp.Compare(a.process, b.process), cmp.Compare(a.since, b.since), cmp.Compare(a.id, b.id))
	})
	locks := map[uintptr]int{}
	for i := range infos {
		if l := infos[i].lock; l != 0 && locks[l] == 0 {
			locks[l] = len(locks) + 1
		}
	}
	var out []Goroutine
	for i := range infos {
		p := r.processes[infos[i].process]
		if p == nil {
			continue
		}
		g := infos[i].goroutine(p.node, locks)
		if i > 0 && infos[i].process == infos[i-1].process && infos[i].id == infos[i-1].id {
			last := &out[len(out)-1]
			last.Holds = append(last.Holds, g.Holds...)
			continue
		}
		out = append(out, g)
	}
	return out
}

// goroutineInfos returns what the runtime knows of all goroutines of programs, in no
// particular order.
func goroutineInfos(stacks bool) []goroutineInfo {
	infos := make([]goroutineInfo, 64)
	for {
		n := door.goroutines(infos, stacks)
		if n <= len(infos) {
			return infos[:n]
		}
		infos = make([]goroutineInfo, n)
	}
}

// goroutine describes a goroutine. locks are the numbers of those that any waits for.
func (i *goroutineInfo) goroutine(n *kernel.Node, locks map[uintptr]int) Goroutine {
	g := Goroutine{
		Node:        n,
		Started:     place(i.started),
		Reason:      strings.TrimSuffix(i.reason, " (durable)"),
		Since:       kernel.Time(i.since - epoch),
		Lock:        locks[i.lock],
		Stack:       i.text(),
		interrupted: i.interrupted,
		ended:       i.ended,
		at:          innermost(i.stack[:i.depth()]),
	}
	for _, h := range i.holds {
		if locks[h.lock] != 0 {
			g.Holds = append(g.Holds, Held{locks[h.lock], fmt.Sprintf("%s:%d", filepath.Base(h.file), h.line)})
		}
	}
	return g
}

// depth returns how many functions the stack has.
func (i *goroutineInfo) depth() int {
	if n := slices.Index(i.stack[:], 0); n >= 0 {
		return n
	}
	return len(i.stack)
}

// text returns the stack as Go prints it, without the functions of package runtime.
func (i *goroutineInfo) text() string {
	var b strings.Builder
	frames := runtime.CallersFrames(i.stack[:i.depth()])
	for {
		f, more := frames.Next()
		if f.Function != "" && !strings.HasPrefix(f.Function, "runtime.") {
			fmt.Fprintf(&b, "%s\n\t%s:%d\n", f.Function, f.File, f.Line)
		}
		if !more {
			return b.String()
		}
	}
}

// who names the goroutine in a sentence.
func (g *Goroutine) who() string {
	if g.Started == "" {
		return "the main goroutine of " + g.Node.Name()
	}
	return fmt.Sprintf("the goroutine of %s started at %s", g.Node.Name(), g.Started)
}

// isLock reports whether a goroutine that waits for this reason can be freed only by another
// one of the program, that unlocks something.
func isLock(reason string) bool {
	return reason == waitsForMutex || reason == waitsForRead || reason == waitsForWrite
}

// takesTurn reports whether a goroutine waits for another one that uses the same TLS connection.
// Package crypto/tls has a lock for each direction, which a goroutine holds while it waits for data.
func (g *Goroutine) takesTurn(all []Goroutine) bool {
	for function := range strings.Lines(g.Stack) {
		if strings.HasPrefix(function, "\t") || strings.HasPrefix(function, "sync.") || strings.HasPrefix(function, "internal/sync.") {
			continue
		}
		if !strings.HasPrefix(function, "crypto/tls.") {
			return false
		}
		_, h := holder(all, g.Lock)
		return h != nil && h.usesDescriptor()
	}
	return false
}

// usesDescriptor reports whether a goroutine waits for input or output, such as data from the network.
func (g *Goroutine) usesDescriptor() bool { return strings.Contains(g.Stack, "internal/poll.(*FD).") }

// Deadlock returns an error that names every goroutine that has waited for a lock since
// before a moment, with who holds the lock and with the stacks, or nil. After a quiet
// time without faults that is a deadlock: nothing else can still free the lock. Goroutines
// that wait for their turn to use a connection do not count, since data can still come.
func (r *Runtime) Deadlock(since kernel.Time) error {
	if r != running || !slices.ContainsFunc(goroutineInfos(false), func(i goroutineInfo) bool { return isLock(i.reason) && i.since <= epoch+int64(since) }) {
		return nil // nearly always, and describing the goroutines is slow
	}
	all := r.goroutines()
	var stuck, holders []*Goroutine
	for i := range all {
		if g := &all[i]; isLock(g.Reason) && g.Since <= since && !g.takesTurn(all) {
			stuck = append(stuck, g)
		}
	}
	if len(stuck) == 0 {
		return nil
	}
	var b strings.Builder
	for _, g := range stuck {
		at, h := holder(all, g.Lock)
		fmt.Fprintf(&b, "\n%s has waited for lock %d since %v; ", g.who(), g.Lock, g.Since)
		switch {
		case h == nil:
			b.WriteString("the goroutine that has locked it is gone")
		case h.ended:
			fmt.Fprintf(&b, "a goroutine of %s has locked it at %s, and has ended", h.Node.Name(), at)
		case h == g:
			fmt.Fprintf(&b, "it has locked it itself at %s", at)
		default:
			fmt.Fprintf(&b, "%s has locked it at %s", h.who(), at)
			if !slices.Contains(stuck, h) && !slices.Contains(holders, h) {
				holders = append(holders, h)
			}
		}
	}
	for _, g := range append(stuck, holders...) {
		fmt.Fprintf(&b, "\n\n%s, %s:\n%s", g.who(), g.Reason, g.Stack)
	}
	return fmt.Errorf("deadlock: goroutines wait for locks that nobody unlocks; take locks in the same order everywhere, and unlock on every path%s", b.String())
}

// holder returns who holds a lock, and where it was locked. It returns nil if that is not known.
func holder(all []Goroutine, lock int) (at string, g *Goroutine) {
	for i := range all {
		for _, h := range all[i].Holds {
			if h.Lock == lock {
				return h.At, &all[i]
			}
		}
	}
	return "", nil
}

// Count is how many goroutines of a node were started at one place.
type Count struct {
	Node    *kernel.Node // that they run on
	Started string       // their go statement, see [Goroutine]
	N       int          // how many there are
}

// Census counts the goroutines by where they were started. More of them after each
// quiet time are a leak.
func (r *Runtime) Census() []Count {
	var out []Count
	for _, g := range r.Goroutines() {
		i := slices.IndexFunc(out, func(c Count) bool { return c.Node == g.Node && c.Started == g.Started })
		if i < 0 {
			i = len(out)
			out = append(out, Count{Node: g.Node, Started: g.Started})
		}
		out[i].N++
	}
	return out
}
