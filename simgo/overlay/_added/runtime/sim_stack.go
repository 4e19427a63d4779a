package runtime

import _ "unsafe" // for linkname

// simStackBounds returns where the stack of the calling goroutine is. It moves when it grows or
// shrinks.
//
//go:linkname simStackBounds
//go:nosplit
func simStackBounds() (low, high uintptr) {
	s := getg().stack
	return s.lo, s.hi
}

// simStack is how package simgo/internal/linux finds that function.
//
//go:linkname simStack
var simStack = simStackBounds
