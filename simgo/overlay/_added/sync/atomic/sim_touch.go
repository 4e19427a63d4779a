package atomic

import (
	"internal/runtime/sys"
	"unsafe"
)

//go:linkname simTouch runtime.simTouch
func simTouch(object unsafe.Pointer, pc uintptr, writes bool)

// simSwaps is simTouch for a compare-and-swap. It counts as a read: goroutines poll with it, and it
// makes an earlier check safe.
func simSwaps(object unsafe.Pointer, pc uintptr) { simTouch(object, pc, false) }

// The compiler replaces the functions of this package with instructions, whatever their source is.
// Package testbinary therefore redirects the code under test to these functions.

func SimLoadInt32(p *int32) int32 {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), false)
	return LoadInt32(p)
}

func SimLoadInt64(p *int64) int64 {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), false)
	return LoadInt64(p)
}

func SimLoadUint32(p *uint32) uint32 {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), false)
	return LoadUint32(p)
}

func SimLoadUint64(p *uint64) uint64 {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), false)
	return LoadUint64(p)
}

func SimLoadUintptr(p *uintptr) uintptr {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), false)
	return LoadUintptr(p)
}

func SimLoadPointer(p *unsafe.Pointer) unsafe.Pointer {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), false)
	return LoadPointer(p)
}

func SimStoreInt32(p *int32, v int32) {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	StoreInt32(p, v)
}

func SimStoreInt64(p *int64, v int64) {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	StoreInt64(p, v)
}

func SimStoreUint32(p *uint32, v uint32) {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	StoreUint32(p, v)
}

func SimStoreUint64(p *uint64, v uint64) {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	StoreUint64(p, v)
}

func SimStoreUintptr(p *uintptr, v uintptr) {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	StoreUintptr(p, v)
}

func SimStorePointer(p *unsafe.Pointer, v unsafe.Pointer) {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	StorePointer(p, v)
}

func SimSwapInt32(p *int32, v int32) int32 {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	return SwapInt32(p, v)
}

func SimSwapInt64(p *int64, v int64) int64 {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	return SwapInt64(p, v)
}

func SimSwapUint32(p *uint32, v uint32) uint32 {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	return SwapUint32(p, v)
}

func SimSwapUint64(p *uint64, v uint64) uint64 {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	return SwapUint64(p, v)
}

func SimSwapUintptr(p *uintptr, v uintptr) uintptr {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	return SwapUintptr(p, v)
}

func SimSwapPointer(p *unsafe.Pointer, v unsafe.Pointer) unsafe.Pointer {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	return SwapPointer(p, v)
}

func SimCompareAndSwapInt32(p *int32, old, new int32) bool {
	simSwaps(unsafe.Pointer(p), sys.GetCallerPC())
	return CompareAndSwapInt32(p, old, new)
}

func SimCompareAndSwapInt64(p *int64, old, new int64) bool {
	simSwaps(unsafe.Pointer(p), sys.GetCallerPC())
	return CompareAndSwapInt64(p, old, new)
}

func SimCompareAndSwapUint32(p *uint32, old, new uint32) bool {
	simSwaps(unsafe.Pointer(p), sys.GetCallerPC())
	return CompareAndSwapUint32(p, old, new)
}

func SimCompareAndSwapUint64(p *uint64, old, new uint64) bool {
	simSwaps(unsafe.Pointer(p), sys.GetCallerPC())
	return CompareAndSwapUint64(p, old, new)
}

func SimCompareAndSwapUintptr(p *uintptr, old, new uintptr) bool {
	simSwaps(unsafe.Pointer(p), sys.GetCallerPC())
	return CompareAndSwapUintptr(p, old, new)
}

func SimCompareAndSwapPointer(p *unsafe.Pointer, old, new unsafe.Pointer) bool {
	simSwaps(unsafe.Pointer(p), sys.GetCallerPC())
	return CompareAndSwapPointer(p, old, new)
}

func SimAddInt32(p *int32, v int32) int32 {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	return AddInt32(p, v)
}

func SimAddInt64(p *int64, v int64) int64 {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	return AddInt64(p, v)
}

func SimAddUint32(p *uint32, v uint32) uint32 {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	return AddUint32(p, v)
}

func SimAddUint64(p *uint64, v uint64) uint64 {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	return AddUint64(p, v)
}

func SimAddUintptr(p *uintptr, v uintptr) uintptr {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	return AddUintptr(p, v)
}

func SimAndInt32(p *int32, v int32) int32 {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	return AndInt32(p, v)
}

func SimAndInt64(p *int64, v int64) int64 {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	return AndInt64(p, v)
}

func SimAndUint32(p *uint32, v uint32) uint32 {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	return AndUint32(p, v)
}

func SimAndUint64(p *uint64, v uint64) uint64 {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	return AndUint64(p, v)
}

func SimAndUintptr(p *uintptr, v uintptr) uintptr {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	return AndUintptr(p, v)
}

func SimOrInt32(p *int32, v int32) int32 {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	return OrInt32(p, v)
}

func SimOrInt64(p *int64, v int64) int64 {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	return OrInt64(p, v)
}

func SimOrUint32(p *uint32, v uint32) uint32 {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	return OrUint32(p, v)
}

func SimOrUint64(p *uint64, v uint64) uint64 {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	return OrUint64(p, v)
}

func SimOrUintptr(p *uintptr, v uintptr) uintptr {
	simTouch(unsafe.Pointer(p), sys.GetCallerPC(), true)
	return OrUintptr(p, v)
}
