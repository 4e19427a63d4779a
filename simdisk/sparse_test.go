package simdisk

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

// TestSparse: whatever is written, cut and copied, a file with holes reads as one
// without, and equal contents have equal keys.
func TestSparse(t *testing.T) {
	const most = 5 * minHole
	r := rand.New(rand.NewPCG(1, 1))
	for range 100 {
		var s sparse
		var plain []byte
		for i := range 12 {
			off := int64(r.IntN(most))
			before, was := s.clone(), bytes.Clone(plain)
			switch r.IntN(5) {
			case 0:
				s.resize(off)
				plain = append(plain[:min(int64(len(plain)), off):min(int64(len(plain)), off)], make([]byte, max(off-int64(len(plain)), 0))...)
			case 1:
				var o sparse
				o.write(off, []byte{byte(i), 7})
				to := min(o.size, s.size)
				from := max(to-int64(r.IntN(minHole)), 0)
				s.take(&o, from, to)
				copy(plain[from:to], o.slice(from, to))
			case 2:
				off -= off % pageSize
				page := bytes.Repeat([]byte{byte(i)}, pageSize)
				s.share(piece{off: off, b: page, shared: true})
				plain = append(plain, make([]byte, max(off+pageSize-int64(len(plain)), 0))...)
				copy(plain[off:], page)
				s.write(off+1, []byte{0xff})
				if plain[off+1] = 0xff; page[1] != byte(i) {
					t.Fatalf("step %d has changed the page that it was given", i+1)
				}
			default:
				p := bytes.Repeat([]byte{byte(i)}, 1+r.IntN(9000)) // the first ones are zeros
				s.write(off, p)
				if end := off + int64(len(p)); end > int64(len(plain)) {
					plain = append(plain, make([]byte, end-int64(len(plain)))...)
				}
				copy(plain[off:], p)
			}
			if got := s.slice(0, s.size); !bytes.Equal(got, plain) {
				t.Fatalf("after %d steps the file differs from a plain one", i+1)
			}
			if !bytes.Equal(before.slice(0, before.size), was) {
				t.Fatalf("step %d has changed a copy of the file", i+1)
			}
			for k := 1; k < len(s.pieces); k++ {
				if gap := s.pieces[k].off - s.pieces[k-1].end(); gap != 0 && gap < minHole {
					t.Fatalf("pieces end at %d and start at %d: nearer than a hole", s.pieces[k-1].end(), s.pieces[k].off)
				}
			}
		}
		var whole sparse
		whole.write(0, plain)
		whole.resize(int64(len(plain)))
		if copied := s.clone(); whole.key() != s.key() || copied.key() != s.key() {
			t.Fatal("equal contents have different keys")
		}
		if len(plain) > 0 {
			whole.write(int64(len(plain)-1), []byte{plain[len(plain)-1] + 1})
			if whole.key() == s.key() {
				t.Fatal("different contents have equal keys")
			}
		}
	}
}

// TestHolesCostNothing: a file of 10 GiB without content is made, written at its
// end, synced and carried over a power loss, in no more memory than what it has.
func TestHolesCostNothing(t *testing.T) {
	const size = 10 << 30
	v, err := NewVolume(Config{})
	if err != nil {
		t.Fatal(err)
	}
	f, err := v.Create("big")
	if err == nil {
		err = f.Truncate(size)
	}
	if err == nil {
		_, err = f.WriteAt([]byte("end"), size-3)
	}
	if err == nil {
		err = f.Sync()
	}
	if err == nil {
		err = v.SyncDir(".")
	}
	if err == nil {
		v.Node().PowerLoss()
		f, err = v.Open("big")
	}
	if err != nil {
		t.Fatal(err)
	}
	b := make([]byte, 5)
	if _, err := f.ReadAt(b, size-5); err != nil || string(b) != "\x00\x00end" {
		t.Errorf("%q %v", b, err)
	}
	for _, s := range []sparse{f.ino.data, f.ino.disk} {
		held := 0
		for _, p := range s.pieces {
			held += cap(p.b)
		}
		if held > 4096 {
			t.Errorf("the file takes %d bytes", held)
		}
	}
}
