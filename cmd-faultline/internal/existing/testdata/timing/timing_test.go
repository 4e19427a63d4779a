package timing

import (
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

func TestRaceWithOwnTimer(t *testing.T) {
	if newMeter().sum() != 1 {
		t.Error("an event is counted twice")
	}
}

func TestLostWakeUp(t *testing.T) {
	l, done := &latch{changed: sync.NewCond(new(sync.Mutex))}, make(chan struct{})
	go func() {
		l.wait()
		close(done)
	}()
	time.Sleep(2 * time.Millisecond)
	l.open()
	select {
	case <-done:
	case <-time.After(500 * time.Millisecond):
		t.Fatal("the latch stays shut")
	}
}

func TestPanicAfterSleep(t *testing.T) {
	o := &outbox{mail: make(chan int, 1)}
	go o.post()
	time.Sleep(2 * time.Millisecond)
	o.close()
}

// The sleep at its end has no part in the race.
func TestRaceWithNetwork(t *testing.T) {
	listener, _ := net.Listen("tcp", "localhost:0")
	defer listener.Close()
	var n atomic.Int64
	go func() {
		conn, _ := net.Dial("tcp", listener.Addr().String())
		n.Add(1)
		conn.Close()
	}()
	n.Store(n.Load() + 1)
	time.Sleep(time.Second)
	if n.Load() != 2 {
		t.Error("an update is lost")
	}
}

func TestLeftBehindALock(*testing.T) {
	var mu sync.Mutex
	never := make(chan int)
	for range 3 {
		go func() {
			mu.Lock()
			<-never
			mu.Unlock()
		}()
	}
}

func TestLockIsNeverReleased(*testing.T) {
	var mu sync.Mutex
	for range 2 {
		go func() { mu.Lock() }()
	}
}

func settle() { time.Sleep(time.Millisecond) }

func TestFragileTable(t *testing.T) {
	for i := range 3 {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			var n atomic.Int64
			go func() { n.Add(2) }()
			settle()
			got := n.Load()
			if got == 0 {
				t.Error("nothing has happened")
			}
			if got != 2 {
				t.Error("the sum is wrong")
			}
		})
	}
}

// The worker stays blocked, but only because the test has given up.
func TestFragileTimeout(t *testing.T) {
	result := make(chan int)
	go func() { result <- 1 }()
	select {
	case <-result:
	case <-time.After(5 * time.Millisecond):
		t.Fatal("no result")
	}
}

func TestFragileStopwatch(t *testing.T) {
	began := time.Now()
	var wg sync.WaitGroup
	wg.Go(new(meter).flush)
	wg.Wait()
	if time.Since(began) > 5*time.Millisecond {
		t.Error("too slow")
	}
}

func TestRaceBehindShortSleep(t *testing.T) {
	var done atomic.Bool
	go func() { done.Store(true) }()
	time.Sleep(time.Millisecond)
	if !done.Load() {
		t.Fatal("not done")
	}
	if newMeter().sum() != 1 {
		t.Error("the sum is too large")
	}
}

// Whichever end the search begins at, a short sleep fails the check before the race does.
func TestRaceAtFragileCheck(t *testing.T) {
	isQuick := func() bool {
		var done atomic.Bool
		go func() { done.Store(true) }()
		time.Sleep(time.Millisecond)
		return done.Load()
	}
	if !isQuick() || newMeter().sum() != 1 || !isQuick() {
		t.Error("something is wrong")
	}
}

func TestRaceWhilePolling(t *testing.T) {
	var sum atomic.Int64
	go func() { sum.Store(10 + newMeter().sum()) }()
	for sum.Load() == 0 {
		time.Sleep(time.Millisecond)
	}
	if sum.Load() != 11 {
		t.Error("the sum is off")
	}
}
