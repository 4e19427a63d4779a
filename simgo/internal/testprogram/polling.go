package testprogram

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
	_ "unsafe" // for go:linkname
)

//go:linkname nanotime runtime.nanotime
func nanotime() int64

// together runs f on n goroutines and waits for them.
func together(n int, f func()) {
	var wg sync.WaitGroup
	for range n {
		wg.Go(f)
	}
	wg.Wait()
}

// later calls f after some virtual time.
func later(f func()) { time.AfterFunc(5*time.Millisecond, f) }

// Pollers returns correct programs that return only if virtual time passes while they poll.
//
//go:noinline
func Pollers() map[string]func() {
	return map[string]func(){
		"spin lock": func() {
			var held atomic.Bool
			together(3, func() {
				for !held.CompareAndSwap(false, true) {
					runtime.Gosched()
				}
				time.Sleep(time.Millisecond)
				held.Store(false)
			})
		},
		"function of sync/atomic": func() {
			var done int32
			for later(func() { atomic.StoreInt32(&done, 1) }); atomic.LoadInt32(&done) == 0; {
				continue
			}
		},
		"mutex": func() {
			var mu sync.Mutex
			set := false
			later(func() { mu.Lock(); set = true; mu.Unlock() })
			for done := false; !done; mu.Unlock() {
				mu.Lock()
				done = set
			}
		},
		"length of a channel": func() {
			c := make(chan int, 1)
			for later(func() { c <- 1 }); len(c) == 0; {
				continue
			}
		},
		"context": func() {
			ctx, cancel := context.WithCancel(context.Background())
			for later(cancel); ctx.Err() == nil; {
				continue
			}
		},
		"wall clock": func() {
			for last := time.Now().UnixMilli(); time.Now().UnixMilli() <= last; {
				continue
			}
		},
		"runtime.nanotime": func() {
			start, wall := nanotime(), time.Now()
			for nanotime()-start < int64(5*time.Millisecond) {
				continue
			}
			if time.Since(wall) < 4*time.Millisecond {
				panic("runtime.nanotime is not virtual")
			}
		},
	}
}

// PingPong hands a value to and fro without end.
func PingPong() {
	ping, pong := make(chan int), make(chan int)
	go func() {
		for n := range ping {
			pong <- n
		}
	}()
	for {
		ping <- 1
		<-pong
	}
}

// CheckThenAct returns programs that panic if a goroutine is interrupted between a check and what it
// does because of it.
//
//go:noinline
func CheckThenAct() map[string]func() {
	return map[string]func(){
		"close": func() {
			done := make(chan int)
			together(2, func() {
				select {
				case <-done:
				default:
					close(done)
				}
			})
		},
		"method of sync/atomic": func() {
			var taken atomic.Bool
			together(2, func() { panicIf(!taken.Load() && taken.Swap(true)) })
		},
		"function of sync/atomic": func() {
			var seats int32
			together(2, func() { panicIf(atomic.LoadInt32(&seats) == 0 && atomic.AddInt32(&seats, 1) > 1) })
		},
		"sync.Map": func() {
			var m sync.Map
			together(2, func() {
				if _, ok := m.Load(1); !ok {
					_, again := m.Swap(1, 1)
					panicIf(again)
				}
			})
		},
	}
}

func panicIf(again bool) {
	if again {
		panic("it has happened twice")
	}
}
