//go:build amd64 || arm64

package linux

import (
	"math"
	"syscall"
	"time"
	"unsafe"

	"github.com/hmdsefi/faultline/kernel"
)

//go:linkname stackBounds runtime.simStack
var stackBounds func() (low, high uintptr) //faultline:allow package-var there is one runtime in a process

// Call is a system call in progress.
//
// An argument can point into the stack of the program, which moves. So a pointer or slice from
// [Call.Pointer], [Arg] or [Call.Bytes] may be kept in local variables only, never on the heap.
type Call struct {
	*Process
	Name string
	Args [6]uintptr
	// Scratch is for package gofs. It is kept when the Call is used again.
	Scratch any

	number    uintptr
	low, high uintptr // the stack when the call began
	refused   bool
	foreign   bool // it has named a descriptor of the real process
}

// dispatch answers a system call of a program.
func dispatch(trap, a1, a2, a3, a4, a5, a6, low, high uintptr) (uintptr, syscall.Errno) {
	beforeSyscall(trap == syscall.SYS_WRITE && (a1 == 1 || a1 == 2))
	p := Enter()
	defer p.Leave()
	row, c := lookup(trap), p.System.newCall()
	*c = Call{Process: p, Name: row.Name, Args: [6]uintptr{a1, a2, a3, a4, a5, a6}, Scratch: c.Scratch, number: trap, low: low, high: high}
	result, errno := c.run(row)
	if errno != 0 {
		result = -1
		if !c.refused && p.reasons != nil {
			delete(p.reasons, errno)
		}
	}
	p.System.idle = append(p.System.idle, c)
	return uintptr(result), errno
}

func (s *System) newCall() *Call {
	n := len(s.idle)
	if n == 0 {
		return new(Call)
	}
	c := s.idle[n-1]
	s.idle = s.idle[:n-1]
	return c
}

func (c *Call) run(row *Syscall) (int, syscall.Errno) {
	switch {
	case row.Run == nil && row.Note == "" && c.System.Files == nil:
		return c.Real()
	case row.Run == nil:
		return 0, c.refuseCall(row)
	}
	result, errno := row.Run(c)
	switch {
	case !c.foreign || errno != syscall.EBADF:
		return result, errno
	case c.System.Files == nil:
		return c.Real()
	}
	return 0, c.Refuse(errno, c.Name+" with a descriptor that was opened outside of the node", "open the file or socket in the function of the node")
}

// Real lets the real machine answer the call.
func (c *Call) Real() (int, syscall.Errno) {
	args := c.Args
	_, high := stackBounds() // the stack cannot move from here on: nothing below may grow it
	for i, a := range args {
		if a >= c.low && a < c.high {
			args[i] = a + high - c.high
		}
	}
	result, _, errno := syscall.Syscall6(c.number, args[0], args[1], args[2], args[3], args[4], args[5])
	return int(result), errno
}

// Int returns argument i, from 0, as a C int.
func (c *Call) Int(i int) int { return int(int32(c.Args[i])) }

// Pointer returns where argument i points now.
//
//go:nocheckptr
func (c *Call) Pointer(i int) unsafe.Pointer {
	at := c.Args[i]
	if at >= c.low && at < c.high {
		_, high := stackBounds()
		at += high - c.high
	}
	return *(*unsafe.Pointer)(unsafe.Pointer(&at))
}

// IsOnStack reports whether a buffer is in the stack of the program, so that it must not be kept on the heap.
func IsOnStack(b []byte) bool {
	low, high := stackBounds()
	at := uintptr(unsafe.Pointer(unsafe.SliceData(b)))
	return at >= low && at < high
}

// Arg returns argument i as a pointer to a T.
func Arg[T any](c *Call, i int) *T { return (*T)(c.Pointer(i)) }

// Store writes a result to where argument i points.
func Store[T any](c *Call, i int, result T) syscall.Errno {
	if c.Args[i] == 0 {
		return syscall.EFAULT
	}
	*Arg[T](c, i) = result
	return 0
}

// Slice returns the elements that argument i points at. Argument count says how many there are.
func Slice[T any](c *Call, i, count int) []T {
	const most = math.MaxInt32 &^ 4095 // that Linux moves in one call
	if c.Args[i] == 0 {
		return nil
	}
	return unsafe.Slice(Arg[T](c, i), min(c.Args[count], most))
}

// Bytes returns the buffer in argument i, whose size is the next argument.
func (c *Call) Bytes(i int) []byte { return Slice[byte](c, i, i+1) }

// String returns the C string in argument i.
func (c *Call) String(i int) string {
	p := c.Pointer(i)
	if p == nil {
		return ""
	}
	n := 0
	for *(*byte)(unsafe.Add(p, n)) != 0 {
		n++
	}
	return string(unsafe.Slice((*byte)(p), n))
}

// Vector is a list of buffers, as readv and sendmsg take it.
type Vector []syscall.Iovec

// Join returns the buffers as one, for a call about a file: the only buffer, or a copy of all. A
// nonblocking pipe or socket takes only a part anyway, so for those the copy ends after 1 MiB.
func (v Vector) Join(file *Description) []byte {
	if len(v) == 1 {
		return unsafe.Slice(v[0].Base, v[0].Len)
	}
	most := math.MaxInt
	if _, waits := file.File.(Pollable); waits && file.Flags&syscall.O_NONBLOCK != 0 {
		most = 1 << 20
	}
	var all []byte
	for i := 0; i < len(v) && len(all) < most; i++ {
		all = append(all, unsafe.Slice(v[i].Base, min(v[i].Len, uint64(most-len(all))))...)
	}
	return all
}

// Split copies b, the result of [Vector.Join], back into the buffers.
func (v Vector) Split(b []byte) {
	if len(v) == 1 {
		return
	}
	for i := range v {
		b = b[copy(unsafe.Slice(v[i].Base, v[i].Len), b):]
	}
}

// pace counts the calls of a process at one instant.
type pace struct {
	at    kernel.Time
	calls int
}

// Pace is for calls that take no time, such as a read from a pipe. A loop of such calls would stop
// the clock, so every 100 calls at one instant take 100 µs.
func (c *Call) Pace() {
	const calls, cost = 100, 100 * time.Microsecond
	if now := c.System.sim.Now(); now != c.pace.at {
		c.pace = pace{at: now}
	}
	if c.pace.calls++; c.pace.calls >= calls {
		time.Sleep(cost)
	}
}
