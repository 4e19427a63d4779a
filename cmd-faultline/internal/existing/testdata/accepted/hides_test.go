package accepted

import (
	"fmt"
	"log"
	"math/rand/v2"
	"runtime"
	"testing"
	"time"
)

func refute(t *testing.T, wrong bool) {
	t.Helper()
	if wrong {
		t.Error("it is wrong")
	}
}

func TestHidesEverySchedule(t *testing.T) { refute(t, rarely() || secondBug) }

func TestHidesEveryScheduleBehindFatal(t *testing.T) {
	if rarely() {
		t.Fatal("the test ends before its second check")
	}
	refute(t, rarely() || secondBug)
}

func TestHidesChance(t *testing.T) {
	refute(t, !secondBug && rarely() || secondBug && rand.IntN(4) == 0)
}

func TestHidesEqualLine(t *testing.T) {
	wrong := true
	refute(t, wrong)
	wrong = secondBug
	refute(t, wrong)
}

func TestHidesOtherCaller(t *testing.T) {
	check := func(wrong bool) { refute(t, wrong) }
	check(true)
	check(secondBug)
}

func TestHidesOtherError(t *testing.T) {
	t.Errorf("\n\tError: \tReceived unexpected error:\n\t\t%s", map[bool]string{false: "disk full", true: "no route"}[secondBug])
}

func TestHidesSilentCheck(t *testing.T) {
	if secondBug {
		t.FailNow()
	}
	t.FailNow()
}

func TestHidesPrintedCheck(t *testing.T) {
	rarely()
	if secondBug {
		fmt.Println("the sum is wrong")
	}
	fmt.Println("the count is wrong")
	t.Fail()
}

// It ends as a suite of Ginkgo does.
func TestHidesSpec(t *testing.T) {
	_, file, line, _ := runtime.Caller(0)
	fmt.Printf("Summarizing Failures:\n  \x1b[38;5;9m[FAIL]\x1b[0m Queue [It] holds 1 item\n  %s:%d\n", file, line)
	if secondBug {
		fmt.Printf("  [FAIL] Queue [It] holds 2 item\n  %s:%d\n", file, line)
	}
	t.Fail()
}

func TestHidesPanic(*testing.T) {
	counts := map[bool]map[int]int{false: nil, true: {}}[secondBug]
	counts[0] = 1 / map[bool]int{false: 1}[secondBug]
}

func TestHidesDefaultOrder(t *testing.T) { refute(t, rarely() != secondBug) }

func TestHidesOtherRow(t *testing.T) {
	for _, panics := range []bool{true, secondBug} {
		t.Run("row", func(*testing.T) {
			if panics {
				panic("a row is wrong")
			}
		})
	}
}

func TestHidesTiming(t *testing.T) {
	done := make(chan bool, 1)
	go func() { done <- true }()
	time.Sleep(time.Millisecond)
	refute(t, !secondBug && rarely() || secondBug && len(done) == 0)
}

func TestHidesExit(*testing.T) {
	if secondBug {
		log.Fatal("cannot go on")
	}
	log.Fatal("cannot go on")
}

func TestHidesHang(*testing.T) {
	for secondBug {
		time.Sleep(time.Second)
	}
	for {
		time.Sleep(time.Second)
	}
}

func TestHidesCertainDeadlock(*testing.T) {
	if rarely() || secondBug {
		<-make(chan int)
	}
}

func TestHidesCertainLeak(*testing.T) {
	if rarely() || secondBug {
		startWorker()
	}
}

func TestHidesNatively(t *testing.T) {
	testing.AllocsPerRun(1, func() {})
	fmt.Println("the second bug is there:", secondBug)
	t.Fail()
}

func TestIndistinct(t *testing.T) {
	testing.AllocsPerRun(1, func() {})
	t.Fail()
}
