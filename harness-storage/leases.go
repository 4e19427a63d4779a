package storage

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/faultline"
)

// slack is how much longer a key may live than it was told to: stores count whole seconds.
const slack = 1100 * time.Millisecond

// leases knows how long keys may live that are set one after another, most of them with a
// time to live. Their values are numbers.
type leases struct {
	keys  int // that are set in turn
	mu    sync.Mutex
	begun int
	acked map[string]int
	timed map[string]int // last value with a time to live that was begun
	ends  map[int]end
}

// end is when a value is gone, by both clocks of the machine.
type end struct {
	wall      time.Time
	monotonic time.Duration
}

func newLeases(keys int) *leases {
	return &leases{keys: keys, acked: map[string]int{}, timed: map[string]int{}, ends: map[int]end{}}
}

// next returns the next change.
func (l *leases) next() Change {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.begun++
	c := Change{Key: fmt.Sprint("lease/", l.begun%l.keys), Value: fmt.Sprint(l.begun)}
	if l.begun%3 != 0 {
		c.For = time.Duration(1+l.begun%4) * time.Second
		l.timed[c.Key] = l.begun
	}
	return c
}

// set notes that the store has acknowledged a change that began at a time. The key lives from
// some time in between, and the wall clock can have gone back since.
func (l *leases) set(n *faultline.Node, c Change, began time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	number, _ := strconv.Atoi(c.Value)
	l.acked[c.Key] = number
	if c.For > 0 {
		if now := n.Now(); now.After(began) {
			began = now
		}
		l.ends[number] = end{began.Add(c.For + slack), n.Monotonic() + c.For + slack}
	}
}

// moment is what was acknowledged when a read began.
type moment struct {
	end
	acked map[string]int
}

func (l *leases) now(n *faultline.Node) moment {
	l.mu.Lock()
	defer l.mu.Unlock()
	return moment{end{n.Now(), n.Monotonic()}, maps.Clone(l.acked)}
}

// check looks for values that should have been gone when the read began, and still when it has
// ended: the wall clock can have gone back. It also looks for missing keys that had no time to
// live. Any other key may be missing, because a clock fault can expire it at once.
func (l *leases) check(n *faultline.Node, began moment, held map[string]string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if now := n.Now(); now.Before(began.wall) {
		began.wall = now
	}
	for _, key := range slices.Sorted(maps.Keys(began.acked)) {
		number, _ := strconv.Atoi(held[key])
		if number == 0 && began.acked[key] > l.timed[key] {
			return broken(survive, "%s is gone, although it was set to %d without a time to live", key, began.acked[key])
		}
		if number > 0 && number < began.acked[key] {
			return broken(survive, "%s is %d again, which was replaced by %d", key, number, began.acked[key])
		}
		if e, ok := l.ends[number]; ok && began.wall.After(e.wall) && began.monotonic > e.monotonic {
			return broken(expire, "%s is still %d, %v after its end", key, number, began.monotonic-e.monotonic+slack)
		}
	}
	return nil
}
