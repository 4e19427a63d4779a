//go:build amd64 || arm64

package linux

import "syscall"

// console is a standard stream of a process. As in a container, the input is empty and both
// outputs are pipes.
type console struct {
	stream int // 0, 1 or 2
	stat   syscall.Stat_t
}

func (p *Process) openStandardStreams() {
	p.Install(&Description{File: &console{0, p.NewStat(syscall.S_IFCHR | 0o666)}, Flags: syscall.O_RDONLY}, 0)
	p.Install(&Description{File: &console{1, p.NewStat(syscall.S_IFIFO | 0o600)}, Flags: syscall.O_WRONLY}, 0)
	p.Install(&Description{File: &console{2, p.NewStat(syscall.S_IFIFO | 0o600)}, Flags: syscall.O_WRONLY}, 0)
}

func (*console) Read(*Call, []byte) (int, syscall.Errno) { return 0, 0 }
func (*console) Close(*Call) syscall.Errno               { return 0 }
func (f *console) Stat() syscall.Stat_t                  { return f.stat }

func (f *console) Write(c *Call, b []byte) (int, syscall.Errno) {
	c.of.Output(f.stream, b)
	return len(b), 0
}
