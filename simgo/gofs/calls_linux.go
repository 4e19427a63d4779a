//go:build amd64 || arm64

package gofs

import (
	"cmp"
	"fmt"
	"syscall"

	"github.com/hmdsefi/faultline/simgo"
)

// entry says what happens to a system call of a program. Calls without an entry are
// refused, so that a new one never reaches the machine unseen.
type entry struct {
	name   string
	do     string // what to do about it, when it is refused; empty for nothing special
	answer func(*call) (uintptr, syscall.Errno)
	real   bool // the real system answers: the call changes nothing outside of the process's memory
}

// table has all system calls that programs can make, by number.
type table [512]entry

func newTable() *table {
	t := new(table)
	t.addFiles()
	t.addNames()
	t.addMemory()
	t.addMachine()
	t.addProcess()
	t.addMissing()
	t.addOld()
	return t
}

// entry returns what happens to a call.
func (t *table) entry(trap uintptr) entry {
	if trap < uintptr(len(t)) {
		return t[trap]
	}
	return entry{}
}

func (t *table) set(n uintptr, name string, f func(*call) (uintptr, syscall.Errno)) {
	t[n] = entry{name: name, answer: f}
}

// addFiles adds the calls about open files.
func (t *table) addFiles() {
	t.set(syscall.SYS_READ, "read", (*call).read)
	t.set(syscall.SYS_PREAD64, "pread64", (*call).read)
	t.set(syscall.SYS_READV, "readv", (*call).readVector)
	t.set(syscall.SYS_PREADV, "preadv", (*call).readVector)
	t.set(syscall.SYS_WRITE, "write", (*call).write)
	t.set(syscall.SYS_PWRITE64, "pwrite64", (*call).write)
	t.set(syscall.SYS_WRITEV, "writev", (*call).writeVector)
	t.set(syscall.SYS_PWRITEV, "pwritev", (*call).writeVector)
	t.set(syscall.SYS_CLOSE, "close", (*call).close)
	t.set(syscall.SYS_LSEEK, "lseek", (*call).seek)
	t.set(syscall.SYS_FSYNC, "fsync", (*call).sync)
	t.set(syscall.SYS_FDATASYNC, "fdatasync", (*call).sync)
	t.set(syscall.SYS_FTRUNCATE, "ftruncate", (*call).truncateFile)
	t.set(syscall.SYS_FALLOCATE, "fallocate", (*call).allocate)
	t.set(syscall.SYS_FSTAT, "fstat", (*call).statFile)
	t.set(syscall.SYS_FSTATFS, "fstatfs", (*call).statFS)
	t.set(syscall.SYS_GETDENTS64, "getdents64", (*call).list)
	t.set(syscall.SYS_FLOCK, "flock", (*call).flock)
	t.set(syscall.SYS_FCNTL, "fcntl", (*call).control)
	t.set(syscall.SYS_FCHMOD, "fchmod", (*call).chmodFile)
	t.set(syscall.SYS_FCHDIR, "fchdir", (*call).chdirFile)
	t.set(syscall.SYS_DUP, "dup", (*call).duplicate)
	t.set(syscall.SYS_SYNC_FILE_RANGE, "sync_file_range", (*call).nothing)
	t.set(syscall.SYS_FADVISE64, "fadvise64", (*call).nothing)
	t.set(syscall.SYS_FCHOWN, "fchown", (*call).nothing)
}

// addNames adds the calls about paths.
func (t *table) addNames() {
	t.set(syscall.SYS_OPENAT, "openat", (*call).open)
	t.set(syscall.SYS_UNLINKAT, "unlinkat", (*call).unlink)
	t.set(syscall.SYS_MKDIRAT, "mkdirat", (*call).mkdir)
	t.set(syscall.SYS_RENAMEAT, "renameat", (*call).rename)
	t.set(sysRenameat2, "renameat2", (*call).rename)
	t.set(syscall.SYS_LINKAT, "linkat", (*call).link)
	t.set(syscall.SYS_SYMLINKAT, "symlinkat", (*call).symlink)
	t.set(syscall.SYS_READLINKAT, "readlinkat", (*call).readlink)
	t.set(sysFstatat, "newfstatat", (*call).stat)
	t.set(syscall.SYS_FACCESSAT, "faccessat", (*call).access)
	t.set(sysFaccessat2, "faccessat2", (*call).access)
	t.set(syscall.SYS_FCHMODAT, "fchmodat", (*call).chmod)
	t.set(sysFchmodat2, "fchmodat2", (*call).chmod)
	t.set(syscall.SYS_FCHOWNAT, "fchownat", (*call).chown)
	t.set(syscall.SYS_UTIMENSAT, "utimensat", (*call).utimes)
	t.set(syscall.SYS_TRUNCATE, "truncate", (*call).truncate)
	t.set(syscall.SYS_STATFS, "statfs", (*call).statFS)
	t.set(syscall.SYS_CHDIR, "chdir", (*call).chdir)
	t.set(syscall.SYS_GETCWD, "getcwd", (*call).getcwd)
	t.set(syscall.SYS_UMASK, "umask", (*call).setUmask)
}

// addMemory adds the calls about memory. Those that are left out of here concern nobody
// else.
func (t *table) addMemory() {
	t.set(syscall.SYS_MMAP, "mmap", (*call).mmap)
	t.set(syscall.SYS_MUNMAP, "munmap", (*call).munmap)
	t.set(syscall.SYS_MREMAP, "mremap", (*call).mremap)
	t.set(syscall.SYS_MSYNC, "msync", (*call).msync)
	t.set(syscall.SYS_MPROTECT, "mprotect", (*call).mprotect)
	t.set(syscall.SYS_MLOCK, "mlock", (*call).lockMemory)
	t.set(syscall.SYS_MUNLOCK, "munlock", (*call).lockMemory)
	t.set(syscall.SYS_MLOCKALL, "mlockall", (*call).lockMemory)
	t.set(syscall.SYS_MUNLOCKALL, "munlockall", (*call).lockMemory)
}

// addMachine adds the calls about the machine and the process.
func (t *table) addMachine() {
	t.set(syscall.SYS_CLOCK_GETTIME, "clock_gettime", (*call).clock)
	t.set(syscall.SYS_GETTIMEOFDAY, "gettimeofday", (*call).timeOfDay)
	t.set(syscall.SYS_NANOSLEEP, "nanosleep", (*call).sleep)
	t.set(syscall.SYS_CLOCK_NANOSLEEP, "clock_nanosleep", (*call).sleepByClock)
	t.set(sysGetrandom, "getrandom", (*call).random)
	t.set(syscall.SYS_UNAME, "uname", (*call).uname)
	t.set(syscall.SYS_SYSINFO, "sysinfo", (*call).sysinfo)
	for _, n := range []uintptr{syscall.SYS_MADVISE, syscall.SYS_SCHED_YIELD} { // they tell nothing
		t[n].real = true
	}
}

// addProcess adds the calls about the process. Package syscall answers those for its numbers.
func (t *table) addProcess() {
	t.set(syscall.SYS_KILL, "kill", (*call).kill)
	t.set(syscall.SYS_TGKILL, "tgkill", (*call).killThread)
	t.set(syscall.SYS_CLOCK_GETRES, "clock_getres", (*call).clockResolution)
	t.set(syscall.SYS_TIMES, "times", (*call).times)
	t.set(syscall.SYS_GETRUSAGE, "getrusage", (*call).usage)
	t.set(syscall.SYS_GETRLIMIT, "getrlimit", (*call).getLimit)
	t.set(syscall.SYS_SETRLIMIT, "setrlimit", (*call).setLimit)
	t.set(syscall.SYS_PRLIMIT64, "prlimit64", (*call).limit)
	t.set(syscall.SYS_GETRESUID, "getresuid", (*call).users)
	t.set(syscall.SYS_GETRESGID, "getresgid", (*call).users)
	t.set(syscall.SYS_GETGROUPS, "getgroups", (*call).groups)
	t.set(syscall.SYS_SCHED_GETAFFINITY, "sched_getaffinity", (*call).affinity)
	t.set(sysGetcpu, "getcpu", (*call).processor)
}

// addMissing adds calls that are refused. Without the first ones callers go another way.
func (t *table) addMissing() {
	for _, m := range []struct {
		errno syscall.Errno
		n     uintptr
		name  string
	}{
		{syscall.EINVAL, syscall.SYS_SENDFILE, "sendfile"}, {syscall.EINVAL, syscall.SYS_SPLICE, "splice"},
		{syscall.ENOSYS, sysStatx, "statx"}, {syscall.ENOSYS, sysCopyFileRange, "copy_file_range"},
		{syscall.ENOSYS, sysPidfdOpen, "pidfd_open"},
		{syscall.ENOSYS, sysOpenat2, "openat2"}, {syscall.ENOTTY, syscall.SYS_IOCTL, "ioctl"},
		{syscall.EOPNOTSUPP, syscall.SYS_GETXATTR, "getxattr"}, {syscall.EOPNOTSUPP, syscall.SYS_LGETXATTR, "lgetxattr"},
		{syscall.EOPNOTSUPP, syscall.SYS_FGETXATTR, "fgetxattr"}, {syscall.EOPNOTSUPP, syscall.SYS_LISTXATTR, "listxattr"},
		{syscall.EOPNOTSUPP, syscall.SYS_LLISTXATTR, "llistxattr"}, {syscall.EOPNOTSUPP, syscall.SYS_FLISTXATTR, "flistxattr"},
		{syscall.EOPNOTSUPP, syscall.SYS_SETXATTR, "setxattr"}, {syscall.EOPNOTSUPP, syscall.SYS_LSETXATTR, "lsetxattr"},
		{syscall.EOPNOTSUPP, syscall.SYS_FSETXATTR, "fsetxattr"},
		{0, syscall.SYS_PIPE2, "pipe2"}, {0, syscall.SYS_INOTIFY_INIT1, "inotify_init1"}, {0, syscall.SYS_EVENTFD2, "eventfd2"},
		{0, syscall.SYS_MKNODAT, "mknodat"}, {0, syscall.SYS_MOUNT, "mount"}, {0, syscall.SYS_CHROOT, "chroot"}, {0, syscall.SYS_SYNC, "sync"},
		{0, syscall.SYS_WAIT4, "wait4"}, {0, syscall.SYS_SOCKET, "socket"}, {0, syscall.SYS_EPOLL_CREATE1, "epoll_create1"},
	} {
		t[m.n].name = m.name
		if m.errno != 0 {
			t[m.n].answer = func(c *call) (uintptr, syscall.Errno) {
				c.refusal = "" // that of an earlier call is not why this one fails
				return 0, m.errno
			}
		}
	}
	for n, name := range map[uintptr]string{ // what they tell or change belongs to the real machine
		syscall.SYS_PRCTL: "prctl", syscall.SYS_PERSONALITY: "personality", syscall.SYS_CAPGET: "capget", syscall.SYS_CAPSET: "capset", syscall.SYS_MINCORE: "mincore",
		syscall.SYS_GETPRIORITY: "getpriority", syscall.SYS_SETPRIORITY: "setpriority", syscall.SYS_SCHED_SETAFFINITY: "sched_setaffinity",
		syscall.SYS_SCHED_GETSCHEDULER: "sched_getscheduler", syscall.SYS_SCHED_GETPARAM: "sched_getparam", syscall.SYS_SCHED_RR_GET_INTERVAL: "sched_rr_get_interval",
		syscall.SYS_GETITIMER: "getitimer", syscall.SYS_SETITIMER: "setitimer", syscall.SYS_ADJTIMEX: "adjtimex", syscall.SYS_CLOCK_SETTIME: "clock_settime",
		syscall.SYS_SETTIMEOFDAY: "settimeofday", syscall.SYS_SETPGID: "setpgid", syscall.SYS_SETSID: "setsid", syscall.SYS_SETUID: "setuid", syscall.SYS_SETGID: "setgid",
		syscall.SYS_SETGROUPS: "setgroups", syscall.SYS_SETHOSTNAME: "sethostname", syscall.SYS_REBOOT: "reboot", syscall.SYS_SYSLOG: "syslog",
		syscall.SYS_PTRACE: "ptrace", syscall.SYS_GET_MEMPOLICY: "get_mempolicy",
	} {
		t[n].name = name
	}
	t[syscall.SYS_PIPE2].do = doWithoutPipes
	t[syscall.SYS_INOTIFY_INIT1].do = doWithoutInotify
	for n, name := range map[uintptr]string{ // sockets of the node are those of package gonet
		syscall.SYS_ACCEPT: "accept", syscall.SYS_ACCEPT4: "accept4", syscall.SYS_CONNECT: "connect", syscall.SYS_BIND: "bind", syscall.SYS_LISTEN: "listen",
		syscall.SYS_SENDTO: "sendto", syscall.SYS_RECVFROM: "recvfrom", syscall.SYS_SENDMSG: "sendmsg", syscall.SYS_RECVMSG: "recvmsg", syscall.SYS_SHUTDOWN: "shutdown",
		syscall.SYS_GETSOCKNAME: "getsockname", syscall.SYS_GETPEERNAME: "getpeername", syscall.SYS_GETSOCKOPT: "getsockopt", syscall.SYS_SETSOCKOPT: "setsockopt",
	} {
		t[n] = entry{name: name, do: doWithoutSocket}
	}
}

// refuse answers a call that is not simulated.
func (c *call) refuse() (uintptr, syscall.Errno) {
	s, known := c.fs, c.fs.calls.entry(c.trap)
	name, do := cmp.Or(known.name, fmt.Sprint(c.trap)), cmp.Or(known.do, doWithoutRefused)
	c.refusal = fmt.Sprintf("not simulated: the system call %s; %s", name, do)
	for i := range s.refused {
		if r := &s.refused[i]; r.Call == name && r.Node == c.node.Name() {
			r.Times++
			return 0, syscall.ENOSYS
		}
	}
	s.refused = append(s.refused, Refusal{c.node.Name(), name, simgo.Caller(), 1, do})
	s.sim.Emit(s.sim.Sym("file/refused")).On(c.node).Str(s.sim.Sym("call"), name).Done()
	return 0, syscall.ENOSYS
}

// lastRefusal says why a call of the calling program was refused last, for the text of the error.
func (s *FS) lastRefusal() string {
	caller := simgo.Enter()
	defer caller.Leave()
	if p := s.processes[caller]; p != nil {
		return p.refusal
	}
	return ""
}
