package runtime

import _ "unsafe" // for linkname

// simRand returns a random number for the program.
//
//go:linkname simRand
//go:nosplit
func simRand() uint64 {
	if bubble := getg().bubble; simOn(bubble) && bubble.sim.explores {
		simNoteValue(simDrewNumbers)
	}
	return simMapOffset()
}

// simMapOffset is simRand for the start of a loop over a map.
//
//go:linkname simMapOffset
//go:nosplit
func simMapOffset() uint64 {
	if gp := getg(); simOn(gp.bubble) {
		return simDraw(gp, simDrawsOfProgram)
	}
	return rand()
}

// simDraw returns the next number of a sequence of a goroutine.
//
//go:nosplit
func simDraw(gp *g, sequence uint32) uint64 {
	return simMix(simMix(gp.bubble.sim.seed+uint64(sequence), gp.sim.id), simCount(gp, sequence))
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
	for i := range p {
		p[i] = byte(simDraw(gp, simDrawsOfProgram) >> 32)
	}
	return true
}
