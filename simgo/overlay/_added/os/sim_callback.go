package os

import (
	"syscall"
	_ "unsafe" // for linkname
)

//go:linkname runtime_simRefusesCallback runtime.simRefusesCallback
func runtime_simRefusesCallback(what string) bool

// simRefuseChange returns an error if a callback of the simulator is about to change a real file.
func simRefuseChange(op, name string) error {
	if runtime_simRefusesCallback("changes a real file") {
		return &PathError{Op: op, Path: name, Err: syscall.EROFS}
	}
	return nil
}

// simRefuseOpen is simRefuseChange for a file that is opened with some flags.
func simRefuseOpen(name string, flag int) error {
	if flag&(O_WRONLY|O_RDWR|O_CREATE|O_TRUNC) == 0 || name == DevNull {
		return nil
	}
	return simRefuseChange("open", name)
}
