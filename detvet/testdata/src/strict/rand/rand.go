package rand

import (
	crand "crypto/rand"
	"hash/maphash"
	_ "math/rand" // nothing of it is used
	"math/rand/v2"
	"uuid"
)

func draw() int { return rand.IntN(6) } // want `^global-rand: `

func fill(b []byte) { crand.Read(b) } // want `^crypto-rand: `

var source = crand.Reader // want `^crypto-rand: `

func id() uuid.UUID { return uuid.New() } // want `^crypto-rand: `

func orderedID() uuid.UUID { return uuid.NewV7() } // want `^wall-clock: `

func seed() maphash.Seed { return maphash.MakeSeed() } // want `^global-rand: `
