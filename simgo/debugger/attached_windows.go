package debugger

import "syscall"

func attached() bool {
	present, _, _ := syscall.NewLazyDLL("kernel32.dll").NewProc("IsDebuggerPresent").Call() // it cannot fail
	return present != 0
}
