//go:build amd64 || arm64

package gofs_test

import (
	"os"
	"slices"
	"syscall"
	"testing"
)

// TestProcessID: a program learns the same numbers of its process and the parent from os, syscall
// and a system call, and they are not those of the real process.
func TestProcessID(t *testing.T) {
	simulated(t)
	var ids, parents []int
	run(t, 1, func(*world) {
		id, _, _ := syscall.Syscall(syscall.SYS_GETPID, 0, 0, 0)
		parent, _, _ := syscall.RawSyscall(syscall.SYS_GETPPID, 0, 0, 0)
		ids = []int{os.Getpid(), syscall.Getpid(), int(id)}
		parents = []int{os.Getppid(), syscall.Getppid(), int(parent)}
	})
	if len(ids) == 0 || ids[0] == os.Getpid() || !slices.Equal(ids, slices.Repeat(ids[:1], 3)) {
		t.Errorf("the process has the numbers %v, and %d is the real one", ids, os.Getpid())
	}
	if !slices.Equal(parents, []int{1, 1, 1}) {
		t.Errorf("its parent has the numbers %v, want 1", parents)
	}
}

// TestNilResults: calls without a place for their result fail as they do on Linux.
func TestNilResults(t *testing.T) {
	simulated(t)
	calls := func() []error {
		return []error{
			syscall.Getrusage(syscall.RUSAGE_SELF, nil), syscall.Uname(nil), syscall.Sysinfo(nil),
			syscall.Stat("/", nil), syscall.Fstat(1, nil), syscall.Statfs("/", nil),
		}
	}
	var got []error
	run(t, 1, func(*world) { got = calls() })
	if want := calls(); !slices.Equal(got, want) {
		t.Errorf("got %v, and Linux returns %v", got, want)
	}
}
