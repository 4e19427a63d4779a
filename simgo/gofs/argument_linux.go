//go:build amd64 || arm64

package gofs

import (
	"syscall"
	"unsafe"
)

// stackBounds returns where the stack of the calling goroutine is.
//
//go:linkname stackBounds runtime.simStack
var stackBounds func() (low, high uintptr) //faultline:allow package-var there is one runtime in a process

// argument is a pointer that a program has given to a system call. Calls are kept on the heap,
// where nothing may point into a stack, and the stack can move while a call waits. So an
// argument in the stack is kept by its distance from the end.
type argument struct {
	memory  unsafe.Pointer // outside of the stack
	fromEnd uintptr        // in the stack, or 0
}

// argumentAt keeps a pointer. Nothing may move the stack between the lines of this function and
// the next one, as the checks of -race could.
//
//go:nocheckptr
func argumentAt(p unsafe.Pointer) argument {
	low, high := stackBounds()
	if at := uintptr(p); at >= low && at < high {
		return argument{fromEnd: high - at}
	}
	return argument{memory: p}
}

// pointer returns where the argument is now.
//
//go:nocheckptr
func (a argument) pointer() unsafe.Pointer {
	if a.fromEnd == 0 {
		return a.memory
	}
	_, high := stackBounds()
	at := high - a.fromEnd
	return *(*unsafe.Pointer)(unsafe.Pointer(&at))
}

// store writes the result of a call to where the program wants it.
func store[T any](to argument, result T) syscall.Errno {
	if to.pointer() == nil {
		return syscall.EFAULT
	}
	*(*T)(to.pointer()) = result
	return 0
}
