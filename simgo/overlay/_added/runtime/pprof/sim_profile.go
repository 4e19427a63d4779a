package pprof

import (
	"errors"
	"io"
	"unsafe"
)

//go:linkname simInProgram runtime.simAsksSystem
func simInProgram() bool

// simProfile is where a simulated process writes its CPU profile, or nil. Package simgo gives each
// process a copy of this variable. Code takes no virtual time, so the profile has no samples.
var simProfile io.Writer

func simStartProfile(w io.Writer) error {
	if simProfile != nil {
		return errors.New("cpu profiling already in use")
	}
	simProfile = w
	return nil
}

func simStopProfile() {
	w := simProfile
	if w == nil {
		return
	}
	simProfile = nil
	const words, hz = 3, 100 // of the header record
	b := newProfileBuilder(w)
	if err := b.addCPUData([]uint64{words, 0, hz}, []unsafe.Pointer{nil}); err != nil {
		panic("runtime/pprof: converting profile: " + err.Error())
	}
	b.build()
}
