//go:build amd64 || arm64

package gofs

import (
	"math"
	"math/bits"
	"os"
	"slices"
	"syscall"
	"unsafe"

	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

// Programs see pages of 4 KiB. The real machine, the host, may have larger pages, and maps only
// whole ones. This file fits the calls of a program into them. Valid accesses work alike on all hosts.
// An invalid access does not fault if it shares a host page with valid memory.

const pageSize = 4096

// hostPage is the page size of the host.
var hostPage = uintptr(os.Getpagesize()) //faultline:allow package-var it is only read

func pages(n uintptr) uintptr { return (n + pageSize - 1) &^ (pageSize - 1) }

func hostFloor(n uintptr) uintptr { return n &^ (hostPage - 1) }

func hostCeil(n uintptr) uintptr { return hostFloor(n + hostPage - 1) }

// span is a range of addresses. It is empty unless at is less than end.
type span struct{ at, end uintptr }

// span returns the pages that the first two arguments name. It reports false if the host can take the
// arguments as they are, because it has the same pages or rejects them.
func (c call) span() (span, bool) {
	s := span{c.Args[0], c.Args[0] + pages(c.Args[1])}
	return s, hostPage != pageSize && s.at%pageSize == 0 && s.at < s.end
}

func (m *memory) overlaps(s span) bool {
	return slices.ContainsFunc(m.regions, func(r region) bool { return max(r.at, s.at) < min(r.end, s.end) })
}

// split divides a span into the host pages that it has to itself, and the edges that share a host
// page with other memory. That memory is another part of a map, or belongs to the Go heap.
func (m *memory) split(s span) (own span, edges []span) {
	own = span{hostFloor(s.at), hostCeil(s.end)}
	if own.at != s.at && (m.region(s.at) == nil || m.overlaps(span{own.at, s.at})) {
		own.at += hostPage
		edges = append(edges, span{s.at, min(own.at, s.end)})
	}
	if own.end != s.end && own.at < own.end && (m.region(s.end-1) == nil || m.overlaps(span{s.end, own.end})) {
		own.end -= hostPage
		edges = append(edges, span{max(own.end, s.at), s.end})
	}
	return own, edges
}

// onHost makes a system call for whole host pages.
func (s span) onHost(number, arg uintptr) syscall.Errno {
	if s.at >= s.end {
		return 0
	}
	_, _, errno := syscall.Syscall(number, s.at, s.end-s.at, arg)
	return errno
}

// unprotect allows reads and writes, and what prot allows, in the host page of an edge.
func (s span) unprotect(prot uintptr) syscall.Errno {
	return span{hostFloor(s.at), hostCeil(s.end)}.onHost(syscall.SYS_MPROTECT, prot|syscall.PROT_READ|syscall.PROT_WRITE)
}

func (c call) refusePartialPage() syscall.Errno {
	return c.Refuse(syscall.EINVAL, c.Name+" of a part of a host page", "run the test on a machine with 4 KiB pages")
}

// hostMap maps from the start of the host page that has the offset. x is nil without a file.
func (c call) hostMap(flags, fd uintptr, x *image) (uintptr, syscall.Errno) {
	const fixed = syscall.MAP_FIXED | 0x100000 // MAP_FIXED_NOREPLACE
	at, size, off := c.Args[0], c.Args[1], c.Args[5]
	isPlainMemory := flags&^(syscall.MAP_PRIVATE|syscall.MAP_SHARED|syscall.MAP_NORESERVE) == syscall.MAP_ANON
	if isPlainMemory && at == 0 && off == 0 && size > hostPage && size < math.MaxInt {
		return mapAligned(hostCeil(size), c.Args[2], flags)
	}
	slack := (off % hostPage) &^ (pageSize - 1)
	if s, ok := c.span(); ok && flags&fixed != 0 {
		if flags&syscall.MAP_ANON != 0 {
			slack, off = at%hostPage, at%hostPage
		}
		if _, edges := c.memory.split(s); edges != nil || at%hostPage != slack {
			return 0, c.refusePartialPage()
		}
		at -= slack
	}
	if size != 0 {
		size += slack
	}
	if x != nil && hostPage != pageSize { // when QEMU emulates such pages, it maps nothing beyond the end of a file
		defer func(size int64) { _ = x.resize(size) }(x.size)
		_ = x.resize(max(x.size, int64(off+size)))
	}
	at, _, errno := syscall.Syscall6(syscall.SYS_MMAP, at, size, c.Args[2], flags, fd, off-slack)
	if errno != 0 {
		return at, errno
	}
	return at + slack, 0
}

// mapAligned maps memory at a multiple of a power of two that covers its size. An allocator, such as modernc.org/memory,
// unmaps the unaligned ends of its blocks. With the host's random addresses, its calls would differ between processes.
func mapAligned(size, prot, flags uintptr) (uintptr, syscall.Errno) {
	const largestAlignment = 64 << 20
	alignment := uintptr(1) << bits.Len64(uint64(min(size, largestAlignment)-1))
	start, _, errno := syscall.Syscall6(syscall.SYS_MMAP, 0, size+alignment, prot, flags, ^uintptr(0), 0)
	if errno != 0 {
		return start, errno
	}
	at := (start + alignment - 1) &^ (alignment - 1)
	// An error would only leave unused addresses mapped.
	_ = span{start, at}.onHost(syscall.SYS_MUNMAP, 0)
	_ = span{at + size, start + size + alignment}.onHost(syscall.SYS_MUNMAP, 0)
	return at, 0
}

// hostUnmap keeps a host page until its last part is unmapped.
func (c call) hostUnmap() syscall.Errno {
	s, ok := c.span()
	if !ok {
		_, errno := c.Real()
		return errno
	}
	own, _ := c.memory.split(s)
	return own.onHost(syscall.SYS_MUNMAP, 0)
}

func (c call) hostRemap() (int, syscall.Errno) {
	const fixed = 2 // MREMAP_FIXED
	s, ok := c.span()
	if !ok || c.Args[2] == 0 {
		return c.Real()
	}
	slack := s.at % hostPage
	if _, edges := c.memory.split(s); edges != nil || c.Args[3]&fixed != 0 && (slack|c.Args[4]|pages(c.Args[2]))%hostPage != 0 {
		return 0, c.refusePartialPage()
	}
	at, _, errno := syscall.Syscall6(syscall.SYS_MREMAP, s.at-slack, c.Args[1]+slack, c.Args[2]+slack, c.Args[3], c.Args[4], 0)
	return int(at + slack), errno
}

// hostProtect never takes a permission away from the neighbors of an edge.
func (c call) hostProtect() syscall.Errno {
	s, ok := c.span()
	if !ok {
		_, errno := c.Real()
		return errno
	}
	own, edges := c.memory.split(s)
	for _, e := range edges {
		if errno := e.unprotect(c.Args[2]); errno != 0 {
			return errno
		}
	}
	return own.onHost(syscall.SYS_MPROTECT, c.Args[2])
}

// madvise leaves out the edges, unless the advice changes their content.
func (c call) madvise() (int, syscall.Errno) {
	s, ok := c.span()
	if !ok {
		return c.Real()
	}
	own, edges := c.memory.split(s)
	for _, e := range edges {
		r := c.memory.region(e.at)
		shared := r != nil && r.shared
		if advice := c.Args[2]; advice == syscall.MADV_DONTNEED && !shared || advice == syscall.MADV_REMOVE && shared {
			if errno := e.discard(r); errno != 0 {
				return 0, errno
			}
		}
	}
	return 0, own.onHost(syscall.SYS_MADVISE, c.Args[2])
}

// mincore says that all pages are resident, because the page cache of the host differs between runs.
func (c call) mincore() (int, syscall.Errno) {
	at, size := c.Args[0], pages(c.Args[1])
	switch {
	case at%pageSize != 0:
		return 0, syscall.EINVAL
	case size == 0:
		return 0, 0
	case c.Args[2] == 0:
		return 0, syscall.EFAULT
	}
	// This call has no effect, and fails for pages that are not mapped.
	if errno := (span{hostFloor(at), hostCeil(at + size)}).onHost(syscall.SYS_MSYNC, syscall.MS_ASYNC); errno != 0 {
		return 0, errno
	}
	isResident := unsafe.Slice(linux.Arg[byte](c.Call, 2), size/pageSize)
	for i := range isResident {
		isResident[i] = 1
	}
	return 0, 0
}

// discard gives an edge the content of new pages: zeros, or the file of a private map. r may be nil.
//
//go:nocheckptr
func (s span) discard(r *region) syscall.Errno {
	if errno := s.unprotect(0); errno != 0 {
		return errno
	}
	content := unsafe.Slice(*(**byte)(unsafe.Pointer(&s.at)), s.end-s.at)
	if r == nil || r.image == nil {
		clear(content)
		return 0
	}
	off := r.off + int64(s.at-r.at)
	if off >= r.image.size { // an access would fault
		return 0
	}
	if clear(content); r.shared {
		return 0
	}
	_, err := syscall.Pread(r.image.fd, content, off)
	return errnoOf(err)
}
