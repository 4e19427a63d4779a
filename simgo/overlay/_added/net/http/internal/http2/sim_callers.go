package http2

import _ "unsafe" // for linkname

// See sim_callers.go in package runtime.

type simJob struct {
	callers   [12]uintptr
	goroutine struct {
		started uintptr
		ordinal uint32
	}
	task      uint32
	isOfStart bool
}

//go:linkname simNewJob runtime.simNewJob
func simNewJob() simJob

//go:linkname simWorkFor runtime.simWorkFor
func simWorkFor(simJob)
