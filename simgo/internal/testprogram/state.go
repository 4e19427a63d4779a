package testprogram

import (
	"expvar"
	"flag"
	"fmt"
	"log"
	"os"
	"sync"
	"time"
)

// All of this is the state of one process, and is initialized when it starts.
//
//faultline:allow package-var it stands for the code of users
var (
	boots    int
	names    = map[string]int{"init": 1}
	entries  = []*entry{{"a", 1}, {"b", 2}}
	mu       sync.Mutex
	held     sync.Mutex
	changed  = sync.NewCond(&mu)
	once     sync.Once
	requests = expvar.NewInt("requests")
	verbose  = flag.Bool("verbose", false, "say more")
	mail     = make(chan string, 1)
	last     string
	ticks    int
	name     string
	started  = time.Now()
	big      = [4096]*int{&boots} // has pages of its own, which processes share until one writes to them
	lazy     = [4096]int{1, 2, 3} // the same
	buffer   = [1 << 15]byte{1}   // the same
	filled   bool                 // lazy is
)

type entry struct {
	key string
	n   int
}

func init() {
	go func() {
		for {
			time.Sleep(100 * time.Millisecond)
			mu.Lock()
			ticks++
			mu.Unlock()
			changed.Broadcast()
		}
	}()
}

func check(ok bool, format string, args ...any) {
	if !ok {
		panic(fmt.Sprintf(format, args...))
	}
}

// Boots returns how often a process has started by the variables that the caller sees.
func Boots() int { return boots }

// State panics when it finds something in its package variables that another process,
// or an earlier one of the same node, has left there. It never returns.
func State() {
	me, _ := os.Hostname()
	check(boots == 0 && last == "" && len(names) == 1 && name == "", "%s: not fresh: boots %d, last %q, names %v", me, boots, last, names)
	check(entries[0].n == 1 && entries[1].n == 2, "%s: static data has changed: %d %d", me, entries[0].n, entries[1].n)
	check(requests.Value() == 0 && !*verbose, "%s: a variable or flag of before is set", me)
	check(time.Since(started) < time.Second, "%s: started %v ago", me, time.Since(started))
	check(entries[0].key == "a" && ticks < 20, "%s: %d ticks, key %q", me, ticks, entries[0].key)
	check(held.TryLock(), "%s: a mutex is held from before", me)
	boots++
	name = me
	names[me]++
	entries[0].n += 10
	log.SetPrefix(me + " ")
	check(flag.CommandLine.Parse([]string{"-verbose"}) == nil && *verbose, "%s: flags do not work", me)
	once.Do(func() { names["once"]++ })
	check(names["once"] == 1, "%s: sync.Once did not run", me)
	go func() { held.Lock() }() // waits for ever, at an address that all nodes have
	go func() {
		for last = range mail { // the runtime writes into the variable
		}
	}()
	go func() {
		mu.Lock()
		for {
			changed.Wait()
			check(name == me, "%s: woken as %s", me, name)
		}
	}()
	for i := 0; ; i++ {
		time.Sleep(10 * time.Millisecond)
		requests.Add(1)
		mail <- fmt.Sprint(me, i)
		check(requests.Value() == int64(i+1) && name == me && log.Prefix() == me+" ", "%s: another process has changed a variable", me)
	}
}

// Lazy fills a table when it is first called, and returns a number from it.
func Lazy() int {
	if !filled {
		filled, lazy[len(lazy)/2] = true, 9
	}
	return lazy[len(lazy)/2]
}

// Fresh reports whether nobody has filled the table.
func Fresh() bool { return !filled && lazy[len(lazy)/2] == 0 }

// Table changes a variable that looks like a constant, and undoes the change. It panics when it
// sees the change of another process, or loses its own.
func Table() {
	entry, pid := &big[len(big)/2], os.Getpid()
	time.Sleep(time.Millisecond) // until all processes have started
	check(*entry == nil && big[0] == &boots, "another process has changed the table")
	*entry = new(pid)
	time.Sleep(100 * time.Millisecond)
	check(**entry == pid, "the table is shared")
	*entry = nil
}

// Buffer returns a part of a variable that no Go code writes to.
func Buffer() []byte { return buffer[len(buffer)/2:] }
