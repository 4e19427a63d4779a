//go:build amd64 || arm64

package gofs

import (
	"bytes"
	"slices"
	"syscall"
	"unsafe"

	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

// memory is what a process has mapped, to be given back when it ends.
//
// A file that is mapped has an image: a file in the memory of the real machine, which
// the real system maps for the program. So all maps of a file agree, holes cost nothing,
// and what the program does with its maps works as ever. What is written to the file is
// written to the image too. What the program changes through a map is saved to the disk
// when it asks for it, when somebody could see the difference, and before a crash. The image is
// as long as the file, so an access beyond the end faults.
type memory struct {
	regions []region
	images  []*image
	files   []*file // that regions keep open
}

// region is a stretch of addresses.
type region struct {
	at, end uintptr
	off     int64  // in the file
	image   *image // nil for memory without a file
	file    *file
	shared  bool
}

// image is a file in memory.
type image struct {
	disk    *simdisk.File // any handle of the file, open or not; nil for a fixed file
	inode   uint64
	fd      int // real
	size    int64
	written bool // a program may change it through a map
	view    span // the simulator's own map, which can be shorter or longer than the file
}

// image returns the image of a file, which it makes at first.
func (c call) image(f *file) (*image, syscall.Errno) {
	if x := c.memory.of(f.inode); x != nil {
		return x, 0
	}
	const closeOnExec = 1
	name := [...]byte{'f', 'i', 'l', 'e', 0}
	fd, _, errno := syscall.Syscall(linux.Number("memfd_create"), uintptr(unsafe.Pointer(&name)), closeOnExec, 0)
	if errno != 0 {
		return nil, errno
	}
	x := &image{disk: f.disk, inode: f.inode, fd: int(fd)}
	if errno := x.fill(f); errno != 0 {
		_ = syscall.Close(x.fd)
		return nil, errno
	}
	c.memory.images = append(c.memory.images, x)
	return x, 0
}

// fill copies the file into its new image.
func (x *image) fill(f *file) syscall.Errno {
	if errno := x.resize(f.info().Size()); errno != 0 {
		return errno
	}
	if f.fixed != nil {
		if errno := f.fixed.load(f.process, 0); errno != 0 {
			return errno
		}
		return x.put(f.fixed.content, 0)
	}
	for off, p := range f.disk.Pieces() {
		if errno := x.put(p, off); errno != 0 {
			return errno
		}
	}
	return 0
}

func (x *image) resize(size int64) syscall.Errno {
	if size == x.size {
		return 0
	}
	err := syscall.Ftruncate(x.fd, size)
	if err == nil {
		x.size = size
	}
	return errnoOf(err)
}

func (x *image) put(p []byte, off int64) syscall.Errno {
	for len(p) > 0 {
		n, err := syscall.Pwrite(x.fd, p, off)
		if err != nil {
			return errnoOf(err)
		}
		p, off = p[n:], off+int64(n)
	}
	return 0
}

// update shows a write. Databases rewrite the same pages, and a copy to the view saves a system call
// for each. A long write goes to new pages, where it would cause a page fault for each. The view is made
// anew when the file has doubled.
//
//go:nocheckptr
func (x *image) update(p []byte, off int64) {
	const longWrite = 4 * pageSize
	if len(p) == 0 {
		return
	}
	if uintptr(x.size) >= 2*(x.view.end-x.view.at) {
		x.remap()
	}
	at := x.view.at + uintptr(off)
	if len(p) >= longWrite || at+uintptr(len(p)) > x.view.end || off+int64(len(p)) > x.size {
		_ = x.put(p, off) // fails only if the real machine is out of memory
		return
	}
	copy(unsafe.Slice(*(**byte)(unsafe.Pointer(&at)), len(p)), p)
}

// remap maps the whole image for the simulator. If that fails, the view is empty.
func (x *image) remap() {
	_ = x.view.onHost(syscall.SYS_MUNMAP, 0)
	x.view = span{}
	at, _, errno := syscall.Syscall6(syscall.SYS_MMAP, 0, uintptr(x.size), syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED, uintptr(x.fd), 0)
	if errno == 0 {
		x.view = span{at, at + uintptr(x.size)}
	}
}

func (x *image) close() {
	_ = x.view.onHost(syscall.SYS_MUNMAP, 0)
	_ = syscall.Close(x.fd)
}

// of returns the image of a file, or nil.
func (m *memory) of(inode uint64) *image {
	for _, x := range m.images {
		if x.inode == inode {
			return x
		}
	}
	return nil
}

// changed shows a write or a new size in the maps of a file.
func (m *memory) changed(c simdisk.Change) {
	if x := m.of(c.Inode); x != nil {
		_ = x.resize(c.Size) // fails only if the real machine is out of memory
		x.update(c.Data, c.Off)
	}
}

// saveFile saves what was changed through the maps of a file.
func (m *memory) saveFile(f *file) {
	if x := m.of(f.inode); x != nil {
		x.save()
	}
}

// save is saveFile for all files.
func (m *memory) save() {
	for _, x := range m.images {
		x.save()
	}
}

// save writes to the file what the image has in another way, a sector at a time.
func (x *image) save() {
	const (
		sector   = 512
		seekData = 3
		seekHole = 4
	)
	if !x.written {
		return
	}
	size := x.size
	now, was := make([]byte, min(size, 1<<16)), make([]byte, min(size, 1<<16)) // not on the program's stack
	for off := int64(0); off < size; {
		from, err := syscall.Seek(x.fd, off, seekData)
		if err != nil {
			return // only holes are left
		}
		to, err := syscall.Seek(x.fd, from, seekHole)
		if err != nil {
			return
		}
		for off = from; off < min(to, size); {
			n, err := syscall.Pread(x.fd, now[:min(int64(len(now)), min(to, size)-off)], off)
			if err != nil || n == 0 {
				return
			}
			x.disk.Peek(was[:n], off)
			for i := 0; i < n; i += sector {
				if end := min(i+sector, n); !bytes.Equal(now[i:end], was[i:end]) {
					x.disk.Store(off+int64(i), now[i:end])
				}
			}
			off += int64(n)
		}
	}
}

// forget takes addresses away from what is mapped.
func (m *memory) forget(at, end uintptr) {
	var left []region
	for _, r := range m.regions {
		if r.end <= at || end <= r.at {
			left = append(left, r)
			continue
		}
		if before := r; r.at < at {
			before.end = at
			left = append(left, before)
		}
		if after := r; end < r.end {
			after.at, after.off = end, r.off+int64(end-r.at)
			left = append(left, after)
		}
	}
	m.regions = left
}

// add notes a new region, in place of what was mapped there.
func (m *memory) add(r region) {
	m.forget(r.at, r.end)
	m.regions = append(m.regions, r)
	if r.file != nil && !slices.Contains(m.files, r.file) {
		r.file.Hold()
		m.files = append(m.files, r.file)
	}
}

// collect gives up the images and files that no region uses any more. With mayReturn, the images that only the simulator
// writes stay until the next map, because a database that grows unmaps its file and maps it again.
func (c call) collect(mayReturn bool) {
	m := &c.memory
	m.images = slices.DeleteFunc(m.images, func(x *image) bool {
		if mayReturn && !x.written || slices.ContainsFunc(m.regions, func(r region) bool { return r.image == x }) {
			return false
		}
		x.save()
		x.close()
		return true
	})
	for {
		i := slices.IndexFunc(m.files, func(f *file) bool {
			return !slices.ContainsFunc(m.regions, func(r region) bool { return r.file == f })
		})
		if i < 0 {
			return
		}
		f := m.files[i]
		m.files = slices.Delete(m.files, i, i+1)
		_ = f.Release(c.Call) // closing makes nothing durable, so it does not fail
	}
}

// free gives everything back.
func (m *memory) free() {
	for ; len(m.regions) > 0; m.regions = m.regions[1:] {
		own, _ := m.split(span{m.regions[0].at, m.regions[0].end})
		_ = own.onHost(syscall.SYS_MUNMAP, 0)
	}
	for _, x := range m.images {
		x.close()
	}
	*m = memory{}
}

func (c call) mmap() (int, syscall.Errno) {
	const inMemory = syscall.MAP_POPULATE | syscall.MAP_LOCKED // which would fill all holes of an image
	flags, fd := c.Args[3]&^inMemory, c.Args[4]
	r := region{shared: flags&syscall.MAP_SHARED != 0, off: int64(c.Args[5])}
	writes := r.shared && c.Args[2]&syscall.PROT_WRITE != 0
	if flags&syscall.MAP_ANON == 0 {
		f, errno := c.file(4, syscall.ENODEV)
		if errno == 0 { // the mapping must show later writes
			errno = f.copyUp()
		}
		switch {
		case errno != 0:
			return 0, errno
		case f.fixed != nil && f.fixed.device == zeroDevice:
			flags, fd = flags|syscall.MAP_ANON, ^uintptr(0)
		case !f.info().Mode().IsRegular():
			return 0, syscall.ENODEV
		case !f.CanRead(), writes && !f.CanWrite():
			return 0, syscall.EACCES
		default:
			if r.image, errno = c.image(f); errno != 0 {
				return 0, errno
			}
			r.file, fd, r.image.written = f, uintptr(r.image.fd), r.image.written || writes
		}
	}
	at, errno := c.hostMap(flags, fd, r.image)
	if errno == 0 {
		r.at, r.end = at, at+pages(c.Args[1])
		c.memory.add(r)
	}
	c.collect(false)
	return int(at), errno
}

func (c call) munmap() (int, syscall.Errno) {
	at, end := c.Args[0], c.Args[0]+pages(c.Args[1])
	if errno := c.hostUnmap(); errno != 0 {
		return 0, errno
	}
	for _, r := range c.memory.regions {
		if r.image != nil && r.at < end && at < r.end {
			r.image.save()
		}
	}
	c.memory.forget(at, end)
	c.collect(true)
	return 0, 0
}

// region returns the one that an address is in, or nil.
func (m *memory) region(at uintptr) *region {
	for i := range m.regions {
		if r := &m.regions[i]; r.at <= at && at < r.end {
			return r
		}
	}
	return nil
}

func (c call) mremap() (int, syscall.Errno) {
	old := c.Args[0]
	r := c.memory.region(old)
	if r == nil {
		return 0, syscall.EFAULT
	}
	moved := *r
	at, errno := c.hostRemap()
	if errno != 0 {
		return 0, errno
	}
	moved.at, moved.end, moved.off = uintptr(at), uintptr(at)+pages(c.Args[2]), r.off+int64(old-r.at)
	c.memory.forget(old, old+pages(c.Args[1]))
	c.memory.add(moved)
	c.collect(false)
	return at, 0
}

// msync makes a range durable, and no more.
func (c call) msync() (int, syscall.Errno) {
	const both = syscall.MS_SYNC | syscall.MS_ASYNC
	at, end, flags := c.Args[0], c.Args[0]+pages(c.Args[1]), c.Int(2)
	if at%pageSize != 0 || flags&both == both || flags&^(both|syscall.MS_INVALIDATE) != 0 {
		return 0, syscall.EINVAL
	}
	for at < end {
		r := c.memory.region(at)
		if r == nil {
			return 0, syscall.ENOMEM
		}
		off, size := r.off+int64(at-r.at), min(end, r.end)-at
		if at += size; r.image == nil || r.file.disk == nil || !r.shared {
			continue
		}
		if r.image.save(); flags&syscall.MS_SYNC == 0 {
			continue
		}
		if _, errno := c.do(simdisk.Op{Kind: simdisk.Sync, File: r.file.disk, Off: off, Size: int64(size)}); errno != 0 {
			return 0, errno
		}
	}
	return 0, 0
}

func (c call) mprotect() (int, syscall.Errno) {
	if r := c.memory.region(c.Args[0]); r != nil && r.image != nil && r.shared && c.Args[2]&syscall.PROT_WRITE != 0 {
		if !r.file.CanWrite() {
			return 0, syscall.EACCES
		}
		r.image.written = true
	}
	return 0, c.hostProtect()
}
