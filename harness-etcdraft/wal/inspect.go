package wal

import (
	"bytes"
	"io/fs"
)

// Summary is what a log holds, without the entries themselves.
type Summary struct {
	Term     uint64   // the hard state's term
	Vote     uint64   // the hard state's vote, 0 for none
	Commit   uint64   // the hard state's commit index
	Snapshot uint64   // index of the newest durable snapshot, 0 without one
	First    uint64   // index of the first entry
	Terms    []uint64 // terms of the entries from First on
	Torn     int64    // bytes at the end that recovery would cut off
}

// Inspect reads a log without changing it. Given the contents of the device
// (simdisk.Volume.Durable), it returns the minimum that would survive a power loss.
func Inspect(files fs.FS) (*Summary, error) { return new(Inspector).Inspect(files) }

// Inspector runs [Inspect] repeatedly on one log. It resumes where it stopped,
// provided that the files still begin with the data that it has read.
type Inspector struct{ read replay }

// Inspect says what a log holds, see [Inspect].
func (p *Inspector) Inspect(files fs.FS) (*Summary, error) {
	if len(p.read.seen) == 0 {
		p.read = replay{w: &WAL{}}
	}
	if err := p.read.segments(files); err != nil {
		*p = Inspector{}
		return nil, err
	}
	r, w := p.read, *p.read.w // finish changes them
	r.w = &w
	if _, _, err := r.finish(files); err != nil {
		return nil, err
	}
	out := &Summary{
		Term: w.vote[0], Vote: w.vote[1], Commit: w.commit,
		Snapshot: w.snapshot[0], First: r.base + 1, Torn: r.torn,
		Terms: make([]uint64, len(r.entries)),
	}
	for i := range r.entries {
		out.Terms[i] = r.entries[i].term
		r.entries[i].data = nil // would keep the whole file
	}
	return out, nil
}

// goesOn reports whether segment i of so many begins with what was read of it before, if
// anything was. Only the last one can have grown.
func (r *replay) goesOn(i, count int, data []byte) bool {
	last := len(r.seen) - 1
	return i > last || last < count && bytes.HasPrefix(data, r.seen[i]) && (i == last || len(data) == len(r.seen[i]))
}
