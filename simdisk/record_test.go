package simdisk

import "testing"

// TestDigest: each bit of the data changes the digest, in short data, in lanes and behind them.
func TestDigest(t *testing.T) {
	for _, size := range []int{13, longData - 1, longData, longData + 77} {
		data := make([]byte, size)
		seen := map[uint64]bool{digest(data): true}
		for bit := range 8 * size {
			data[bit/8] ^= 1 << (bit % 8)
			sum := digest(data)
			if seen[sum] {
				t.Fatalf("%d bytes with bit %d set have the digest of other data", size, bit)
			}
			seen[sum] = true
			data[bit/8] = 0
		}
	}
}
