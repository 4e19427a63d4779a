//go:build amd64 || arm64

package gofs

import (
	"syscall"
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/kernel"
)

// inputs is the descriptor of the file that lists what this process reads, or 0. See package simgo/testbinary.
//
//go:linkname inputs internal/testlog.simInputs
var inputs uintptr //faultline:allow package-var there is one list in a process

// listed has the hashes of recent entries.
var listed [4096]uint64 //faultline:allow package-var no run can see it

// noteInput lists a real path that a program has looked at, so that a change there ends a cached result. op is "stat" or "open".
func noteInput(op, path string) {
	if inputs == 0 {
		return
	}
	hash := kernel.KeyOf(path) + uint64(op[0])
	if slot := &listed[hash%uint64(len(listed))]; *slot != hash {
		*slot = hash
		_, _ = syscall.Write(int(inputs), []byte(op+" "+path+"\x00")) // the disk would have no room for a result either
	}
}
