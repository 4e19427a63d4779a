package verdicts

import (
	"log"
	"net"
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

func TestFailsAfterRefusal(t *testing.T) {
	t.Log(syscall.Chroot("/"))
	t.Fatal("a real bug")
}

func TestFailsBesideRefusal(t *testing.T) {
	t.Run("refused", func(t *testing.T) { t.Fatal(syscall.Chroot("/")) })
	t.Run("wrong", func(t *testing.T) { t.Fatal("a real bug") })
}

func TestFailsWithMissingProgram(t *testing.T) { t.Fatal(exec.Command("no-such-program").Run()) }

func TestNeedsSyscall(t *testing.T) {
	t.Run("refused", func(t *testing.T) { t.Fatal(syscall.Chroot("/")) })
}

func TestFailsAfterRefusedSubtest(t *testing.T) {
	t.Run("refused", func(t *testing.T) { t.Fatal(syscall.Chroot("/")) })
	t.Fatal("a real bug")
}

func TestFailsBeforeRefusal(t *testing.T) {
	t.Error("a real bug")
	testing.AllocsPerRun(1, func() {})
}

func TestFailsInOurWords(t *testing.T) { t.Fatal("not simulated: says a mock") }

func TestNeedsNetwork(t *testing.T) { t.Fatal(net.LookupHost("elsewhere.invalid")) }

func TestFailsByExit(*testing.T) {
	_ = syscall.Chroot("/")
	log.Fatal("a real bug")
}

func TestNeedsSyscallAndExits(*testing.T) { log.Fatal(syscall.Chroot("/")) }
