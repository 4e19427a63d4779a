package simdisk

import (
	"bytes"
	"encoding/binary"
	"math/bits"
)

// digests computes 64-bit hashes of bytes for the trace: multiply and fold over words in
// little-endian order, the same on every machine. They are not for secrets.
//
// A log that is read with a large buffer ends in many zeros, and is often read again at the same
// place. So digests remembers what the latest runs of zeros have made of a hash.
type digests struct{ recent [64]zeroRun }

// zeroRun says what a number of zero bytes make of a hash.
type zeroRun struct {
	before, after uint64
	size          int
}

const (
	digestFactor = 0x9E3779B97F4A7C15
	zeroBlock    = 1024 // bytes, a multiple of a word
)

// of returns the digest of p.
func (d *digests) of(p []byte) uint64 {
	words := p[:len(p)&^7]
	data := trimZeroBlocks(words)
	h := foldWords(uint64(len(p))*digestFactor, data)
	if zeros := words[len(data):]; len(zeros) > 0 {
		run := &d.recent[h%uint64(len(d.recent))]
		if run.before != h || run.size != len(zeros) {
			*run = zeroRun{h, foldWords(h, zeros), len(zeros)}
		}
		h = run.after
	}
	var tail uint64
	for i, b := range p[len(words):] {
		tail |= uint64(b) << (8 * i)
	}
	return fold(h^tail, 0xD6E8FEB86659FD93)
}

// trimZeroBlocks returns p without the blocks of zeros at its end.
func trimZeroBlocks(p []byte) []byte {
	for len(p) >= zeroBlock && p[len(p)-1] == 0 && bytes.Count(p[len(p)-zeroBlock:], []byte{0}) == zeroBlock {
		p = p[:len(p)-zeroBlock]
	}
	return p
}

func foldWords(h uint64, p []byte) uint64 {
	for ; len(p) >= 8; p = p[8:] {
		h = fold(h^binary.LittleEndian.Uint64(p), digestFactor)
	}
	return h
}

func fold(a, b uint64) uint64 {
	hi, lo := bits.Mul64(a, b)
	return hi ^ lo ^ a<<32
}
