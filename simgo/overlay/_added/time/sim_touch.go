package time

import "unsafe"

//go:linkname runtime_simTouch runtime.simTouch
func runtime_simTouch(object unsafe.Pointer, pc uintptr, writes bool) (again bool)

//go:linkname runtime_simReadsClock runtime.simReadsClock
func runtime_simReadsClock(pc uintptr)
