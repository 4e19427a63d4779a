package verdicts

import (
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
)

// The tests up to the next comment pass in the simulation only because something is not simulated.

func TestFailsToFailInChild(t *testing.T) {
	if exec.Command("true").Run() == nil {
		t.Error("the child has succeeded")
	}
}

func TestFailsWithProgramOnRealPath(t *testing.T) {
	if _, err := exec.LookPath("gofmt"); err == nil {
		t.Error("it is installed")
	}
}

func TestFailsByAllocating(t *testing.T) {
	if allocations(func() { kept = make([]byte, 1<<20) }) > 0 {
		t.Error("it allocates")
	}
}

func TestFailsWithFileBesideModule(t *testing.T) {
	if names, _ := filepath.Glob("../*.json"); len(names) > 0 {
		t.Error("there is a fixture")
	}
}

func TestFailsInSibling(t *testing.T) {
	ran := false
	t.Run("NeedsChild", func(t *testing.T) {
		if ran = exec.Command("true").Run() == nil; !ran {
			t.Fatal("the child has failed")
		}
	})
	t.Run("FailsAfterChild", func(t *testing.T) {
		if ran {
			t.Error("the child has run")
		}
	})
}

// The files have no part in its failure, so they must not set it aside.
func TestFailsAfterHarmlessLook(t *testing.T) {
	_, _ = os.Stat("/usr/lib")
	_, _ = os.ReadFile("/proc/self/cpuset")
	t.Error("a real bug")
}

func losesUpdate() bool {
	var n atomic.Int64
	var wg sync.WaitGroup
	wg.Go(func() { n.Store(n.Load() + 1) })
	n.Store(n.Load() + 1)
	wg.Wait()
	return n.Load() == 1
}

func TestFailsBeforeSkip(t *testing.T) {
	if losesUpdate() {
		t.Fatal("an update is lost")
	}
	t.SkipNow()
}

func TestRefusedInRareOrder(*testing.T) {
	if losesUpdate() {
		testing.AllocsPerRun(1, func() {})
	}
}
