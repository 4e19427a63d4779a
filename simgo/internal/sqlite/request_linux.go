//go:build amd64 || arm64

package sqlite

import (
	"os"
	"syscall"
	"time"
	"unsafe"
)

// request says why a call has come back to Go. It is enum request of relink/c/call.h.
type request uintptr

// The comments name the arguments.
const (
	// These end a call.
	returned       request = iota // the result of the function
	belongsToTest                 // the connection was opened outside of all nodes
	belongsToOther                // another process has opened the connection
	outOfMemory

	systemCall    // its number and its arguments
	callGo        // a function that cgo has exported, and its frame
	waitForMutex  // its address
	wakeWaiters   // the address of their mutex
	computed      // how many instructions of SQLite's virtual machine
	drawRandom    // none
	readClock     // none
	zoneOffset    // a Unix time
	lookUpEnv     // a name and its length, a buffer and its length
	loadExtension // a path and its length
	startThread   // none
)

// instructionCost is about what an instruction of SQLite's virtual machine takes on a real machine. If it took no
// time, no deadline could end a long statement.
const instructionCost = 10 * time.Nanosecond

// serve answers a request.
func (p *process) serve(r request, args *[7]uintptr) int {
	switch r {
	case systemCall:
		return callSystem(args)
	case callGo:
		callExported(args[0], pointer(args[1]))
	case waitForMutex:
		p.wait(args[0])
	case wakeWaiters:
		p.wake(args[0])
	case computed:
		visitInCall()
		spend(time.Duration(args[0]) * instructionCost)
	case drawRandom:
		noteRandom()
	case readClock:
		return int(p.now().UnixMicro())
	case zoneOffset:
		_, offset := time.Unix(int64(args[0]), 0).Zone()
		return offset
	case lookUpEnv:
		return copy(bytesAt(args[2], args[3]), os.Getenv(string(bytesAt(args[0], args[1]))))
	case loadExtension:
		refuse("the SQLite extension "+string(bytesAt(args[0], args[1])), "use a build tag of the driver, or functions in Go")
	case startThread:
		refuse("an auxiliary thread of SQLite", "leave out PRAGMA threads and similar settings in the test")
	}
	return 0
}

// callSystem makes a system call on the node. It returns an error as a negative number, as Linux does.
func callSystem(args *[7]uintptr) int {
	if args[0] != syscall.SYS_GETPID && args[0] != syscall.SYS_GETEUID {
		visitInCall()
	}
	result, _, errno := syscall.Syscall6(args[0], args[1], args[2], args[3], args[4], args[5], args[6])
	if errno != 0 {
		return -int(errno)
	}
	return int(result)
}

// callExported calls the Go function at pc, as runtime.cgocallback would.
func callExported(pc uintptr, frame unsafe.Pointer) {
	closure := &pc
	(*(*func(unsafe.Pointer))(unsafe.Pointer(&closure)))(frame)
}

// now returns the time of the node. C code does not see the clock of a synctest bubble.
func (p *process) now() time.Time {
	noteClock()
	p.Enter()
	defer p.Leave()
	return time.Now()
}

// pointer hides from go vet that C has made the address.
func pointer(at uintptr) unsafe.Pointer { return *(*unsafe.Pointer)(unsafe.Pointer(&at)) }

func bytesAt(at, length uintptr) []byte { return unsafe.Slice((*byte)(pointer(at)), length) }
