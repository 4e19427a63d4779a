package runtime

import "internal/runtime/atomic"

// All runs walk the same stacks: for package testing, for loggers, and for the collector. Each frame needs values from
// the compressed tables of its function, and a thread remembers only 16 of those values. simPCValues remembers more.

// simPCValue is an entry of that cache. Threads and signal handlers write it without a lock, so a reader can get the
// halves of two entries. The checksum then fits no key.
type simPCValue struct {
	data     atomic.Uint64 // the value, and for how many bytes before the address it has been valid
	checksum atomic.Uint64 // of the key and the data
}

var simPCValues [1 << 13]simPCValue

func simPCValueOf(table uint32, pc uintptr) (entry *simPCValue, key uint64) {
	key = simMix(uint64(pc), uint64(table))
	return &simPCValues[key%uint64(len(simPCValues))], key
}

// simCachedPCValue returns the results of pcvalue, if they are in the cache.
func simCachedPCValue(table uint32, pc uintptr) (value int32, start uintptr, ok bool) {
	entry, key := simPCValueOf(table, pc)
	data := entry.data.Load()
	return int32(data >> 32), pc - uintptr(uint32(data)), entry.checksum.Load() == key^data
}

// simCachePCValue adds the results of pcvalue to the cache.
func simCachePCValue(table uint32, pc uintptr, value int32, start uintptr) {
	entry, key := simPCValueOf(table, pc)
	data := uint64(uint32(value))<<32 | uint64(pc-start)
	entry.data.Store(data)
	entry.checksum.Store(key ^ data)
}
