package testprogram

import (
	"sync"
	"sync/atomic"
	"time"
)

// LostUpdate counts with a check and a write that each hold the lock, but not together.
// It panics when an update is lost in between.
func LostUpdate() {
	var (
		mu    sync.Mutex
		n     int
		group sync.WaitGroup
	)
	for i := range 2 {
		group.Go(func() {
			time.Sleep(time.Duration(i) * time.Millisecond)
			mu.Lock()
			old := n
			mu.Unlock()
			mu.Lock()
			n = old + 1
			mu.Unlock()
		})
	}
	group.Wait()
	check(n == 2, "lost update: counted to %d", n)
}

// These guard data of one process, at addresses that all processes have.
//
//faultline:allow package-var it stands for the code of users
var (
	guard sync.Mutex
	ready atomic.Bool
)

// Guarded writes and reads data that a mutex and an atomic variable guard, with no race. The
// process first waits for a while.
func Guarded(wait time.Duration) {
	time.Sleep(wait)
	locked, stored := 0, 0
	go func() {
		guard.Lock()
		locked++
		time.Sleep(10 * time.Millisecond)
		guard.Unlock()
		stored++
		ready.Store(true)
	}()
	time.Sleep(20 * time.Millisecond)
	guard.Lock()
	check(locked == 1, "the mutex was free")
	guard.Unlock()
	for !ready.Load() {
		time.Sleep(time.Millisecond)
	}
	check(stored == 1, "the variable was set before")
}

// SharedCounters lets two goroutines pass one place several times within a millisecond. Each
// counter is private at first, and shared later.
func SharedCounters() {
	for range time.Tick(20 * time.Millisecond) {
		var counter atomic.Int64
		for range 2 {
			go func() {
				for range 3 {
					counter.Add(1)
					time.Sleep(100 * time.Microsecond)
				}
			}()
		}
	}
}

// CountOnce uses each of 200 counters once, each on a goroutine of its own.
func CountOnce(counter func(i int) *atomic.Int32) {
	for i := range 200 {
		var wg sync.WaitGroup
		wg.Go(func() { counter(i).Add(1) })
		wg.Wait()
	}
}
