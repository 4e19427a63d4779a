package simgo

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// Warning says that something is wrong with goroutines, although the run does not fail.
type Warning struct {
	Text       string // the same in all runs
	Goroutines int    // how many it is about
	IsNote     bool   // it asks for no action
}

// Warnings returns what [Runtime.Inspect] has found, and what was found when programs exited.
func (r *Runtime) Warnings() []Warning { return slices.Concat(r.warnings, r.recoveries) }

// Inspect fails the run if goroutines are deadlocked or in an endless loop, or if a main goroutine
// that [Runtime.MustFinish] names can never continue. Other goroutines that can never continue are
// leaks, see [Runtime.FailOnLeaks]. quiet is when the last fault ended; it is negative if there was no
// such moment. Call Inspect at the end of a run.
func (r *Runtime) Inspect(quiet kernel.Time) {
	in := inspection{waitGraph: waitGraph{runtime: r, since: quiet}, final: true}
	in.run()
}

// InspectAfterTest is [Runtime.Inspect] for an ordinary test that has passed. Goroutines that only queue for the lock of
// a leaked goroutine count as leaks.
func (r *Runtime) InspectAfterTest() {
	in := inspection{waitGraph: waitGraph{runtime: r, since: -1}, final: true, afterTest: true}
	in.run()
}

// InspectSoFar is [Runtime.Inspect] for a run that goes on. It reports only what is certain already.
func (r *Runtime) InspectSoFar() { r.inspectEarly(nil) }

func (r *Runtime) inspectEarly(exiting *Process) {
	in := inspection{waitGraph: waitGraph{runtime: r, since: -1}, exiting: exiting}
	in.run()
}

// settled is how long a goroutine must have waited before a garbage collection is spent on it. At
// the end of a run many goroutines have only just begun to wait.
const settled = 100 * time.Millisecond

// inspection is one look at the goroutines.
type inspection struct {
	waitGraph
	exiting *Process // the only process to judge; nil for all
	final   bool     // the run is over

	afterTest bool // see InspectAfterTest
}

func (in *inspection) run() {
	r := in.runtime
	if r != running || r.sim == nil || r.sim.Failure() != nil {
		return
	}
	if !r.FailOnLeaks || in.exiting != nil {
		in.age = settled
	}
	judged := uint32(0)
	if in.exiting != nil {
		judged = in.exiting.number
	}
	suspect, decisive, sample := in.plan(goroutineInfos(judged, false))
	if decisive && r.FailOnLeaks && in.exiting == nil {
		in.load()
		decisive = len(in.filter(in.needsSearch)) > 0
	}
	if decisive || sample {
		door.findLeaks(in.final)
	} else if !suspect {
		return
	}
	in.load()
	in.searched = decisive
	if in.exiting != nil {
		in.forgetMain()
	}
	if in.failDeadlock() || in.failLoop() || in.failHang() {
		return
	}
	in.searched = decisive || sample
	in.reportLeaks()
	in.warnOfLocks()
}

// judges reports whether the inspection is about a goroutine.
func (in *inspection) judges(i *goroutineInfo) bool {
	return !i.ended && (in.exiting == nil || in.exiting.number == i.process) && in.runtime.processes[i.process] != nil
}

// mustFinish reports whether it fails the run that a goroutine can never continue.
func (in *inspection) mustFinish(i *goroutineInfo) bool {
	r := in.runtime
	return i.main && i.reason != waitsOnPurpose && r.MustFinish != nil && r.MustFinish(r.processes[i.process].node)
}

// seen counts how often the same goroutines were found waiting. Servers have idle goroutines in
// every run, and a search for leaks can take longer than the run. Who holds runs may use it.
var seen = map[uint64]uint{} //faultline:allow package-var it decides only how often a warning is counted

// sampleEvery is how rarely the same waiting goroutines are searched for leaks that cannot fail a run.
const sampleEvery = 16

// plan reports whether any goroutine is worth a closer look, and whether to search for leaks:
// because the result can fail the run, or as a sample for warnings.
func (in *inspection) plan(infos []goroutineInfo) (suspect, decisive, sample bool) {
	var waiting uint64 // a hash of who waits for what
	for k := range infos {
		i := &infos[k]
		if !in.judges(i) {
			continue
		}
		suspect = suspect || i.waitsForLock() || in.spins(i) || in.mustFinish(i) && i.waitsForGoroutine() && i.since <= epoch+int64(in.since)
		if !i.waitsForGoroutine() || i.reason == waitsOnPurpose || epoch+int64(in.runtime.sim.Now())-i.since < int64(in.age) {
			continue
		}
		decisive = decisive || i.waitsForLock() || in.mustFinish(i)
		if in.exiting == nil || i.reason == waitsToSend {
			decisive = decisive || in.runtime.FailOnLeaks
			waiting += kernel.KeyOf(i.reason) * uint64(i.started<<1|1)
		}
	}
	if waiting != 0 && !decisive {
		sample = seen[waiting] < 2 || seen[waiting]%sampleEvery == 0
		seen[waiting]++
	}
	return suspect, decisive, sample
}

// needsSearch reports whether a goroutine is a reason to search for leaks, which takes longer than most runs of a test.
func (in *inspection) needsSearch(g *Goroutine) bool {
	switch {
	case !g.info.waitsForGoroutine():
		return false
	case g.info.waitsForLock(), g.info.bubble.root:
		return true
	case g.waitsIn() == "testing.(*T).Run\n", g.writesRequests(): // it can only leak with its subtest, or with its reader
		return false
	}
	return !in.afterTest || !in.isKnownLeak(g)
}

// filter returns the goroutines that the inspection is about and that f accepts.
func (in *inspection) filter(f func(g *Goroutine) bool) (list []*Goroutine) {
	for i := range in.all {
		if g := &in.all[i]; in.judges(&g.info) && f(g) {
			list = append(list, g)
		}
	}
	return list
}

func (in *inspection) fail(f kernel.Failure) bool {
	in.runtime.sim.Fail(f)
	return true
}

// failOnLocks fails the run for goroutines that wait for locks forever.
func (in *inspection) failOnLocks(stuck ...*Goroutine) bool {
	f, waits := in.describeDeadlock(stuck)
	in.fail(f)
	fact.LockWaits.Add(in.runtime.sim, waits)
	return true
}

func (in *inspection) warn(format string, args ...any) {
	in.runtime.addWarning(Warning{Text: fmt.Sprintf(format, args...), Goroutines: 1})
}

func (r *Runtime) addWarning(added Warning) {
	if i := slices.IndexFunc(r.warnings, func(w Warning) bool { return w.Text == added.Text }); i >= 0 {
		r.warnings[i].Goroutines++
		return
	}
	r.warnings = append(r.warnings, added)
}

// forgetMain drops leaks that may only be due to the end of the main goroutine. Senders remain, and
// so do goroutines that wait for a mutex that they hold, or whose holder has ended.
func (in *inspection) forgetMain() {
	for i := range in.all {
		g := &in.all[i]
		abandoned := g.info.waitsForLock() && slices.ContainsFunc(in.awaited(g), func(h *Goroutine) bool { return h == g || h.info.ended })
		g.info.leaked = g.info.leaked && (abandoned || g.Reason == waitsToSend && len(g.Holds) == 0)
	}
}

func (in *inspection) failDeadlock() bool {
	stuck := in.deadlocked(func(g *Goroutine) bool { return in.judges(&g.info) })
	isLeak := in.afterTest && !slices.ContainsFunc(stuck, func(g *Goroutine) bool { return !in.queuesBehindLeak(g, len(stuck)) })
	if len(stuck) == 0 || isLeak && !in.runtime.FailOnLeaks {
		return false
	}
	in.failOnLocks(stuck...)
	in.runtime.sim.Failure().Facts.BehindLeak = isLeak
	return true
}

// queuesBehindLeak reports whether a goroutine waits for a lock only because its holder waits for an event that never
// comes. A holder that sends may wait for that very goroutine. A chain of more than depth locks is a cycle.
func (in *inspection) queuesBehindLeak(g *Goroutine, depth int) bool {
	if g.info.ended || !g.info.waitsForLock() {
		return !g.info.ended && (g.Reason == "chan receive" || g.Reason == "select")
	}
	holders := in.awaited(g)
	isOther := func(h *Goroutine) bool { return !in.queuesBehindLeak(h, depth-1) }
	return depth > 0 && len(holders) > 0 && !slices.ContainsFunc(holders, isOther)
}

// A goroutine is taken for an endless loop only after this much work, about 50 million operations. It
// must also have been busy for longSpin at the end of a run, or for endlessSpin before.
const (
	spinWork    = 500 * time.Millisecond
	longSpin    = time.Second
	endlessSpin = time.Hour
)

// spins reports whether a goroutine has been busy for very long, or throughout the quiet phase.
func (in *inspection) spins(i *goroutineInfo) bool {
	limit := endlessSpin
	if in.final && (in.since < 0 || i.activity.since <= epoch+int64(in.since)) {
		limit = longSpin
	}
	return i.delayed && in.exiting == nil && i.activity.spent >= int64(spinWork) && i.activity.napped >= int64(limit)
}

// failLoop fails the run for a busy goroutine that polls nothing, or nothing that can change. Without a
// quiet phase it may just have much to do.
func (in *inspection) failLoop() bool {
	for _, g := range in.filter(func(g *Goroutine) bool { return in.spins(&g.info) }) {
		a := g.info.activity
		did, early := a.did|a.didBefore, in.since < 0 && a.napped < int64(endlessSpin)
		if early || did&didReadClock != 0 || did&didPoll != 0 && !in.isolated(g.info.process) {
			if in.final {
				in.warn("busy loop: %s runs for seconds and never waits", g.origin())
			}
			continue
		}
		in.runtime.sim.Fail(kernel.Failure{Kind: KindLoop, Check: KindLoop, Node: g.Node.Name(), Stack: g.Stack, Message: fmt.Sprintf(
			"%s has been busy since %v and never waits; it is at %s now; wait for a timer in this loop, or end it",
			g.who(), kernel.Time(g.info.activity.since-epoch), g.blocked())})
		return true
	}
	return false
}

func (in *inspection) failHang() bool {
	for _, m := range in.filter(func(g *Goroutine) bool { return in.mustFinish(&g.info) && g.info.waitsForGoroutine() }) {
		alone := m.Since <= in.since && in.isolated(m.info.process) && !slices.ContainsFunc(in.all, func(g Goroutine) bool {
			return g.info.process == m.info.process && g.info.delayed
		})
		if in.leaked(m) || alone {
			return in.fail(describeWaits(KindDeadlock, "deadlock: "+m.Node.Name()+" can never continue", in.filter(func(g *Goroutine) bool {
				return g.info.process == m.info.process && (alone || in.leaked(g))
			})))
		}
	}
	return false
}

// reportLeaks fails the run or warns for goroutines that can never continue.
func (in *inspection) reportLeaks() {
	leaks := in.filter(func(g *Goroutine) bool { return in.leaked(g) && !in.idle(g) })
	if slices.ContainsFunc(leaks, (*Goroutine).readsResponse) { // the writer of its connection leaks with it
		leaks = slices.DeleteFunc(leaks, (*Goroutine).writesRequests)
	}
	if in.runtime.FailOnLeaks {
		if leaks = slices.DeleteFunc(leaks, in.isKnownLeak); len(leaks) > 0 {
			in.fail(describeLeaks(leaks))
		}
		return
	}
	for _, g := range leaks {
		if g.readsResponse() {
			in.warn("connection leak: %s", g.unclosedBody())
			continue
		}
		text := fmt.Sprintf("%s waits at %s forever (%s)", g.origin(), g.blocked(), g.Reason)
		if g.isLeftOfSetup(leaks) {
			in.runtime.addWarning(Warning{Text: "a library has left a goroutine behind: " + text, Goroutines: 1, IsNote: true})
		} else {
			in.warn("goroutine leak: %s", text)
		}
	}
}

// isLeftOfSetup reports whether a leak has no line of the user and does not grow: a library has
// started the goroutine for the main goroutine, and only once.
func (g *Goroutine) isLeftOfSetup(leaks []*Goroutine) bool {
	_, isUsers := usersFrame(g.info.started)
	isUsers = isUsers || len(linesOf(g.info.stack[:g.info.depth()], 1, isUsersFrame)) > 0
	isTwin := func(other *Goroutine) bool {
		return other != g && other.info.process == g.info.process && other.info.started == g.info.started
	}
	return g.info.fromMain && !isUsers && !slices.ContainsFunc(leaks, isTwin)
}

func describeLeaks(leaks []*Goroutine) kernel.Failure {
	return describeWaits(KindLeak, "goroutines wait for something that no other goroutine can reach", leaks)
}

func (in *inspection) isKnownLeak(g *Goroutine) bool {
	known := in.runtime.Known
	return known != nil && known(new(describeLeaks([]*Goroutine{g})))
}

// idle reports whether a goroutine waits forever by design. A server's main goroutine often does,
// and so do the workers that it has started and that nobody gives work.
func (in *inspection) idle(g *Goroutine) bool {
	if g.Reason == waitsOnPurpose {
		return true
	}
	return g.Reason != waitsToSend && (g.info.main || g.info.fromMain && slices.ContainsFunc(in.all, func(m Goroutine) bool {
		return m.info.process == g.info.process && m.info.main && m.info.leaked
	}))
}

// warnOfLocks warns of what is likely a deadlock, but cannot be proved: the holder of a lock has
// waited without a deadline for as long as others have waited for the lock.
func (in *inspection) warnOfLocks() {
	for _, g := range in.filter(func(g *Goroutine) bool { return g.info.waitsForLock() && g.Since <= in.since && !in.takesTurn(g) }) {
		for _, h := range in.awaited(g) {
			waits := h.info.waitsForGoroutine() && !h.info.waitsForLock() || h.usesDescriptor() && !h.info.timed
			if !waits || h.Since > in.since {
				continue
			}
			if in.runtime.ExpectDeadlock {
				in.failOnLocks(g)
				return
			}
			in.warn("likely deadlock: %s has waited at %s for a lock throughout the quiet phase; its holder waits at %s without a timeout",
				g.origin(), g.blocked(), h.blocked())
		}
	}
}

// origin names a goroutine without its node.
func (g *Goroutine) origin() string {
	switch {
	case g.info.main:
		return "the main goroutine"
	case g.Started == "":
		return "a goroutine of the standard library"
	}
	return "a goroutine started at " + g.Started
}

// Waiting returns the headline, followed by the stacks of all programs' waiting goroutines.
func (r *Runtime) Waiting(headline string) string { return r.Stuck("", headline).Message }

// Stuck returns a failure of a kind whose message is that of [Runtime.Waiting]. Its facts have the goroutines.
func (r *Runtime) Stuck(kind, headline string) kernel.Failure {
	in := inspection{waitGraph: waitGraph{runtime: r, all: r.goroutines()}}
	return describeWaits(kind, headline, in.filter(func(*Goroutine) bool { return true }))
}

// AnySleeps reports whether some goroutine waits for a timer.
func (r *Runtime) AnySleeps() bool {
	return slices.ContainsFunc(r.Goroutines(), func(g Goroutine) bool { return g.info.timed || g.Reason == "sleep" })
}

// GoroutinesAfter returns the numbers of the goroutines that have not ended, apart from the first n that were started.
func (r *Runtime) GoroutinesAfter(n int) (numbers []int) {
	for _, i := range goroutineInfos(0, false) {
		if int(i.ordinal) > n {
			numbers = append(numbers, int(i.ordinal))
		}
	}
	return numbers
}

// TestsWait reports whether every test function has waited since a moment, and without a timer.
func (r *Runtime) TestsWait(since kernel.Time) bool {
	return !slices.ContainsFunc(r.Goroutines(), func(g Goroutine) bool {
		return strings.Contains(g.Stack, "testing.tRunner\n") && (g.Since > since || g.info.timed || g.Reason == "sleep")
	})
}

func describeWaits(kind, headline string, list []*Goroutine) kernel.Failure {
	var b strings.Builder
	b.WriteString(headline)
	list = slices.DeleteFunc(list, (*Goroutine).waitsForTest)
	shown := distinct(list)
	for _, g := range shown {
		fmt.Fprintf(&b, "\n%s has waited at %s since %v (%s)", g.who(), g.blocked(), g.since(), g.shownReason())
		if kind == KindLeak && g.readsResponse() {
			b.WriteString("\n" + g.unclosedBody())
		}
	}
	b.WriteString(explainStoppedClock(list))
	return withStacks(kind, b.String(), len(list)-len(shown), shown)
}
