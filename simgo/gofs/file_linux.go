//go:build amd64 || arm64

package gofs

import (
	"errors"
	"io"
	"io/fs"
	"syscall"

	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

// file is an open file or directory.
type file struct {
	linux.Description
	process *process
	inode   uint64
	pos     int64
	disk    *simdisk.File // nil for what is not on the disk
	fixed   *fixedFile    // nil for what is
	listed  bool
	entries []dirent // what getdents64 has not returned yet
}

const (
	openPath = 0x200000
	// openOnly are the flags of open that the open file does not keep.
	openOnly = syscall.O_CREAT | syscall.O_EXCL | syscall.O_TRUNC | syscall.O_CLOEXEC | syscall.O_NOCTTY
	// directAlignment is the size of a logical block, for O_DIRECT.
	directAlignment = 512
)

func (p *process) newFile(flags int, disk *simdisk.File, fixed *fixedFile) *file {
	f := &file{process: p, disk: disk, fixed: fixed}
	f.File, f.Flags, f.inode = f, flags&^openOnly, inodeOf(f.info())
	return f
}

// info describes the file.
func (f *file) info() fs.FileInfo {
	if f.fixed != nil {
		return f.fixed
	}
	info, err := f.disk.Stat()
	if err != nil { // the disk was replaced
		return &fixedFile{}
	}
	return info
}

// path returns where the file is now.
func (f *file) path() string {
	if f.fixed != nil {
		return f.fixed.path
	}
	return absolute(f.disk.Path())
}

func (f *file) removed() bool        { return f.disk != nil && f.disk.Removed() }
func (f *file) Stat() syscall.Stat_t { return statOf(f.info()) }

func (f *file) Queued() (unread, unsent int) { return int(f.info().Size() - f.pos), 0 }

func (f *file) Close(c *linux.Call) (errno syscall.Errno) {
	switch {
	case f.disk == nil:
	case c == nil:
		errno = errnoOf(f.disk.Close())
	default:
		_, errno = callOf(c).do(simdisk.Op{Kind: simdisk.Close, File: f.disk})
	}
	f.process.ranges.release(lockOwner{file: f}, f.inode)
	f.process.wake()
	return errno
}

// file returns the file of the descriptor in argument i. otherwise is the error for a pipe or a socket.
func (c call) file(i int, otherwise syscall.Errno) (*file, syscall.Errno) {
	return linux.FileArg[*file](c.Call, i, otherwise)
}

// onDisk returns the file of the first argument if it is on the disk.
func (c call) onDisk() (*file, syscall.Errno) {
	f, errno := c.file(0, syscall.EINVAL)
	if errno == 0 {
		errno = f.copyUp()
	}
	if errno == 0 && f.disk == nil {
		errno = syscall.EINVAL
	}
	return f, errno
}

func (f *file) Read(c *linux.Call, b []byte) (int, syscall.Errno) {
	n, errno := f.readAt(callOf(c), b, f.pos)
	f.pos += int64(n)
	return n, errno
}

func (f *file) Write(c *linux.Call, b []byte) (int, syscall.Errno) {
	n, end, errno := f.writeAt(callOf(c), b, f.pos)
	if n > 0 {
		f.pos = end
	}
	return n, errno
}

// checkTransfer returns why n bytes cannot be read or written at an offset, if they cannot.
func (f *file) checkTransfer(n int, off int64) syscall.Errno {
	switch {
	case f.Flags&openPath != 0:
		return syscall.EBADF
	case off < 0, f.Flags&syscall.O_DIRECT != 0 && n > 0 && (off|int64(n))%directAlignment != 0:
		return syscall.EINVAL
	}
	return 0
}

func (f *file) readAt(c call, p []byte, off int64) (int, syscall.Errno) {
	if errno := f.checkTransfer(len(p), off); errno != 0 {
		if f.Flags&syscall.O_DIRECT != 0 && off >= f.info().Size() {
			return 0, 0 // behind the short last block
		}
		return 0, errno
	}
	if f.fixed != nil {
		return f.fixed.readAt(f.process, p, off)
	}
	c.memory.saveFile(f)
	b := p
	if linux.IsOnStack(p) {
		b = c.buffer(len(p))
		defer c.giveBack(b)
	}
	r, errno := c.do(simdisk.Op{Kind: simdisk.Read, File: f.disk, Off: off, Data: b})
	copy(p, b[:r.N])
	if r.N > 0 || errors.Is(r.Err, io.EOF) {
		errno = 0
	}
	return r.N, errno
}

// writeAt returns how much was written, and where that ends.
func (f *file) writeAt(c call, p []byte, off int64) (n int, end int64, errno syscall.Errno) {
	if errno := f.checkTransfer(len(p), off); errno != 0 {
		return 0, 0, errno
	}
	if f.fixed != nil {
		if f.fixed.device == fullDevice {
			return 0, 0, syscall.ENOSPC
		}
		if report := c.fs.OnAssertion; f.fixed.device == assertionDevice && report != nil {
			report(p)
		}
		return len(p), 0, 0 // only devices can be opened for writing
	}
	b := p
	if linux.IsOnStack(p) {
		b = c.buffer(len(p))
		defer c.giveBack(b)
		copy(b, p)
	}
	op := simdisk.Op{Kind: simdisk.Write, File: f.disk, Off: off, Data: b}
	if f.Flags&syscall.O_APPEND != 0 {
		op.Kind = simdisk.Append
	}
	r, errno := c.do(op)
	if op.Kind == simdisk.Append {
		off = r.Off
	}
	if errno == 0 && f.Flags&syscall.O_DSYNC != 0 {
		if _, errno = c.do(simdisk.Op{Kind: simdisk.Sync, File: f.disk}); errno != 0 {
			return 0, 0, errno
		}
	}
	if r.N > 0 {
		errno = 0 // the next call tells
	}
	return r.N, off + int64(r.N), errno
}

func (c call) readAt() (int, syscall.Errno) {
	f, errno := c.file(0, syscall.ESPIPE)
	if errno != 0 {
		return 0, errno
	}
	if _, errno := c.Transfer((*linux.Description).CanRead); errno != 0 {
		return 0, errno
	}
	v, b := c.Buffer(&f.Description)
	n, errno := f.readAt(c, b, int64(c.Args[3]))
	v.Split(b[:n])
	return n, errno
}

func (c call) writeAt() (int, syscall.Errno) {
	f, errno := c.file(0, syscall.ESPIPE)
	if errno != 0 {
		return 0, errno
	}
	if _, errno := c.Transfer((*linux.Description).CanWrite); errno != 0 {
		return 0, errno
	}
	_, b := c.Buffer(&f.Description)
	n, _, errno := f.writeAt(c, b, int64(c.Args[3]))
	return n, errno
}

func (c call) seek() (int, syscall.Errno) {
	const seekData, seekHole = 3, 4
	f, errno := c.file(0, syscall.ESPIPE)
	if errno != 0 {
		return 0, errno
	}
	pos := int64(c.Args[1])
	switch whence := c.Int(2); whence {
	case io.SeekStart:
	case io.SeekCurrent:
		pos += f.pos
	case io.SeekEnd:
		pos += f.info().Size()
	case seekData, seekHole:
		size := f.info().Size()
		if pos < 0 || pos >= size {
			return 0, syscall.ENXIO
		}
		if whence == seekHole {
			pos = size
		}
	default:
		return 0, syscall.EINVAL
	}
	if pos < 0 {
		return 0, syscall.EINVAL
	}
	f.pos, f.listed = pos, f.listed && c.Int(2) == io.SeekCurrent
	return int(pos), 0
}

func (c call) sync() (int, syscall.Errno) {
	f, errno := c.onDisk()
	if errno != 0 {
		return 0, errno
	}
	c.memory.saveFile(f)
	return c.run(simdisk.Op{Kind: simdisk.Sync, File: f.disk})
}

// syncAll answers sync and syncfs.
func (c call) syncAll() (int, syscall.Errno) {
	if c.Name == "syncfs" {
		if _, errno := c.Descriptor(0); errno != 0 {
			return 0, errno
		}
	}
	c.memory.save()
	return c.run(simdisk.Op{Kind: simdisk.SyncDir, Path: ".", All: true})
}

func (c call) truncateFile() (int, syscall.Errno) {
	if f, errno := c.file(0, syscall.EINVAL); errno == 0 && f.fixed != nil && f.fixed.device == assertionDevice {
		return 0, 0 // older versions of the SDK begin by truncating their file
	}
	f, errno := c.onDisk()
	if errno != 0 {
		return 0, errno
	}
	return c.run(simdisk.Op{Kind: simdisk.Truncate, File: f.disk, Size: int64(c.Args[1])})
}

func (c call) allocate() (int, syscall.Errno) {
	const keepSize, punchHole, zeroRange = 1, 2, 0x10
	f, errno := c.onDisk()
	mode, off, n := c.Int(1), int64(c.Args[2]), int64(c.Args[3])
	switch {
	case errno != 0:
		return 0, errno
	case off < 0 || n <= 0:
		return 0, syscall.EINVAL
	case !f.CanWrite():
		return 0, syscall.EBADF
	case mode == punchHole:
		return 0, syscall.EOPNOTSUPP
	case mode&^(keepSize|punchHole|zeroRange) != 0:
		return 0, c.Refuse(syscall.EOPNOTSUPP, "fallocate that moves content", "use what the program does on a file system without it")
	case mode&(punchHole|zeroRange) != 0:
		errno = c.zero(f, off, off+n)
	}
	switch {
	case errno != 0 || mode&punchHole != 0:
		return 0, errno
	case mode&keepSize == 0:
		return c.run(simdisk.Op{Kind: simdisk.Allocate, File: f.disk, Size: off + n})
	case off+n-f.info().Size() > c.volume.Free():
		return 0, syscall.ENOSPC
	}
	return 0, 0
}

// zero overwrites what a file has between two offsets.
func (c call) zero(f *file, from, to int64) syscall.Errno {
	c.memory.saveFile(f)
	var writes []simdisk.Op
	for off, piece := range f.disk.Pieces() {
		start, end := max(off, from), min(off+int64(len(piece)), to)
		if start >= end {
			continue
		}
		if n := len(writes); n == 0 || writes[n-1].Off+int64(len(writes[n-1].Data)) < start {
			writes = append(writes, simdisk.Op{Kind: simdisk.Write, File: f.disk, Off: start})
		}
		last := &writes[len(writes)-1]
		last.Data = append(last.Data, make([]byte, end-start)...)
	}
	for _, op := range writes {
		if _, errno := c.do(op); errno != 0 {
			return errno
		}
	}
	return 0
}

// advise takes advice about the page cache. sync_file_range is no more: it makes nothing durable.
func (c call) advise() (int, syscall.Errno) {
	_, errno := c.file(0, syscall.ESPIPE)
	return 0, errno
}

func (c call) chmodFile() (int, syscall.Errno) {
	f, errno := c.onDisk()
	if errno != 0 {
		return 0, errno
	}
	return c.run(simdisk.Op{Kind: simdisk.Chmod, File: f.disk, Mode: modeOf(c.Args[1])})
}

func (c call) chownFile() (int, syscall.Errno) {
	f, errno := c.onDisk()
	if errno != 0 {
		return 0, errno
	}
	return c.setOwner(simdisk.Op{File: f.disk}, f.info(), simdisk.Owner{UID: c.Int(1), GID: c.Int(2)})
}
