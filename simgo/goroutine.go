package simgo

import (
	"cmp"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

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

	info goroutineInfo // what the runtime says of it
	at   string        // the innermost place of the program in the stack; empty if there is none
}

// Held is a mutex that a goroutine has locked.
type Held struct {
	Lock int    // its number, as in Goroutine.Lock
	At   string // where, such as store.go:139
}

// The reasons for which a goroutine waits, as the Go runtime names them.
const (
	waitsForIO     = "IO wait"
	waitsForMutex  = "sync.Mutex.Lock"
	waitsForRead   = "sync.RWMutex.RLock"
	waitsForWrite  = "sync.RWMutex.Lock"
	waitsToSend    = "chan send"
	waitsOnPurpose = "select (no cases)"
)

// Goroutines returns the goroutines of all programs that wait, sorted by node and by when the wait
// began. It is for reports, and slow.
func (r *Runtime) Goroutines() []Goroutine {
	return slices.DeleteFunc(r.goroutines(), func(g Goroutine) bool { return g.info.ended })
}

// goroutines returns them with one more for each process in which some have ended and left
// mutexes locked.
func (r *Runtime) goroutines() []Goroutine {
	if r != running {
		return nil
	}
	infos := goroutineInfos(0, true)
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
		g := infos[i].goroutine(p.node, infos[i].describeStack(), locks)
		if i > 0 && infos[i].process == infos[i-1].process && infos[i].id == infos[i-1].id {
			last := &out[len(out)-1]
			last.Holds = append(last.Holds, g.Holds...)
			continue
		}
		out = append(out, g)
	}
	return out
}

// goroutineInfos returns what the runtime knows of the goroutines of a process, or of all processes
// for 0, in no particular order.
func goroutineInfos(process uint32, stacks bool) []goroutineInfo {
	infos := make([]goroutineInfo, door.goroutines(nil, process, false))
	for {
		n := door.goroutines(infos, process, stacks)
		if n <= len(infos) {
			return infos[:n]
		}
		infos = make([]goroutineInfo, n)
	}
}

// stack is a stack as text, with its innermost place in the program.
type stack struct{ text, at string }

// stackKey has all that the text of a stack depends on.
type stackKey struct {
	calls       [len(goroutineInfo{}.stack)]uintptr
	interrupted bool
}

// knownStacks saves time, because many goroutines wait at the same place, and do so in each run.
var knownStacks = map[stackKey]stack{} //faultline:allow package-var it is a cache

func (i *goroutineInfo) describeStack() stack {
	const mostKnown = 256
	key := stackKey{i.stack, i.interrupted}
	s, isKnown := knownStacks[key]
	if !isKnown {
		if len(knownStacks) == mostKnown {
			clear(knownStacks)
		}
		s = stack{i.text(), innermost(i.stack[:i.depth()])}
		knownStacks[key] = s
	}
	return s
}

// goroutine describes a goroutine. locks are the numbers of those that any waits for.
func (i *goroutineInfo) goroutine(n *kernel.Node, s stack, locks map[uintptr]int) Goroutine {
	g := Goroutine{
		Node:    n,
		Started: place(i.started),
		Reason:  i.reason,
		Since:   kernel.Time(i.since - epoch),
		Lock:    locks[i.lock],
		Stack:   s.text,
		info:    *i,
		at:      s.at,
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

// text returns the stack as Go prints it.
func (i *goroutineInfo) text() string {
	var b strings.Builder
	for _, f := range i.frames() {
		fmt.Fprintf(&b, "%s\n\t%s:%d\n", f.Function, f.File, f.Line)
	}
	return b.String()
}

// frames returns the stack without the functions of package runtime.
func (i *goroutineInfo) frames() (list []runtime.Frame) {
	frames := runtime.CallersFrames(i.stack[:i.depth()])
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		waitsInLock := strings.HasPrefix(f.Function, "internal/sync.") && !i.interrupted
		if f.Function != "" && !strings.HasPrefix(f.Function, "runtime.") && !waitsInLock {
			list = append(list, runtime.Frame{Function: f.Function, File: f.File, Line: f.Line})
		}
	}
	return list
}

// panicPlace returns where a goroutine has panicked, if it is running its deferred calls. Otherwise it returns "".
func (i *goroutineInfo) panicPlace() string {
	stack := i.stack[:i.depth()]
	for at, pc := range stack {
		if f := runtime.FuncForPC(pc - 1); f != nil && f.Name() == "runtime.gopanic" {
			return cmp.Or(innermost(stack[at+1:]), "a place in a library")
		}
	}
	return ""
}

// who names the goroutine in a sentence.
func (g *Goroutine) who() string {
	switch {
	case g.info.main:
		return "the main goroutine of " + g.Node.Name()
	case g.Started == "" && strings.Contains(g.Stack, "testing.tRunner"):
		return "the test function"
	case g.Started == "":
		return "a goroutine of " + g.Node.Name()
	}
	return fmt.Sprintf("the goroutine of %s started at %s", g.Node.Name(), g.Started)
}

// since says when the goroutine began to wait, by the clock that it sees.
func (g *Goroutine) since() string {
	if g.info.bubble.id != 0 {
		return onBubbleClock(time.Duration(g.info.bubble.since))
	}
	return g.Since.String()
}

// blocked returns where the goroutine waits.
func (g *Goroutine) blocked() string {
	if g.at != "" {
		return g.at
	}
	for _, f := range g.info.frames() {
		if !g.usesDescriptor() || inLibrary(f.File) && !strings.HasPrefix(f.Function, "internal/") {
			return f.Function
		}
	}
	return ""
}

// shownReason returns the reason for which the goroutine would wait on a real machine.
func (g *Goroutine) shownReason() string {
	if g.usesDescriptor() && g.info.inSimulator {
		return "IO wait"
	}
	return g.Reason
}

// waitsIn returns the innermost function of the stack outside of package sync.
func (g *Goroutine) waitsIn() string {
	for function := range strings.Lines(g.Stack) {
		if !strings.HasPrefix(function, "\t") && !strings.HasPrefix(function, "sync.") && !strings.HasPrefix(function, "internal/sync.") {
			return function
		}
	}
	return ""
}

// waitsForTest reports whether the goroutine waits for a subtest or for a synctest bubble.
func (g *Goroutine) waitsForTest() bool {
	in := g.waitsIn()
	return g.info.bubble.root || strings.HasPrefix(in, "testing.") || strings.HasPrefix(in, "testing/synctest.testing")
}

// waitsForLock reports whether the goroutine waits for a Mutex or an RWMutex.
func (i *goroutineInfo) waitsForLock() bool {
	return i.reason == waitsForMutex || i.reason == waitsForRead || i.reason == waitsForWrite
}

// waitsForGoroutine reports whether only another goroutine can end the wait: it is on a lock, a
// channel, a Cond or a WaitGroup, and has no timer.
func (i *goroutineInfo) waitsForGoroutine() bool {
	return !i.inSimulator && !i.timed &&
		(strings.HasPrefix(i.reason, "chan ") || strings.HasPrefix(i.reason, "select") || strings.HasPrefix(i.reason, "sync."))
}

// usesDescriptor reports whether a goroutine waits for input or output, such as data from the network.
func (g *Goroutine) usesDescriptor() bool { return strings.Contains(g.Stack, "internal/poll.(*FD).") }

// readsResponse reports whether the goroutine of an HTTP/1 connection waits until a body is read or closed.
func (g *Goroutine) readsResponse() bool {
	return g.info.request != 0 && g.waitsIn() == "net/http.(*persistConn).readLoop\n"
}

// writesRequests reports whether the goroutine of an HTTP/1 connection waits for the next request.
func (g *Goroutine) writesRequests() bool {
	return g.waitsIn() == "net/http.(*persistConn).writeLoop\n"
}

// unclosedBody explains the leak of a goroutine that reads a response.
func (g *Goroutine) unclosedBody() string {
	return "nobody closes the body of the response to the HTTP request at " + place(g.info.request)
}

// Count is how many goroutines of a node were started at one place.
type Count struct {
	Node    *kernel.Node // that they run on
	Started string       // their go statement, see [Goroutine]
	N       int          // how many there are
}

// Census counts the goroutines by where they were started. A count that grows after each quiet
// period indicates a leak.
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
