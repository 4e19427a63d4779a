//go:build amd64 || arm64

package gofs

import (
	"io/fs"
	"path"
	"strings"
	"syscall"
	"unicode/utf8"

	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

const (
	atWorkingDir = -100
	atNoFollow   = 0x100 // do not follow a link in the last element
	atRemoveDir  = 0x200
	atFollow     = 0x400
	atEmptyPath  = 0x1000

	maxName = 255
	maxPath = 4095
)

// found is what a path leads to.
type found struct {
	at    string      // on the disk
	info  fs.FileInfo // nil if nothing is there
	fixed *fixedFile  // set if it is not on the disk
	below bool        // its directory is not on the disk
	slash bool        // the path ends with a slash
	last  string      // the last element of the path
}

// dots reports whether the path ends with "." or "..".
func (x found) dots() bool { return x.last == "." || x.last == ".." }

// isReadOnly reports whether the path leads to a file that cannot be put on the disk.
func (x found) isReadOnly() bool { return x.fixed != nil && !x.fixed.shown }

// find follows a path from a directory. With follow set, it follows a link in the last element
// too. The error says why nothing can be there.
func (c call) find(dir int, name string, follow bool) (found, syscall.Errno) {
	name, errno := c.fromRoot(dir, name)
	if errno != 0 {
		return found{}, errno
	}
	if !c.usesPaths {
		c.beginPaths()
	}
	if c.fs.isInstant() { // a look at a path never takes time, but it is a file operation too
		linux.SkipWait()
	}
	bare := strings.TrimRight(name, "/")
	x := found{slash: bare != name && bare != "", last: bare[strings.LastIndexByte(bare, '/')+1:]}
	var err error
	if x.at, x.info, err = c.volume.Resolve(bare, follow); x.info != nil || err != nil && errnoOf(err) != syscall.ENOENT {
		return x, errnoOf(err)
	}
	if c.fs.shown != "" && (err != nil || c.shows(absolute(x.at))) {
		if bare, errno = c.throughLayers(bare, follow); errno != 0 {
			return x, errno
		}
		if x.at, x.info, err = c.volume.Resolve(bare, follow); x.info != nil {
			return x, 0
		}
	}
	clean := absolute(x.at)
	if err != nil {
		clean = path.Clean(bare)
		x.at, x.below = clean[1:], true
	}
	switch fixed := c.lookFixed(clean); {
	case fixed != nil && fixed.target != "" && fixed.open == nil && follow:
		return c.find(atWorkingDir, fixed.absoluteTarget(), true)
	case fixed != nil:
		x.info, x.fixed = fixed, fixed
	case err != nil:
		if parent := c.lookFixed(path.Dir(clean)); parent == nil || !parent.IsDir() {
			return x, c.missing(clean)
		}
	}
	return x, 0
}

// fromRoot checks a path, and makes it absolute.
func (c call) fromRoot(dir int, name string) (string, syscall.Errno) {
	switch {
	case name == "":
		return "", syscall.ENOENT
	case len(name) > maxPath:
		return "", syscall.ENAMETOOLONG
	case !utf8.ValidString(name):
		return "", c.Refuse(syscall.EINVAL, "file names that are not UTF-8", "use other names in the test")
	}
	for elem := range strings.SplitSeq(name, "/") {
		if len(elem) > maxName {
			return "", syscall.ENAMETOOLONG
		}
	}
	if path.IsAbs(name) {
		return name, 0
	}
	base := c.dir
	if dir != atWorkingDir {
		d := c.Lookup(dir)
		if d == nil {
			return "", syscall.EBADF
		}
		if base, _ = d.File.(*file); base == nil {
			return "", syscall.ENOTDIR
		}
	}
	switch {
	case base == nil:
		return "/" + name, 0
	case base.removed():
		return "", syscall.ENOENT
	}
	return base.path() + "/" + name, 0
}

// missing returns ENOENT for a path. Where Linux may have a file that a node lacks, that is a refusal.
func (c call) missing(name string) syscall.Errno {
	pid, _, _ := strings.Cut(strings.TrimPrefix(name, "/proc/"), "/")
	switch own := c.ownPath(name); {
	case within(own, "/proc/self/fd"), c.isCopied(name):
		return syscall.ENOENT
	case !within(name, "/proc") && !within(name, "/sys") && !within(name, "/dev"), within(name, "/dev/shm"), c.fs.revealed:
		c.fs.noteHidden(name)
		c.fs.noteMissing(c.of.Node, name)
		return syscall.ENOENT
	case own == name && pid != "" && strings.Trim(pid, "0123456789") == "": // a node has one process
		return syscall.ENOENT
	default:
		return c.Refuse(syscall.ENOENT, "the file "+own, "if the program needs it, create it in the function of the node")
	}
}

// existing is find for something that has to be there.
func (c call) existing(dir int, name string, follow bool) (found, syscall.Errno) {
	x, errno := c.find(dir, name, follow || strings.HasSuffix(name, "/"))
	if errno == 0 {
		errno = c.exists(x)
	}
	return x, errno
}

func (c call) exists(x found) syscall.Errno {
	switch {
	case x.info == nil:
		return c.missing(absolute(x.at))
	case x.slash && !x.info.IsDir():
		return syscall.ENOTDIR
	}
	return 0
}

// changeable is existing for something that is to be changed.
func (c call) changeable(dir int, name string, follow bool) (found, syscall.Errno) {
	x, errno := c.existing(dir, name, follow)
	switch {
	case errno != 0 || x.fixed == nil:
		return x, errno
	case x.isReadOnly():
		return x, syscall.EROFS
	}
	return x, c.copyUp(x.fixed.path)
}

// fresh finds the place for something new. Only a directory can have a slash at its end.
func (c call) fresh(dir int, name string, isDir bool) (string, syscall.Errno) {
	x, errno := c.find(dir, name, false)
	switch {
	case errno != 0:
		return "", errno
	case x.info != nil:
		return "", syscall.EEXIST
	case x.slash && !isDir:
		return "", syscall.ENOENT
	}
	c.makeParent(x)
	return x.at, 0
}

// makeParent puts the directory of a new file on the disk, if it is not there. Its fixed files stay visible.
func (c call) makeParent(x found) {
	if x.below {
		_ = c.copyUp(absolute(path.Dir(x.at))) // a directory has no content that could be unreadable
		c.volume.Preinstall(path.Dir(x.at), 0o755, "")
	}
}
