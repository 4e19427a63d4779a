package testprogram

import (
	"crypto/sha256"
	"runtime"
	"time"
)

// Spin runs without end and calls nothing.
func Spin() {
	for i := 0; ; i++ {
		_ = i
	}
}

// Yield runs without end and lets others run all the time.
func Yield() {
	for {
		runtime.Gosched()
	}
}

// HashFor hashes a block again and again, until the clock says that d has passed.
func HashFor(d time.Duration, block []byte) {
	for began := time.Now(); time.Since(began) < d; {
		sha256.Sum256(block)
	}
}
