package sync

import "unsafe"

//go:linkname runtime_simTouch runtime.simTouch
func runtime_simTouch(object unsafe.Pointer, pc uintptr, writes bool) (again bool)

//go:linkname runtime_simTouchSync runtime.simTouchSync
func runtime_simTouchSync(object unsafe.Pointer, pc uintptr, writes bool) (again bool)

//go:linkname runtime_simAfter runtime.simAfter
func runtime_simAfter()

//go:linkname runtime_simOnlyVisit runtime.simOnlyVisit
func runtime_simOnlyVisit(object unsafe.Pointer, pc uintptr, writes bool) (again bool)
