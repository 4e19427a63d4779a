package testprogram

import (
	"os"
	"time"
)

// These variables have no initial value, and most of their pages never change.
var (
	largeTable    [1 << 20]byte //faultline:allow package-var each process has its own
	largePointers [1 << 14]*int //faultline:allow package-var each process has its own
)

// Large writes to both variables, and panics if another process has changed them.
func Large() {
	const at = 10_000
	if largeTable[at] != 0 || largePointers[at] != nil {
		panic("a large variable is not zero at the start")
	}
	host, _ := os.Hostname() // it cannot fail on a node
	mark := host[len(host)-1]
	largeTable[at], largePointers[at] = mark, new(int(mark))
	time.Sleep(100 * time.Millisecond)
	if largeTable[at] != mark || *largePointers[at] != int(mark) {
		panic("a large variable is not that of this process")
	}
}

// UnwrittenByte returns a byte of the large table that no process writes.
func UnwrittenByte() *byte { return &largeTable[len(largeTable)/2] }
