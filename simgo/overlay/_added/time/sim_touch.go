package time

import "unsafe"

//go:linkname runtime_simTouch runtime.simTouch
func runtime_simTouch(object unsafe.Pointer, pc uintptr, writes bool) (again bool)

//go:linkname runtime_simReadsClock runtime.simReadsClock
func runtime_simReadsClock(pc uintptr)

//go:linkname runtime_simUntil runtime.simUntil
func runtime_simUntil(ns int64, pc uintptr) int64
