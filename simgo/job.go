package simgo

import (
	"cmp"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// PendingTimer is a timer, a ticker or a sleep that may start a job. It serves package scenario, and may change in any
// release.
type PendingTimer struct {
	Node    string
	Line    kernel.Frame // that has set it
	Library bool         // that line is not in the user's own modules
	Length  time.Duration
	Left    time.Duration

	waiter uint64 // the ID of a goroutine, or 0
}

// PendingTimers returns the timers that were set to 100 ms or more, in the order in which they are due. It leaves out the
// timers of the standard library, which are timeouts.
func (r *Runtime) PendingTimers() (timers []PendingTimer) {
	for _, p := range r.live {
		now, _ := r.clocks(p.number)
		longTimers(p.number, func(when, length int64, pc uintptr, waiter uint64) {
			lines := linesOf([]uintptr{pc}, 1, UnderTest)
			if len(lines) == 0 {
				return
			}
			timers = append(timers, PendingTimer{
				Node:    p.node.Name(),
				Line:    lines[0],
				Library: !slices.Equal(lines, linesOf([]uintptr{pc}, 1, isUsersFrame)),
				Length:  time.Duration(length),
				Left:    time.Duration(when - now),
				waiter:  waiter,
			})
		})
	}
	slices.SortFunc(timers, func(a, b PendingTimer) int { // the order of a heap of timers is not deterministic
		return cmp.Or(cmp.Compare(a.Left, b.Left), cmp.Compare(a.Node, b.Node), cmp.Compare(a.Line.String(), b.Line.String()),
			cmp.Compare(a.waiter, b.waiter), cmp.Compare(a.Length, b.Length))
	})
	return timers
}

// JobWaiting finds a goroutine of a timer's node that has begun to wait between two moments, and that is no idle worker.
// isStuck is false if something may yet end that wait, as in a rate limiter that waits until its token is taken.
// The wait is zero if there is no such goroutine. Call JobWaiting in an event of the world. It is slow.
func (r *Runtime) JobWaiting(t PendingTimer, from, to kernel.Time) (wait RequestWait, isStuck bool) {
	isSuspect := func(g Goroutine) bool {
		return !g.info.ended && g.Node.Name() == t.Node && g.Since >= from && g.Since <= to && g.rank() < rankIdle
	}
	isWaiter := func(g Goroutine) bool {
		isOfAfterFunc := t.waiter == 0 && runtime.FuncForPC(g.info.started).Name() == "time.goFunc"
		return isSuspect(g) && (g.info.id == t.waiter || isOfAfterFunc)
	}
	all := r.goroutines()
	if i := slices.IndexFunc(all, func(g Goroutine) bool { return isSuspect(g) && g.waitsForResource() }); i >= 0 {
		return waitOf(all[i], all), true
	}
	if !slices.ContainsFunc(all, isWaiter) {
		return RequestWait{}, false
	}
	door.findLeaks(false)
	all = r.goroutines()
	if i := slices.IndexFunc(all, isWaiter); i >= 0 {
		return waitOf(all[i], all), all[i].info.leaked
	}
	return RequestWait{}, false
}

// waitsForResource reports whether a goroutine waits for a mutex, or for a connection of a pool.
func (g *Goroutine) waitsForResource() bool {
	return strings.Contains(g.Reason, "Mutex.") || g.waitsForPool()
}

func (g *Goroutine) waitsForPool() bool {
	for _, f := range g.info.frames() {
		if f.Function == "database/sql.(*DB).conn" || strings.HasSuffix(f.Function, "/pgxpool.(*Pool).Acquire") {
			return true
		}
	}
	return false
}

// WakeUps returns how often timers have woken up the running programs, apart from the program of
// one node. It serves package scenario, and may change in any release.
func (r *Runtime) WakeUps(except string) (count int) {
	for _, p := range r.live {
		if p.node.Name() != except {
			count += p.wakeUps
		}
	}
	return count
}
