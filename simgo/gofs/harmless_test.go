//go:build linux && (amd64 || arm64)

package gofs_test

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"unsafe"

	"github.com/hmdsefi/faultline/simgo/gofs"
)

// reading are the system calls of the table that cannot write, whatever their arguments.
var reading = strings.Fields(`read pread64 readv preadv close lseek fstat fstatfs getdents64 fchdir dup dup2 dup3 fadvise64 readahead
	readlink readlinkat stat lstat newfstatat access faccessat faccessat2 statfs chdir getcwd umask statx pidfd_open
	munmap mremap msync mprotect madvise mincore mlock mlock2 munlock mlockall munlockall
	getxattr lgetxattr fgetxattr listxattr llistxattr flistxattr
	pipe pipe2 eventfd eventfd2 poll ppoll select pselect6 epoll_create epoll_create1 epoll_ctl epoll_wait epoll_pwait epoll_pwait2
	inotify_init inotify_init1 inotify_add_watch inotify_rm_watch
	clock_gettime clock_getres gettimeofday time times nanosleep clock_nanosleep getrandom uname sysinfo getcpu sched_getaffinity sched_yield
	wait4 waitid exit exit_group kill tgkill getpid gettid getppid getpgid getpgrp getsid getrusage getrlimit setrlimit prlimit64
	getuid geteuid getgid getegid getresuid getresgid getgroups setgroups setuid setgid setreuid setregid setresuid setresgid`)

// writes returns the arguments with which each of the other calls would change the files a
// and b of a directory, or make one. fd is a descriptor of the real machine for a, open to
// be written.
func writes(dir string, fd uintptr) map[string][][6]uintptr {
	at := func(p any) uintptr { // of memory that stays where it is
		switch p := p.(type) {
		case string:
			b := append([]byte(p), 0)
			kept = append(kept, b)
			return uintptr(unsafe.Pointer(&b[0]))
		case *[2]syscall.Timespec:
			kept = append(kept, p)
			return uintptr(unsafe.Pointer(p))
		case *syscall.Iovec:
			kept = append(kept, p)
			return uintptr(unsafe.Pointer(p))
		}
		panic("another type")
	}
	here := ^uintptr(99) // AT_FDCWD
	a, b, c := at(filepath.Join(dir, "a")), at(filepath.Join(dir, "b")), at(filepath.Join(dir, "c"))
	text := []byte("changed")
	kept = append(kept, text)
	data := uintptr(unsafe.Pointer(&text[0]))
	vector := at(&syscall.Iovec{Base: &text[0], Len: 7})
	times := at(&[2]syscall.Timespec{})
	trunc, create := uintptr(os.O_WRONLY|os.O_TRUNC), uintptr(os.O_WRONLY|os.O_CREATE)
	const remove = 0x200
	return map[string][][6]uintptr{
		"write": {{fd, data, 7}}, "pwrite64": {{fd, data, 7}}, "writev": {{fd, vector, 1}}, "pwritev": {{fd, vector, 1}},
		"ftruncate": {{fd, 1}}, "fallocate": {{fd, 0, 0, 99}}, "fchmod": {{fd, 0o777}}, "fchown": {{fd, 1, 1}}, "fsetxattr": {{fd, a, data, 7}},
		"fsync": {{fd}}, "fdatasync": {{fd}}, "sync_file_range": {{fd, 0, 9, 0}}, "flock": {{fd, syscall.LOCK_EX}}, "fcntl": {{fd, syscall.F_SETFL, syscall.O_APPEND}},
		"copy_file_range": {{fd, 0, fd, 0, 1}}, "sendfile": {{fd, fd, 0, 1}}, "splice": {{fd, 0, fd, 0, 1}}, "ioctl": {{fd, 0x40049409, fd}}, // to clone a file
		"mmap":   {{0, 4096, syscall.PROT_WRITE, syscall.MAP_SHARED, fd, 0}},
		"openat": {{here, a, trunc}, {here, c, create, 0o600}}, "openat2": {{here, a, data, 24}}, "mkdirat": {{here, c, 0o700}}, "mknodat": {{here, c, syscall.S_IFREG | 0o600}},
		"unlinkat": {{here, a, 0}, {here, at(filepath.Join(dir, "d")), remove}}, "renameat": {{here, a, here, c}}, "renameat2": {{here, a, here, c, 0}},
		"linkat": {{here, a, here, c, 0}}, "symlinkat": {{a, here, c}}, "fchmodat": {{here, a, 0o777}}, "fchmodat2": {{here, a, 0o777, 0}},
		"fchownat": {{here, a, 1, 1}}, "utimensat": {{here, a, times}}, "utimes": {{a, times}}, "utime": {{a, times}}, "truncate": {{a, 1}},
		"sync": {{}}, "syncfs": {{fd}}, "removexattr": {{a, b}}, "lremovexattr": {{a, b}}, "fremovexattr": {{fd, b}},
		"setxattr": {{a, b, data, 7}}, "lsetxattr": {{a, b, data, 7}},
		"open": {{a, trunc}, {c, create, 0o600}}, "creat": {{a, 0o600}}, "rename": {{a, c}}, "mkdir": {{c, 0o700}}, "rmdir": {{at(filepath.Join(dir, "d"))}},
		"unlink": {{a}}, "link": {{a, c}}, "symlink": {{a, c}}, "chmod": {{a, 0o777}}, "chown": {{a, 1, 1}}, "lchown": {{a, 1, 1}}, "mknod": {{c, syscall.S_IFREG | 0o600}},
	}
}

var kept []any // what system calls point at

// TestNothingIsWrittenToTheMachine: no system call of a simulated program changes a real
// file, by its name or through a descriptor that the real process has open. On the disk of
// its node the same names exist, so that most calls succeed there.
func TestNothingIsWrittenToTheMachine(t *testing.T) {
	simulated(t)
	calls := gofs.Calls()
	dir := t.TempDir()
	prepare := func() error {
		if err := os.MkdirAll(filepath.Join(dir, "d"), 0o700); err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(dir, "a"), []byte("precious"), 0o600); err != nil {
			return err
		}
		return os.WriteFile(filepath.Join(dir, "b"), nil, 0o600)
	}
	if err := prepare(); err != nil {
		t.Fatal(err)
	}
	file, err := os.OpenFile(filepath.Join(dir, "a"), os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }()
	tries := writes(dir, file.Fd())
	before := look(t, dir)
	worked := 0
	for _, name := range slices.Sorted(maps.Keys(calls)) {
		if slices.Contains(reading, name) {
			continue
		}
		if tries[name] == nil {
			t.Errorf("no arguments to try %s with; add them, or the call to those that only read", name)
		}
		for _, args := range tries[name] {
			w, _ := run(t, 1, func(w *world) {
				if err := prepare(); err != nil {
					w.say("%v", err)
				}
				for _, call := range []func(n, a, b, c, d, e, f uintptr) (uintptr, uintptr, syscall.Errno){
					syscall.Syscall6, syscall.RawSyscall6,
					func(n, a, b, c, _, _, _ uintptr) (uintptr, uintptr, syscall.Errno) {
						return syscall.Syscall(n, a, b, c)
					},
					func(n, a, b, c, _, _, _ uintptr) (uintptr, uintptr, syscall.Errno) {
						return syscall.RawSyscall(n, a, b, c)
					},
				} {
					if _, _, errno := call(calls[name], args[0], args[1], args[2], args[3], args[4], args[5]); errno == 0 {
						worked++
					}
				}
			})
			if len(w.lines) > 0 {
				t.Errorf("%s: %v", name, w.lines)
			}
			if after := look(t, dir); after != before {
				t.Fatalf("%s has changed the machine:\n%swas\n%s", name, after, before)
			}
		}
	}
	if worked < 30 {
		t.Errorf("only %d calls worked in the simulation: the test is too weak", worked)
	}
	w, _ := run(t, 1, func(w *world) {
		w.say("%v", os.WriteFile(filepath.Join(dir, "a"), nil, 0o600) != nil)
		w.say("%v", exec.Command("/bin/touch", filepath.Join(dir, "c")).Run() != nil)
	})
	if after := look(t, dir); after != before || strings.Join(w.lines, " ") != "true true" {
		t.Errorf("%v, and the machine has\n%swas\n%s", w.lines, after, before)
	}
}

// look describes all files of a real directory.
func look(t *testing.T, dir string) string {
	out := ""
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		var st syscall.Stat_t
		if err := syscall.Lstat(path, &st); err != nil {
			return err
		}
		b, _ := os.ReadFile(path)
		out += fmt.Sprintf("%s %o %d:%d %v %v links %d %q\n", path, st.Mode, st.Uid, st.Gid, st.Mtim, st.Ctim, st.Nlink, b)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}
