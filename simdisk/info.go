package simdisk

import (
	"io/fs"
	"path"
	"time"
)

// Inode is what [fs.FileInfo.Sys] returns for a file of a volume.
type Inode struct {
	Number uint64 // the same for all names of the file, and for no other file of the volume
	Links  int    // names that the file has

	Owner      Owner
	AccessTime time.Time // when the file was made, or what Chtimes has set
	ChangeTime time.Time // when its content, permissions, owner or times last changed
	Allocated  int64     // an estimate of its size without holes, in bytes
}

// Owner is the user and the group of a file. In an [Op], -1 leaves one of them as it is.
type Owner struct{ UID, GID int }

// attributes are what only programs that make system calls ask of a file.
type attributes struct {
	owner               Owner
	accessed, described time.Time
	allocated           int64
}

// create gives a new file what an operation asks for.
func (x *inode) create(op *Op) *inode {
	if x.mode = op.Mode.Perm(); op.Owner != nil {
		x.mode, x.owner = op.Mode|permSet, *op.Owner
	}
	return x
}

// special are the kinds of file that have only a name.
const special = fs.ModeSocket | fs.ModeNamedPipe

// info implements fs.FileInfo.
type info struct {
	name string
	size int64
	mode fs.FileMode
	time time.Time
	Inode
}

func (i info) Name() string       { return i.name }
func (i info) Size() int64        { return i.size }
func (i info) IsDir() bool        { return i.mode.IsDir() }
func (i info) ModTime() time.Time { return i.time }
func (i info) Mode() fs.FileMode  { return i.mode }
func (i info) Sys() any           { return i.Inode }

// info describes a file as the page cache shows it.
func (x *inode) info(name string) info {
	i := info{path.Base(name), x.data.size, 0o644, x.changed, Inode{x.number, x.links, x.owner, x.accessed, x.described, min(x.allocated, x.data.size)}}
	switch {
	case x.isDir():
		i.mode = fs.ModeDir | 0o755
	case x.target != "":
		return info{i.name, int64(len(x.target)), fs.ModeSymlink | 0o777, i.time, i.Inode}
	}
	if x.mode != 0 {
		i.mode = i.mode.Type() | x.mode&(special|^fs.ModeType)
	}
	return i
}

// durable describes a file as the device has it.
func (x *inode) durable(name string) info {
	i := x.info(name)
	if x.target == "" {
		i.size = x.disk.size
	}
	return i
}

// Chmod sets the permission bits that a file shows. Nothing enforces them.
func (v *Volume) Chmod(name string, mode fs.FileMode) error {
	return v.Do(Op{Kind: Chmod, Path: name, Mode: mode}).Err
}

// Chtimes sets the times of access and modification of a file. Reads do not change the access time.
func (v *Volume) Chtimes(name string, atime, mtime time.Time) error {
	return v.Do(Op{Kind: Chtimes, Path: name, Time: mtime, AccessTime: atime}).Err
}

// Chmod is [Volume.Chmod] for an open file.
func (f *File) Chmod(mode fs.FileMode) error {
	return f.v.Do(Op{Kind: Chmod, File: f, Mode: mode}).Err
}

func (d *disk) setInfo(op *Op) error {
	var x *inode
	if op.File != nil {
		x = op.File.ino
	} else {
		var err error
		if _, x, err = d.find(op.Path, op.Owner == nil); err != nil {
			return err
		}
	}
	switch {
	case op.Kind == Chtimes:
		x.changed, x.accessed = orElse(op.Time, x.changed), orElse(op.AccessTime, x.accessed)
	case op.Owner == nil:
		x.mode = x.mode&special | op.Mode&^fs.ModeType | permSet
	default:
		if op.Owner.UID >= 0 {
			x.owner.UID = op.Owner.UID
		}
		if op.Owner.GID >= 0 {
			x.owner.GID = op.Owner.GID
		}
	}
	x.described = d.node.Now()
	d.tellFile(Change{Kind: InfoChanged}, x)
	return nil
}

func orElse(t, other time.Time) time.Time {
	if t.IsZero() {
		return other
	}
	return t
}

// permSet is in an inode's mode when somebody has set it, so that 0 can be set.
const permSet = fs.ModeIrregular

// touch sets the modification time to what the node's clock shows.
func (d *disk) touch(x *inode) {
	x.changed = d.node.Now()
	if x.described = x.changed; x.accessed.IsZero() {
		x.accessed = x.changed
	}
}
