//go:build linux

package faultline

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// The trace tells the requests, the places in the program and the goroutines of ordinary Go.
// They are kept beside it: the run is the same without them.
func TestTraceShowsPrograms(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	ContinueSimulated(t)
	opt, err := Options{Duration: time.Second}.complete()
	if err != nil {
		t.Fatal(err)
	}
	setup := func(w *World) {
		w.GoServers(1, tally)
		w.GoClient("c1", adder)
	}
	quick := runConfig{opt: opt, setup: setup, Config: run.Config{Seed: 1}}.execute(time.Time{})
	full := runConfig{opt: opt, setup: setup, Config: run.Config{Seed: 1, Level: kernel.LevelFull, Contents: true}}.execute(time.Time{})
	if quick.End.Hash != full.End.Hash {
		t.Error("the run is another one when its trace is kept")
	}
	missing := map[string]string{ // the part of an attribute that some record must have, by kind and key
		"net/send http":       "GET /add?n=1",
		"net/deliver http":    "200 OK to GET /add?n=1",
		"disk/write by":       "program_test.go:",
		"go/turns goroutines": "net/http.(*Server).Serve",
	}
	for r := range full.System.Sim.Records() {
		for _, a := range r.Attrs {
			if part, ok := missing[r.Kind+" "+a.Key]; ok && strings.Contains(a.Text, part) {
				delete(missing, r.Kind+" "+a.Key)
			}
		}
	}
	for what, part := range missing {
		t.Errorf("no record has %s with %q", what, part)
	}
}

// What programs ask for in vain, and goroutines that pile up, are said although the run passes.
func TestRemarksOnPassingRun(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	ContinueSimulated(t)
	var s report.Summary
	for seed := range uint64(2) {
		out, err := Once(Options{Duration: 5 * time.Second}, seed, func(w *World) {
			w.GoServers(3, func(*Node) {
				if err := syscall.Chroot("/tmp"); err != syscall.ENOSYS {
					panic(fmt.Sprint("chroot returns ", err))
				}
				if _, err := syscall.Socket(syscall.AF_PACKET, syscall.SOCK_RAW, 0); err == nil {
					panic("there are packet sockets")
				}
				const featuresOfF2FS = 0x8004f50c // no warning, because other file systems do not know this request either
				if _, _, errno := syscall.Syscall(syscall.SYS_IOCTL, 0, featuresOfF2FS, 0); errno != syscall.ENOTTY {
					panic(fmt.Sprint("ioctl returns ", errno))
				}
				if _, err := os.Stat("/sys/block"); !os.IsNotExist(err) {
					panic(fmt.Sprint("a file of /sys gets ", err))
				}
				never := make(chan int)
				for range 30 {
					go func() { never <- 1 }()
				}
				select {}
			})
		})
		if err != nil || out.Failure != nil {
			t.Fatal(err, out.Failure)
		}
		s.Add(false, true, report.Totals{Remarks: out.system.Tally.Remarks})
	}
	text := s.Text(false)
	for _, want := range []string{
		"WARNING: not simulated: the system call chroot, first at program_report_test.go:",
		"; it failed with ENOSYS; leave it out in the test, or replace what makes it (6 times in 2 runs)",
		"WARNING: not simulated: the file /sys/block, first at program_report_test.go:",
		"; if the program needs it, create it in the function of the node (6 times in 2 runs)",
		"WARNING: not simulated, first at program_report_test.go:",
		": sockets of address family 17; use TCP, UDP or Unix sockets (6 times in 2 runs)",
		"WARNING: goroutine leak: a goroutine started at program_report_test.go:",
		" waits at program_report_test.go:",
		" forever (chan send) (up to 90 in 2 runs)",
	} {
		if strings.Count(text, want) != 1 {
			t.Errorf("the summary does not say once: %s\n%s", want, text)
		}
	}
	if strings.Contains(text, "ioctl") {
		t.Errorf("the summary warns of a request that Linux rejects too:\n%s", text)
	}
}

// A failure says what the programs have asked of the real machine, where, and what to do instead.
func TestFailureNamesRefusedCalls(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	ContinueSimulated(t)
	outside, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = outside.Close() }()
	for _, c := range []struct {
		name, want string
		program    func() error
	}{
		{"a system call", "made the system call chroot, which failed with ENOSYS (1 time), first at program_report_test.go:", func() error { return syscall.Chroot("/tmp") }},
		{"the same", "function not implemented (not simulated: the system call chroot; leave it out in the test", func() error { return syscall.Chroot("/tmp") }},
		{"a file", "n1 asked for the file /proc/vmstat (1 time), first at program_report_test.go:", func() error { _, err := os.ReadFile("/proc/vmstat"); return err }},
		{"many files", "programs asked for the files /sys/0, /sys/1, /sys/2 and 2 more (5 times), first at program_report_test.go:", func() (err error) {
			for i := range 5 {
				_, err = os.ReadFile(fmt.Sprint("/sys/", i))
			}
			return err
		}},
		{"a call that callers do without", "function not implemented; it has no reason", func() error {
			const pidfdOpen = 434
			_ = syscall.Chroot("/tmp")
			_, _, err := syscall.Syscall(pidfdOpen, uintptr(os.Getpid()), 0, 0)
			return fmt.Errorf("%w; it has no reason", err)
		}},
		{"a child process", "run the other program as a node, or replace it in the test", func() error { return exec.Command("/bin/true").Run() }},
		{"a child process with output", "run the other program as a node, or replace it in the test", func() error { _, err := exec.Command("/bin/true").CombinedOutput(); return err }},
		{"a server of the test", "runs outside of the simulation, such as one of httptest; run it on a node with World.GoServer",
			func() error { _, err := net.Dial("tcp", outside.Addr().String()); return err }},
		{"a listener of the test", "accept4 with a descriptor that was opened outside of the node (1 time), first at program_report_test.go:", func() error { _, err := outside.Accept(); return err }},
		{"a raw socket", "not simulated: sockets of type 3 and protocol 1; use TCP or UDP (1 time, first at program_report_test.go:",
			func() error { _, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_RAW, 1); return err }},
	} {
		out, err := Once(Options{Duration: time.Second}, 1, func(w *World) {
			w.GoServer("n1", func(*Node) {
				if err := c.program(); err != nil {
					panic(err)
				}
			})
		})
		if err != nil {
			t.Fatal(err)
		}
		if out.Failure == nil || !strings.Contains(out.Failure.Message, c.want) {
			t.Errorf("%s: got %v, want %q", c.name, out.Failure, c.want)
		}
	}
}
