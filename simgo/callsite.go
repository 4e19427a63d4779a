package simgo

import (
	"path"
	"runtime"
	"slices"
	"strings"
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/kernel"
)

// callers has return addresses in the user's code. overlay/_added/runtime/sim_callers.go says how they travel.
type callers = [12]uintptr

var (
	//go:linkname followsCallers runtime.simFollowsCallers
	followsCallers bool //faultline:allow package-var there is one run with programs at a time

	//go:linkname currentCallers runtime.simCallersHook
	currentCallers func() (own callers, route uint64, worksFor *callers)

	//go:linkname functionOf runtime.simFunctionHook
	functionOf func(runtime.Frame) (name string, line int, isUsers bool)
)

// How many lines tell call sites apart.
const (
	userLines    = 8
	libraryLines = 4
)

// followCallers makes goroutines hand their callers to each other for as long as somebody needs them.
func (r *Runtime) followCallers() {
	followsCallers = r.sim.WatchesCalls() || r.sim.Level() == kernel.LevelFull
}

// Work says for which lines a goroutine makes a call. It identifies a [kernel.Code] without the symbol table, which
// is slow.
type Work struct {
	callers callers
	route   uint64
}

// IsUsers reports whether the lines are in the user's own modules.
func (w Work) IsUsers() bool { return w.callers[0] != 0 }

// CallSite returns the place of the call that the running goroutine makes. With handed, a library's goroutine stands
// for the line that has given it the work. That is known in runs with a full trace, and in runs whose calls
// are watched.
func (p *Process) CallSite(handed bool) *kernel.Code {
	own, route, worksFor := currentCallers()
	if own[0] != 0 {
		*worksFor = own
	} else if handed || isSQLiteRoute(route) {
		own = *worksFor
	}
	return p.CodeOf(Work{own, route})
}

// FinishWork returns what the running goroutine works for. A library's goroutine is then done with that work.
func (p *Process) FinishWork() Work {
	own, route, worksFor := currentCallers()
	work := Work{own, route}
	if !work.IsUsers() {
		work.callers = *worksFor
	}
	*worksFor = own
	return work
}

// TakeOver lets the running goroutine continue the work of another goroutine, such as by relaying its request.
func (p *Process) TakeOver(work Work) {
	_, _, worksFor := currentCallers()
	*worksFor = work.callers
	if p.runtime.relayedRoutes == nil {
		p.runtime.relayedRoutes = map[callers]uint64{}
	}
	p.runtime.relayedRoutes[work.callers] = work.route
}

// CodeOf returns the lines of some work of the running goroutine.
func (p *Process) CodeOf(work Work) *kernel.Code {
	work.route += p.runtime.relayedRoutes[work.callers] // a relay itself has one route for all calls
	if code := p.runtime.codes[work]; code != nil {
		return code
	}
	code := &kernel.Code{Route: work.route, Stack: work.lines(), IsUsers: work.IsUsers()}
	if p.runtime.codes == nil {
		p.runtime.codes = map[Work]*kernel.Code{}
	}
	p.runtime.codes[work] = code
	return code
}

// knownLines saves time, because each run makes its calls at the same lines.
var knownLines = map[Work][]kernel.Frame{} //faultline:allow package-var it is a cache

func (w Work) lines() []kernel.Frame {
	lines, isKnown := knownLines[w]
	if !isKnown {
		if lines = linesOf(w.callers[:], userLines, isUsersFrame); !w.IsUsers() {
			lines = libraryStack() // the route has the whole stack
		}
		knownLines[w] = lines
	}
	if len(lines) == 0 {
		return libraryStack()
	}
	return lines
}

func isUsersFrame(f runtime.Frame) bool {
	_, _, isUsers := functionOf(f)
	return isUsers && (strings.HasSuffix(f.File, "_test.go") || !slices.Contains(apiFolders, path.Dir(f.File)))
}

// apiFolders have the source of package faultline and of its iterators. Those are named after the user's functions
// in which they are inlined.
var apiFolders = func() []string {
	_, file, _, _ := runtime.Caller(0)
	return []string{path.Join(file, "../../faultline"), path.Join(file, "../../internal/runner/world/clients")}
}()

// libraryStack returns the lines of a call that no line of the user has made. If only the standard library is on the
// stack, the goroutine's function stands for the call.
func libraryStack() []kernel.Frame {
	stack := make([]uintptr, 128)
	stack = stack[:runtime.Callers(1, stack)]
	tellsSomething := func(f runtime.Frame) bool { return UnderTest(f) && !standsForC(f.Function) }
	if lines := linesOf(stack, libraryLines, tellsSomething); len(lines) > 0 {
		return lines
	}
	all := linesOf(stack, len(stack), func(f runtime.Frame) bool { return f.Function != "runtime.goexit" })
	return all[len(all)-1:]
}

// linesOf returns the first distinct lines of a stack that are wanted.
func linesOf(stack []uintptr, most int, wanted func(runtime.Frame) bool) (lines []kernel.Frame) {
	// CallersFrames adds the callers of an inlined function only if another address follows.
	frames := runtime.CallersFrames(slices.Concat(stack, []uintptr{0}))
	for more := true; more && len(lines) < most; {
		var f runtime.Frame
		if f, more = frames.Next(); f.Function == "" || isGoWrapper(f) || !wanted(f) {
			continue
		}
		name, start, _ := functionOf(f)
		line := kernel.Frame{Function: name, File: f.File, Line: f.Line, Offset: max(f.Line-start, 0)}
		line.Folder = folders()[f.File]
		if !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	return lines
}

// isGoWrapper reports whether the compiler has made a function for a go or defer statement. Whether a stack shows it
// depends on inlining.
func isGoWrapper(f runtime.Frame) bool {
	return strings.Contains(f.Function, ".gowrap") || strings.Contains(f.Function, ".deferwrap")
}
