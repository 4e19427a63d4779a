//go:build amd64 || arm64

package linux_test

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"runtime/pprof"
	"runtime/trace"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

// processState describes what a program can change of its process.
func processState() string {
	percent := debug.SetGCPercent(100)
	debug.SetGCPercent(percent)
	stack := debug.SetMaxStack(1 << 30)
	debug.SetMaxStack(stack)
	var files syscall.Rlimit
	check(syscall.Getrlimit(syscall.RLIMIT_NOFILE, &files))
	return sentence(os.Getuid(), os.Getegid(), must(os.Getgroups()), percent, debug.SetMemoryLimit(-1), stack, runtime.GOMAXPROCS(0), runtime.SetMutexProfileFraction(-1),
		files, time.Local, os.Stdin.Name(), os.Stderr.Name(), errorOf(os.Stdout.Stat()), fmt.Sprintf("%T", rand.Reader), os.Getenv("GODEBUG"))
}

// What a daemon does to its process shows neither on another node nor in the test.
func TestProcessStateIsIsolated(t *testing.T) {
	simulated(t)
	before, stdout := processState(), os.Stdout
	w := simulate(t, 1, func(w *world) {
		w.node("daemon", func() {
			check(syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 64, Max: 64}))
			check(syscall.Setgroups([]int{7}))
			check(syscall.Setgid(8))
			check(syscall.Setuid(9))
			debug.SetGCPercent(10)
			debug.SetMemoryLimit(11)
			debug.SetMaxStack(12)
			runtime.GOMAXPROCS(13)
			runtime.SetMutexProfileFraction(14)
			check(os.Setenv("GODEBUG", "gctrace=1"))
			time.Local, rand.Reader = time.FixedZone("daemon", 3600), strings.NewReader("")
			os.Stdin, os.Stderr = must(os.Open("/dev/null")), must(os.Create("/var/log/daemon"))
			check(stdout.Close())
			w.say(processState())
			w.say(syscall.Setuid(0))
			select {}
		})
		w.node("other", func() {
			time.Sleep(time.Second)
			w.say(processState())
		})
	})
	w.expect("9 8 [7] 10 11 12 13 14 {64 64} daemon /dev/null /var/log/daemon stat /dev/stdout: bad file descriptor *strings.Reader gctrace=1",
		"operation not permitted",
		fmt.Sprintf("0 0 [] 100 9223372036854775807 1000000000 4 0 {1048576 1048576} UTC /dev/stdin /dev/stderr <nil> %T ", rand.Reader))
	if after := processState(); after != before {
		t.Errorf("the real process went from\n\t%s\nto\n\t%s", before, after)
	}
	if refused := w.files.Refused(); len(refused) != 1 || !strings.Contains(refused[0].What, "GODEBUG") || !strings.HasPrefix(refused[0].At, "isolation_linux_test.go:") {
		t.Errorf("the refusals are %v, want one for GODEBUG", refused)
	}
}

// All ways to print reach the test's output, unless the program has redirected them. The run is the
// same whether or not anything is printed.
func TestStandardStreams(t *testing.T) {
	simulated(t)
	printed := must(os.Create(filepath.Join(t.TempDir(), "output")))
	defer func(stdout, stderr *os.File) { os.Stdout, os.Stderr = stdout, stderr }(os.Stdout, os.Stderr)
	os.Stdout, os.Stderr = printed, printed
	run := func(silent bool) *world {
		return simulate(t, 1, func(w *world) {
			w.runtime.Silent = silent
			w.node("n1", func() {
				fmt.Print("a")
				must(syscall.Write(must(syscall.Dup(2)), []byte("b")))
				check(os.WriteFile("/dev/stderr", []byte("c"), 0o644))
				check(syscall.Dup3(int(must(os.Create("/tmp/log")).Fd()), 1, 0))
				fmt.Print("d")
				t.Log("what the test logs is not the program's")
				w.say(string(must(os.ReadFile("/tmp/log"))))
			})
		})
	}
	loud, silent := run(false), run(true)
	loud.expect("d")
	if got := string(must(os.ReadFile(printed.Name()))); got != "abc" || loud.hash != silent.hash {
		t.Errorf("the output is %q, want \"abc\"; the runs are the same: %v", got, loud.hash == silent.hash)
	}
}

func TestProfilers(t *testing.T) {
	simulated(t)
	simulate(t, 1, func(w *world) {
		w.node("n1", func() {
			var profile bytes.Buffer
			w.say(pprof.StartCPUProfile(&profile), pprof.StartCPUProfile(io.Discard))
			time.Sleep(time.Second)
			pprof.StopCPUProfile()
			w.say(bytes.HasPrefix(profile.Bytes(), []byte("\x1f\x8b")))
			w.say(trace.Start(io.Discard))
			trace.Stop()
		})
	}).expect("<nil> cpu profiling already in use", "true", "not simulated: the execution tracer; turn it off in the test; the run has a trace of its own")
}

// A node has the usual files from its start, and looking at them leaves no trace.
func TestMachineFiles(t *testing.T) {
	simulated(t)
	w := simulate(t, 1, func(w *world) {
		w.node("n1", func() {
			for _, name := range []string{must(os.Executable()), must(os.UserHomeDir()), "/var/run/", "/dev/shm", "/etc/resolv.conf", "/proc/meminfo", fmt.Sprint("/proc/", os.Getpid(), "/limits")} {
				check(errorOf(os.Stat(name)))
			}
			w.say(len(strings.Fields(string(must(os.ReadFile("/proc/self/stat"))))), len(must(os.ReadDir("/proc/self/fd"))), strings.Fields(string(must(os.ReadFile("/etc/hosts")))))
			w.say(w.disks.Volume(w.sim.Node("n1")).Stats().Ops)
			must(must(os.OpenFile("/etc/hosts", os.O_WRONLY|os.O_APPEND, 0)).WriteString("more\n"))
			w.say(strings.HasSuffix(string(must(os.ReadFile("/etc/hosts"))), "n1\nmore\n"), os.MkdirAll("/etc/ssl/shop", 0o755))
		})
	})
	w.expect("52 4 [127.0.0.1 localhost ::1 localhost 10.0.0.1 n1]", "0", "true <nil>")
	if refused := w.files.Refused(); len(refused) > 0 {
		t.Error(refused)
	}
}

func TestOwnTempDir(t *testing.T) {
	simulated(t)
	simulate(t, 1, func(w *world) {
		w.node("n1", func() {
			check(os.Setenv("TMPDIR", "/scratch/n1"))
			w.say(filepath.Dir(must(os.MkdirTemp("", ""))))
		})
	}).expect("/scratch/n1")
}

// etcd finds out in this way whether the kernel has open file description locks.
func TestLockProbeOnStandardInput(t *testing.T) {
	simulated(t)
	simulate(t, 1, func(w *world) {
		w.node("n1", func() {
			lock := syscall.Flock_t{Type: syscall.F_RDLCK}
			err := syscall.FcntlFlock(0, linux.GetOpenLock, &lock)
			w.say(err, lock.Type == syscall.F_UNLCK)
		})
	}).expect("<nil> true")
}
