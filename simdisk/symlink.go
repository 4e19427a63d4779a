package simdisk

import (
	"io/fs"
	"os"
	"path"
	"strings"
	"syscall"
)

// maxLinks is how many symbolic links a path may lead through, as on Linux.
const maxLinks = 40

// Symlink makes a symbolic link to target, which need not exist. A target that starts with a slash
// is resolved from the volume's root.
func (v *Volume) Symlink(target, name string) error {
	return v.Do(Op{Kind: Symlink, Path: name, To: target}).Err
}

// Readlink returns what a symbolic link leads to. It takes no time and leaves no
// record.
func (v *Volume) Readlink(name string) (string, error) {
	_, x, err := v.d.find(name, false)
	if err == nil && x.target == "" {
		err = fs.ErrInvalid
	}
	if err != nil {
		return "", &fs.PathError{Op: "readlink", Path: name, Err: system(err)}
	}
	return x.target, nil
}

// Lstat describes a file, directory or symbolic link, without following the last
// one. It takes no time and leaves no record.
func (v *Volume) Lstat(name string) (fs.FileInfo, error) {
	_, x, err := v.d.find(name, false)
	if err != nil {
		return nil, &fs.PathError{Op: "lstat", Path: name, Err: system(err)}
	}
	return x.info(name), nil
}

// Resolve follows the symbolic links in a name, and returns the resulting path and its description.
// info is nil if only the parent directory exists. The name may start with a slash and have "." and
// ".." in it, as system calls take them. With last set, a link in the last element is followed too.
// Resolve takes no time and leaves no record.
func (v *Volume) Resolve(name string, last bool) (at string, info fs.FileInfo, err error) {
	s, x, err := v.d.root.lookup(name, last, false)
	switch {
	case err != nil:
		return "", nil, &fs.PathError{Op: "lstat", Path: name, Err: system(err)}
	case s.dir == nil:
		at = "."
	default:
		at = v.d.slotPath(s)
	}
	if x != nil {
		info = x.info(at)
	}
	return at, info, nil
}

func (d *disk) symlink(op *Op) error {
	s, x, err := d.walk(op.Path, false)
	switch {
	case err != nil:
		return err
	case x != nil:
		return fs.ErrExist
	case op.To == "":
		return fs.ErrNotExist
	case !d.inodeFree():
		return syscall.ENOSPC
	}
	d.link(s, (&inode{id: d.id(dataSpace, op.Path), target: op.To}).create(op), op.Path)
	return nil
}

// lookup finds the entry that a path below the root x names: its slot, and the
// inode in it or nil. The root is in no directory. Links on the way are followed,
// and with last set one at the end too. With durable set it looks at the device.
func (x *inode) lookup(name string, last, durable bool) (slot, *inode, error) {
	var few [8]slot
	way := append(few[:0], slot{}) // to dir; the first is the root
	dir, links := x, 0
	for {
		elem, rest, more := strings.Cut(name, "/")
		s, found := way[len(way)-1], dir
		switch elem {
		case "", ".":
		case "..":
			if len(way) > 1 {
				found, way = s.dir, way[:len(way)-1]
			}
			s = way[len(way)-1]
		default:
			s, found = slot{dir, elem}, dir.cur[elem]
			if durable {
				found = dir.dur[elem]
			}
		}
		switch {
		case found != nil && found.target != "" && (more || last):
			if links++; links > maxLinks {
				return slot{}, nil, syscall.ELOOP
			}
			if name = found.target; more {
				name += "/" + rest
			}
			if path.IsAbs(name) {
				dir, way = x, way[:1]
			}
			continue
		case !more:
			return s, found, nil
		case found == nil:
			return slot{}, nil, fs.ErrNotExist
		case !found.isDir():
			return slot{}, nil, errNotDir
		}
		if elem != "" && elem != "." && elem != ".." {
			way = append(way, s)
		}
		dir, name = found, rest
	}
}

// walk is lookup on the volume, for a path that [fs.ValidPath] accepts.
func (d *disk) walk(name string, last bool) (slot, *inode, error) {
	if !fs.ValidPath(name) {
		return slot{}, nil, fs.ErrInvalid
	}
	return d.root.lookup(name, last, false)
}

// find is walk for something that must be there.
func (d *disk) find(name string, last bool) (slot, *inode, error) {
	s, x, err := d.walk(name, last)
	if err == nil && x == nil {
		err = fs.ErrNotExist
	}
	return s, x, err
}

// followed reports whether opening a file follows a link in its last element.
func followed(flag int) bool { return flag&(os.O_CREATE|os.O_EXCL) != os.O_CREATE|os.O_EXCL }
