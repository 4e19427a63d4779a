package simdisk

import "iter"

// Path returns the file's current path, or its last path if it was removed.
func (f *File) Path() string { return f.ino.path() }

// Removed reports whether the file has lost its last name.
func (f *File) Removed() bool { return f.ino.links == 0 && f.ino != f.v.d.root }

// Pieces returns the parts of a file that something was written to, with their offsets, page by
// page. The rest of the file is zeros. It is for programs that map the file into memory: it takes no
// time, no fault applies, and nothing is recorded. The bytes must not be kept or changed.
func (f *File) Pieces() iter.Seq2[int64, []byte] {
	return func(yield func(int64, []byte) bool) {
		x := f.ino
		for _, p := range x.data.pieces {
			b := p.b
			if len(x.rot) > 0 {
				b = append([]byte(nil), b...)
				x.decay(b, p.off)
			}
			if !yield(p.off, b) {
				return
			}
		}
	}
}

// Peek reads what the page cache has at an offset, in the way of [File.Pieces], and fills
// the rest of p with zeros.
func (f *File) Peek(p []byte, off int64) {
	n := f.ino.data.read(p, off)
	f.ino.decay(p[:n], off)
	clear(p[n:])
}

// Store copies changes from a memory mapping to the page cache, up to the end of the file. It takes
// no time. Above the limit of memory it fails the run. After the process was killed it still works,
// because the pages outlive it, but not after a power loss.
func (f *File) Store(off int64, p []byte) {
	d, x := f.v.d, f.ino
	if f.cycle != d.cycle || off >= x.data.size {
		return
	}
	p = p[:min(int64(len(p)), x.data.size-off)]
	if d.checkMemory(x, len(p)) != nil {
		return
	}
	d.write(x, off, p)
	y := d.syms
	d.sim.Emit(d.sim.Sym("disk/store")).On(d.node).Sym(y.file, f.sym).Int(y.off, off).Int(y.n, int64(len(p))).Hash(y.digest, digest(p)).Done()
}
