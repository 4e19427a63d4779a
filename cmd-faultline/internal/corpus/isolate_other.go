//go:build !linux

package main

import (
	"errors"
	"syscall"
)

func namespaces() *syscall.SysProcAttr { return nil }

func raiseLoopback() error {
	return errors.New("only Linux has network namespaces; use -isolate=false")
}
