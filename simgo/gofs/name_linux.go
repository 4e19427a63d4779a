//go:build amd64 || arm64

package gofs

import (
	"cmp"
	"io/fs"
	"os"
	"strings"
	"syscall"
	"time"

	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

// creating returns an operation that makes a file as the process's user and umask say.
func (c call) creating(kind simdisk.Kind, at string, mode fs.FileMode) simdisk.Op {
	uid, gid := c.User()
	return simdisk.Op{Kind: kind, Path: at, Mode: mode &^ fs.FileMode(c.umask), Owner: &simdisk.Owner{UID: uid, GID: gid}}
}

func (c call) open() (int, syscall.Errno) {
	const tempFile = 0x400000
	flags := c.Int(2)
	if flags&tempFile != 0 {
		return 0, c.Refuse(syscall.EOPNOTSUPP, "O_TMPFILE", "use os.CreateTemp")
	}
	if flags&openPath != 0 {
		flags &= openPath | syscall.O_CLOEXEC | syscall.O_DIRECTORY | syscall.O_NOFOLLOW
	}
	if errno := c.Room(1); errno != 0 {
		return 0, errno
	}
	d, errno := c.openAt(c.Int(0), c.String(1), flags, modeOf(c.Args[3]))
	if errno != 0 {
		return 0, errno
	}
	return c.Install(d, flags), 0
}

func (c call) openAt(dir int, name string, flags int, mode fs.FileMode) (*linux.Description, syscall.Errno) {
	creates := flags&os.O_CREATE != 0
	exclusive := creates && flags&os.O_EXCL != 0
	follow := flags&syscall.O_NOFOLLOW == 0 && !exclusive
	if strings.HasSuffix(name, "/") {
		follow = !creates
	}
	x, errno := c.find(dir, name, follow)
	switch {
	case errno != 0:
		return nil, errno
	case creates && x.slash && !x.dots():
		return nil, syscall.EISDIR
	case x.info == nil && creates:
		c.makeParent(x)
	case x.info == nil:
		if errno = c.exists(x); x.below || c.Refused() {
			return nil, errno
		}
		// The disk says so too, in its time and with a record.
	case (flags&syscall.O_DIRECTORY != 0 || x.slash) && !x.info.IsDir():
		return nil, syscall.ENOTDIR
	case x.fixed != nil && exclusive:
		return nil, syscall.EEXIST
	case exclusive:
	case x.fixed != nil:
		return c.openFixed(x, flags)
	case x.info.Mode().Type() == fs.ModeSymlink:
		return nil, syscall.ELOOP
	case x.info.Mode().Type() == fs.ModeSocket:
		return nil, syscall.ENXIO
	case x.info.Mode().Type() == fs.ModeNamedPipe:
		return c.fifo(x.info).Open(flags)
	}
	return c.openOnDisk(x.at, flags, mode)
}

func (c call) openOnDisk(at string, flags int, mode fs.FileMode) (*linux.Description, syscall.Errno) {
	op := simdisk.Op{Kind: simdisk.Open, Path: at}
	if flags&os.O_CREATE != 0 {
		op = c.creating(simdisk.Open, at, mode)
	}
	op.Flag = flags & (syscall.O_ACCMODE | os.O_CREATE | os.O_EXCL | os.O_TRUNC)
	r, errno := c.do(op)
	if errno != 0 {
		return nil, errno
	}
	return &c.newFile(flags, r.File, nil).Description, 0
}

// openFixed opens a file that is not on the disk. To write a generated or shown file, it is copied there.
func (c call) openFixed(x found, flags int) (*linux.Description, syscall.Errno) {
	f := x.fixed
	writes := flags&(os.O_WRONLY|os.O_RDWR|os.O_TRUNC) != 0
	switch {
	case f.open != nil:
		return f.open, 0
	case f.target != "":
		return nil, syscall.ELOOP
	case f.IsDir() && (writes || flags&os.O_CREATE != 0):
		return nil, syscall.EISDIR
	case f.device != noDevice || !writes:
		return &c.newFile(flags, nil, f).Description, 0
	case f.shown:
		if errno := c.copyUp(f.path); errno != 0 {
			return nil, errno
		}
		return c.openOnDisk(x.at, flags, f.mode)
	case f.generate == nil:
		return nil, syscall.EROFS
	}
	if errno := f.load(c.process, 0); errno != 0 {
		return nil, errno
	}
	c.makeParent(x)
	if err := c.volume.WriteFile(x.at, f.content, f.mode); err != nil {
		return nil, errnoOf(err)
	}
	return c.openOnDisk(x.at, flags, f.mode)
}

// fifo returns the pipe behind a FIFO.
func (p *process) fifo(info fs.FileInfo) *linux.Pipe {
	if p.fifos == nil {
		p.fifos = map[uint64]*linux.Pipe{}
	}
	inode := inodeOf(info)
	if p.fifos[inode] == nil {
		p.fifos[inode] = linux.NewPipe(statOf(info))
	}
	return p.fifos[inode]
}

func (c call) mknod() (int, syscall.Errno) {
	mode := modeOf(c.Args[2])
	switch c.Args[2] & syscall.S_IFMT {
	case 0, syscall.S_IFREG:
	case syscall.S_IFIFO:
		mode |= fs.ModeNamedPipe
	case syscall.S_IFSOCK:
		mode |= fs.ModeSocket
	default:
		return 0, c.Refuse(syscall.EPERM, "device files", "use a regular file in the test")
	}
	_, errno := c.makeNode(c.Int(0), c.String(1), mode)
	return 0, errno
}

// makeNode creates a file without opening it, and returns its inode number.
func (c call) makeNode(dir int, name string, mode fs.FileMode) (uint64, syscall.Errno) {
	at, errno := c.fresh(dir, name, false)
	if errno != 0 {
		return 0, errno
	}
	d, errno := c.openOnDisk(at, os.O_CREATE|os.O_EXCL, mode)
	if errno != 0 {
		return 0, errno
	}
	return d.File.(*file).inode, d.File.Close(nil)
}

func (c call) unlink() (int, syscall.Errno) {
	x, errno := c.find(c.Int(0), c.String(1), false)
	if errno == 0 {
		errno = c.exists(x)
	}
	removesDir := c.Int(2)&atRemoveDir != 0
	if errno == syscall.ENOENT && x.at != "" && !removesDir { // os.Remove tries both ways
		c.Program().NoteNotFound(x.at)
	}
	switch {
	case errno != 0:
		return 0, errno
	case x.fixed != nil && x.fixed.leadsOut && !removesDir && !x.slash:
		c.hide(x.fixed.path, fs.ModeSymlink)
		return 0, 0
	case x.info.IsDir() && !removesDir:
		return 0, syscall.EISDIR
	case !x.info.IsDir() && removesDir:
		return 0, syscall.ENOTDIR
	case x.last == ".":
		return 0, syscall.EINVAL
	case x.last == "..":
		return 0, syscall.ENOTEMPTY
	case x.at == ".":
		return 0, syscall.EBUSY
	case x.isReadOnly():
		return 0, syscall.EROFS
	case removesDir && c.hasShownEntries(absolute(x.at)):
		return 0, syscall.ENOTEMPTY
	}
	if errno := c.copyUp(absolute(x.at)); errno != 0 {
		return 0, errno
	}
	return c.run(simdisk.Op{Kind: simdisk.Remove, Path: x.at})
}

func (c call) mkdir() (int, syscall.Errno) {
	at, errno := c.fresh(c.Int(0), c.String(1), true)
	if errno != 0 {
		return 0, errno
	}
	return c.run(c.creating(simdisk.Mkdir, at, modeOf(c.Args[2])&(fs.ModePerm|fs.ModeSticky)))
}

func (c call) rename() (int, syscall.Errno) {
	const noReplace = 1
	flags := 0
	if c.Name == "renameat2" {
		flags = c.Int(4)
	}
	if flags&^noReplace != 0 {
		return 0, c.Refuse(syscall.EINVAL, "renameat2 that exchanges files or leaves a whiteout", "use what the program does on a file system without it")
	}
	from, errno := c.find(c.Int(0), c.String(1), false)
	if errno != 0 {
		return 0, errno
	}
	to, errno := c.find(c.Int(2), c.String(3), false)
	// Several errors can apply at once. The cases are in the order in which Linux checks them.
	switch {
	case errno != 0:
		return 0, errno
	case flags == noReplace && !from.dots() && (to.dots() || to.info != nil && from.info != nil):
		return 0, syscall.EEXIST
	case from.dots() || to.dots():
		return 0, syscall.EBUSY
	case from.info != nil && !from.info.IsDir() && (from.slash || to.slash):
		return 0, syscall.ENOTDIR
	case from.isReadOnly() || to.isReadOnly() && to.fixed.generate == nil:
		return 0, syscall.EROFS
	}
	if errno := cmp.Or(c.copyUpTree(absolute(from.at)), c.copyUpTree(absolute(to.at))); errno != 0 {
		return 0, errno
	}
	c.makeParent(to)
	return c.run(simdisk.Op{Kind: simdisk.Rename, Path: from.at, To: to.at, Replace: true})
}

func (c call) link() (int, syscall.Errno) {
	from, errno := c.changeable(c.Int(0), c.String(1), c.Int(4)&atFollow != 0)
	if errno != 0 {
		return 0, errno
	}
	to, errno := c.fresh(c.Int(2), c.String(3), false)
	if errno != 0 {
		return 0, errno
	}
	return c.run(simdisk.Op{Kind: simdisk.Link, Path: from.at, To: to})
}

func (c call) symlink() (int, syscall.Errno) {
	at, errno := c.fresh(c.Int(1), c.String(2), false)
	if errno != 0 {
		return 0, errno
	}
	op := c.creating(simdisk.Symlink, at, 0)
	op.To = c.String(0)
	return c.run(op)
}

func (c call) readlink() (int, syscall.Errno) {
	x, errno := c.existing(c.Int(0), c.String(1), false)
	if errno != 0 {
		return 0, errno
	}
	target, err := c.volume.Readlink(x.at)
	if x.fixed != nil {
		target, err = x.fixed.target, nil
	}
	if err != nil || target == "" {
		return 0, syscall.EINVAL
	}
	return copy(c.Bytes(2), target), 0
}

func (c call) access() (int, syscall.Errno) {
	const execute = 1
	x, errno := c.lookUp(c.Int(0), c.String(1), c.Name != "faccessat2" || c.Int(3)&atNoFollow == 0)
	if errno == 0 && c.Int(2)&execute != 0 && !x.info.IsDir() && x.info.Mode()&0o111 == 0 {
		errno = syscall.EACCES
	}
	return 0, errno
}

func (c call) chown() (int, syscall.Errno) {
	x, errno := c.changeable(c.Int(0), c.String(1), c.Int(4)&atNoFollow == 0)
	if errno != 0 {
		return 0, errno
	}
	return c.setOwner(simdisk.Op{Path: x.at}, x.info, simdisk.Owner{UID: c.Int(2), GID: c.Int(3)})
}

// setOwner changes the owner of the file that op names. Only root can give a file away.
func (c call) setOwner(op simdisk.Op, info fs.FileInfo, to simdisk.Owner) (int, syscall.Errno) {
	owner := int(statOf(info).Uid)
	if uid, _ := c.User(); uid != 0 && (uid != owner || to.UID >= 0 && to.UID != owner) {
		return 0, syscall.EPERM
	}
	op.Kind, op.Owner = simdisk.Chmod, &to
	return c.run(op)
}

func (c call) chmod() (int, syscall.Errno) {
	x, errno := c.changeable(c.Int(0), c.String(1), c.Name != "fchmodat2" || c.Int(3)&atNoFollow == 0)
	switch {
	case errno != 0:
		return 0, errno
	case x.info.Mode().Type() == fs.ModeSymlink:
		return 0, syscall.EOPNOTSUPP
	}
	return c.run(simdisk.Op{Kind: simdisk.Chmod, Path: x.at, Mode: modeOf(c.Args[2])})
}

// Special values of the nanoseconds in utimensat.
const (
	timeNow  = 1<<30 - 1
	timeOmit = 1<<30 - 2
)

// setTimes is utimensat.
func (c call) setTimes() (int, syscall.Errno) {
	times := [2]syscall.Timespec{{Nsec: timeNow}, {Nsec: timeNow}}
	if c.Args[2] != 0 {
		times = *linux.Arg[[2]syscall.Timespec](c.Call, 2)
	}
	return c.changeTimes(times)
}

// setOldTimes is utimes.
func (c call) setOldTimes() (int, syscall.Errno) {
	times := [2]syscall.Timespec{{Nsec: timeNow}, {Nsec: timeNow}}
	if c.Args[1] != 0 {
		for i, t := range *linux.Arg[[2]syscall.Timeval](c.Call, 1) {
			times[i] = syscall.NsecToTimespec(t.Nano())
		}
	}
	dir := atWorkingDir
	c.Args = arguments{uintptr(dir), c.Args[0]}
	return c.changeTimes(times)
}

// changeTimes sets the times of the file that the arguments of utimensat name.
func (c call) changeTimes(times [2]syscall.Timespec) (int, syscall.Errno) {
	op := simdisk.Op{Kind: simdisk.Chtimes, Owner: &simdisk.Owner{}} // which stops at a link
	for i, to := range []*time.Time{&op.AccessTime, &op.Time} {
		switch t := times[i]; t.Nsec {
		case timeOmit:
		case timeNow:
			*to = c.Node.Now()
		default:
			*to = time.Unix(t.Unix())
		}
	}
	if op.AccessTime.IsZero() && op.Time.IsZero() {
		return 0, 0
	}
	if c.Args[1] == 0 {
		f, errno := c.onDisk()
		if errno != 0 {
			return 0, errno
		}
		op.File = f.disk
		return c.run(op)
	}
	x, errno := c.changeable(c.Int(0), c.String(1), c.Int(3)&atNoFollow == 0)
	if errno != 0 {
		return 0, errno
	}
	op.Path = x.at
	return c.run(op)
}

func (c call) truncate() (int, syscall.Errno) {
	x, errno := c.changeable(atWorkingDir, c.String(0), true)
	if errno != 0 {
		return 0, errno
	}
	r, errno := c.do(simdisk.Op{Kind: simdisk.Open, Path: x.at, Flag: os.O_WRONLY})
	if errno != 0 {
		return 0, errno
	}
	_, errno = c.do(simdisk.Op{Kind: simdisk.Truncate, File: r.File, Size: int64(c.Args[1])})
	_, _ = c.do(simdisk.Op{Kind: simdisk.Close, File: r.File}) // closing makes nothing durable, so it does not fail
	return 0, errno
}

func (c call) chdir() (int, syscall.Errno) {
	d, errno := c.openAt(atWorkingDir, c.String(0), syscall.O_DIRECTORY, 0)
	if errno != 0 {
		return 0, errno
	}
	c.dir = d.File.(*file) // a closed directory still knows where it is
	return 0, d.File.Close(nil)
}

func (c call) chdirFile() (int, syscall.Errno) {
	f, errno := c.file(0, syscall.ENOTDIR)
	switch {
	case errno != 0:
		return 0, errno
	case !f.info().IsDir():
		return 0, syscall.ENOTDIR
	}
	c.dir = f
	return 0, 0
}

// workingDir returns the path of the working directory.
func (p *process) workingDir() string {
	if p.dir == nil {
		return "/"
	}
	return p.dir.path()
}

func (c call) getcwd() (int, syscall.Errno) {
	dir := c.workingDir() + "\x00"
	switch {
	case c.dir != nil && c.dir.removed():
		return 0, syscall.ENOENT
	case len(c.Bytes(0)) < len(dir):
		return 0, syscall.ERANGE
	}
	return copy(c.Bytes(0), dir), 0
}

func (c call) setUmask() (int, syscall.Errno) {
	old := c.umask
	c.umask = uint32(c.Args[0]) & 0o777
	return int(old), 0
}
