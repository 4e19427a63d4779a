package simgo

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/kernel"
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
		return errors.New(w.describeDeadlock(stuck))
	}
	return nil
}

// mostReported is how many goroutines a failure describes.
const mostReported = 10

// describeDeadlock says who holds the locks that goroutines wait for, and adds the stacks.
func (w *waitGraph) describeDeadlock(stuck []*Goroutine) string {
	var b strings.Builder
	b.WriteString("deadlock: goroutines wait for locks that nobody unlocks; take locks in the same order everywhere, and unlock on every path")
	shown := distinct(stuck)
	stacks := slices.Clone(shown)
	for _, g := range shown {
		fmt.Fprintf(&b, "\n%s has waited for lock %d since %v; ", g.who(), g.Lock, g.since())
		holders := w.holds[g.Lock]
		if len(holders) == 0 {
			b.WriteString("the goroutine that has locked it is gone")
			continue
		}
		switch h := holders[0]; {
		case h.by.info.ended:
			fmt.Fprintf(&b, "a goroutine of %s has locked it at %s, and has ended", h.by.Node.Name(), h.at)
		case h.by == g:
			fmt.Fprintf(&b, "it has locked it itself at %s", h.at)
		default:
			fmt.Fprintf(&b, "%s has locked it at %s", h.by.who(), h.at)
			if !slices.Contains(stacks, h.by) {
				stacks = append(stacks, h.by)
			}
		}
	}
	b.WriteString(explainStoppedClock(stacks))
	writeStacks(&b, len(stuck)-len(shown), stacks)
	return b.String()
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

// writeStacks ends a list of goroutines, of which some were left out, with stacks.
func writeStacks(b *strings.Builder, leftOut int, list []*Goroutine) {
	if leftOut > 0 {
		fmt.Fprintf(b, "\nand %d more", leftOut)
	}
	for _, g := range list {
		holder := ""
		if len(g.Holds) > 0 {
			holder = HoldsLock
		}
		fmt.Fprintf(b, "\n\n%s, %s%s:\n%s", g.who(), g.Reason, holder, strings.TrimSuffix(g.Stack, "\n"))
	}
}
