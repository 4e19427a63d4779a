//go:build amd64 || arm64

package gofs

import (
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
	announced := &kernel.Call{Code: c.Program().CallSite(false)}
	c.Announce(op, name, announced)
	return announced
}

// announceStat announces a look at a file of the disk, which takes no time. It returns the error of a fault.
func (c call) announceStat(name string) syscall.Errno {
	if !c.fs.sim.WatchesCalls() {
		return 0
	}
	announced := c.announce(simdisk.Stat.String(), name)
	c.Complete(announced)
	return errnoOf(announced.Err)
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
