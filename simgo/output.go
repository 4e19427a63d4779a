package simgo

import (
	"os"
	_ "unsafe" // for go:linkname
)

// outputHook gets what programs print in a binary without packages gofs and gonet.
//
//go:linkname outputHook syscall.simOutputHook
var outputHook func(stream int, b []byte) //faultline:allow package-var the standard library has no other way to the run

// Output receives all that the process writes to its standard output (stream 1) and its standard
// error (stream 2), and passes it on as [Runtime.OnOutput] says. It takes no virtual time, leaves no
// record and cannot fail, so printing never changes a run. b can be on the stack of the program,
// and must not be kept.
func (p *Process) Output(stream int, b []byte) {
	p.Enter()
	defer p.Leave()
	if p.guest != nil && p.guest.Output != nil {
		p.guest.Output(stream, b)
		return
	}
	if on := p.runtime.OnOutput; on != nil {
		b = on(p.node, stream, b)
	}
	if !p.runtime.Silent && len(b) > 0 {
		writeAll(p.runtime.inherited.streams[stream], b)
	}
}

// descriptorOf returns the descriptor of a file of the test, or -1. File.Fd would make it blocking.
func descriptorOf(f *os.File) int {
	fd := -1
	if raw, err := f.SyscallConn(); err == nil {
		_ = raw.Control(func(open uintptr) { fd = int(open) }) // a closed file has none
	}
	return fd
}
