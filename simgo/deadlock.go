package simgo

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// waitGraph says who waits for whom at one moment.
type waitGraph struct {
	runtime   *Runtime
	all       []Goroutine
	holds     map[int][]hold  // by lock
	isolation map[uint32]bool // by process, as far as it is known
	since     kernel.Time     // a wait that began by then is long; negative if none is
	searched  bool            // for leaks
	age       time.Duration   // how long a goroutine must have waited for that search to count
}

// leaked reports whether the search for leaks has proved that a goroutine can never continue.
func (w *waitGraph) leaked(g *Goroutine) bool {
	return w.searched && g.info.leaked && w.runtime.sim.Now().Sub(g.Since) >= w.age
}

// isolated reports whether nothing outside can wake a process: it has no timer, and all of its
// goroutines wait for each other or have been busy for long.
func (w *waitGraph) isolated(process uint32) bool {
	result, known := w.isolation[process]
	if !known {
		result = w.findIsolated(process)
		w.isolation[process] = result
	}
	return result
}

func (w *waitGraph) findIsolated(process uint32) bool {
	timers := door.timers(process)
	for i := range w.all {
		switch g := &w.all[i].info; {
		case g.process != process || g.ended:
		case g.delayed && g.activity.napped < int64(longSpin): // it only stalls or computes, and may unlock a mutex next
			return false
		case g.delayed:
			timers--
		case !g.waitsForGoroutine() || g.foreign && !g.waitsForLock():
			return false
		}
	}
	return timers == 0
}

// still reports whether no goroutine has run for long, and no timer or deadline can change that.
// Then no message will come either.
func (w *waitGraph) still() bool {
	return !slices.ContainsFunc(w.all, func(g Goroutine) bool {
		return !g.info.ended && (g.Since > w.since || g.info.timed || door.timers(g.info.process) > 0)
	})
}

// hold is a lock that a goroutine holds.
type hold struct {
	by *Goroutine
	at string
}

// load describes all goroutines, which is slow.
func (w *waitGraph) load() {
	w.all, w.holds, w.isolation = w.runtime.goroutines(), map[int][]hold{}, map[uint32]bool{}
	for i := range w.all {
		for _, h := range w.all[i].Holds {
			w.holds[h.Lock] = append(w.holds[h.Lock], hold{&w.all[i], h.At})
		}
	}
}

// awaited returns the goroutines that must move before a goroutine can, as far as they are known.
func (w *waitGraph) awaited(g *Goroutine) (list []*Goroutine) {
	if g.info.waitsForLock() {
		for _, h := range w.holds[g.Lock] {
			list = append(list, h.by)
		}
		return list
	}
	// A sender waits for the only goroutine that has ever received. New receivers are rare.
	if g.info.receiver != 0 && g.Since <= w.since {
		if i := slices.IndexFunc(w.all, func(r Goroutine) bool { return r.info.id == g.info.receiver }); i >= 0 {
			list = append(list, &w.all[i])
		}
	}
	return list
}

// stuck reports whether a goroutine can never continue. path has the goroutines that wait for it,
// and seen those that have been judged before.
func (w *waitGraph) stuck(g *Goroutine, path []*Goroutine, seen map[*Goroutine]bool) bool {
	if slices.Contains(path, g) {
		return true
	}
	if result, ok := seen[g]; ok {
		return result
	}
	next := w.awaited(g)
	result := w.deadEnd(g, next) || slices.ContainsFunc(next, func(h *Goroutine) bool {
		return h != g && !h.info.ended && w.stuck(h, append(path, g), seen)
	})
	seen[g] = result
	return result
}

// deadEnd reports whether a goroutine can never continue, whatever the goroutines in next do.
func (w *waitGraph) deadEnd(g *Goroutine, next []*Goroutine) bool {
	long := g.Since <= w.since
	switch {
	case g.Reason == waitsOnPurpose && !g.info.inSimulator || w.leaked(g):
		return true
	case g.usesDescriptor():
		return long && w.still()
	case !g.info.waitsForGoroutine():
		return false
	case !g.info.waitsForLock():
		return long && w.isolated(g.info.process)
	case len(next) == 0:
		return long
	}
	// Any goroutine may unlock a mutex, so these two need more evidence than a cycle.
	abandoned := slices.ContainsFunc(next, func(h *Goroutine) bool { return h.info.ended })
	own := slices.Contains(next, g)
	recursive := own && g.Reason == waitsForRead // a writer waits in between
	return recursive || (abandoned || own) && (long || w.isolated(g.info.process))
}

// deadlocked returns the goroutines that wait for a lock and can never continue.
func (w *waitGraph) deadlocked(counts func(*Goroutine) bool) (list []*Goroutine) {
	seen := map[*Goroutine]bool{}
	for i := range w.all {
		if g := &w.all[i]; g.info.waitsForLock() && counts(g) && !w.takesTurn(g) && w.stuck(g, nil, seen) {
			list = append(list, g)
		}
	}
	return list
}

// takesTurn reports whether a goroutine waits for another one that uses the same TLS connection.
// Package crypto/tls has a lock for each direction, which a goroutine holds while it waits for data.
func (w *waitGraph) takesTurn(g *Goroutine) bool {
	return strings.HasPrefix(g.waitsIn(), "crypto/tls.") && slices.ContainsFunc(w.awaited(g), (*Goroutine).usesDescriptor)
}

// Deadlock returns an error for the goroutines that have waited for a lock since before a given time
// and can never continue. It names them and the lock holders, with stacks. It returns nil if there is
// none. A wait is no deadlock if a timer, a message or another goroutine can end it.
func (r *Runtime) Deadlock(since kernel.Time) error {
	long := func(i goroutineInfo) bool { return i.waitsForLock() && i.since <= epoch+int64(since) }
	if r != running || !slices.ContainsFunc(goroutineInfos(0, false), long) {
		return nil // nearly always, and describing the goroutines is slow
	}
	door.findLeaks(false)
	w := waitGraph{runtime: r, since: since, searched: true}
	w.load()
	if stuck := w.deadlocked(func(g *Goroutine) bool { return long(g.info) }); len(stuck) > 0 {
		f, _ := w.describeDeadlock(stuck)
		return errors.New(f.Message)
	}
	return nil
}

// mostReported is how many goroutines a failure describes.
const mostReported = 10

// describeDeadlock says who holds the locks that goroutines wait for, and adds the stacks.
func (w *waitGraph) describeDeadlock(stuck []*Goroutine) (f kernel.Failure, waits []fact.LockWait) {
	text := "deadlock: goroutines wait for locks that nobody unlocks; " +
		"take locks in the same order everywhere, and unlock on every path"
	shown := distinct(stuck)
	stacks := slices.Clone(shown)
	for _, g := range shown {
		waiter := places{}.goroutine(who{g.info.started, g.info.ordinal})
		if waiter.Number == 0 {
			waiter.Started = places{}.of(g.info.started)
		}
		wait := fact.LockWait{Node: g.Node.Name(), Goroutine: waiter, Since: g.Since, Lock: g.Lock}
		holder := "the goroutine that has locked it is gone"
		if holds := w.holds[g.Lock]; len(holds) > 0 {
			h := holds[0]
			wait.LockedAt, holder = h.at, h.describe(g)
			if !h.by.info.ended && !slices.Contains(stacks, h.by) {
				stacks = append(stacks, h.by)
			}
		}
		wait.Text = fmt.Sprintf("%s has waited for lock %d since %v; %s", g.who(), g.Lock, g.since(), holder)
		text, waits = text+"\n"+wait.Text, append(waits, wait)
	}
	return withStacks(KindDeadlock, text+explainStoppedClock(stacks), len(stuck)-len(shown), stacks), waits
}

// describe says who holds the lock that a goroutine waits for.
func (h hold) describe(waiter *Goroutine) string {
	switch {
	case h.by.info.ended:
		return fmt.Sprintf("a goroutine of %s has locked it at %s, and has ended", h.by.Node.Name(), h.at)
	case h.by == waiter:
		return "it has locked it itself at " + h.at
	}
	return h.by.who() + " has locked it at " + h.at
}

// distinct returns up to mostReported goroutines. If there are more, it leaves out those that were
// started and wait where an earlier one was and does.
func distinct(list []*Goroutine) (shown []*Goroutine) {
	for _, g := range list {
		same := func(s *Goroutine) bool { return s.Started == g.Started && s.Stack == g.Stack }
		if len(shown) < mostReported && (len(list) <= mostReported || !slices.ContainsFunc(shown, same)) {
			shown = append(shown, g)
		}
	}
	return shown
}

// HoldsLock ends the line above the stack of a goroutine in a report, if others wait for a lock that it holds.
const HoldsLock = ", holding a lock"

// withStacks returns a failure whose text lists goroutines, of which some were left out. It adds their stacks to the
// message and to the facts.
func withStacks(kind, text string, leftOut int, list []*Goroutine) kernel.Failure {
	f := kernel.Failure{Kind: kind, Check: kind, Message: text, Facts: &kernel.Facts{}}
	if leftOut > 0 {
		f.Message += fmt.Sprintf("\nand %d more", leftOut)
	}
	for _, g := range list {
		wait := kernel.Wait{Heading: g.who() + ", " + g.shownReason(), Stack: g.info.frames(), HoldsLock: len(g.Holds) > 0}
		if wait.HoldsLock {
			wait.Heading += HoldsLock
		}
		f.Message += "\n\n" + wait.String()
		f.Facts.Waits = append(f.Facts.Waits, wait)
	}
	return f
}
