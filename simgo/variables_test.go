package simgo_test

import (
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"
	"time"
	"unsafe"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo/internal/testprogram"
)

// TestVariables runs a program that keeps everything in package variables on three
// nodes, and starts it anew: each process finds them as the linker made them.
func TestVariables(t *testing.T) {
	for seed := range uint64(10) {
		w := simulate(t, kernel.Config{Seed: seed}, func(w *world) {
			for _, name := range []string{"n1", "n2", "n3"} {
				n := w.AddNode(name, w.rt.Main(testprogram.State))
				for i := range time.Duration(5) {
					w.After(300*(i+1)*time.Millisecond+time.Duration(n.Index())*time.Millisecond, func() {
						if n.Alive() {
							n.Kill()
							n.Start()
						}
					})
				}
			}
			w.Invariant("variables of the test", func(*kernel.Node) error {
				if testprogram.Boots() != 0 {
					t.Error("the test sees the variables of a node")
				}
				return nil
			})
		}, runFor(2*time.Second))
		w.mustPass(t)
		for _, n := range w.Nodes() {
			if n.Boot() != 6 {
				t.Errorf("%s has started %d times", n.Name(), n.Boot())
			}
		}
	}
	if testprogram.Boots() != 0 {
		t.Error("the test has the variables of a node after the run")
	}
}

// TestInitialized runs processes side by side whose variables the runtime may save less often.
func TestInitialized(t *testing.T) {
	simulate(t, kernel.Config{Seed: 1}, func(w *world) {
		w.rt.Env = []string{"SLOW_INIT=1"}
		for _, name := range []string{"n1", "n2", "n3"} {
			w.AddNode(name, w.rt.Main(testprogram.Initialized))
		}
	}, runFor(time.Second)).mustPass(t)
}

// TestTable changes a variable in a page that processes share until then.
func TestTable(t *testing.T) {
	for range 2 {
		simulate(t, kernel.Config{Seed: 1}, func(w *world) {
			w.AddNode("n1", w.rt.Main(testprogram.Table))
			w.AddNode("n2", w.rt.Main(testprogram.Table))
			w.After(50*time.Millisecond, runtime.GC)
		}, runFor(time.Second)).mustPass(t)
	}
}

// TestLargeVariables shows that a switch of processes copies only the written pages of a large variable without an initial value.
// The other pages stay write-protected, because all processes share them.
func TestLargeVariables(t *testing.T) {
	simulate(t, kernel.Config{Seed: 1}, func(w *world) {
		w.AddNode("n1", w.rt.Main(testprogram.Large))
		w.AddNode("n2", w.rt.Main(testprogram.Large))
		w.After(50*time.Millisecond, runtime.GC)
	}, runFor(time.Second)).mustPass(t)
	mappings, err := os.ReadFile("/proc/self/maps")
	if err != nil {
		t.Fatal(err)
	}
	at := uintptr(unsafe.Pointer(testprogram.UnwrittenByte()))
	for line := range strings.Lines(string(mappings)) {
		var from, to uintptr
		var access string
		if _, err := fmt.Sscanf(line, "%x-%x %s", &from, &to, &access); err != nil {
			t.Fatal(err)
		}
		if from <= at && at < to && strings.Contains(access, "w") && raceFlags() == nil { // the race detector needs them apart
			t.Errorf("the processes do not share an unwritten page: %s", line)
		}
	}
}

// TestTableOfTest fills such a variable in an invariant. The test keeps it, and the nodes have
// their own.
func TestTableOfTest(t *testing.T) {
	for range 2 {
		w := simulate(t, kernel.Config{Seed: 1}, func(w *world) {
			for _, name := range []string{"n1", "n2"} {
				n := w.AddNode(name, w.rt.Main(func() {
					time.Sleep(time.Millisecond)
					if !testprogram.Fresh() || testprogram.Lazy() != 9 {
						panic("the variables are not those of this process")
					}
					time.Sleep(time.Hour)
				}))
				w.After(100*time.Millisecond, func() { n.Kill(); n.Start() })
			}
			w.Invariant("table of the test", func(*kernel.Node) error {
				if got := testprogram.Lazy(); got != 9 {
					t.Fatalf("the table of the test has %d, want 9", got)
				}
				return nil
			})
		}, runFor(time.Second))
		w.mustPass(t)
	}
}

// TestReadIntoSharedPage lets the real system write to such a variable.
func TestReadIntoSharedPage(t *testing.T) {
	simulate(t, kernel.Config{}, func(*world) {}, runFor(time.Second))
	zeros, err := os.Open("/dev/zero")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = zeros.Close() }() // it was only read
	if _, err := zeros.Read(testprogram.Buffer()); err != nil {
		t.Error(err)
	}
}

// TestJumpIntoSharedPage calls such a variable as if it were code. That must panic, as it does without
// the simulation.
func TestJumpIntoSharedPage(t *testing.T) {
	simulate(t, kernel.Config{}, func(*world) {}, runFor(time.Second))
	code := &testprogram.Buffer()[0]
	closure := &code
	jump := *(*func())(unsafe.Pointer(&closure))
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if _, ok := recover().(runtime.Error); !ok {
			t.Error("the jump has not panicked")
		}
	}()
	jump()
}

// TestGuarded runs a program without a race on nodes that overlap. With -race, what one does
// with its mutex must not make the detector forget what the others have done with theirs.
func TestGuarded(t *testing.T) {
	for seed := range uint64(5) {
		simulate(t, kernel.Config{Seed: seed}, func(w *world) {
			for i := range time.Duration(8) {
				w.AddNode(fmt.Sprint("n", i), w.rt.Main(func() { testprogram.Guarded(i * 3 * time.Millisecond) }))
			}
		}, runFor(time.Second)).mustPass(t)
	}
}

// shared and sharedData are variables of the test: all nodes have the same.
var (
	shared     int
	sharedData = []int{0, 0}
)

func TestSharedWithTest(t *testing.T) {
	shared, sharedData[1] = 0, 0
	w := simulate(t, kernel.Config{}, func(w *world) {
		for _, name := range []string{"n1", "n2", "n3"} {
			w.AddNode(name, w.rt.Main(func() { shared++; sharedData[1]++ }))
		}
	}, runFor(time.Second))
	w.mustPass(t)
	if shared != 3 || sharedData[1] != 3 {
		t.Errorf("three nodes have counted to %d and %d", shared, sharedData[1])
	}
}
