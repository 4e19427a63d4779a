//go:build unix

package launcher

import "syscall"

// ownGroup starts a process that does not get the Ctrl-C of the terminal.
func ownGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
