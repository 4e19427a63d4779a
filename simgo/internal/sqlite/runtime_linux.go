//go:build amd64 || arm64

package sqlite

import (
	"time"
	"unsafe"
)

// Most of these functions are in overlay/_added/runtime/sim_sqlite.go. A binary without the overlay still links,
// because nothing in it reaches them.

//go:linkname cgocall runtime.cgocall
//go:noescape
func cgocall(fn, arg unsafe.Pointer) int32

//go:linkname runC runtime.simRunC
//go:noescape
func runC(fn, arg unsafe.Pointer)

//go:linkname inProgram runtime.simAsksSystem
func inProgram() bool

//go:linkname goroutineNumber runtime.simOrdinal
func goroutineNumber() uint32

//go:linkname visitBeforeCall runtime.simVisitBeforeC
func visitBeforeCall(searched bool)

//go:linkname visitInCall runtime.simVisitInC
func visitInCall()

// spend charges the goroutine for a computation. It sleeps once the charges add up to a millisecond.
//
//go:linkname spend runtime.simSpendInC
func spend(time.Duration)

// noteClock tells the search that the start time of a run matters.
//
//go:linkname noteClock runtime.simReadsClockInC
func noteClock()

// noteRandom tells the search that the seed of a run matters.
//
//go:linkname noteRandom runtime.simDrawsInC
func noteRandom()

// refuse notes that the program has used something that is not simulated.
//
//go:linkname refuse runtime.simRefuse
func refuse(what, advice string) bool
