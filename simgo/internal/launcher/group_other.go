//go:build !unix && !windows

package launcher

import "syscall"

func ownGroup() *syscall.SysProcAttr { return nil }
