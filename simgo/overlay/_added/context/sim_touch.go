package context

import "unsafe"

//go:linkname runtime_simTouch runtime.simTouch
func runtime_simTouch(object unsafe.Pointer, pc uintptr, writes bool) (again bool)

//go:linkname runtime_simBeforeCancel runtime.simBeforeCancel
func runtime_simBeforeCancel(object unsafe.Pointer, pc uintptr) (again bool)

//go:linkname runtime_simAfter runtime.simAfter
func runtime_simAfter()

//go:linkname runtime_simOnlyVisit runtime.simOnlyVisit
func runtime_simOnlyVisit(object unsafe.Pointer, pc uintptr, writes bool) (again bool)

//go:linkname runtime_simUses runtime.simUses
func runtime_simUses(object unsafe.Pointer, writes bool)
