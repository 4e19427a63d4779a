package digest

import (
	"encoding/binary"
	"testing"
)

// A tail of any length counts as if zeros filled it up to sixteen bytes. Trace hashes depend on it.
func TestTail(t *testing.T) {
	text := []byte("a tail of bytes")
	for n := 1; n <= len(text); n++ {
		var block [16]byte
		copy(block[:], text[:n])
		want := fold(mix(7, uint64(n))^binary.LittleEndian.Uint64(block[:]), binary.LittleEndian.Uint64(block[8:])^keyB)
		if got := mixBytes(7, text[:n]); got != want {
			t.Errorf("%d bytes give %#x, want %#x", n, got, want)
		}
	}
}
