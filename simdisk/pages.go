package simdisk

import "slices"

// sparePages has the memory of pages that no file needs any more. Databases rewrite the same pages all the time, and new
// memory for each write would be much of the garbage of a run.
//
// A write of a whole page gives its memory to the page cache, and at its sync to the device. The next such write to that place
// does the same. After its sync nothing has the older memory, unless the file was copied meanwhile.
type sparePages [][]byte

// mostSparePages is enough for a large transaction.
const mostSparePages = 256

// copyOf returns a copy of a whole page.
func (s *sparePages) copyOf(page []byte) []byte {
	last := len(*s) - 1
	if last < 0 {
		return slices.Clone(page)
	}
	spare := (*s)[last]
	*s = (*s)[:last]
	return append(spare[:0], page...)
}

// release takes the memory of a piece that the device has replaced, if nothing else can have it.
func (s *sparePages) release(old piece) {
	if old.local && len(*s) < mostSparePages {
		*s = append(*s, old.b)
	}
}

// pageOf returns the piece of the page cache that has the memory of a pending write, or nil.
func (x *inode) pageOf(op *dataOp) *piece {
	if page := x.data.pageBefore(op.off + op.n); page != nil && op.n == pageSize && &page.b[0] == &op.data[0] {
		return page
	}
	return nil
}
