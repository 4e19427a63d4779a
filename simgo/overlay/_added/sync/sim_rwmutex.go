package sync

import (
	"internal/race"
	"sync/atomic"
	"unsafe"
)

// How a goroutine locks an RWMutex, and what it did with it when it was killed. Package
// runtime has a copy.
const (
	simReads = 1

	simHeld   = 0
	simQueued = 1
)

//go:linkname runtime_simBeforeLock runtime.simBeforeLock
func runtime_simBeforeLock(rw *RWMutex, pc uintptr, how uint8) (outside int32)

//go:linkname runtime_simBeforeUnlock runtime.simBeforeUnlock
func runtime_simBeforeUnlock(rw *RWMutex, pc uintptr, how uint8) (outside, again bool)

//go:linkname runtime_simHoldsLock runtime.simHoldsLock
func runtime_simHoldsLock(rw *RWMutex, pc uintptr, how uint8)

//go:linkname runtime_simSetWriting runtime.simSetWriting
func runtime_simSetWriting(rw *RWMutex, writes bool)

//go:linkname runtime_simMayGiveUp runtime.simMayGiveUp
func runtime_simMayGiveUp(rw *RWMutex)

//go:linkname runtime_simAwaits runtime.simAwaits
func runtime_simAwaits(state int32) bool

//go:linkname runtime_simPolls runtime.simPolls
func runtime_simPolls() bool

//go:linkname runtime_simPause runtime.simPause
func runtime_simPause()

//go:linkname runtime_simOutside runtime.simOutside
func runtime_simOutside() int32

//go:linkname runtime_simAbandonRWMutex runtime.simAbandonRWMutex
var runtime_simAbandonRWMutex func(rw unsafe.Pointer, writes bool, state int)

func init() {
	runtime_simAbandonRWMutex = func(rw unsafe.Pointer, writes bool, state int) {
		if race.Enabled {
			race.Disable()
			defer race.Enable()
		}
		if writes {
			(*RWMutex)(rw).simAbandonWriter(state)
		} else {
			(*RWMutex)(rw).simAbandonReader(state)
		}
	}
}

// simAbandonReader does what a killed reader cannot do any more. A writer may have been killed
// with it, and be dealt with before or after it.
func (rw *RWMutex) simAbandonReader(state int) {
	if count := rw.readerCount.Load(); state == simHeld && (count == 0 || count == -rwmutexMaxReaders) {
		return // another goroutine has unlocked it
	}
	readers := rw.readerCount.Add(-1)
	if state != simHeld && readers < 0 && rw.readerSem == 0 {
		state = simQueued // also if the writer had let it in, but another reader was faster
	}
	switch {
	case state == simQueued && readers < 0: // it still waited for the writer
	case state == simQueued: // the writer is gone, and has let it in
		rw.readerSem--
	default:
		if state != simHeld { // the writer had let it in
			rw.readerSem--
		}
		if readers < 0 && rw.readerWait.Add(-1) == 0 {
			runtime_Semrelease(&rw.writerSem, false, 1)
		}
	}
}

// simAbandonWriter does the same for a writer, but for the Mutex.
func (rw *RWMutex) simAbandonWriter(state int) {
	if rw.simReaders.Load() < 0 { // it still waited for readers outside
		rw.simReaders.Add(rwmutexMaxReaders)
	}
	if state == simHeld && rw.readerCount.Load() >= 0 {
		return // another goroutine has unlocked it
	}
	active := rw.readerWait.Swap(0) // readers that it has waited for
	if state != simHeld && active == 0 {
		rw.writerSem-- // the last one had let it in
	}
	for range rw.readerCount.Add(rwmutexMaxReaders) - active {
		runtime_Semrelease(&rw.readerSem, false, 1)
	}
}

// simAwaitsWriter waits for a moment of real time if a simulated goroutine finds a writer that is
// outside of the simulation. It reports whether it has.
func (rw *RWMutex) simAwaitsWriter() bool {
	return runtime_simAwaits(rw.simWriterState())
}

// simWriterState returns the state of the Mutex that writers lock. It is 0 if none has it or waits for it.
func (rw *RWMutex) simWriterState() int32 { return atomic.LoadInt32((*int32)(unsafe.Pointer(&rw.w))) }

// simAddReader counts a reader. The result is negative if it has to wait for a writer.
func (rw *RWMutex) simAddReader() int32 {
	for {
		c := rw.readerCount.Load()
		if c < 0 && rw.simAwaitsWriter() {
			continue
		}
		if rw.simTryAddReader(c) {
			return c + 1
		}
		if rw.simReaders.Load() < 0 && runtime_simOutside() != 0 {
			runtime_simPause()
		}
	}
}

// simTryAddReader counts a reader if there are c, and no simulated writer keeps it out.
func (rw *RWMutex) simTryAddReader(c int32) bool {
	if runtime_simOutside() == 0 {
		return rw.readerCount.CompareAndSwap(c, c+1)
	}
	n := rw.simReaders.Load()
	if n < 0 || !rw.simReaders.CompareAndSwap(n, n+1) {
		return false
	}
	if rw.readerCount.CompareAndSwap(c, c+1) {
		return true
	}
	rw.simReaders.Add(-1)
	return false
}

// simReaderCount returns readerCount for TryRLock, or -1 if a simulated writer keeps the caller out.
func (rw *RWMutex) simReaderCount() int32 {
	if rw.simReaders.Load() < 0 && runtime_simOutside() != 0 {
		return -1
	}
	return rw.readerCount.Load()
}

// simRemoveReader no longer counts a reader that may have come from outside.
func (rw *RWMutex) simRemoveReader() {
	for {
		n := rw.simReaders.Load()
		if n == 0 || n == -rwmutexMaxReaders || rw.simReaders.CompareAndSwap(n, n-1) {
			return
		}
	}
}

// simAnnounce tells readers of a writer, and returns how many there are. A simulated writer first
// waits in real time for those outside.
func (rw *RWMutex) simAnnounce() int32 {
	inside := runtime_simOutside() == 0
	if inside {
		rw.simKeepOut()
	}
	r := rw.readerCount.Add(-rwmutexMaxReaders) + rwmutexMaxReaders
	if inside {
		rw.simReaders.Add(rwmutexMaxReaders)
	}
	return r
}

// simTryAnnounce does the same for TryLock, if there are no readers.
func (rw *RWMutex) simTryAnnounce() bool {
	if runtime_simOutside() != 0 {
		return rw.readerCount.CompareAndSwap(0, -rwmutexMaxReaders)
	}
	runtime_simSetWriting(rw, true)
	rw.simKeepOut()
	ok := rw.readerCount.CompareAndSwap(0, -rwmutexMaxReaders)
	rw.simReaders.Add(rwmutexMaxReaders)
	if !ok {
		runtime_simSetWriting(rw, false)
	}
	return ok
}

// simKeepOut waits in real time until there are no readers from outside. From now on none comes.
func (rw *RWMutex) simKeepOut() {
	for n := rw.simReaders.Add(-rwmutexMaxReaders); n != -rwmutexMaxReaders; n = rw.simReaders.Load() {
		runtime_simPause()
	}
}

// simLock is Lock for a goroutine outside of a simulation that runs. It reports false for others. A
// writer that waits would keep simulated readers out.
//
// A callback of the simulator gives up here if it has to, because Lock has changed nothing yet.
func (rw *RWMutex) simLock() bool {
	if rw.readerCount.Load() != 0 || rw.simWriterState() != 0 {
		runtime_simMayGiveUp(rw)
	}
	for runtime_simPolls() {
		if rw.TryLock() {
			return true
		}
	}
	return false
}
