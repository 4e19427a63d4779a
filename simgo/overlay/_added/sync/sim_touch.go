package sync

import "unsafe"

//go:linkname runtime_simTouch runtime.simTouch
func runtime_simTouch(object unsafe.Pointer, pc uintptr, writes bool) (again bool)

//go:linkname runtime_simTouchSync runtime.simTouchSync
func runtime_simTouchSync(object unsafe.Pointer, pc uintptr, writes bool) (again bool)

//go:linkname runtime_simAfter runtime.simAfter
func runtime_simAfter()

//go:linkname runtime_simBeforeWriterUnlocks runtime.simBeforeWriterUnlocks
func runtime_simBeforeWriterUnlocks(rw unsafe.Pointer, pc uintptr)

//go:linkname runtime_simTriesLock runtime.simTriesLock
func runtime_simTriesLock(rw unsafe.Pointer, readers bool)

//go:linkname runtime_simAroundPool runtime.simAroundPool
func runtime_simAroundPool(pool unsafe.Pointer, pc uintptr, put bool)

//go:linkname runtime_simBeforePut runtime.simBeforePut
func runtime_simBeforePut(pool unsafe.Pointer, pc uintptr)

//go:linkname runtime_simBeforeOnce runtime.simBeforeOnce
func runtime_simBeforeOnce(done unsafe.Pointer)

//go:linkname runtime_simOnceIsDone runtime.simOnceIsDone
func runtime_simOnceIsDone(done unsafe.Pointer)

//go:linkname runtime_simWaitsForZero runtime.simWaitsForZero
func runtime_simWaitsForZero(wg unsafe.Pointer, passes bool)

//go:linkname runtime_simAddsTo runtime.simAddsTo
func runtime_simAddsTo(wg unsafe.Pointer, delta int, counter int32, waiters bool)

// simBeforeAdd is called before the counter changes.
func (wg *WaitGroup) simBeforeAdd(delta int) {
	state := wg.state.Load()
	runtime_simAddsTo(unsafe.Pointer(wg), delta, int32(state>>32), uint32(state)&^waitGroupBubbleFlag != 0)
}
