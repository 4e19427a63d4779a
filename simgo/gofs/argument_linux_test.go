//go:build linux && (amd64 || arm64)

package gofs_test

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/hmdsefi/faultline/simgo/internal/testprogram"
)

// readWhileStackMoves reads "data" from a file again and again onto a stack that moves
// meanwhile. Later collections must find no pointer to where the stack was.
func readWhileStackMoves(t *testing.T, read func(fd int) bool) {
	t.Helper()
	simulated(t)
	defer debug.SetGCPercent(debug.SetGCPercent(1))
	w, _ := run(t, 1, func(w *world) {
		if err := os.WriteFile("/data", []byte("data"), 0o600); err != nil {
			w.say("%v", err)
		}
		fd, err := syscall.Open("/data", syscall.O_RDONLY, 0)
		if err != nil {
			w.say("%v", err)
		}
		over := false
		go func() {
			for !over {
				runtime.KeepAlive(make([]byte, 4<<20)) // so that the collector runs next
				time.Sleep(10 * time.Microsecond)
			}
		}()
		wrong := testprogram.ReadWhileStackMoves(func() bool { return read(fd) })
		over = true
		w.say("%d wrong", wrong)
	})
	if len(w.lines) != 1 || w.lines[0] != "0 wrong" {
		t.Error(w.lines)
	}
}

// TestStackMoves reads into a stack that moves while the system call waits for the disk.
func TestStackMoves(t *testing.T) {
	readWhileStackMoves(t, func(fd int) bool {
		var b [4]byte
		n, err := syscall.Pread(fd, b[:], 0)
		return n == 4 && err == nil && b == [4]byte{'d', 'a', 't', 'a'}
	})
}

// TestStackMovesUnderVector does the same with a system call that reads into two places of it.
func TestStackMovesUnderVector(t *testing.T) {
	readWhileStackMoves(t, func(fd int) bool { return testprogram.ReadVector(syscall.SYS_PREADV, uintptr(fd)) })
}

// A node accepts as many buffers in one call as the real machine does.
func TestVectorLimit(t *testing.T) {
	simulated(t)
	try := func(path string) (results []string) {
		fd, err := syscall.Open(path, syscall.O_RDWR|syscall.O_CREAT, 0o600)
		if err != nil {
			return []string{err.Error()}
		}
		defer func() { _ = syscall.Close(fd) }()
		buffers := slices.Repeat([]syscall.Iovec{{Base: new(byte), Len: 1}}, 1025)
		for _, call := range []uintptr{syscall.SYS_PWRITEV, syscall.SYS_PREADV, syscall.SYS_READV, syscall.SYS_WRITEV} {
			for _, count := range []uintptr{1024, 1025} {
				n, _, errno := syscall.Syscall6(call, uintptr(fd), uintptr(unsafe.Pointer(&buffers[0])), count, 0, 0, 0)
				results = append(results, fmt.Sprint(int(n), errno))
			}
		}
		return results
	}
	want := try(filepath.Join(t.TempDir(), "data"))
	if len(want) != 8 || !strings.HasPrefix(want[0], "1024 ") || want[1] != fmt.Sprint(-1, syscall.EINVAL) {
		t.Fatalf("the real machine answers %q; want eight answers, with 1024 bytes written and then EINVAL", want)
	}
	var got []string
	run(t, 1, func(*world) { got = try("/data") })
	if !slices.Equal(got, want) {
		t.Errorf("a node answers %q, and the real machine %q", got, want)
	}
}
