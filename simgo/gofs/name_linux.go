//go:build amd64 || arm64

package gofs

import (
	"io/fs"
	"os"
	"path"
	"strings"
	"syscall"
	"time"
	"unsafe"

	"github.com/hmdsefi/faultline/simdisk"
)

const (
	atDir        = -100  // the working directory
	atNoFollow   = 0x100 // do not follow a link in the last element
	atRemoveDir  = 0x200
	atEmptyPath  = 0x1000
	openTempFile = 0x400000
)

// found is what a path leads to.
type found struct {
	at      string       // on the disk
	info    fs.FileInfo  // nil if nothing is there
	machine *machineFile // set if it is a file of the real machine
}

// find follows a path from a directory. With last set, it follows a link in the last
// element too. The error says why there cannot be anything.
func (c *call) find(dir int, p unsafe.Pointer, last bool) (found, syscall.Errno) {
	name := text(p)
	if name == "" {
		return found{}, syscall.ENOENT
	}
	if !path.IsAbs(name) {
		base := c.dir
		if dir != atDir {
			f := c.files[dir]
			switch {
			case f == nil:
				return found{}, syscall.EBADF
			case f.disk != nil:
				base = f.disk.Path()
			case f.machine != nil:
				base = f.machine.path
			}
		}
		name = base + "/" + name
	}
	bare := strings.TrimRight(name, "/")
	at, info, err := c.volume.Resolve(bare, last || bare != name)
	if info == nil {
		clean := path.Clean("/" + bare)
		if err == nil {
			clean = path.Clean("/" + at)
		}
		if m := lookMachine(clean); m != nil {
			return found{at: at, info: m, machine: m}, 0
		}
	}
	if err == nil && info != nil && bare != name && !info.IsDir() {
		return found{}, syscall.ENOTDIR
	}
	return found{at: at, info: info}, errno(err)
}

// existing is find for something that has to be there.
func (c *call) existing(dir int, p unsafe.Pointer, last bool) (found, syscall.Errno) {
	x, errno := c.find(dir, p, last)
	if errno == 0 && x.info == nil {
		errno = syscall.ENOENT
	}
	return x, errno
}

// changeable is existing for something that is to be changed.
func (c *call) changeable(dir int, p unsafe.Pointer, last bool) (found, syscall.Errno) {
	x, errno := c.existing(dir, p, last)
	if errno == 0 && x.machine != nil {
		errno = syscall.EROFS
	}
	return x, errno
}

func (c *call) open() (uintptr, syscall.Errno) {
	const known = os.O_WRONLY | os.O_RDWR | os.O_CREATE | os.O_EXCL | os.O_TRUNC | os.O_APPEND
	flag := int(c.a3)
	if flag&openTempFile == openTempFile {
		return 0, syscall.EOPNOTSUPP
	}
	if d := devices[text(c.p2.pointer())]; d != noDevice {
		return c.add(&file{flag: flag, device: d}), 0
	}
	exclusive := flag&(os.O_CREATE|os.O_EXCL) == os.O_CREATE|os.O_EXCL
	x, errno := c.find(int(int32(c.a1)), c.p2.pointer(), flag&syscall.O_NOFOLLOW == 0 && !exclusive)
	switch {
	case errno != 0:
		return 0, errno
	case x.info == nil:
	case x.info.Mode()&fs.ModeSymlink != 0 && !exclusive:
		return 0, syscall.ELOOP
	case flag&syscall.O_DIRECTORY != 0 && !x.info.IsDir():
		return 0, syscall.ENOTDIR
	case x.machine != nil && exclusive:
		return 0, syscall.EEXIST
	case x.machine != nil && flag&(os.O_WRONLY|os.O_RDWR|os.O_TRUNC) != 0:
		return 0, syscall.EROFS
	case x.machine != nil:
		if errno := x.machine.load(); errno != 0 {
			return 0, errno
		}
		return c.add(&file{flag: flag, machine: x.machine}), 0
	}
	r, errno := c.do(simdisk.Op{Kind: simdisk.Open, Path: x.at, Flag: flag & known, Mode: fs.FileMode(uint32(c.a4)&^c.umask) & fs.ModePerm})
	if errno != 0 {
		return 0, errno
	}
	f := &file{flag: flag, disk: r.File}
	if flag&os.O_TRUNC != 0 {
		c.memory.cut(f, 0)
	}
	return c.add(f), 0
}

func (c *call) unlink() (uintptr, syscall.Errno) {
	x, errno := c.changeable(int(int32(c.a1)), c.p2.pointer(), false)
	switch {
	case errno != 0:
		return 0, errno
	case x.at == ".":
		return 0, syscall.EBUSY
	case x.info.IsDir() && c.a3&atRemoveDir == 0:
		return 0, syscall.EISDIR
	case !x.info.IsDir() && c.a3&atRemoveDir != 0:
		return 0, syscall.ENOTDIR
	}
	_, errno = c.do(simdisk.Op{Kind: simdisk.Remove, Path: x.at})
	return 0, errno
}

// fresh finds the place for something new.
func (c *call) fresh(dir int, p unsafe.Pointer) (string, syscall.Errno) {
	x, errno := c.find(dir, p, false)
	if errno == 0 && x.info != nil {
		errno = syscall.EEXIST
	}
	return x.at, errno
}

func (c *call) mkdir() (uintptr, syscall.Errno) {
	at, errno := c.fresh(int(int32(c.a1)), c.p2.pointer())
	if errno == 0 {
		_, errno = c.do(simdisk.Op{Kind: simdisk.Mkdir, Path: at, Mode: fs.FileMode(uint32(c.a3)&^c.umask) & fs.ModePerm})
	}
	return 0, errno
}

func (c *call) rename() (uintptr, syscall.Errno) {
	const noReplace = 1
	flags := c.a5
	if c.trap == syscall.SYS_RENAMEAT {
		flags = 0
	}
	from, errno := c.find(int(int32(c.a1)), c.p2.pointer(), false)
	if errno != 0 {
		return 0, errno
	}
	to, errno := c.find(int(int32(c.a3)), c.p4.pointer(), false)
	switch {
	case errno != 0:
		return 0, errno
	case flags&^noReplace != 0:
		return 0, syscall.EINVAL // what file systems say that cannot exchange files
	case from.machine != nil || to.machine != nil:
		return 0, syscall.EROFS
	case flags == noReplace && to.info != nil:
		return 0, syscall.EEXIST
	}
	_, errno = c.do(simdisk.Op{Kind: simdisk.Rename, Path: from.at, To: to.at, Replace: true})
	return 0, errno
}

func (c *call) link() (uintptr, syscall.Errno) {
	const follow = 0x400
	from, errno := c.changeable(int(int32(c.a1)), c.p2.pointer(), c.a5&follow != 0)
	if errno != 0 {
		return 0, errno
	}
	to, errno := c.fresh(int(int32(c.a3)), c.p4.pointer())
	if errno == 0 {
		_, errno = c.do(simdisk.Op{Kind: simdisk.Link, Path: from.at, To: to})
	}
	return 0, errno
}

func (c *call) symlink() (uintptr, syscall.Errno) {
	at, errno := c.fresh(int(int32(c.a2)), c.p3.pointer())
	if errno == 0 {
		_, errno = c.do(simdisk.Op{Kind: simdisk.Symlink, Path: at, To: text(c.p1.pointer())})
	}
	return 0, errno
}

func (c *call) readlink() (uintptr, syscall.Errno) {
	x, errno := c.existing(int(int32(c.a1)), c.p2.pointer(), false)
	if errno != 0 {
		return 0, errno
	}
	if x.machine != nil {
		return 0, syscall.EINVAL
	}
	to, err := c.volume.Readlink(x.at)
	if err != nil {
		return 0, syscall.EINVAL
	}
	return uintptr(copy(bytesAt(c.p3.pointer(), c.a4), to)), 0
}

func (c *call) stat() (uintptr, syscall.Errno) {
	if c.a4&atEmptyPath != 0 && text(c.p2.pointer()) == "" {
		c.p2 = c.p3
		return c.statFile()
	}
	if devices[text(c.p2.pointer())] != noDevice {
		return 0, store(c.p3, statOf(deviceInfo{}))
	}
	x, errno := c.existing(int(int32(c.a1)), c.p2.pointer(), c.a4&atNoFollow == 0)
	if errno == 0 {
		errno = store(c.p3, statOf(x.info))
	}
	return 0, errno
}

func (c *call) access() (uintptr, syscall.Errno) {
	const execute = 1
	x, errno := c.existing(int(int32(c.a1)), c.p2.pointer(), true)
	if errno == 0 && c.a3&execute != 0 && !x.info.IsDir() && x.info.Mode()&0o111 == 0 {
		errno = syscall.EACCES
	}
	return 0, errno
}

// chown changes nothing: there are no owners.
func (c *call) chown() (uintptr, syscall.Errno) {
	_, errno := c.changeable(int(int32(c.a1)), c.p2.pointer(), c.a5&atNoFollow == 0)
	return 0, errno
}

func (c *call) chmod() (uintptr, syscall.Errno) {
	x, errno := c.changeable(int(int32(c.a1)), c.p2.pointer(), true)
	if errno == 0 {
		_, errno = c.do(simdisk.Op{Kind: simdisk.Chmod, Path: x.at, Mode: fs.FileMode(c.a3) & fs.ModePerm})
	}
	return 0, errno
}

func (c *call) utimes() (uintptr, syscall.Errno) {
	const (
		now  = 1<<30 - 1
		omit = 1<<30 - 2
	)
	t := c.node.Now()
	if c.p3.pointer() != nil {
		switch m := (*[2]syscall.Timespec)(c.p3.pointer())[1]; m.Nsec {
		case now:
		case omit:
			return 0, 0
		default:
			t = time.Unix(m.Unix())
		}
	}
	op := simdisk.Op{Kind: simdisk.Chtimes, Time: t}
	if c.p2.pointer() == nil {
		f, errno := c.onDisk()
		if errno != 0 {
			return 0, errno
		}
		op.File = f.disk
	} else {
		x, errno := c.changeable(int(int32(c.a1)), c.p2.pointer(), c.a4&atNoFollow == 0)
		if errno != 0 {
			return 0, errno
		}
		op.Path = x.at
	}
	_, errno := c.do(op)
	return 0, errno
}

func (c *call) truncate() (uintptr, syscall.Errno) {
	x, errno := c.changeable(atDir, c.p1.pointer(), true)
	if errno != 0 {
		return 0, errno
	}
	r, errno := c.do(simdisk.Op{Kind: simdisk.Open, Path: x.at, Flag: os.O_WRONLY})
	if errno != 0 {
		return 0, errno
	}
	f := &file{disk: r.File}
	c.memory.saveFile(f)
	_, errno = c.do(simdisk.Op{Kind: simdisk.Truncate, File: r.File, Size: int64(c.a2)})
	if errno == 0 {
		c.memory.cut(f, int64(c.a2))
	}
	_, _ = c.do(simdisk.Op{Kind: simdisk.Close, File: r.File})
	return 0, errno
}

func (c *call) chdir() (uintptr, syscall.Errno) {
	x, errno := c.existing(atDir, c.p1.pointer(), true)
	switch {
	case errno != 0:
		return 0, errno
	case !x.info.IsDir():
		return 0, syscall.ENOTDIR
	case x.machine != nil:
		c.dir = x.machine.path
	default:
		c.dir = path.Clean("/" + x.at)
	}
	return 0, 0
}

func (c *call) chdirFile() (uintptr, syscall.Errno) {
	f, errno := c.onDisk()
	switch {
	case errno != 0:
		return 0, errno
	case !f.info().IsDir():
		return 0, syscall.ENOTDIR
	}
	c.dir = path.Clean("/" + f.disk.Path())
	return 0, 0
}

func (c *call) getcwd() (uintptr, syscall.Errno) {
	if int(c.a2) <= len(c.dir) {
		return 0, syscall.ERANGE
	}
	n := copy(bytesAt(c.p1.pointer(), c.a2), c.dir+"\x00")
	return uintptr(n), 0
}

func (c *call) setUmask() (uintptr, syscall.Errno) {
	old := c.umask
	c.umask = uint32(c.a1) & 0o777
	return uintptr(old), 0
}
