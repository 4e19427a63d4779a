//go:build amd64 || arm64

package linux_test

import (
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"syscall"
	"unsafe"
)

// contents uses two files as a storage engine does: with offsets, holes, shared descriptors and
// mapped memory.
func (p *program) contents() {
	const keepSize, punchHole = 1, 2
	var maps [len(p.fds)]mapping
	defer func() {
		for i := range maps {
			maps[i].close()
		}
	}()
	for range 100 {
		slot, name := p.IntN(len(p.fds)), pick(p, "/a", "/a", "/b")
		fd, offset := p.fds[slot], pick[int64](p, 0, 1, 5, 4094, 4096, 8190)
		call := p.IntN(16)
		if fd < 0 {
			call = 0
		}
		switch call {
		case 0:
			flags := os.O_CREATE | pick(p, os.O_RDONLY, os.O_WRONLY, os.O_RDWR, os.O_RDWR) | pick(p, 0, 0, os.O_APPEND, os.O_TRUNC)
			p.set(slot, must(syscall.Open(p.dir+name, flags, 0o640)))
			p.note("open", slot, name, fmt.Sprintf("%#x", flags))
		case 1:
			to := p.IntN(len(p.fds))
			p.set(to, must(syscall.Dup(fd)))
			p.note("dup", slot, to)
		case 2:
			p.read(slot)
		case 3:
			p.write(slot)
		case 4:
			b := make([]byte, pick(p, 0, 4, 9000, 9000))
			n, err := syscall.Pread(fd, b, offset)
			p.note("pread", slot, len(b), offset, n, crc32.ChecksumIEEE(b), err)
		case 5:
			text := pick(p, "", "x", "yyyy")
			n, err := syscall.Pwrite(fd, []byte(text), offset)
			p.note("pwrite", slot, len(text), offset, n, err)
		case 6:
			whence := pick(p, io.SeekStart, io.SeekCurrent, io.SeekEnd)
			at, err := syscall.Seek(fd, offset-1, whence)
			p.note("lseek", slot, offset-1, whence, at, err)
		case 7:
			p.note("ftruncate", slot, offset, syscall.Ftruncate(fd, offset))
		case 8:
			mode, size := pick[uint32](p, 0, keepSize, keepSize|punchHole), pick[int64](p, 0, 3, 4096)
			p.note("fallocate", slot, mode, offset, size, syscall.Fallocate(fd, mode, offset, size))
		case 9:
			flags := pick[uintptr](p, 0, syscall.O_APPEND)
			_, _, errno := syscall.Syscall(syscall.SYS_FCNTL, uintptr(fd), syscall.F_SETFL, flags)
			p.note("set flags", slot, flags, errno)
		case 10:
			p.note("unlink", name, syscall.Unlink(p.dir+name))
		case 11:
			p.note("rename /b", name, syscall.Rename(p.dir+"/b", p.dir+name))
		case 12:
			p.note("mmap", slot, maps[slot].open(fd))
		case 13:
			p.note("fstat", slot, status(fd).Size, status(fd).Nlink)
		default:
			if b := maps[slot].bytes(); offset < int64(len(b)) {
				b[offset]++
				p.note("store", slot, offset, crc32.ChecksumIEEE(b))
				p.residence(b[offset:])
			}
		}
	}
	for _, name := range []string{"/a", "/b"} {
		b, err := os.ReadFile(p.dir + name)
		p.note("file", name, len(b), crc32.ChecksumIEEE(b), err)
	}
}

// residence asks whether some memory is resident. The program has just used that memory, so it is also on the real machine.
func (p *program) residence(b []byte) {
	var states [3]byte
	_, _, errno := syscall.Syscall(syscall.SYS_MINCORE, uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)), uintptr(unsafe.Pointer(&states)))
	p.note("mincore", len(b), states, errno)
}

func status(fd int) (st syscall.Stat_t) {
	check(syscall.Fstat(fd, &st))
	return st
}

// mapping is a shared, writable mapping of the start of a file. The zero value maps nothing.
type mapping struct {
	memory []byte
	fd     int
}

func (m *mapping) open(fd int) error {
	m.close()
	memory, err := syscall.Mmap(fd, 0, 8192, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	if err == nil {
		*m = mapping{memory, must(syscall.Dup(fd))}
	}
	return err
}

// bytes returns the memory up to the end of the file.
func (m *mapping) bytes() []byte {
	if m.memory == nil {
		return nil
	}
	return m.memory[:min(len(m.memory), int(status(m.fd).Size))]
}

func (m *mapping) close() {
	if m.memory != nil {
		check(syscall.Munmap(m.memory))
		check(syscall.Close(m.fd))
		*m = mapping{}
	}
}
