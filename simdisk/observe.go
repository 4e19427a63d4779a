package simdisk

import (
	"io/fs"
	"path"
	"strings"
)

// Observer is the operating system of a node's running process. It is notified of every change to
// the page cache, from any source.
type Observer interface {
	// Changed is called when something has happened. It must not change the volume.
	Changed(c Change)
	// WriteBack is called before a crash. It saves mapped memory with [File.Store].
	WriteBack()
}

// ChangeKind says what has happened to a file.
type ChangeKind uint8

// The kinds of change.
const (
	Created       ChangeKind = iota // it has a new name
	Removed                         // a name is gone
	Replaced                        // a rename has taken its name
	MovedFrom                       // a rename has begun at this name
	MovedTo                         // the rename has ended at this name
	Modified                        // its content or size has changed
	InfoChanged                     // its permissions, owner or times have changed
	Opened                          // a handle was opened
	Accessed                        // it was read
	ClosedWritten                   // a handle for writing was closed
	ClosedRead                      // another handle was closed
)

// Change is something that has happened to a file or directory.
type Change struct {
	Kind  ChangeKind
	Inode uint64 // its number
	Dir   uint64 // the number of the directory that has its name, or 0
	Name  string // in that directory
	IsDir bool
	Gone  bool   // it has no name and no handle any more
	Size  int64  // in bytes, after the change
	Off   int64  // where Data was written
	Data  []byte // the written bytes; they must not be kept
}

// Observe sets the observer, until the node crashes or starts again.
func (v *Volume) Observe(o Observer) { v.d.observer = o }

// tell tells the observer of a change at a name.
func (d *disk) tell(c Change, s slot, x *inode) {
	if d.observer == nil {
		return
	}
	c.Inode, c.Name, c.IsDir, c.Size = x.number, s.name, x.isDir(), x.data.size
	c.Gone = x.links == 0 && x != d.root && (x.isDir() || !d.held(x))
	if s.dir != nil {
		c.Dir = s.dir.number
	}
	d.observer.Changed(c)
}

// tellFile tells the observer of a change of a file, at the name that it has now.
func (d *disk) tellFile(c Change, x *inode) {
	if x.links == 0 {
		d.tell(c, slot{}, x)
		return
	}
	d.tell(c, slot{x.parent, x.name}, x)
}

// Preinstall makes a directory and those above it, as if the disk had come with them. With a
// target it makes a symbolic link instead. What exists stays as it is.
//
// The new names are durable, and so are all earlier ones. Preinstall takes no time, leaves no
// record, uses none of the inodes that a limit counts, and no fault applies.
func (v *Volume) Preinstall(name string, mode fs.FileMode, target string) {
	d := v.d
	if _, x, _ := d.root.lookup(name, false, false); x != nil {
		return
	}
	d.commit(d.seq)
	for dir, rest, more := d.root, name, true; more && dir.isDir(); {
		var elem string
		elem, rest, more = strings.Cut(rest, "/")
		x := dir.cur[elem]
		if x == nil {
			if x = newDir(); !more && target != "" {
				x = &inode{id: d.id(dataSpace, name), target: target}
			} else if !more {
				x.mode = mode
			}
			d.inodes++
			x.number, x.parent, x.name, x.links, x.preinstalled = d.inodes, dir, elem, 1, true
			x.changed, x.attributes = d.root.changed, d.root.attributes
			dir.cur[elem], dir.dur[elem] = x, x
		}
		dir = x
	}
}

// PreinstallCopy is [Volume.Preinstall] for the copy of a file, a directory or a symbolic link from elsewhere. The copy
// has the mode and the modification time of the original. number is its inode number, which no other file may have.
// The content of a link is its target.
func (v *Volume) PreinstallCopy(name string, original fs.FileInfo, number uint64, content []byte) {
	d := v.d
	v.Preinstall(path.Dir(name), 0o755, "")
	s, x, err := d.walk(name, false)
	if x != nil || err != nil {
		return
	}
	d.commit(d.seq)
	switch original.Mode().Type() {
	case fs.ModeDir:
		x = newDir()
	case fs.ModeSymlink:
		x = &inode{id: d.id(dataSpace, name), target: string(content)}
	default:
		x = &inode{id: d.id(dataSpace, name)}
		d.write(x, 0, content)
		d.harden(x, len(x.pending))
	}
	x.number, x.parent, x.name, x.links, x.preinstalled = number, s.dir, s.name, 1, true
	x.mode = original.Mode().Perm() | permSet
	x.changed, x.accessed, x.described = original.ModTime(), original.ModTime(), original.ModTime()
	s.dir.cur[s.name], s.dir.dur[s.name] = x, x
}
