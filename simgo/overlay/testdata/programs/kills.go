package main

import (
	"fmt"
	"iter"
	"os"
	"runtime"
	"slices"
	"sync"
	"time"
)

// waits blocks a goroutine in each way there is. Each function returns never, or late.
var waits = []struct {
	name string
	wait func()
}{
	{"sleep", func() { time.Sleep(time.Hour) }},
	{"receive", func() { <-make(chan int) }},
	{"send", func() { make(chan int) <- 1 }},
	{"nil channel", func() { <-(chan int)(nil) }},
	{"empty select", func() { select {} }},
	{"select", func() {
		a, b := make(chan int), make(chan int)
		timer := time.NewTimer(time.Hour)
		select {
		case <-a:
		case b <- 1:
		case <-timer.C:
		}
	}},
	{"mutex", func() {
		var mu sync.Mutex
		mu.Lock()
		for range 3 {
			go mu.Lock()
		}
		mu.Lock()
	}},
	{"reader", func() {
		var mu sync.RWMutex
		mu.Lock()
		go mu.RLock()
		mu.RLock()
	}},
	{"writer", func() {
		var mu sync.RWMutex
		mu.RLock()
		mu.Lock()
	}},
	{"cond", func() {
		c := sync.NewCond(new(sync.Mutex))
		for range 3 {
			go func() {
				c.L.Lock()
				c.Wait()
			}()
		}
		c.L.Lock()
		c.Wait()
	}},
	{"wait group", func() {
		var g sync.WaitGroup
		g.Add(1)
		g.Wait()
	}},
	{"once", func() {
		var once sync.Once
		go once.Do(func() { select {} })
		once.Do(func() { select {} })
	}},
	{"iterator", func() {
		next, _ := iter.Pull(func(yield func(int) bool) {
			yield(1)
			select {}
		})
		next()
		next()
	}},
	{"idle iterator", func() {
		next, _ := iter.Pull(func(yield func(int) bool) { yield(1) })
		next()
		select {}
	}},
	{"locked thread", func() {
		runtime.LockOSThread()
		time.Sleep(time.Hour)
	}},
	{"deferred call", func() {
		defer panic("a deferred call of a killed goroutine ran")
		select {}
	}},
	{"panic", func() {
		defer func() { select {} }()
		panic("never printed")
	}},
	{"ticker", func() {
		for range time.Tick(3 * time.Millisecond) {
		}
	}},
	{"busy", func() {
		numbers := make(chan int)
		go func() {
			for i := 0; ; i++ {
				numbers <- i
				time.Sleep(time.Microsecond)
			}
		}()
		for range numbers {
		}
	}},
}

// kill ends goroutines in every kind of wait, and looks whether their memory was
// reused too early. It returns how many were killed.
func kill(seed uint64) (goroutines uint64, err error) {
	s := &simulation{now: epoch}
	o := runOptions{seed: seed, odds: [choiceKinds]uint32{30000, 2000, 10000}, clocks: s.clocks}
	door.run(&o, func() {
		defer door.end()
		door.enterSimulator()
		for i := range uint64(4) {
			s.start(i+10, func() {
				for _, w := range waits {
					go func() {
						deep(int(seed+i)%50, w.wait)
						panic(w.name + " has returned")
					}()
				}
			})
		}
		for i := 0; i < 20+int(seed%20); i++ {
			s.step()
			if i%5 == 4 && len(s.processes) > 0 {
				goroutines += door.killProcess(s.processes[0])
				s.processes = s.processes[1:]
			}
		}
		if n := door.goroutines(nil, 0, false); n > 0 && len(s.processes) == 0 {
			err = fmt.Errorf("%d goroutines survived", n)
		}
	})
	return goroutines, err
}

// deep calls f at some depth, with objects on the stack and on the heap that hold what
// they should.
func deep(depth int, f func()) {
	var onStack [16]*int
	for i := range onStack {
		onStack[i] = new(depth*100 + i)
	}
	if depth == 0 {
		f()
	} else {
		deep(depth-1, f)
	}
	for i, p := range onStack {
		if *p != depth*100+i {
			panic("an object was freed while it was in use")
		}
	}
}

// storm collects garbage all the time, from a goroutine that exists before main. Many
// short simulations begin meanwhile.
var storm = slices.Contains(os.Args, "-storm")

func init() {
	if storm {
		go func() {
			for {
				runtime.GC()
				time.Sleep(10 * time.Microsecond)
			}
		}()
	}
}
