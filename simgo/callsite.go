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

// codeKey identifies a [kernel.Code] without the symbol table, which is slow.
type codeKey struct {
	callers callers
	route   uint64
}

// CallSite returns the place of the call that the running goroutine makes. isUsers reports whether that place is in
// the user's own modules. With handed, a library's goroutine stands for the line that has given it the work. That is
// known in runs with a full trace, and in runs whose calls are watched.
func (p *Process) CallSite(handed bool) (code *kernel.Code, isUsers bool) {
	own, route, worksFor := currentCallers()
	if own[0] != 0 {
		*worksFor = own
	} else if handed {
		own = *worksFor
	}
	key, isUsers := codeKey{own, route}, own[0] != 0
	if code = p.runtime.codes[key]; code != nil {
		return code, isUsers
	}
	code = &kernel.Code{Route: route}
	if isUsers {
		code.Stack = linesOf(own[:], userLines, isUsersFrame)
	}
	if len(code.Stack) == 0 {
		code.Stack = libraryStack()
	}
	if p.runtime.codes == nil {
		p.runtime.codes = map[codeKey]*kernel.Code{}
	}
	p.runtime.codes[key] = code
	return code, isUsers
}

// EndHandedWork says that the running goroutine has done the work that it was given, see [Process.CallSite].
func (*Process) EndHandedWork() {
	own, _, worksFor := currentCallers()
	*worksFor = own
}

func isUsersFrame(f runtime.Frame) bool {
	_, _, isUsers := functionOf(f)
	return isUsers && (strings.HasSuffix(f.File, "_test.go") || path.Dir(f.File) != apiFolder)
}

// apiFolder has the source of package faultline. Its iterators are named after the user's functions
// in which they are inlined.
var apiFolder = func() string {
	_, file, _, _ := runtime.Caller(0)
	return path.Join(file, "../../faultline")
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
