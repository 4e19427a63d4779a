package testlog

import (
	"internal/runtime/syscall/linux"
	"syscall"
	"unsafe"
)

//go:linkname runtime_simulated runtime.simulated
func runtime_simulated() bool

// simInputs is the descriptor of a real file that lists what this process reads, or 0. Package
// simgo/testbinary sets it and reads the file. Each entry ends with a zero byte.
//
//go:linkname simInputs
var simInputs uintptr

// simListed has the hashes of recent entries. It has no lock, because a simulated goroutine could
// stall at a lock. A race only lists an entry twice.
var simListed [4096]uint64

// SimInput lists an input. The caller cannot tell whether there is a list.
//
//go:norace
func SimInput(op, name string) {
	if simInputs == 0 {
		return
	}
	hash := uint64(op[0])
	for i := range len(name) {
		hash = (hash ^ uint64(name[i])) * 1099511628211
	}
	slot := &simListed[hash%uint64(len(simListed))]
	if *slot == hash {
		return
	}
	*slot = hash
	entry := op + " " + name + "\x00"
	linux.Syscall6(syscall.SYS_WRITE, simInputs, uintptr(unsafe.Pointer(unsafe.StringData(entry))), uintptr(len(entry)), 0, 0, 0)
}

// simGetenv lists a variable. It is "missing" if a simulated program does not have it, although the test may.
//
//go:norace
func simGetenv(name string) {
	op := "getenv"
	if simInputs != 0 && runtime_simulated() {
		op = "missing"
		for _, pair := range syscall.SimEnvironment() {
			if len(pair) > len(name) && pair[len(name)] == '=' && pair[:len(name)] == name {
				op = "getenv"
			}
		}
	}
	SimInput(op, name)
}

// SimEnviron notes that a simulated program has read its whole environment.
func SimEnviron() {
	if runtime_simulated() {
		SimInput("environ", "")
	}
}

// simFile lists a real file. The files of simulated programs are on simulated disks.
func simFile(op, name string) {
	if simInputs == 0 || name == "" || runtime_simulated() {
		return
	}
	if name[0] != '/' {
		dir, _ := syscall.Getwd()
		name = dir + "/" + name
	}
	SimInput(op, name)
}
