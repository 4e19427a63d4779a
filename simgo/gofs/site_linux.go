//go:build amd64 || arm64

package gofs

import (
	"cmp"
	"os"
	"syscall"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
)

// do announces an operation of the disk as a call site, and waits for the operation.
func (c call) do(op simdisk.Op) (simdisk.Result, syscall.Errno) {
	if !c.fs.sim.WatchesCalls() || op.Kind == simdisk.Close || op.Kind == simdisk.Unlock {
		return c.perform(op)
	}
	name := op.Path
	if op.File != nil {
		name = op.File.Path()
	}
	announced := c.announce(operationOf(op), name)
	if announced.Err != nil {
		return simdisk.Result{Err: announced.Err}, errnoOf(announced.Err)
	}
	result, errno := c.perform(op)
	c.Complete(announced)
	return result, errno
}

func (c call) announce(op, name string) *kernel.Call {
	announced := &kernel.Call{Code: c.Program().CallSite(false), InDatabase: c.Program().InDatabase()}
	c.Announce(op, name, announced)
	return announced
}

// lookUp finds a file for a stat, which takes no time. It announces the stat if the file is on the disk, or could
// appear there.
func (c call) lookUp(dir int, name string, follow bool) (found, syscall.Errno) {
	x, errno := c.existing(dir, name, follow)
	couldAppear := errno == syscall.ENOENT
	if (errno == 0 || couldAppear) && x.fixed == nil && c.fs.sim.WatchesCalls() {
		event := c.fs.sim.Event()
		announced := c.announce(simdisk.Stat.String(), cmp.Or(x.at, name))
		if announced.Err != nil {
			errno = errnoOf(announced.Err)
		} else if wasHeld := c.fs.sim.Event() != event; wasHeld {
			x, errno = c.existing(dir, name, follow)
		}
		c.Complete(announced)
	}
	if errno == syscall.ENOENT && x.at != "" {
		c.Program().NoteNotFound(x.at)
	}
	return x, errno
}

// operationOf names an operation after what it changes.
func operationOf(op simdisk.Op) string {
	switch {
	case op.Kind == simdisk.Append:
		return simdisk.Write.String()
	case op.Kind == simdisk.Open && op.Flag&os.O_TRUNC != 0:
		return simdisk.Truncate.String()
	case op.Kind == simdisk.Open && op.Flag&os.O_CREATE != 0:
		return kernel.OpCreate
	}
	return op.Kind.String()
}
