package debugger

import (
	"encoding/binary"
	"os"
	"syscall"
	"unsafe"
)

// attached reads the flag P_TRACED in the kinfo_proc of this process.
func attached() bool {
	const (
		ctlKern, kernProc, kernProcPID = 1, 14, 1
		infoSize, flagsOffset          = 648, 32
		traced                         = 0x800
	)
	name := [...]int32{ctlKern, kernProc, kernProcPID, int32(os.Getpid())}
	var info [infoSize]byte
	size := uintptr(len(info))
	_, _, errno := syscall.Syscall6(syscall.SYS___SYSCTL, uintptr(unsafe.Pointer(&name)), uintptr(len(name)),
		uintptr(unsafe.Pointer(&info)), uintptr(unsafe.Pointer(&size)), 0, 0)
	return errno == 0 && binary.NativeEndian.Uint32(info[flagsOffset:])&traced != 0
}
