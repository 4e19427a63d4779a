//go:build linux && (amd64 || arm64)

package grpctest

import (
	"fmt"
	"slices"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/hmdsefi/faultline/faultline"
)

// TestSystem asks golang.org/x/sys/unix for what differs between processes and machines. Some of
// its functions enter the kernel by themselves. The answers are those of the simulated machine.
func TestSystem(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	id := 0
	value := func(v int, err error) string { return fmt.Sprintf("%d %v", v-id, err) }
	var told []string
	tell := func(what string, v any) { told = append(told, fmt.Sprint(what, " ", v)) }
	_, err := faultline.Once(faultline.Options{Duration: time.Second}, 1, func(w *faultline.World) {
		w.GoServer("n1", func(*faultline.Node) {
			id = unix.Getpid()
			tell("pid", id)
			tell("thread", value(unix.Gettid(), nil))
			tell("group", value(unix.Getpgid(0)))
			tell("group by id", value(unix.Getpgid(id)))
			tell("group of caller", value(unix.Getpgrp(), nil))
			tell("session", value(unix.Getsid(0)))
			_, err := unix.Getsid(id + 1)
			tell("session of another", err)
			tell("parent", unix.Getppid())
			tell("users", []int{unix.Getuid(), unix.Geteuid(), unix.Getgid(), unix.Getegid()})
			groups, err := unix.Getgroups()
			tell("groups", fmt.Sprint(groups, err))
			a, b, c := unix.Getresuid()
			tell("more users", []int{a, b, c})

			tell("mask", []int{unix.Umask(0o77), unix.Umask(0o22)})

			var tv unix.Timeval
			err = unix.Gettimeofday(&tv)
			tell("time of day", fmt.Sprint(time.Unix(tv.Unix()).UTC(), err))
			seconds, err := unix.Time(nil)
			tell("time", fmt.Sprint(time.Unix(int64(seconds), 0).UTC(), err))
			var ts unix.Timespec
			err = unix.ClockGettime(unix.CLOCK_BOOTTIME, &ts)
			tell("clock", fmt.Sprint(ts.Nano(), err))
			err = unix.ClockGetres(unix.CLOCK_REALTIME, &ts)
			tell("resolution", fmt.Sprint(ts.Nano(), err))
			var tms unix.Tms
			ticks, err := unix.Times(&tms)
			tell("ticks", fmt.Sprint(ticks, tms, err))
			var usage unix.Rusage
			err = unix.Getrusage(unix.RUSAGE_SELF, &usage)
			tell("usage", fmt.Sprint(usage, err))
			var info unix.Sysinfo_t
			err = unix.Sysinfo(&info)
			tell("memory", fmt.Sprint(info.Totalram, info.Procs, info.Loads, err))

			var cpus unix.CPUSet
			err = unix.SchedGetaffinity(0, &cpus)
			tell("processors", fmt.Sprint(cpus.Count(), err))
			var cpu, node uint32
			_, _, err = unix.Syscall(unix.SYS_GETCPU, uintptr(unsafe.Pointer(&cpu)), uintptr(unsafe.Pointer(&node)), 0)
			tell("processor", fmt.Sprint(cpu, node, err))

			var limit unix.Rlimit
			err = unix.Getrlimit(unix.RLIMIT_NOFILE, &limit)
			tell("open files", fmt.Sprint(limit, err))
			limit.Cur = 1000
			err = unix.Setrlimit(unix.RLIMIT_NOFILE, &limit)
			tell("set", err)
			err = unix.Prlimit(0, unix.RLIMIT_NOFILE, nil, &limit)
			tell("then", fmt.Sprint(limit, err))

			random := make([]byte, 4)
			_, err = unix.Getrandom(random, 0)
			tell("random", fmt.Sprintf("%v %v", random, err))
			tell("priority", second(unix.Getpriority(unix.PRIO_PROCESS, 0)))
			tell("name", unix.Prctl(unix.PR_SET_NAME, 0, 0, 0, 0))
			unix.Exit(0)
			tell("exit", "did nothing")
		})
	})
	if err != nil {
		t.Fatal(err)
	}
	const refused = "function not implemented (not simulated: the system call %s; leave it out in the test, or replace what makes it)"
	want := []string{
		"pid 101", "thread 0 <nil>", "group 0 <nil>", "group by id 0 <nil>", "group of caller 0 <nil>", "session 0 <nil>", "session of another no such process", "parent 1",
		"users [0 0 0 0]", "groups [] <nil>", "more users [0 0 0]", "mask [18 63]",
		"time of day 2000-01-01 00:00:00 +0000 UTC <nil>", "time 2000-01-01 00:00:00 +0000 UTC <nil>", "clock 0 <nil>", "resolution 1 <nil>", "ticks 0 {0 0 0 0} <nil>",
		"usage {{0 0} {0 0} 65536 0 0 0 0 0 0 0 0 0 0 0 0 0} <nil>", "memory 8589934592 1 [0 0 0] <nil>", "processors 4 <nil>", "processor 0 0 errno 0",
		"open files {1048576 1048576} <nil>", "set <nil>", "then {1000 1048576} <nil>", "random [190 171 240 225] <nil>",
		"priority " + fmt.Sprintf(refused, "getpriority"), "name " + fmt.Sprintf(refused, "prctl"),
	}
	if !slices.Equal(told, want) {
		t.Errorf("programs are told\n%q\nwant\n%q", told, want)
	}
}

func second(_ int, err error) error { return err }
