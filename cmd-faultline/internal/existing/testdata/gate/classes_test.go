package gate

import (
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// total calls a function in two goroutines.
func total(increment func(*atomic.Int64)) int64 {
	var n atomic.Int64
	var wg sync.WaitGroup
	wg.Go(func() { increment(&n) })
	wg.Go(func() { increment(&n) })
	wg.Wait()
	return n.Load()
}

func countTwice(t *testing.T, increment func(*atomic.Int64)) {
	t.Helper()
	if n := total(increment); n != 2 {
		t.Errorf("the total is %d", n)
	}
}

func TestOrder(t *testing.T) { countTwice(t, lossy) }

func TestDefaultOrder(t *testing.T) {
	var done atomic.Bool
	go done.Store(true)
	if !done.Load() {
		t.Error("it is not done")
	}
}

func TestTiming(t *testing.T) {
	var done atomic.Bool
	go func() { done.Store(true) }()
	time.Sleep(100 * time.Microsecond)
	if !done.Load() {
		t.Error("it is not done")
	}
	countTwice(t, increment)
}

func TestChance(t *testing.T) {
	if rand.IntN(4) == 0 {
		t.Error("bad luck")
	}
}

var registered bool

func TestRegisters(*testing.T) { registered = true }

func TestAlone(t *testing.T) {
	if !registered {
		t.Error("nothing is registered")
	}
	countTwice(t, increment)
}

func TestHangsAfterAccepted(t *testing.T) {
	for i := range 200 {
		t.Error("it is wrong", i)
	}
	if total(increment) != 2 {
		<-make(chan int)
	}
}

func TestNatively(t *testing.T) {
	testing.AllocsPerRun(1, func() {})
	if rand.IntN(4) == 5 {
		t.Error("a new error")
	}
	t.Error("an old error")
}

func TestTwoLeaks(t *testing.T) {
	jobs, results := make(chan int), make(chan int)
	go func() { <-jobs }()
	go func() { results <- 1 }()
	countTwice(t, increment)
}

func TestLeakHidesRace(t *testing.T) {
	go func() { <-make(chan int) }()
	countTwice(t, lossy)
}

func TestDeadlock(*testing.T) {
	var a, b sync.Mutex
	var wg sync.WaitGroup
	both := func(first, second *sync.Mutex) {
		first.Lock()
		defer first.Unlock()
		second.Lock()
		defer second.Unlock()
	}
	wg.Go(func() { both(&a, &b) })
	wg.Go(func() { both(&b, &a) })
	wg.Wait()
	if total(increment) != 2 {
		<-make(chan int)
	}
}
