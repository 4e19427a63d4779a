//go:build amd64 || arm64

package gofs

import (
	"os"
	"syscall"

	"github.com/hmdsefi/faultline/simgo"
)

// kill sends a signal to the calling process, which is alone on its machine and leads its group.
func (c *call) kill() (uintptr, syscall.Errno) {
	if pid := int(int32(c.a1)); pid != 0 && pid != os.Getpid() && pid != -os.Getpid() {
		return 0, syscall.ESRCH
	}
	return c.raise(syscall.Signal(c.a2))
}

// killThread answers tgkill. The process has one thread.
func (c *call) killThread() (uintptr, syscall.Errno) {
	if int(c.a1) != os.Getpid() || c.a2 != c.a1 {
		return 0, syscall.ESRCH
	}
	return c.raise(syscall.Signal(c.a3))
}

func (c *call) raise(signal syscall.Signal) (uintptr, syscall.Errno) {
	const lastSignal = 64
	switch {
	case signal < 0 || signal > lastSignal:
		return 0, syscall.EINVAL
	case signal >= syscall.SIGSTOP && signal <= syscall.SIGTTOU: // nobody would continue the process
		return c.refuse()
	case signal != 0:
		simgo.Current().Raise(signal)
	}
	return 0, 0
}
