//go:build amd64 || arm64

package gofs

import (
	"cmp"
	"encoding/binary"
	"io/fs"
	"math"
	"path"
	"slices"
	"syscall"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

// inodeOf returns the number of a file.
func inodeOf(info fs.FileInfo) uint64 {
	if f, ok := info.(*fixedFile); ok {
		return kernel.KeyOf(f.path)>>8 | 1<<60
	}
	return info.Sys().(simdisk.Inode).Number
}

const blockSize = 4096

// modeBits pairs the bits of a mode beyond the permissions with Linux's.
var modeBits = [...]struct {
	mode fs.FileMode
	bit  uint32
}{{fs.ModeSetuid, syscall.S_ISUID}, {fs.ModeSetgid, syscall.S_ISGID}, {fs.ModeSticky, syscall.S_ISVTX}}

// modeOf returns the permissions in an argument.
func modeOf(arg uintptr) fs.FileMode {
	mode := fs.FileMode(arg) & fs.ModePerm
	for _, b := range modeBits {
		if uint32(arg)&b.bit != 0 {
			mode |= b.mode
		}
	}
	return mode
}

// linuxMode returns st_mode.
func linuxMode(mode fs.FileMode) uint32 {
	bits := uint32(mode.Perm())
	for _, b := range modeBits {
		if mode&b.mode != 0 {
			bits |= b.bit
		}
	}
	switch mode.Type() {
	case fs.ModeDir:
		return bits | syscall.S_IFDIR
	case fs.ModeSymlink:
		return bits | syscall.S_IFLNK
	case fs.ModeSocket:
		return bits | syscall.S_IFSOCK
	case fs.ModeNamedPipe:
		return bits | syscall.S_IFIFO
	case fs.ModeDevice | fs.ModeCharDevice:
		return bits | syscall.S_IFCHR
	}
	return bits | syscall.S_IFREG
}

func timespec(t time.Time) syscall.Timespec {
	return syscall.Timespec{Sec: t.Unix(), Nsec: int64(t.Nanosecond())}
}

// setLinks sets st_nlink, whose type depends on the architecture.
func setLinks[T uint32 | uint64](field *T, n int) { *field = T(n) }

// statOf describes a file as the system call does.
func statOf(info fs.FileInfo) syscall.Stat_t {
	modified, allocated := timespec(info.ModTime()), info.Size()
	st := syscall.Stat_t{Dev: 2, Ino: inodeOf(info), Nlink: 1, Mode: linuxMode(info.Mode()), Size: info.Size(), Blksize: blockSize,
		Atim: modified, Mtim: modified, Ctim: modified}
	if f, ok := info.(*fixedFile); ok && f.shown { // it stays the same file when it is copied up
		st.Dev = 1
	}
	if x, ok := info.Sys().(simdisk.Inode); ok {
		st.Dev, st.Uid, st.Gid, allocated = 1, uint32(x.Owner.UID), uint32(x.Owner.GID), x.Allocated
		st.Atim, st.Ctim = timespec(x.AccessTime), timespec(x.ChangeTime)
		if setLinks(&st.Nlink, x.Links); info.IsDir() {
			st.Size, allocated = blockSize, blockSize
		}
		if info.Name() == "." { // the root has no name
			st.Nlink = 1
		}
	}
	st.Blocks = (allocated + blockSize - 1) / blockSize * (blockSize / 512)
	return st
}

func (c call) stat() (int, syscall.Errno) {
	name, flags := c.String(1), c.Int(3)
	if flags&atEmptyPath != 0 && name == "" && c.Int(0) != atWorkingDir {
		d, errno := c.Descriptor(0)
		if errno != 0 {
			return 0, errno
		}
		return 0, linux.Store(c.Call, 2, d.File.Stat())
	}
	if flags&atEmptyPath != 0 {
		name = cmp.Or(name, ".")
	}
	x, errno := c.lookUp(c.Int(0), name, flags&atNoFollow == 0)
	switch {
	case errno != 0:
		return 0, errno
	case x.fixed != nil && x.fixed.open != nil && flags&atNoFollow == 0:
		return 0, linux.Store(c.Call, 2, x.fixed.open.File.Stat())
	}
	return 0, linux.Store(c.Call, 2, statOf(x.info))
}

// statFS answers statfs and fstatfs.
func (c call) statFS() (_ int, errno syscall.Errno) {
	if c.Name == "statfs" {
		_, errno = c.existing(atWorkingDir, c.String(0), true)
	} else {
		_, errno = c.Descriptor(0)
	}
	if errno != 0 {
		return 0, errno
	}
	const ext4, size = 0xEF53, 1 << 40 // of a disk without a limit
	free := uint64(min(c.volume.Free(), size/2)) / blockSize
	return 0, linux.Store(c.Call, 1, syscall.Statfs_t{Type: ext4, Bsize: blockSize, Frsize: blockSize, Blocks: free + uint64(c.volume.Used())/blockSize + 1,
		Bfree: free, Bavail: free, Files: math.MaxUint32, Ffree: math.MaxUint32 / 2, Namelen: maxName})
}

// dirent is an entry of a directory.
type dirent struct {
	name  string
	inode uint64
	kind  byte
	rank  uint64
}

func (c call) list() (int, syscall.Errno) {
	f, errno := c.file(0, syscall.ENOTDIR)
	switch {
	case errno != 0:
		return 0, errno
	case !f.info().IsDir():
		return 0, syscall.ENOTDIR
	case f.removed():
		return 0, syscall.ENOENT
	case !f.listed:
		if f.entries, errno = c.entries(f); errno != 0 {
			return 0, errno
		}
		f.listed = true
	}
	const head = 19
	out, n := c.Bytes(1), 0
	for ; len(f.entries) > 0; f.entries = f.entries[1:] {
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
	}
	return n, 0
}

// entries lists a directory. As on ext4, a hash of the names orders them; the seed chooses the hash.
func (c call) entries(f *file) ([]dirent, syscall.Errno) {
	var list []dirent
	order := c.Node.Stream("readdir")
	add := func(name string, info fs.FileInfo) {
		list = append(list, dirent{name, inodeOf(info), byte(linuxMode(info.Mode()) >> 12), order.At(kernel.KeyOf(name))})
	}
	dir := f.path()
	if f.disk != nil {
		r, errno := c.do(simdisk.Op{Kind: simdisk.ReadDir, Path: f.disk.Path()})
		if errno != 0 {
			return nil, errno
		}
		for _, e := range r.Entries {
			if info, err := e.Info(); err == nil {
				add(e.Name(), info)
			}
		}
	}
	onDisk := len(list)
	for _, name := range c.fixedNames(dir) {
		_, shadowed := slices.BinarySearchFunc(list[:onDisk], name, func(e dirent, name string) int { return cmp.Compare(e.name, name) })
		if x := c.lookFixed(path.Join(dir, name)); x != nil && !shadowed {
			add(name, x)
		}
	}
	add(".", f.info())
	if parent, errno := c.existing(atWorkingDir, path.Dir(dir), true); errno == 0 {
		add("..", parent.info)
	}
	slices.SortStableFunc(list, func(a, b dirent) int { return cmp.Compare(a.rank, b.rank) })
	return list, 0
}
