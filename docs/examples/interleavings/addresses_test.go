package interleavings

import (
	"fmt"
	"hash/maphash"
	"maps"
	"slices"
	"testing"
	"time"
	"unique"

	"github.com/hmdsefi/faultline/faultline"
)

// interned outlives the runs, like the handle in every IPv4 netip.Addr.
var interned = unique.Make("interned")

// observers return what a program sees. In another run their objects have other addresses.
var observers = map[string]func(run int) any{
	"a select that waits twice for a channel": func(run int) any {
		var c [4]chan int
		for i := range c {
			c[(i+run)%len(c)] = make(chan int)
		}
		time.AfterFunc(time.Second, func() { close(c[0]) })
		select {
		case <-c[0]:
			return "first"
		case <-c[0]:
			return "second"
		case <-c[1]:
		case <-c[2]:
		case <-c[3]:
		}
		return "neither"
	},
	"a timer that a select has waited for": func(run int) any {
		var timers [2]*time.Timer
		for i := range timers {
			timers[(i+run)%2] = time.NewTimer(time.Hour)
		}
		a, b := timers[0], timers[1]
		b.Reset(2 * time.Hour)
		defer time.AfterFunc(time.Minute, func() {}).Stop() // stays at the top of the timer heap
		first, second := make(chan int), make(chan int)
		go func() { close(first) }()
		select {
		case <-a.C:
		case <-b.C:
		case <-first:
		}
		go func() { time.Sleep(time.Second); close(second) }()
		select {
		case <-b.C:
		case <-second:
		}
		a.Reset(0)
		select {
		case <-a.C:
			return "fired"
		default:
			return "pending"
		}
	},
	"a map after a lookup of an interned value": func(int) any {
		_ = map[unique.Handle[string]]int{interned: 1}[interned]
		m := map[*int]int{}
		for i := range 20 {
			m[new(int)] = i
		}
		return slices.Collect(maps.Values(m))
	},
	"the hash of a pointer": func(int) any { return maphash.Comparable(maphash.MakeSeed(), new(int)) },
}

func TestAddressesDecideNothing(t *testing.T) {
	faultline.ContinueSimulated(t)
	t.Setenv("FAULTLINE_SEED", "1")
	for name, observe := range observers {
		seen := map[string]bool{}
		for run := range 4 {
			t.Run(name, func(t *testing.T) {
				var results []any
				faultline.TestWith(t, faultline.Options{Seeds: 1}, func(*testing.T) { results = append(results, observe(run)) })
				seen[fmt.Sprint(results)] = true
			})
		}
		if len(seen) != 1 {
			t.Errorf("%s: one seed gives the results %v", name, slices.Sorted(maps.Keys(seen)))
		}
	}
}
