package simgo

import (
	"runtime"

	"github.com/hmdsefi/faultline/kernel"
)

// Exit describes a program that ended by itself, without a crash of its node.
type Exit struct {
	Node    string      // whose program it was
	Code    int         // exit code; 0 when the main function has returned
	At      string      // the place in the program that ended it, such as main.go:40; empty when the main function has returned
	Times   int         // how often that happened
	First   kernel.Time // when it happened first
	Last    kernel.Time // when it happened last
	Started kernel.Time // start time of the last process with this exit
}

// Exits returns how programs have ended by themselves, in the order in which it first happened.
func (r *Runtime) Exits() []Exit { return r.exits }

// noteExit counts an exit of the calling program.
func (r *Runtime) noteExit(p *Process, code int) {
	e := Exit{Node: p.node.Name(), Code: code, Times: 1, First: r.sim.Now(), Last: r.sim.Now(), Started: p.started}
	if !p.returned {
		e.At = placeOfExit()
	}
	p.exit = e
	for i := range r.exits {
		if x := &r.exits[i]; x.Node == e.Node && x.Code == code && x.At == e.At {
			x.Times, x.Last, x.Started = x.Times+1, e.Last, e.Started
			return
		}
	}
	r.exits = append(r.exits, e)
}

// Silent reports whether what the calling program prints is to be dropped, see [Runtime.Silent].
func Silent() bool { return running != nil && running.Silent }

// lastExit is the latest result of placeOfExit. All runs of a test exit at the same place.
var lastExit struct { //faultline:allow package-var a stack always has the same place
	stack [64]uintptr
	place string
}

// placeOfExit returns the place in the calling program that ends it.
func placeOfExit() string {
	var stack [64]uintptr
	depth := runtime.Callers(1, stack[:])
	if stack != lastExit.stack {
		lastExit.stack = stack
		lastExit.place = innermost(lastExit.stack[:depth])
	}
	return lastExit.place
}
