//go:build linux && (amd64 || arm64)

package gofs_test

import (
	"os"
	"slices"
	"syscall"
	"testing"
	"unsafe"
)

// Programs have pages of 4 KiB on every host. The lane processors runs this test with larger pages.
func TestPages(t *testing.T) {
	simulated(t)
	t.Logf("the host has pages of %d bytes", os.Getpagesize())
	const page, readWrite = 4096, syscall.PROT_READ | syscall.PROT_WRITE
	must := func(err error) {
		if err != nil {
			panic(err)
		}
	}
	address := func(b []byte) uintptr { return uintptr(unsafe.Pointer(&b[0])) }
	firsts := func(b []byte) (text []byte) { // one letter for each page
		for p := range slices.Chunk(b, page) {
			text = append(text, max(p[0], '-'))
		}
		return text
	}
	w, _ := run(t, 1, func(w *world) {
		w.say("page size %d", os.Getpagesize())
		f, err := os.Create("/pages")
		must(err)
		for letter := range byte(12) {
			_, err := f.Write(slices.Repeat([]byte{'a' + letter}, page))
			must(err)
		}
		private, err := syscall.Mmap(int(f.Fd()), page, 9*page, readWrite, syscall.MAP_PRIVATE)
		must(err)
		anonymous, err := syscall.Mmap(-1, 0, 9*page, readWrite, syscall.MAP_PRIVATE|syscall.MAP_ANON)
		must(err)
		for _, m := range [][]byte{private, anonymous} {
			copy(m, slices.Repeat([]byte("x"), len(m)))
			must(syscall.Madvise(m[2*page:8*page], syscall.MADV_DONTNEED))
			must(syscall.Mprotect(m[page:2*page], syscall.PROT_READ))
			m[0], m[2*page] = 'y', 'z'
			w.say("%s", firsts(m))
			_, _, errno := syscall.Syscall(syscall.SYS_MUNMAP, address(m[page:]), page, 0)
			w.say("%d %s %s", errno, firsts(m[:page]), firsts(m[2*page:]))
		}
		shared, err := syscall.Mmap(int(f.Fd()), 3*page, page, readWrite, syscall.MAP_SHARED)
		must(err)
		const mayMove = 1
		at, _, errno := syscall.Syscall6(syscall.SYS_MREMAP, address(shared), page, 6*page, mayMove, 0, 0)
		w.say("%d %s", errno, firsts(unsafe.Slice(*(**byte)(unsafe.Pointer(&at)), 6*page)))
		_, err = syscall.Mmap(int(f.Fd()), 100, page, readWrite, syscall.MAP_SHARED)
		w.say("%v", err)
	})
	want := []string{"page size 4096", "yxzefghix", "0 y zefghix", "yxz-----x", "0 y z-----x", "0 defghi", "invalid argument"}
	if !slices.Equal(w.lines, want) {
		t.Errorf("the program sees\n%q, want\n%q", w.lines, want)
	}
}

// An allocator that trims a block to its alignment must make the same calls in every process.
func TestMemoryIsAlignedToItsSize(t *testing.T) {
	simulated(t)
	const maps, alignment = 8, 64 << 10
	w, _ := run(t, 1, func(w *world) {
		for n := range maps {
			m, err := syscall.Mmap(-1, 0, alignment+n*4096, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_PRIVATE|syscall.MAP_ANON)
			if err != nil {
				panic(err)
			}
			m[0], m[len(m)-1] = 1, 1
			w.say("%d", uintptr(unsafe.Pointer(&m[0]))%alignment)
		}
	})
	if want := slices.Repeat([]string{"0"}, maps); !slices.Equal(w.lines, want) {
		t.Errorf("got the offsets %q, want %q", w.lines, want)
	}
}
