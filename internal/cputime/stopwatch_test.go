package cputime

import (
	"testing"
	"time"
)

func TestStopwatch(t *testing.T) {
	const second = time.Second
	for _, c := range []struct {
		name  string
		apart time.Duration // the ticks
		each  load          // is added between two ticks
		want  time.Duration
	}{
		{"a loop on an idle machine", second, load{ran: second}, 10 * second},
		{"a wait for something outside", second, load{}, 10 * second},
		{"a loop that gets a fifth of a processor", second, load{ran: second / 5, queued: 4 * second / 5}, second + 9*second/5},
		{"the same beside a collector that waits too", second, load{ran: second / 5, queued: 2 * second}, 9 * second / 5},
		{"a loop on all processors", second, load{ran: 8 * second}, 10 * second},
		{"a machine that sleeps", time.Hour, load{}, 40 * second},
	} {
		s, now := Stopwatch{Interval: second}, time.Now()
		s.Reset(now)
		var got time.Duration
		var total load
		for range 10 {
			now, total = now.Add(c.apart), load{total.ran + c.each.ran, total.queued + c.each.queued}
			got = s.tick(now, total)
		}
		if got != c.want {
			t.Errorf("%s: ten ticks count %v, want %v", c.name, got, c.want)
		}
	}
}
