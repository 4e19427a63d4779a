package verdicts

import (
	"log"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

func TestSameDay(t *testing.T) {
	if time.Now().Day() != time.Now().Add(time.Millisecond).Day() {
		t.Fatal("midnight has passed")
	}
}

func TestHangWithPileUp(*testing.T) {
	var mu sync.Mutex
	var beat func()
	gone := make(chan int)
	beat = func() {
		time.AfterFunc(time.Millisecond, beat)
		mu.Lock()
		close(gone)
	}
	mu.Lock()
	go beat()
	<-gone // hangs
}

func TestHangWhilePolling(*testing.T) {
	for {
		time.Sleep(100 * time.Millisecond)
	}
}

func TestSleepsForADay(*testing.T) {
	done := time.After(24 * time.Hour)
	for tick := time.Tick(time.Minute); ; {
		select {
		case <-tick:
		case <-done:
			return
		}
	}
}

// The mutex is small enough to share a block of memory with other objects.
func TestDeadlockOnSmallLock(*testing.T) {
	var mu sync.Mutex
	locked, handoff := make(chan int), make(chan int)
	go func() {
		mu.Lock()
		close(locked)
		handoff <- 1
	}()
	<-locked
	mu.Lock()
	<-handoff
}

func TestStackHeaders(t *testing.T) {
	done := make(chan int)
	defer close(done)
	go func() { <-done }()
	time.Sleep(time.Second)
	buf := make([]byte, 1<<16)
	if all := string(buf[:runtime.Stack(buf, true)]); !strings.Contains(all, " [running]:") || strings.Count(all, " [chan receive]:") != 2 {
		t.Fatal(all)
	}
}

func TestFailsAfterGC(t *testing.T) {
	runtime.GC()
	t.Fatal("a real bug")
}

// refused makes a harmless system call that is not simulated.
func refused() error {
	if _, _, errno := syscall.Syscall(syscall.SYS_BRK, 0, 0, 0); errno != 0 {
		return errno
	}
	return nil
}

func needsRefused(t *testing.T) {
	if refused() != nil {
		t.Fatal("the error is swallowed")
	}
}

func TestFailsAfterRefusal(t *testing.T) {
	t.Log(refused())
	t.Fatal("a real bug")
}

func TestFailsBesideRefusal(t *testing.T) {
	t.Run("NeedsSyscall", needsRefused)
	t.Run("FailsToo", func(t *testing.T) { t.Fatal("a real bug") })
}

func TestFailsWithMissingProgram(t *testing.T) { t.Fatal(exec.Command("no-such-program").Run()) }

func TestOnlySubtestIsSetAside(t *testing.T) {
	t.Run("NeedsSyscall", needsRefused)
	t.Run("NeedsAllocations", func(*testing.T) { testing.AllocsPerRun(1, func() {}) })
	t.Run("later", func(*testing.T) {})
}

func TestSiblingIsSetAside(t *testing.T) {
	prepared := false
	t.Run("NeedsAllocations", func(*testing.T) { prepared = testing.AllocsPerRun(1, func() {}) == 0 })
	t.Run("NeedsSibling", func(t *testing.T) {
		if !prepared {
			t.Fatal("nothing is prepared")
		}
	})
}

func TestFailsAfterSibling(t *testing.T) {
	dirty := false
	t.Run("soils", func(*testing.T) { dirty = true })
	t.Run("FailsNatively", func(t *testing.T) {
		if testing.AllocsPerRun(1, func() {}); dirty {
			t.Error("a real bug")
		}
	})
}

func TestNamesWithSlashes(t *testing.T) {
	for _, name := range []string{"/users/1", "/users", ""} {
		t.Run(name, func(*testing.T) {
			var wg sync.WaitGroup
			wg.Go(func() {})
			wg.Wait()
		})
	}
}

func TestFailsAfterRefusedSubtest(t *testing.T) {
	t.Run("fine", func(*testing.T) {})
	t.Fatal("a real bug")
}

func TestFailsBeforeRefusal(t *testing.T) {
	t.Error("a real bug")
	testing.AllocsPerRun(1, func() {})
}

func TestFailsOnlyNatively(t *testing.T) {
	if testing.AllocsPerRun(1, func() { kept = make([]byte, 100) }) > 0 {
		t.Error("it allocates")
	}
}

func TestFailsInsteadOfSkipping(t *testing.T) {
	if os.Getenv("PWD") == "" {
		t.Skip("the simulation hides this variable")
	}
	t.Fatal("a real bug")
}

func TestNeedsRealFile(t *testing.T) {
	if _, err := os.Stat("/usr/lib"); err != nil {
		t.Fatal("the folder is missing")
	}
}

func TestFailsInOurWords(t *testing.T) { t.Fatal("not simulated: says a mock") }

func TestFailsByExit(*testing.T) {
	_ = refused()
	log.Fatal("a real bug")
}

func TestNeedsSyscallAndExits(*testing.T) {
	if err := refused(); err != nil {
		log.Fatal(err)
	}
}

// It does not print the error that says why.
func TestNeedsChildProcess(t *testing.T) {
	if exec.Command("/bin/sh", "-c", "true").Run() != nil {
		t.Fail()
	}
}
