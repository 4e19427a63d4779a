package faultline

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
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
	KindCoverage    = failure.KindCoverage    // a property was never true in the sweep
	KindAlways      = failure.KindAlways      // what World.Always demands did not hold
	KindUnreachable = failure.KindUnreachable // what World.Unreachable forbids was reached
)

type final struct {
	name  string
	check func() error
}

// reserveCheck reserves the name of a check that a call of the World adds; given says
// whether it has the function that it needs.
func (w *World) reserveCheck(call, name string, given bool) bool {
	if !w.before(call) {
		return false
	}
	err := kernel.CheckName(name)
	switch {
	case name == "":
		w.sim.Misuse(fmt.Errorf("faultline: a check has an empty name; give each check one"))
	case err != nil:
		w.sim.Misuse(fmt.Errorf("faultline: a check cannot be called %q: %w", name, err))
	case !given:
		w.sim.Misuse(fmt.Errorf("faultline: %s(%q) is given no function", call, name))
	case w.names[name]:
		w.sim.Misuse(fmt.Errorf("faultline: two checks are called %q; names must be unique", name))
	default:
		w.names[name] = true
		w.checked = w.checked || !slices.Contains([]string{"Sometimes", "Reachable", "Watermark"}, call)
		return true
	}
	return false
}

// Invariant adds a check that must hold after every event. n is the node that the event ran on; it
// is nil for events of the world, such as a fault. Look only at what the event can have changed:
// the check runs often. With nodes given, it runs only after their events.
func (w *World) Invariant(name string, check func(n *Node) error, nodes ...*Node) {
	if !w.reserveCheck("Invariant", name, check != nil) {
		return
	}
	kernelNodes := make([]*kernel.Node, len(nodes))
	for i, n := range nodes {
		if !w.made("Invariant", name, n) {
			return
		}
		kernelNodes[i] = n.Node
	}
	w.sim.Invariant(name, func(k *kernel.Node) error {
		if w.debugger != nil {
			w.debugger.BeforeCheck(name, check)
		}
		return check(w.node(k))
	}, kernelNodes...)
}

// hasChecks reports whether the test has declared a check. A passing run does not show the calls of World.Fail that it has not reached.
func (w *World) hasChecks() bool {
	return w.checked || slices.ContainsFunc(w.sim.InvariantStats(), func(v kernel.InvariantStats) bool { return !w.names[v.Name] })
}

// node finds the Node of a kernel node: nil for the world, and for a node that
// was added behind the World's back.
func (w *World) node(k *kernel.Node) *Node {
	if k == nil || k.Index() >= len(w.nodes) {
		return nil
	}
	return w.nodes[k.Index()]
}

// Final adds a check of the state at the end of a run that has not failed
// before.
func (w *World) Final(name string, check func() error) {
	if w.reserveCheck("Final", name, check != nil) {
		w.finals = append(w.finals, final{name, check})
	}
}

// runFinals runs the checks after the run; the first that does not hold fails
// it.
func (w *World) runFinals() {
	for _, f := range w.finals {
		if w.sim.Failure() != nil {
			return
		}
		w.phase.Store(&f.name)
		text := ""
		err := w.sim.Guard(f.name, func() error {
			w.debugger.BeforeCheck(f.name, f.check)
			err := f.check()
			if err != nil {
				text = err.Error() // the user's code too
			}
			return err
		})
		if err != nil && w.sim.Failure() == nil {
			w.finalErr = err
			w.sim.Fail(kernel.Failure{Kind: KindFinal, Check: f.name, Message: text})
		}
	}
}

// eventually is something that must happen in the quiet phase.
type eventually struct {
	name   string
	within time.Duration
	check  func() error
	last   error
	done   bool
	atEnd  bool // its time is the end of the quiet phase, and not its beginning

	overdue func(last error) kernel.Failure // returns the kind and the message of the failure
}

// Eventually requires check to return nil at least once, within the given virtual time after the
// quiet phase begins. check runs after each event until it passes. The failure shows its last
// error, so that error should say what is missing and what the cluster is doing. A replay that
// leaves out operations skips the check.
func (w *World) Eventually(name string, within time.Duration, check func() error) {
	w.addEventually("Eventually", &eventually{
		name:   name,
		within: within,
		check:  check,
		overdue: func(last error) kernel.Failure {
			return kernel.Failure{Kind: KindLiveness, Message: fmt.Sprintf("did not happen within %v after the faults were over: %v", within, last)}
		},
	})
}

// addEventually adds a check of the quiet phase for a call of the World.
func (w *World) addEventually(call string, e *eventually) {
	if !w.reserveCheck(call, e.name, e.check != nil) {
		return
	}
	switch {
	case e.within <= 0:
		w.sim.Misuse(fmt.Errorf("faultline: %s %q within %v: the time must be positive", call, e.name, e.within))
	case w.quiet == 0:
		w.sim.Misuse(fmt.Errorf("faultline: %s %q needs a quiet phase, and Options.QuietFor says that there is none", call, e.name))
	case w.load == choice.LoadListed: // the load that it needs may be left out
	case w.quiet+e.within > w.opt.Duration:
		w.sim.Misuse(fmt.Errorf("faultline: %s %q within %v ends after the run: the quiet phase lasts %v; make Options.Duration or QuietFor longer",
			call, e.name, e.within, w.opt.Duration-w.quiet))
	default:
		w.eventually = append(w.eventually, e)
	}
}

// begins returns when the time for the check begins.
func (e *eventually) begins(w *World) time.Duration {
	if e.atEnd {
		return w.opt.Duration - e.within
	}
	return w.quiet
}

func (w *World) armEventually() {
	for _, e := range w.eventually {
		w.sim.Invariant(e.name, func(*kernel.Node) error {
			if now := w.sim.Now(); now < kernel.Time(w.quiet) {
				return kernel.HoldsUntil(w.quiet)
			}
			if e.last = e.check(); e.last == nil {
				e.done = true
				return kernel.HoldsUntil(kernel.MaxTime)
			}
			return nil
		})
		w.sim.At(kernel.Time(e.begins(w)+e.within), func() {
			if !e.done && !w.inOvertime {
				f := e.overdue(e.last)
				f.Check = e.name
				w.sim.Fail(f)
			}
		})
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

// CheckHistory adds a check of what the clients did and saw. It runs at the end of a run that
// has not failed before. The summary counts the results that an [ExcusingCheck] tolerates.
func (w *World) CheckHistory(name string, by HistoryCheck) {
	if by == nil {
		w.sim.Misuse(fmt.Errorf("faultline: CheckHistory(%q) is given no check", name))
		return
	}
	w.Final(name, func() error { return w.checkHistory(name, by) })
}

// finalFiles returns the files of the final check that failed.
func (w *World) finalFiles() map[string][]byte {
	var shows interface{ Artifacts() map[string][]byte }
	if !errors.As(w.finalErr, &shows) {
		return nil
	}
	return shows.Artifacts()
}

// ExcusingCheck is a [HistoryCheck] that tolerates some results, such as a loss that a disk fault
// explains or a search that ended undecided. The checkers of the module check implement it. The
// summary of a sweep counts the tolerated results.
type ExcusingCheck interface {
	HistoryCheck
	// CheckExcusing is like Check, and calls excused with the reason for each tolerated result.
	CheckExcusing(ops iter.Seq[*history.Operation], excused func(reason string)) error
}

// checkHistory runs a check of the history, and counts the results that it tolerates.
func (w *World) checkHistory(name string, by HistoryCheck) error {
	x, ok := by.(ExcusingCheck)
	if !ok {
		return by.Check(w.history.All())
	}
	return x.CheckExcusing(w.history.All(), func(reason string) {
		w.exceptions = run.AddException(w.exceptions, run.Exception{Check: name, Times: 1, First: reason})
	})
}
