package simdisk

import (
	"io/fs"
	"slices"
	"time"
)

// maxFile is the largest size of a file in bytes.
const maxFile = 1 << 39

// inode is a file or directory, apart from its name.
//
// A file exists twice: as the page cache shows it (data) and as the device
// holds it (disk). pending leads from one to the other: the operations that no
// sync has covered yet. After a failed sync that dropped pages, data holds
// bytes that are neither on disk nor pending.
type inode struct {
	// of a directory
	cur map[string]*inode // entries now
	dur map[string]*inode // entries on the device

	// where it is now
	parent *inode
	name   string
	links  int    // names in the page cache
	others []slot // its names beside the one above
	erased bool   // has lost its name on the device for good
	many   bool   // has had more than one name
	opens  int    // open handles
	epoch  uint64
	cycle  uint64 // power loss that it was last found after

	number  uint64      // see Inode
	mode    fs.FileMode // permissions, 0 for those that all have
	changed time.Time   // when it was last changed, by the clock of its node
	target  string      // of a symbolic link
	attributes
	preinstalled bool // see Volume.Preinstall

	// of a file
	id      *identity
	data    sparse
	disk    sparse
	pending []dataOp
	payload []byte // holds the bytes of the latest pending writes, see keep
	dirtyAt int    // place in disk.dirty, when pending is not empty
	errs    uint64 // failed write-backs so far
	owed    bool   // a sync has hidden an error, which the next one tells
	owedBy  *File  // the handle that is not told, or nil
	locks   []*File
	doubt   []span // ranges whose sync failed and that were not synced since
	rot     []rot
	cuts    []span           // what a cut tail took, and was not written since
	old     map[int64][]byte // what sectors held before, see KeepOld
	shared  bool             // data, disk, pending and payload are those of a fork too, see own
}

// dataOp is a write or a change of size that is not durable yet.
type dataOp struct {
	seq    uint64 // place in the order of the volume
	num    uint64 // number within the file's identity
	off    int64
	n      int64  // length of a write
	data   []byte // what it wrote
	resize bool   // sets the size to off instead
}

func newDir() *inode {
	return &inode{cur: map[string]*inode{}, dur: map[string]*inode{}}
}

// format gives the volume an empty root.
func (d *disk) format() {
	d.root = newDir()
	d.inodes++
	d.root.number = d.inodes
	d.touch(d.root)
}

func (x *inode) isDir() bool { return x.cur != nil }

// path returns where the file is now; for one that was unlinked, where it was.
func (x *inode) path() string {
	if x.parent == nil {
		return "."
	}
	return x.parent.pathOf(x.name)
}

// pathOf returns the path of a name in a directory.
func (x *inode) pathOf(name string) string {
	if x.parent == nil {
		return name
	}
	var room [128]byte
	return string(append(x.appendPath(room[:0]), name...))
}

// appendPath appends the path of a directory, and a slash. The root has neither.
func (x *inode) appendPath(b []byte) []byte {
	if x.parent == nil {
		return b
	}
	return append(append(x.parent.appendPath(b), x.name...), '/')
}

// push makes an operation pending.
func (d *disk) push(x *inode, op dataOp) {
	if len(x.pending) == 0 {
		x.dirtyAt = len(d.dirty)
		d.dirty = append(d.dirty, x)
	}
	d.seq++
	op.seq, op.num = d.seq, x.id.next()
	x.pending = append(x.pending, op)
}

// write changes the page cache. The caller has seen to space.
func (d *disk) write(x *inode, off int64, p []byte) {
	if len(p) == 0 {
		return
	}
	x.own()
	d.touch(x)
	d.used += max(off+int64(len(p))-x.data.size, 0)
	pages := len(x.data.pieces)
	if len(p) == pageSize && off%pageSize == 0 { // as databases write
		p = d.all.pages.copyOf(p)
		x.data.share(piece{off: off, b: p, shared: true, local: true})
	} else {
		x.data.write(off, p)
		p = x.keep(p)
	}
	d.all.memory.bound += int64(len(x.data.pieces)-pages)*pageSize + int64(len(p))
	x.allocated = min(x.allocated+int64(len(p)), x.data.size)
	d.push(x, dataOp{off: off, n: int64(len(p)), data: p})
}

// maxPayload is the size in bytes up to which the buffer for pending writes grows.
const maxPayload = 1 << 16

// keep returns a copy of the bytes of a write. Short writes share a buffer, which is used again after a sync.
func (x *inode) keep(p []byte) []byte {
	if len(p) > cap(x.payload)-len(x.payload) {
		if len(p) > maxPayload/4 {
			return slices.Clone(p)
		}
		x.payload = make([]byte, 0, min(2*cap(x.payload)+len(p), maxPayload))
	}
	x.payload = append(x.payload, p...)
	return x.payload[len(x.payload)-len(p):]
}

// resize sets the size in the page cache. As on Linux, the file counts as modified even if it had that size.
func (d *disk) resize(x *inode, size int64) {
	if size == x.data.size {
		d.touch(x)
		d.tellFile(Change{Kind: Modified}, x)
		return
	}
	x.own()
	d.touch(x)
	d.used += size - x.data.size
	x.data.resize(size)
	x.allocated = min(x.allocated, size)
	d.push(x, dataOp{off: size, resize: true})
	d.tellFile(Change{Kind: Modified}, x)
}

// before returns how many pending operations have a number up to seq.
func (x *inode) before(seq uint64) int {
	n := len(x.pending)
	for n > 0 && x.pending[n-1].seq > seq {
		n--
	}
	return n
}

// harden makes the first n pending operations durable.
func (d *disk) harden(x *inode, n int) {
	x.own()
	for i := range x.pending[:n] {
		d.hardenOp(x, &x.pending[i])
	}
	d.forget(x, n)
}

// hardenOp does a pending operation on the device.
func (d *disk) hardenOp(x *inode, op *dataOp) {
	switch {
	case op.resize:
		x.disk.resize(op.off)
		x.cutOff(op.off)
	case len(d.strays) > 0 && d.strays[op.seq] != nil:
		x.goAstray(op, d.strays[op.seq])
		delete(d.strays, op.seq)
	default:
		if d.keepsOld {
			x.remember(span{op.off, op.n}, int64(d.cfg.SectorSize))
		}
		if page := x.pageOf(op); page != nil {
			d.all.pages.release(x.disk.share(*page))
		} else {
			x.disk.writeLike(&x.data, op.off, op.data)
		}
		x.heal(span{op.off, op.n})
	}
}

// hardenRange makes those of the first n pending operations durable that write between two
// offsets. A change of size, and a write that crosses an end of the range, take all before them along.
func (d *disk) hardenRange(x *inode, n int, from, to int64) {
	sector := int64(d.cfg.SectorSize)
	from, to = from/sector*sector, (to+sector-1)/sector*sector
	inside := func(op *dataOp) bool { return op.off >= from && op.off+op.n <= to }
	prefix := 0
	for i, o := range d.orderedOps(x)[:n] {
		if op := &x.pending[i]; o.sizes || !inside(op) && op.off < to && op.off+op.n > from {
			prefix = i + 1
		}
	}
	if d.harden(x, prefix); prefix == n {
		return
	}
	kept := x.pending[:0]
	for i, op := range x.pending {
		if i < n-prefix && inside(&op) {
			d.hardenOp(x, &op)
			continue
		}
		kept = append(kept, op)
	}
	if x.pending = kept; len(kept) == 0 {
		d.clean(x)
	}
}

// forget takes the first n operations off the pending ones.
func (d *disk) forget(x *inode, n int) {
	if n == 0 {
		return
	}
	x.own()
	if x.pending = slices.Delete(x.pending, 0, n); len(x.pending) == 0 {
		d.clean(x)
	}
}

// clean takes a file without pending operations off the list of dirty ones.
func (d *disk) clean(x *inode) {
	x.payload = x.payload[:0]
	last := d.dirty[len(d.dirty)-1]
	d.dirty[x.dirtyAt], last.dirtyAt = last, x.dirtyAt
	d.dirty[len(d.dirty)-1] = nil
	d.dirty = d.dirty[:len(d.dirty)-1]
}

// entries lists a directory, sorted by name.
func entries(dir map[string]*inode) []fs.DirEntry {
	list := make([]fs.DirEntry, 0, len(dir))
	for _, name := range sortedNames(dir) {
		list = append(list, fs.FileInfoToDirEntry(dir[name].info(name)))
	}
	return list
}

func sortedNames(dir map[string]*inode) []string {
	list := make([]string, 0, len(dir))
	for name := range dir {
		list = append(list, name)
	}
	slices.Sort(list)
	return list
}
