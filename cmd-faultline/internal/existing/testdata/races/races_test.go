// Package races has small concurrency bugs that need one to three context switches. With -fixed, each
// test runs the corrected program.
package races

import (
	"flag"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

var fixed = flag.Bool("fixed", false, "run the corrected programs")

func together(fs ...func()) {
	var wg sync.WaitGroup
	for _, f := range fs {
		wg.Go(f)
	}
	wg.Wait()
}

// Two sellers check the stock and then take from it.
func TestOvershoot(t *testing.T) {
	const stock = 20
	var sold atomic.Int32
	sell := func() {
		for n := sold.Load(); n < stock; n = sold.Load() {
			if *fixed {
				sold.CompareAndSwap(n, n+1)
			} else {
				sold.Add(1)
			}
		}
	}
	together(sell, sell)
	if sold.Load() != stock {
		t.Fatalf("sold %d of %d", sold.Load(), stock)
	}
}

// The index of a ring is out of range for a moment, in the round in which it wraps.
func wrap(t *testing.T, size int32) {
	var index atomic.Int32
	together(func() {
		for range size {
			if *fixed {
				index.Store((index.Load() + 1) % size)
			} else if index.Add(1) == size {
				index.Store(0)
			}
		}
	}, func() {
		if index.Load() == size {
			t.Error("the index is outside the ring")
		}
	})
}

func TestWrap4(t *testing.T)  { wrap(t, 4) }
func TestWrap16(t *testing.T) { wrap(t, 16) }

// A transfer has two critical sections. The reader objects only to half of transfer k.
func round(t *testing.T, k int) {
	var mu sync.Mutex
	var debited, credited int
	together(func() {
		for range 8 {
			mu.Lock()
			debited++
			if !*fixed {
				mu.Unlock()
				mu.Lock()
			}
			credited++
			mu.Unlock()
		}
	}, func() {
		mu.Lock()
		defer mu.Unlock()
		if debited == k && credited != k {
			t.Error("the reader saw half a transfer")
		}
	})
}

func TestRound1(t *testing.T) { round(t, 1) }
func TestRound2(t *testing.T) { round(t, 2) }
func TestRound5(t *testing.T) { round(t, 5) }

// A late worker sees the request to stop before the last item.
func TestLastItem(t *testing.T) {
	items, stop, done := make(chan int, 1), make(chan struct{}), make(chan int)
	go func() {
		for handled := 0; ; handled++ {
			select {
			case <-items:
			case <-stop:
				if *fixed {
					handled += len(items)
				}
				done <- handled
				return
			}
		}
	}()
	for i := range 3 {
		items <- i
	}
	time.Sleep(2 * time.Millisecond)
	close(stop)
	if <-done != 3 {
		t.Fatal("an item was dropped")
	}
}

var writers = flag.Int("writers", 20, "how many goroutines TestOneAmongMany has")

// Many writers announce a value before they store it. The reader must run before any of them is done.
func TestOneAmongMany(t *testing.T) {
	var announced, stored atomic.Bool
	first, second := &announced, &stored
	if *fixed {
		first, second = second, first
	}
	all := []func(){func() {
		if announced.Load() && !stored.Load() {
			t.Error("the value is announced and not stored")
		}
	}}
	for range *writers {
		all = append(all, func() { first.Store(true); second.Store(true) })
	}
	together(all...)
}

// The last item arrives after the consumer has found the queue empty, and before it says that it sleeps.
func TestLastWakeup(t *testing.T) {
	var queued atomic.Int32
	var asleep atomic.Bool
	wake := make(chan struct{}, 6)
	together(func() {
		for range 6 {
			queued.Add(1)
			if asleep.Swap(false) {
				wake <- struct{}{}
			}
		}
	}, func() {
		for taken := 0; taken < 6; {
			if queued.Load() > 0 {
				queued.Add(-1)
				taken++
				continue
			}
			asleep.Store(true)
			if !*fixed || queued.Load() == 0 {
				<-wake
			}
		}
	})
}

// A lock-free stack reuses a node while another goroutine is about to pop it.
func TestABA(t *testing.T) {
	type node struct {
		next  atomic.Pointer[node]
		owned atomic.Bool
	}
	var top atomic.Pointer[node]
	push := func(n *node) {
		if *fixed {
			n = new(node)
		}
		n.owned.Store(false)
		for {
			old := top.Load()
			if n.next.Store(old); top.CompareAndSwap(old, n) {
				return
			}
		}
	}
	pop := func() *node {
		for {
			if n := top.Load(); top.CompareAndSwap(n, n.next.Load()) {
				if n.owned.Swap(true) {
					t.Error("a node has two owners")
				}
				return n
			}
		}
	}
	for range 8 {
		push(new(node))
	}
	together(func() { pop(); pop() }, func() { first := pop(); pop(); push(first) })
}

// A reference is taken between the last release and the flag that says so.
func TestLastRelease(t *testing.T) {
	var refs atomic.Int32
	var closed atomic.Bool
	refs.Store(5)
	together(func() {
		for range 5 {
			if refs.Add(-1) == 0 {
				closed.Store(true)
			}
		}
	}, func() {
		for n := refs.Load(); *fixed && n > 0; n = refs.Load() {
			if refs.CompareAndSwap(n, n+1) {
				return
			}
		}
		if !*fixed && !closed.Load() && refs.Add(1) == 1 {
			t.Error("a closed object was revived")
		}
	})
	if closed.Load() && refs.Load() > 0 {
		t.Error("a closed object has a reference")
	}
}

// The reader takes two loads for one snapshot. It objects only to one pair of values.
func TestTwoRounds(t *testing.T) {
	var mu sync.Mutex
	var n atomic.Int32
	locked := func(f func()) {
		if *fixed {
			mu.Lock()
			defer mu.Unlock()
		}
		f()
	}
	together(func() {
		for range 8 {
			locked(func() { n.Add(1) })
		}
	}, func() {
		locked(func() {
			if n.Load() == 3 && n.Load() == 6 {
				t.Error("the reader saw 3 and then 6")
			}
		})
	})
}

// The job gets its name after the unlock that publishes it. Only a switch after an operation shows that.
func TestFilledInAfterUnlock(t *testing.T) {
	var mu sync.Mutex
	var posted *string
	together(func() {
		name := new(string)
		if *fixed {
			*name = "print"
		}
		mu.Lock()
		posted = name
		mu.Unlock()
		if !*fixed {
			*name = "print"
		}
	}, func() {
		mu.Lock()
		defer mu.Unlock()
		if posted != nil && *posted == "" {
			t.Error("the job has no name")
		}
	})
}
