//go:build amd64 || arm64

package linux

import "syscall"

// kill sends a signal to the calling process, which is alone on its machine and leads its group.
func (c *Call) kill() (int, syscall.Errno) {
	if pid := c.Int(0); pid != 0 && pid != c.ID && pid != -c.ID {
		return 0, syscall.ESRCH
	}
	return c.raise(syscall.Signal(c.Int(1)))
}

// killThread answers tgkill. The process has one thread.
func (c *Call) killThread() (int, syscall.Errno) {
	if c.Int(0) != c.ID || c.Int(1) != c.ID {
		return 0, syscall.ESRCH
	}
	return c.raise(syscall.Signal(c.Int(2)))
}

func (c *Call) raise(signal syscall.Signal) (int, syscall.Errno) {
	const lastSignal = 64
	switch {
	case signal < 0 || signal > lastSignal:
		return 0, syscall.EINVAL
	case signal >= syscall.SIGSTOP && signal <= syscall.SIGTTOU: // nobody would continue the process
		return 0, c.Refuse(syscall.ENOSYS, "a process that stops itself", "use the fault pause")
	case signal != 0:
		c.of.Raise(signal)
	}
	return 0, 0
}
