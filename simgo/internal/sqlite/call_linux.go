//go:build amd64 || arm64

package sqlite

import (
	"runtime"
	"strings"
	"time"
	"unsafe"
)

// entries has the functions of relink/c/call.h that Go calls. Each takes a [message].
//
//go:linkname entries runtime.simSQLiteEntries
var entries *struct{ resume, endProcess, callNatively unsafe.Pointer } //faultline:allow package-var C sets it before main

// message is struct message of relink/c/call.h. It stays on the goroutine's stack, because frame points into that stack.
type message struct {
	process   uintptr // in C; the first call of a process sets it
	call      uintptr // in C; 0 until the call has begun
	goroutine uintptr
	fn, frame unsafe.Pointer // the arguments of cgocall

	request request
	args    [7]uintptr
	answer  int
	locks   int // how many mutexes the call has locked since it was resumed
}

const (
	foreignConnection = "not simulated: a SQLite connection is used outside of the process that has opened it; " +
		"open the database again in each node, and after each restart"
	noMemory = "not simulated: the real machine has no address space left for the SQLite of another process; " +
		"raise its limit on virtual memory"
)

// Typical CPU times, for the budget of a search. SQLite locks a mutex for most allocations, so locks are a measure
// of its work that is the same on every machine.
const (
	processWork = 200 * time.Microsecond // mostly the page faults of a new heap
	resumeWork  = time.Microsecond
	lockWork    = 100 * time.Nanosecond
)

// callC calls a C function of the driver. It has the signature of runtime.cgocall.
func callC(fn, frame unsafe.Pointer) (errno int32) {
	m := message{fn: fn, frame: frame}
	if !inProgram() {
		return m.callNatively()
	}
	visitBeforeCall(!movesValue(fn))
	p := currentProcess()
	m.process, m.goroutine = p.inC, uintptr(goroutineNumber())
	for {
		runC(entries.resume, unsafe.Pointer(&m))
		p.inC = m.process
		p.AddWork(resumeWork + time.Duration(m.locks)*lockWork)
		switch m.request {
		case returned:
			return int32(m.args[0])
		case belongsToTest:
			return m.callNatively() // the guard watches it like any other C code
		case belongsToOther:
			panic(foreignConnection)
		case outOfMemory:
			panic(noMemory)
		default:
			m.answer = p.serve(m.request, &m.args)
		}
	}
}

var _ = callC // only the linker refers to it

// callNatively makes a call on the real machine.
func (m *message) callNatively() (errno int32) {
	errno = cgocall(entries.callNatively, unsafe.Pointer(m))
	if m.request == belongsToOther {
		panic(foreignConnection)
	}
	return errno
}

// function is a C function that the driver has called.
type function struct {
	address    unsafe.Pointer
	movesValue bool
}

// functions is a list, because the race detector would see the accesses to a map.
var functions []function //faultline:allow package-var a cache of the symbol table

// movesValue reports whether the function that [callC] is about to call only moves a value into or out of
// a statement. Most calls do. No other connection can notice them, so the search does not switch there.
func movesValue(fn unsafe.Pointer) bool {
	for _, f := range functions {
		if f.address == fn {
			return f.movesValue
		}
	}
	pc, _, _, _ := runtime.Caller(2) // cgo names its wrapper after the C function
	f := function{fn, isValueFunction(runtime.FuncForPC(pc).Name())}
	functions = append(functions, f)
	return f.movesValue
}

func isValueFunction(name string) bool {
	if strings.Contains(name, "step") { // the driver has functions that bind, step and read a row
		return false
	}
	for _, part := range [...]string{"malloc", "_free", "_bind_", "_column_", "_value_", "_result_", "_user_data"} {
		if strings.Contains(name, part) {
			return true
		}
	}
	return false
}
