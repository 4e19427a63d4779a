package runtime

import (
	"internal/runtime/math"
	"unsafe"
)

// simSettings are the runtime's settings as a simulated process sees them. A process reads back
// what it has set, and the real runtime keeps its own settings. Package simgo gives each process a
// copy of this variable.
var simSettings = struct {
	procs, maxStack, maxThreads, mutexFraction int

	memoryLimit int64
	gcPercent   int32
}{procs: simCPUs, maxStack: 1e9, maxThreads: 10000, memoryLimit: math.MaxInt64, gcPercent: 100}

// simExchange returns a setting, and then changes it if set is true.
func simExchange[T any](setting *T, value T, set bool) T {
	simBeforeLibrary()
	simAccesses(unsafe.Pointer(setting), simIsOther, simModeOf(set))
	old := *setting
	if set {
		*setting = value
	}
	return old
}

// simRefuseHook tells the user that the calling process has used something that is not simulated.
//
//go:linkname simRefuseHook
var simRefuseHook func(what, advice string)

// simRefuse reports whether the caller is a simulated program, and if so tells the user.
//
//go:linkname simRefuse
func simRefuse(what, advice string) bool {
	if !simAsksSystem() {
		return false
	}
	if simRefuseHook != nil {
		simRefuseHook(what, advice)
	}
	return true
}

// simKeepsEnvironment reports whether a change of an environment variable stays in the simulated
// process. Otherwise it would reach the C library and the GODEBUG settings of the real process.
func simKeepsEnvironment(key string) bool {
	if key == "GODEBUG" {
		simRefuse("a GODEBUG setting of one node", "set it for all nodes, with t.Setenv or a //go:debug line")
	}
	return simulated()
}

// simFault fails the simulated process whose goroutine has touched memory that it may not use. It is
// a variable that init sets, because on arm64 a direct call would be an initialization cycle of simgoDoor.
var simFault = func(*g) {}

func init() { simFault = simFailFault }

func simFailFault(gp *g) {
	if gp.sig == _SIGBUS {
		simFatal("unexpected fault address (SIGBUS): the access is beyond the end of a mapped file")
	}
	simFatal("unexpected fault address (SIGSEGV): the memory is not mapped, or not for this kind of access")
}
