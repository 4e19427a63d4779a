package faultline

import (
	"fmt"
	"iter"
	"time"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/internal/runner/world/programs"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simgo"
)

// Kinds of failure in addition to the kernel's.
const (
	KindFinal       = failure.KindFinal       // a check after the run did not hold
	KindLiveness    = failure.KindLiveness    // something did not happen in time
	KindReadBack    = failure.KindReadBack    // the check of World.ReadBack kept returning an error
	KindStartup     = failure.KindStartup     // the system did not become ready, see World.Ready
	KindUser        = failure.KindUser        // World.Fail was called
	KindError       = failure.KindError       // t.Error or t.Fail was called in the code under test
	KindDeterminism = failure.KindDeterminism // two runs of one seed differed
	KindTimeout     = failure.KindTimeout     // an event did not end in real time
	KindDeadlock    = failure.KindDeadlock    // a goroutine of a program waits for a lock, or a client for anything, and can never continue
	KindLeak        = simgo.KindLeak          // another goroutine can never continue, see Options.Leaks
	KindRace        = simgo.KindRace          // the race detector has found a data race in an ordinary program
	KindLimit       = failure.KindLimit       // the run needed too many events
	KindCoverage    = failure.KindCoverage    // a property was never true in any run
	KindAlways      = failure.KindAlways      // what World.Always demands did not hold
	KindUnreachable = failure.KindUnreachable // what World.Unreachable forbids was reached
)

// Fail fails the run after the current event, under the given check name.
func (w *World) Fail(check, format string, args ...any) {
	defer programs.Leave(w.enter())
	w.Sim().Fail(kernel.Failure{Kind: KindUser, Check: check, Message: fmt.Sprintf(format, args...)})
}

// Invariant adds a check that must hold after every event. n is the node that the event ran on; it
// is nil for events of the world, such as a fault. Look only at what the event can have changed:
// the check runs often. With nodes given, it runs only after their events.
func (w *World) Invariant(name string, check func(n *Node) error, nodes ...*Node) {
	if !w.parts.Checks.Reserve("Invariant", name, check != nil) {
		return
	}
	w.parts.Checks.Invariant(name, func(k *kernel.Node) error {
		if w.parts.Debugger != nil {
			w.parts.Debugger.BeforeCheck(name, check)
		}
		return check(w.node(k))
	}, machines.Nodes(w.machinesFor("Invariant", name, nodes)))
}

// Final adds a check of the state at the end of a run that has not failed
// before.
func (w *World) Final(name string, check func() error) { w.parts.Checks.Final(name, check) }

// Eventually requires check to return nil at least once, within the given virtual time after the
// quiet phase begins. check runs after each event until it passes. The failure shows its last
// error, so that error should say what is missing and what the cluster is doing. A replay that
// leaves out operations skips the check.
func (w *World) Eventually(name string, within time.Duration, check func() error) {
	w.parts.Checks.Eventually(name, within, check)
}

// ReadBack is like [World.Eventually] for a check that has to ask the system, such as whether everything that
// was acknowledged is still there. check runs as ordinary Go on a client of its own. It is called when the
// quiet phase begins, and again after short pauses until it returns nil. Give its requests a time limit.
// If the quiet phase is shorter than within, the run grows to fit.
//
// Other clients go on meanwhile, so note what has been acknowledged before you ask. If check has not returned nil
// in time, the run fails with [KindReadBack] and the last error.
//
// ReadBack does not see what is lost after its first success. [World.ReadBackAtEnd] does.
func (w *World) ReadBack(name string, within time.Duration, check func() error) {
	w.parts.Checks.ReadBack(name, within, check)
}

// ReadBackAtEnd is like [World.ReadBack], but check is first called when only within is left of the run. With a long
// quiet phase, it finds data that a cleaner or an expiry removes minutes after a fault.
func (w *World) ReadBackAtEnd(name string, within time.Duration, check func() error) {
	w.parts.Checks.ReadBackAtEnd(name, within, check)
}

// Progress requires the system to make progress while faults spare a majority of the group
// "servers", a client, and the links that connect one of these servers and the client to the rest.
// After a period of length within without such a fault, check is called with the period's start
// time. It must return an error if nothing has succeeded since. Then the next period begins.
//
// Clients must keep trying, and find the servers that work. Choose within to cover the timeouts of
// clients and servers. A replay stops checking at the first operation that its schedule leaves out.
func (w *World) Progress(name string, within time.Duration, check func(since time.Duration) error) {
	w.parts.Checks.Progress(name, within, check)
}

// Restarts checks that nodes could lose power at any moment and keep what others rely on. It finds
// a missing sync without waiting for a power loss at the right moment.
//
// After events in which a node sends a message, restart is called with a copy of the disk as a
// power loss could leave it. It should read the disk as the program does when it starts, and return
// an error if something is missing that the node has promised. Writes to the copy do not affect the
// run. Only the given nodes are checked, or by default all nodes that use their disk. The summary
// warns if the check never ran.
func (w *World) Restarts(name string, restart func(n *Node, disk *simdisk.Volume) error, nodes ...*Node) {
	if w.parts.Checks.Reserve("Restarts", name, restart != nil) {
		check := func(m *machines.Machine, disk *simdisk.Volume) error { return restart(w.public(m), disk) }
		w.parts.Checks.Restarts(name, check, machines.Nodes(w.machinesFor("Restarts", name, nodes)))
	}
}

// HistoryCheck judges what the clients did and saw. The checkers of the module check, such as
// linear.Map(…), implement it.
//
// The error says what is wrong. It, or an error that it wraps, may have a method Artifacts()
// map[string][]byte. Those files, keyed by name, are added to the artifact directory.
type HistoryCheck interface {
	// Check returns nil if the history is valid. The operations come in the order of invocation, and
	// must not be changed.
	Check(ops iter.Seq[*history.Operation]) error
}

// ExcusingCheck is a [HistoryCheck] that tolerates some results, such as a loss that a disk fault
// explains or a search that ended undecided. The checkers of the module check implement it. The
// summary of a test counts the tolerated results.
type ExcusingCheck interface {
	HistoryCheck
	// CheckExcusing is like Check, and calls excused with the reason for each tolerated result.
	CheckExcusing(ops iter.Seq[*history.Operation], excused func(reason string)) error
}

// CheckHistory adds a check of what the clients did and saw. It runs at the end of a run that
// has not failed before. The summary counts the results that an [ExcusingCheck] tolerates.
func (w *World) CheckHistory(name string, by HistoryCheck) {
	switch by := by.(type) {
	case nil:
		w.Sim().Misuse(fmt.Errorf("faultline: CheckHistory(%q) is given no check", name))
	case ExcusingCheck:
		excused := func(reason string) { w.parts.Checks.Excuse(name, reason) }
		w.Final(name, func() error { return by.CheckExcusing(w.History().All(), excused) })
	default:
		w.Final(name, func() error { return by.Check(w.History().All()) })
	}
}

// Sometimes adds a property that should be true after at least one event of one seed. It shows
// that the test reaches the states where the system can break. A test lists its properties at the
// end; see also [Options.RequireSometimes].
func (w *World) Sometimes(name string, holds func() bool) { w.parts.Checks.Sometimes(name, holds) }

// Reachable returns a function to call at a place in the code that some seed should reach. It is
// reported like a property of [World.Sometimes].
func (w *World) Reachable(name string) (reached func()) { return w.parts.Checks.Reachable(name) }

// Unreachable returns a function to call at a place in the code that must never be reached. A call
// fails the run with its message after the current event.
func (w *World) Unreachable(name string) (reached func(format string, args ...any)) {
	return w.parts.Checks.Unreachable(name)
}

// Always returns an assertion for the code to call with a condition and a message. A false
// condition fails the run after the current event. Some seed should reach the assertion.
func (w *World) Always(name string) (holds func(ok bool, format string, args ...any)) {
	return w.parts.Checks.Always(name)
}

// Watermark tracks a maximum, such as the length of a queue. Call the returned function with each
// value. The test's summary lists the largest value and its seed.
func (w *World) Watermark(name string) (reached func(value int64)) {
	return w.parts.Checks.Watermark(name)
}
