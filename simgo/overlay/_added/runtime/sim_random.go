package runtime

import _ "unsafe" // for linkname

// simRand returns a random number for the program. It replaces rand wherever a program can see the result: in the
// hash of a NaN, and in a call by go:linkname, which package testbinary redirects to here. How often the runtime has
// drawn for itself depends on the caches of the standard library.
//
//go:linkname simRand
//go:nosplit
func simRand() uint64 {
	gp := getg()
	if !simOn(gp.bubble) {
		return rand()
	}
	if gp.bubble.sim.explores {
		simNoteValue(simDrewNumbers)
	}
	return simDraw(gp, simDrawsOfProgram)
}

// Package testbinary redirects the runtime's other generators to these functions. Their state belongs to a thread.

//go:linkname simCheaprand
func simCheaprand() uint32 { return uint32(simRand()) }

//go:linkname simCheaprand64
func simCheaprand64() int64 { return int64(simCheaprand())<<31 ^ int64(simCheaprand()) }

//go:linkname simCheaprandn
func simCheaprandn(n uint32) uint32 { return uint32(uint64(simCheaprand()) * uint64(n) >> 32) }

//go:linkname simRandn
func simRandn(n uint32) uint32 { return uint32(uint64(uint32(simRand())) * uint64(n) >> 32) }

// simDraw returns the next number of a sequence of a goroutine.
//
//go:nosplit
func simDraw(gp *g, sequence uint32) uint64 { return simDrawAs(gp, gp.simSide(), sequence) }

//go:nosplit
func simDrawAs(gp *g, side int, sequence uint32) uint64 {
	return simMix(simMix(gp.bubble.sim.seed+uint64(sequence), gp.sim.id), simCountAs(gp, side, sequence))
}

// simReadRandom fills p for package crypto/rand. It reports false outside of a
// simulation.
//
//go:linkname simReadRandom
func simReadRandom(p []byte) bool {
	gp := getg()
	if !simOn(gp.bubble) {
		return false
	}
	simNoteValue(simDrewNumbers)
	simFill(gp, gp.simSide(), p)
	return true
}

// simFillForProgram fills p for a system call, which the simulator answers with the program's own numbers. Package
// simgo/internal/linux finds it here.
//
//go:linkname simFillForProgram
var simFillForProgram = func(p []byte) { simFill(getg(), simSideOfProgram, p) }

func simFill(gp *g, side int, p []byte) {
	for i := range p {
		p[i] = byte(simDrawAs(gp, side, simDrawsOfProgram) >> 32)
	}
}
