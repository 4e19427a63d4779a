//go:build amd64 || arm64

package gofs

import (
	"encoding/binary"
	"io/fs"
	"math"
	"syscall"
	"unsafe"

	"github.com/hmdsefi/faultline/simdisk"
)

// info describes an open file.
func (f *file) info() fs.FileInfo {
	switch {
	case f.machine != nil:
		return f.machine
	case f.disk == nil:
		return deviceInfo{}
	}
	info, err := f.disk.Stat()
	if err != nil { // of a process that has ended
		return deviceInfo{}
	}
	return info
}

func (f *file) inode() uint64 { return inodeOf(f.info()) }

// inodeOf returns the number of a file. Those of the real machine and of devices start at
// 1<<40.
func inodeOf(info fs.FileInfo) uint64 {
	switch x := info.Sys().(type) {
	case simdisk.Inode:
		return x.Number
	case uint64:
		return x
	}
	return 1 << 40
}

const blockSize = 4096

// statOf describes a file as the system call does.
func statOf(info fs.FileInfo) (st syscall.Stat_t) {
	st.Dev, st.Ino, st.Nlink, st.Size, st.Blksize = 1, inodeOf(info), 1, info.Size(), blockSize
	if x, ok := info.Sys().(simdisk.Inode); ok {
		st.Nlink = links(x.Links)
	} else {
		st.Dev = 2
	}
	st.Blocks = (info.Size() + 511) / 512
	st.Mode = uint32(info.Mode().Perm())
	switch info.Mode().Type() {
	case fs.ModeDir:
		st.Mode |= syscall.S_IFDIR
		st.Size = blockSize
	case fs.ModeSymlink:
		st.Mode |= syscall.S_IFLNK
	case fs.ModeDevice | fs.ModeCharDevice:
		st.Mode |= syscall.S_IFCHR
	default:
		st.Mode |= syscall.S_IFREG
	}
	st.Mtim = syscall.NsecToTimespec(info.ModTime().UnixNano())
	st.Atim, st.Ctim = st.Mtim, st.Mtim
	return st
}

func (c *call) statFile() (uintptr, syscall.Errno) {
	f := c.file()
	switch {
	case f != nil:
		return 0, store(c.p2, statOf(f.info()))
	case c.a1 <= 2:
		return 0, store(c.p2, statOf(deviceInfo{}))
	}
	return 0, syscall.EBADF
}

func (c *call) statFS() (uintptr, syscall.Errno) {
	if c.trap == syscall.SYS_STATFS {
		if _, errno := c.find(atDir, c.p1.pointer(), true); errno != 0 {
			return 0, errno
		}
	} else if c.file() == nil {
		return 0, syscall.EBADF
	}
	const size = 1 << 40 // of a disk without a limit
	free := uint64(min(c.volume.Free(), size/2)) / blockSize
	return 0, store(c.p2, syscall.Statfs_t{Type: 0xEF53, Bsize: blockSize, Frsize: blockSize, Blocks: free + uint64(c.volume.Used())/blockSize + 1,
		Bfree: free, Bavail: free, Files: math.MaxUint32, Ffree: math.MaxUint32 / 2, Namelen: 255})
}

// dirent is an entry of a directory.
type dirent struct {
	name  string
	inode uint64
	kind  byte
}

func newDirent(name string, info fs.FileInfo) dirent {
	d := dirent{name, inodeOf(info), syscall.DT_REG}
	switch info.Mode().Type() {
	case fs.ModeDir:
		d.kind = syscall.DT_DIR
	case fs.ModeSymlink:
		d.kind = syscall.DT_LNK
	}
	return d
}

func (c *call) list() (uintptr, syscall.Errno) {
	f := c.file()
	if f == nil {
		return 0, syscall.EBADF
	}
	if !f.info().IsDir() {
		return 0, syscall.ENOTDIR
	}
	if !f.listed {
		entries, errno := c.entries(f)
		if errno != 0 {
			return 0, errno
		}
		f.entries, f.listed = entries, true
	}
	const head = 19
	out := bytesAt(c.p2.pointer(), c.a3)
	n := 0
	for len(f.entries) > 0 {
		e := f.entries[0]
		size := (head + len(e.name) + 1 + 7) &^ 7
		if n+size > len(out) {
			if n == 0 {
				return 0, syscall.EINVAL
			}
			break
		}
		d := out[n : n+size]
		clear(d)
		binary.NativeEndian.PutUint64(d, e.inode)
		binary.NativeEndian.PutUint16(d[16:], uint16(size))
		d[18] = e.kind
		copy(d[head:], e.name)
		n += size
		f.entries = f.entries[1:]
	}
	return uintptr(n), 0
}

func (c *call) entries(f *file) ([]dirent, syscall.Errno) {
	if f.machine != nil {
		return f.machine.entries, 0
	}
	r, errno := c.do(simdisk.Op{Kind: simdisk.ReadDir, Path: f.disk.Path()})
	list := make([]dirent, 0, len(r.Entries))
	for _, e := range r.Entries {
		if info, err := e.Info(); err == nil {
			list = append(list, newDirent(e.Name(), info))
		}
	}
	return list, errno
}

// uname tells the same on every machine.
func (c *call) uname() (uintptr, syscall.Errno) {
	u := &syscall.Utsname{}
	b := unsafe.Slice((*byte)(unsafe.Pointer(u)), unsafe.Sizeof(*u))
	field := len(u.Sysname)
	for i, s := range []string{"Linux", c.node.Name(), "6.8.0", "#1 faultline", machineName} {
		copy(b[i*field:(i+1)*field-1], s)
	}
	return 0, store(c.p1, *u)
}

func (c *call) sysinfo() (uintptr, syscall.Errno) {
	const memory = 8 << 30
	return 0, store(c.p1, syscall.Sysinfo_t{Uptime: int64(c.node.Monotonic().Seconds()), Totalram: memory, Freeram: memory / 2, Procs: 1, Unit: 1})
}

func (c *call) random() (uintptr, syscall.Errno) {
	fillRandom(bytesAt(c.p1.pointer(), c.a2))
	return c.a2, 0
}
