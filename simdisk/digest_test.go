package simdisk

import (
	"math/rand/v2"
	"testing"
)

// TestDigestOfZeros compares digests that skip runs of zeros with those that look at every word.
func TestDigestOfZeros(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	var d digests
	for range 2000 {
		p := make([]byte, 8*(500+r.IntN(3)))
		p[r.IntN(4)*1000] = byte(r.IntN(3))
		want := fold(foldWords(uint64(len(p))*digestFactor, p), 0xD6E8FEB86659FD93)
		if got := d.of(p); got != want {
			t.Fatalf("the digest of %d bytes is %x, want %x", len(p), got, want)
		}
	}
}
