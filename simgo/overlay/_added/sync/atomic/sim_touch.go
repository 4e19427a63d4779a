package atomic

import (
	"internal/runtime/sys"
	"unsafe"
)

//go:linkname simTouch runtime.simTouchAtomic
func simTouch(object unsafe.Pointer, size, pc uintptr, writes bool) (again bool)

//go:linkname simAfter runtime.simAfter
func simAfter()

//go:linkname simSwaps runtime.simSwaps
func simSwaps(object unsafe.Pointer, size, pc uintptr) (again bool)

// The compiler replaces the functions of this package with instructions, whatever their source is.
// Package testbinary therefore redirects the code under test to these functions.

func SimLoadInt32(p *int32) int32 {
	simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), false)
	return LoadInt32(p)
}

func SimLoadInt64(p *int64) int64 {
	simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), false)
	return LoadInt64(p)
}

func SimLoadUint32(p *uint32) uint32 {
	simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), false)
	return LoadUint32(p)
}

func SimLoadUint64(p *uint64) uint64 {
	simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), false)
	return LoadUint64(p)
}

func SimLoadUintptr(p *uintptr) uintptr {
	simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), false)
	return LoadUintptr(p)
}

func SimLoadPointer(p *unsafe.Pointer) unsafe.Pointer {
	simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), false)
	return LoadPointer(p)
}

func SimStoreInt32(p *int32, v int32) {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	StoreInt32(p, v)
}

func SimStoreInt64(p *int64, v int64) {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	StoreInt64(p, v)
}

func SimStoreUint32(p *uint32, v uint32) {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	StoreUint32(p, v)
}

func SimStoreUint64(p *uint64, v uint64) {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	StoreUint64(p, v)
}

func SimStoreUintptr(p *uintptr, v uintptr) {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	StoreUintptr(p, v)
}

func SimStorePointer(p *unsafe.Pointer, v unsafe.Pointer) {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	StorePointer(p, v)
}

func SimSwapInt32(p *int32, v int32) int32 {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	return SwapInt32(p, v)
}

func SimSwapInt64(p *int64, v int64) int64 {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	return SwapInt64(p, v)
}

func SimSwapUint32(p *uint32, v uint32) uint32 {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	return SwapUint32(p, v)
}

func SimSwapUint64(p *uint64, v uint64) uint64 {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	return SwapUint64(p, v)
}

func SimSwapUintptr(p *uintptr, v uintptr) uintptr {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	return SwapUintptr(p, v)
}

func SimSwapPointer(p *unsafe.Pointer, v unsafe.Pointer) unsafe.Pointer {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	return SwapPointer(p, v)
}

func SimCompareAndSwapInt32(p *int32, old, new int32) bool {
	if simSwaps(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC()) {
		defer simAfter()
	}
	return CompareAndSwapInt32(p, old, new)
}

func SimCompareAndSwapInt64(p *int64, old, new int64) bool {
	if simSwaps(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC()) {
		defer simAfter()
	}
	return CompareAndSwapInt64(p, old, new)
}

func SimCompareAndSwapUint32(p *uint32, old, new uint32) bool {
	if simSwaps(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC()) {
		defer simAfter()
	}
	return CompareAndSwapUint32(p, old, new)
}

func SimCompareAndSwapUint64(p *uint64, old, new uint64) bool {
	if simSwaps(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC()) {
		defer simAfter()
	}
	return CompareAndSwapUint64(p, old, new)
}

func SimCompareAndSwapUintptr(p *uintptr, old, new uintptr) bool {
	if simSwaps(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC()) {
		defer simAfter()
	}
	return CompareAndSwapUintptr(p, old, new)
}

func SimCompareAndSwapPointer(p *unsafe.Pointer, old, new unsafe.Pointer) bool {
	if simSwaps(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC()) {
		defer simAfter()
	}
	return CompareAndSwapPointer(p, old, new)
}

func SimAddInt32(p *int32, v int32) int32 {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	return AddInt32(p, v)
}

func SimAddInt64(p *int64, v int64) int64 {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	return AddInt64(p, v)
}

func SimAddUint32(p *uint32, v uint32) uint32 {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	return AddUint32(p, v)
}

func SimAddUint64(p *uint64, v uint64) uint64 {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	return AddUint64(p, v)
}

func SimAddUintptr(p *uintptr, v uintptr) uintptr {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	return AddUintptr(p, v)
}

func SimAndInt32(p *int32, v int32) int32 {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	return AndInt32(p, v)
}

func SimAndInt64(p *int64, v int64) int64 {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	return AndInt64(p, v)
}

func SimAndUint32(p *uint32, v uint32) uint32 {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	return AndUint32(p, v)
}

func SimAndUint64(p *uint64, v uint64) uint64 {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	return AndUint64(p, v)
}

func SimAndUintptr(p *uintptr, v uintptr) uintptr {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	return AndUintptr(p, v)
}

func SimOrInt32(p *int32, v int32) int32 {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	return OrInt32(p, v)
}

func SimOrInt64(p *int64, v int64) int64 {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	return OrInt64(p, v)
}

func SimOrUint32(p *uint32, v uint32) uint32 {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	return OrUint32(p, v)
}

func SimOrUint64(p *uint64, v uint64) uint64 {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	return OrUint64(p, v)
}

func SimOrUintptr(p *uintptr, v uintptr) uintptr {
	if simTouch(unsafe.Pointer(p), unsafe.Sizeof(*p), sys.GetCallerPC(), true) {
		defer simAfter()
	}
	return OrUintptr(p, v)
}
