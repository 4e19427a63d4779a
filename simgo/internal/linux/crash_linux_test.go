//go:build amd64 || arm64

package linux_test

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/hmdsefi/faultline/kernel"
)

const page = 4096

// mapped returns two mapped pages of a durable file.
func mapped() []byte {
	f := must(os.Create("/data"))
	must(f.WriteString(strings.Repeat("-", 2*page)))
	check(f.Sync())
	return must(syscall.Mmap(int(f.Fd()), 0, 3*page, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED))
}

func msync(b []byte) {
	if _, _, errno := syscall.Syscall(syscall.SYS_MSYNC, uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)), syscall.MS_SYNC); errno != 0 {
		panic(errno)
	}
}

// crashing runs before on a node, crashes and restarts the node, and runs after.
func crashing(t *testing.T, seed uint64, crash func(*kernel.Node), before, after func(w *world)) *world {
	t.Helper()
	return simulate(t, seed, func(w *world) {
		var n *kernel.Node
		n = w.node("n1", func() {
			if n.Boot() > 1 {
				after(w)
				return
			}
			before(w)
			select {}
		})
		w.sim.After(time.Second, func() { crash(n); n.Start() })
	})
}

// A power loss can keep each mapped page that was not synced, or lose it.
func TestMappedPagesInPowerLoss(t *testing.T) {
	simulated(t)
	for want, sync := range map[string]func(m []byte){
		"[-- -b a- ab]": func([]byte) {},
		"[a- ab]":       func(m []byte) { msync(m[:page]) },
		"[-b ab]":       func(m []byte) { msync(m[page : 2*page]) },
		"[ab]":          func([]byte) { syscall.Sync() },
	} {
		seen := map[string]bool{}
		for seed := range uint64(100) {
			crashing(t, seed, (*kernel.Node).PowerLoss, func(*world) {
				m := mapped()
				m[0], m[page] = 'a', 'b'
				sync(m)
			}, func(*world) {
				b := must(os.ReadFile("/data"))
				seen[string([]byte{b[0], b[page]})] = true
			})
		}
		if got := fmt.Sprint(slices.Sorted(maps.Keys(seen))); got != want {
			t.Errorf("power losses leave %s, want %s", got, want)
		}
	}
}

// An access beyond the end of a mapped file fails the run, and not the test process.
func TestAccessBeyondMappedFile(t *testing.T) {
	simulated(t)
	f := try(t, 1, func(w *world) { w.node("n1", func() { mapped()[2*page] = 1 }) }).sim.Failure()
	if f == nil || !strings.Contains(f.Message, "SIGBUS") || !strings.Contains(f.Stack, "crash_linux_test.go") {
		t.Errorf("the failure is %v, want SIGBUS with the line", f)
	}
}

func TestSocketFileOutlivesKill(t *testing.T) {
	simulated(t)
	const name = "/run/admin.sock"
	crashing(t, 1, (*kernel.Node).Kill, func(*world) { must(net.Listen("unix", name)) }, func(w *world) {
		w.say(must(os.Stat(name)).Mode(), errnoOf(errorOf(net.Dial("unix", name))), errnoOf(errorOf(net.Listen("unix", name))))
		w.say(os.Remove(name), errorOf(net.Listen("unix", name)))
	}).expect("Srwxr-xr-x connection refused address already in use", "<nil> <nil>")
}

func TestSeedOrdersDirectories(t *testing.T) {
	simulated(t)
	orders := map[string]bool{}
	for seed := range uint64(100) {
		simulate(t, seed, func(w *world) {
			w.node("n1", func() {
				for _, name := range []string{"1", "2", "3"} {
					check(os.WriteFile("/tmp/"+name, nil, 0o600))
				}
				orders[fmt.Sprint(must(must(os.Open("/tmp")).Readdirnames(-1)))] = true
			})
		})
	}
	if len(orders) != 6 {
		t.Errorf("three files come in the orders %v, want all six", slices.Sorted(maps.Keys(orders)))
	}
}

// Descriptors are reused, and both the program and a fault can limit them.
func TestDescriptorLimits(t *testing.T) {
	simulated(t)
	fill := func() (fds []int) {
		for {
			fd, err := syscall.Socket(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
			if errors.Is(err, syscall.EMFILE) {
				return fds
			}
			fds = append(fds, must(fd, err))
		}
	}
	simulate(t, 1, func(w *world) {
		n := w.node("n1", func() {
			check(syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 20, Max: 20}))
			time.Sleep(2 * time.Second)
			first := fill()
			time.Sleep(2 * time.Second)
			w.say(len(first), len(fill()), errnoOf(errorOf(os.Open("/tmp"))))
			check(syscall.Close(first[1]))
			w.say(must(syscall.Open("/tmp", 0, 0)) == first[1])
		})
		w.sim.After(time.Second, func() {
			hits, end := w.files.LimitOpenFiles(n, 5)
			w.sim.After(2*time.Second, func() { w.say(hits()); end() })
		})
	}).expect("1", "5 12 too many open files", "true")
}
