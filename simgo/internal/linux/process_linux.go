//go:build amd64 || arm64

package linux

import (
	"os"
	"runtime"
	"syscall"
	"time"
	"unsafe"
)

// A process is alone on its machine. It has one thread and leads its group and its session. Code
// takes no time, so it has used no processor.

// What a node tells of its machine.
const (
	Release        = "6.8.0"
	TotalMemory    = 8 << 30
	ResidentMemory = 64 << 20
	Tick           = 10 * time.Millisecond
)

func (c *Call) exit() (int, syscall.Errno) {
	syscall.Exit(c.Int(0))
	return 0, 0
}

func (c *Call) processID() (int, syscall.Errno) { return os.Getpid(), 0 }

// groupID answers getpgid and getsid.
func (c *Call) groupID() (int, syscall.Errno) {
	if of := c.Int(0); of != 0 && of != c.ID {
		return 0, syscall.ESRCH
	}
	return c.ID, 0
}

func (c *Call) usage() (int, syscall.Errno) {
	return 0, Store(c, 1, syscall.Rusage{Maxrss: ResidentMemory >> 10})
}

// affinity lets the process run on all processors.
func (c *Call) affinity() (int, syscall.Errno) {
	const word = 8
	if c.Args[1] < word {
		return 0, syscall.EINVAL
	}
	return word, Store(c, 2, uint64(1)<<runtime.NumCPU()-1)
}

// processor says that the process runs on the first processor.
func (c *Call) processor() (int, syscall.Errno) {
	storeOptional(c, 0, uint32(0))
	storeOptional(c, 1, uint32(0))
	return 0, 0
}

func (c *Call) uname() (int, syscall.Errno) {
	var u syscall.Utsname
	b := unsafe.Slice((*byte)(unsafe.Pointer(&u)), unsafe.Sizeof(u))
	field := len(u.Sysname)
	for i, s := range []string{"Linux", c.Node.Name(), Release, "#1 faultline", machineName} {
		copy(b[i*field:(i+1)*field-1], s)
	}
	return 0, Store(c, 0, u)
}

func (c *Call) sysinfo() (int, syscall.Errno) {
	uptime := int64(c.Node.Monotonic().Seconds())
	return 0, Store(c, 0, syscall.Sysinfo_t{Uptime: uptime, Totalram: TotalMemory, Freeram: TotalMemory / 2, Procs: 1, Unit: 1})
}

func (c *Call) random() (int, syscall.Errno) { return FillRandom(c.Bytes(0)), 0 }

// FillRandom fills b with bytes that the seed decides, and returns its length.
func FillRandom(b []byte) int {
	fillRandom(b)
	return len(b)
}
