package wal

import (
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"strconv"

	"github.com/hmdsefi/faultline/simdisk"
)

const (
	walDir             = "wal"
	defaultSegmentSize = 64 << 10
)

// segments are the files of a log, oldest first.
type segments []segment

type segment struct {
	number uint64
	last   uint64 // highest index of an entry in it
}

func (s segment) name() string { return walDir + "/" + digits(s.number) }

// digits returns a number as 16 hexadecimal digits, so that names sort like numbers.
func digits(v uint64) string { return hex.EncodeToString(binary.BigEndian.AppendUint64(nil, v)) }

// parseSegment reads the number in the name of a file.
func parseSegment(base string) (uint64, bool) {
	n, err := strconv.ParseUint(base, 16, 64)
	return n, err == nil && len(base) == 16
}

// reached notes an entry in the last segment.
func (s segments) reached(index uint64) {
	at := &s[len(s)-1]
	at.last = max(at.last, index)
}

// drop forgets the leading segments whose entries are all covered and returns
// their names. The last segment stays.
func (s *segments) drop(index uint64) []string {
	var names []string
	for len(*s) > 1 && (*s)[0].last <= index {
		names = append(names, (*s)[0].name())
		*s = (*s)[1:]
	}
	return names
}

// full reports whether the first n jobs should go to a new segment.
func (w *WAL) full(n int) bool {
	limit := cmp.Or(w.opt.SegmentSize, defaultSegmentSize)
	more := int64(0)
	for i := range w.queue[:n] {
		for _, e := range w.queue[i].Entries {
			more += headSize + 2*grain + int64(len(e.GetData()))
		}
	}
	return w.size > 2*headSize*grain && w.size+more > limit
}

// roll closes the segment and begins the next one: the old one is durable
// before the new one exists, and the new one before it is used.
func (w *WAL) roll() {
	w.busy = true
	next := segment{number: w.segs[len(w.segs)-1].number + 1}
	w.sync(w.file, w.thenForFirst(func() {
		_ = w.file.Close()
		head := w.head(next)
		f, err := w.create(next.name(), head)
		if err != nil {
			w.queue[0].done(err)
			return
		}
		w.sync(f, w.thenForFirst(func() {
			w.syncDir(walDir, w.thenForFirst(func() {
				w.file, w.busy = f, false
				w.size = int64(len(head))
				w.safe = w.size
				w.segs = append(w.segs, next)
				w.work()
			}))
		}))
	}))
}

// head returns the records that a segment begins with.
func (w *WAL) head(s segment) []byte {
	b := appendNumbers(nil, kindHead, 0, s.number)
	b = appendNumbers(b, kindVote, int64(len(b)), w.vote[0], w.vote[1])
	b = appendNumbers(b, kindCommit, int64(len(b)), w.commit)
	return appendNumbers(b, kindSnapshot, int64(len(b)), w.snapshot[0], w.snapshot[1])
}

// create makes a file with that content, and leaves it open.
func (w *WAL) create(name string, data []byte) (*simdisk.File, error) {
	f, err := w.vol.Create(name)
	if err == nil {
		_, err = f.Append(data)
	}
	return f, err
}
