//go:build amd64 || arm64

package linux

import (
	"strconv"
	"strings"
	"syscall"
)

// Level says how much of a system call is simulated.
type Level uint8

// The levels of support.
const (
	Refused  Level = iota // fails with "not simulated", and the user is told
	Full                  // behaves as on Linux
	Partial               // behaves as on Linux, except as the note says
	NoEffect              // succeeds, and a node has nothing that it would change
	Fallback              // fails as on a kernel without it, and callers use another call
)

// Handler answers a system call.
type Handler func(c *Call) (result int, errno syscall.Errno)

// Syscall is a row of the table.
type Syscall struct {
	// Name is Linux's name for the call. [Register] takes several, separated by spaces.
	Name  string
	Level Level
	Run   Handler // nil refuses the call with ENOSYS
	// Note says what differs from Linux. For a refused call it says what to do instead.
	Note string
}

// Row returns the row for one or more system calls.
func Row(names string, level Level, run Handler, note ...string) Syscall {
	return Syscall{names, level, run, strings.Join(note, " ")}
}

// fails returns a handler that always returns an error.
func fails(errno syscall.Errno) Handler {
	return func(*Call) (int, syscall.Errno) { return 0, errno }
}

// table has all system calls by number, and numbers has their numbers by name.
var table, numbers = newTable() //faultline:allow package-var it is filled before main

func newTable() ([]Syscall, map[string]int) {
	var rows []Syscall
	numbers := map[string]int{}
	for name := range strings.FieldsSeq(syscallNames) {
		if next, err := strconv.Atoi(name); err == nil {
			rows = append(rows, make([]Syscall, next-len(rows))...)
			continue
		}
		numbers[name] = len(rows)
		rows = append(rows, Syscall{Name: name})
	}
	return rows, numbers
}

// Register adds rows to the table, before main. It skips calls that this architecture does not have.
func Register(rows ...Syscall) {
	for _, row := range rows {
		for name := range strings.FieldsSeq(row.Name) {
			if n, ok := numbers[name]; ok {
				table[n] = row
				table[n].Name = name
			}
		}
	}
}

// Number returns the number of a system call.
func Number(name string) uintptr { return uintptr(numbers[name]) }

// Table returns the rows by number. A number that Linux does not use has a row without a name.
func Table() []Syscall { return table }

func lookup(number uintptr) *Syscall {
	if number < uintptr(len(table)) && table[number].Name != "" {
		return &table[number]
	}
	return &Syscall{Name: strconv.FormatUint(uint64(number), 10)}
}

func init() {
	Register(
		Row("read readv", Full, (*Call).read),
		Row("write writev", Full, (*Call).write),
		Row("close", Full, (*Call).close),
		Row("fstat", Full, (*Call).fstat),
		Row("dup", Full, (*Call).dup),
		Row("dup2 dup3", Partial, (*Call).dupTo, "The new descriptor is 0, 1, 2, or from 10000 on."),
		Row("fcntl", Partial, (*Call).fcntl, "Flags, duplicates, locks and the size of pipes."),
		Row("ioctl", Partial, (*Call).ioctl, "FIONREAD, FIONBIO and SIOCOUTQ. No descriptor is a terminal, a block device or a file of F2FS."),
		Row("pipe pipe2", Full, (*Call).pipe),
		Row("eventfd eventfd2", Full, (*Call).eventfd),
		Row("epoll_create epoll_create1", Full, (*Call).epollCreate),
		Row("epoll_ctl", Full, (*Call).epollControl),
		Row("epoll_wait epoll_pwait epoll_pwait2", Full, (*Call).epollWait),
		Row("poll ppoll", Full, (*Call).poll),
		Row("select pselect6", Partial, (*Call).selectSleep, "Only without descriptors, to sleep."),

		Row("clock_gettime", Full, (*Call).clockTime),
		Row("clock_getres", Full, (*Call).clockResolution),
		Row("gettimeofday", Full, (*Call).timeOfDay),
		Row("time", Full, (*Call).seconds),
		Row("nanosleep", Full, (*Call).sleep),
		Row("clock_nanosleep", Full, (*Call).sleepByClock),
		Row("times", Full, (*Call).times),
		Row("getrandom", Full, (*Call).random),

		Row("exit exit_group", Full, (*Call).exit),
		Row("kill", Partial, (*Call).kill, "No signal stops the process."),
		Row("tgkill", Partial, (*Call).killThread, "No signal stops the process."),
		Row("getpid gettid getpgrp", Full, (*Call).processID),
		Row("getpgid getsid", Full, (*Call).groupID),
		Row("getppid", Full, func(*Call) (int, syscall.Errno) { return 1, 0 }),
		Row("wait4 waitid", Full, fails(syscall.ECHILD)),
		Row("getuid geteuid getgid getegid", Full, (*Call).getID),
		Row("getresuid getresgid", Full, (*Call).getIDs),
		Row("getgroups", Full, (*Call).getGroups),
		Row("setuid setgid setreuid setregid setresuid setresgid", Partial, (*Call).setIDs, "File permissions are not enforced."),
		Row("setgroups", Full, (*Call).setGroups),
		Row("getrlimit", Full, (*Call).getLimit),
		Row("setrlimit prlimit64", Partial, (*Call).setLimit, "Only RLIMIT_NOFILE is enforced."),
		Row("getrusage", Partial, (*Call).usage, "The figures are constant."),
		Row("sysinfo", Partial, (*Call).sysinfo, "The figures are constant."),
		Row("uname", Full, (*Call).uname),
		Row("sched_getaffinity", Full, (*Call).affinity),
		Row("getcpu", Full, (*Call).processor),
		Row("sched_yield", NoEffect, fails(0)),
		Row("pidfd_open statx copy_file_range openat2", Fallback, fails(syscall.ENOSYS)),
		Row("sendfile splice", Fallback, fails(syscall.EINVAL)),

		Row("fork vfork clone clone3 execve execveat", Refused, nil, "run the other program as a node, or replace it in the test"),
		Row("io_uring_setup io_setup", Refused, nil, "use packages net and os"),
		Row("timerfd_create timer_create setitimer alarm", Refused, nil, "use package time"),
	)
}
