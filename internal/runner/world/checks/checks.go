// Package checks runs the checks of a world, and counts which of its properties a run has covered.
package checks

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/stops"
	"github.com/hmdsefi/faultline/internal/runner/world/clients"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/internal/runner/world/plan"
	"github.com/hmdsefi/faultline/internal/runner/world/programs"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// Set holds the checks and the properties of a run. Methods that are named after a method of faultline.World
// implement that method.
type Set struct {
	sim      *kernel.Sim
	machines *machines.Set
	programs *programs.Set
	clients  *clients.Set
	phases   *plan.Phases
	debugger *stops.Session
	activity *atomic.Pointer[string]

	names      map[string]bool
	checked    bool // some check can fail a run
	invariants []*invariant
	finals     []final
	finalErr   error // of the final check that failed
	exceptions []run.Exception
	eventually []*eventually
	inOvertime bool // the checks of the quiet phase have no deadlines
	readBacks  []run.ReadBack
	restarts   []run.RestartsCheck
	properties []*property
}

// Config names the parts of a run that checks look at.
type Config struct {
	Machines *machines.Set
	Programs *programs.Set
	Clients  *clients.Set
	Phases   *plan.Phases
	Debugger *stops.Session          // nil except in faultline debug
	Activity *atomic.Pointer[string] // tells the watchdog which final check is running
}

// New returns a set without checks.
func New(cfg Config) *Set {
	return &Set{
		sim:      cfg.Machines.Sim,
		machines: cfg.Machines,
		programs: cfg.Programs,
		clients:  cfg.Clients,
		phases:   cfg.Phases,
		debugger: cfg.Debugger,
		activity: cfg.Activity,
		names:    map[string]bool{},
	}
}

// Reserve reserves the name of a check that a call of the World adds; given says
// whether it has the function that it needs.
func (s *Set) Reserve(call, name string, given bool) bool {
	if !s.machines.InSetup(call) {
		return false
	}
	err := kernel.CheckName(name)
	switch {
	case name == "":
		s.sim.Misuse(fmt.Errorf("faultline: a check has an empty name; give each check one"))
	case err != nil:
		s.sim.Misuse(fmt.Errorf("faultline: a check cannot be called %q: %w", name, err))
	case !given:
		s.sim.Misuse(fmt.Errorf("faultline: %s(%q) is given no function", call, name))
	case s.names[name]:
		s.sim.Misuse(fmt.Errorf("faultline: two checks are called %q; names must be unique", name))
	default:
		s.names[name] = true
		s.checked = s.checked || !slices.Contains([]string{"Sometimes", "Reachable", "Watermark"}, call)
		return true
	}
	return false
}

// Report adds the checks to what a run with these branches has left.
func (s *Set) Report(system *run.System, branches []kernel.Branch) {
	system.Tally.Coverage = s.coverage(branches)
	system.Tally.Checked = s.programs.Test != nil || s.Any()
	system.Tally.Checks = slices.Sorted(maps.Keys(s.names))
	system.Tally.Restarts = s.restarts
	system.Tally.Exceptions = s.exceptions
	system.Tally.ReadBacks = s.readBacks
	system.Evidence.Files = s.finalFiles
}

// Any reports whether the test has declared a check. A passing run does not show the calls of World.Fail that it has not reached.
func (s *Set) Any() bool {
	return s.checked || slices.ContainsFunc(s.sim.InvariantStats(), func(v kernel.InvariantStats) bool { return !s.names[v.Name] })
}

type final struct {
	kind  string // of its failure
	name  string
	check func() error

	holdsAtAnyLength bool
}

// Final adds a check of the state at the end of a run that has not failed
// before.
func (s *Set) Final(name string, check func() error) {
	if s.Reserve("Final", name, check != nil) {
		s.finals = append(s.finals, final{kind: failure.KindFinal, name: name, check: check})
	}
}

// FinalAtAnyLength is like [Set.Final] for a check that does not rely on the length of the run.
func (s *Set) FinalAtAnyLength(name string, check func() error) {
	if s.Reserve("Final", name, check != nil) {
		s.finals = append(s.finals, final{kind: failure.KindFinal, name: name, check: check, holdsAtAnyLength: true})
	}
}

// HoldsAtAnyLength reports whether a check is from [Set.FinalAtAnyLength].
func (s *Set) HoldsAtAnyLength(name string) bool {
	return slices.ContainsFunc(s.finals, func(f final) bool { return f.name == name && f.holdsAtAnyLength })
}

// HoldAtAnyLength reports whether no check relies on the length of the quiet phase.
func (s *Set) HoldAtAnyLength() bool {
	return len(s.eventually) == 0 && !slices.ContainsFunc(s.finals, func(f final) bool { return !f.holdsAtAnyLength })
}

// RunFinals runs the checks after the run; the first that does not hold fails it. The invariants go first, if they
// still owe a call.
func (s *Set) RunFinals() {
	for _, v := range s.invariants {
		if len(v.owed) > 0 {
			s.runFinal(final{kind: kernel.KindInvariant, name: v.name, check: v.atEnd})
		}
	}
	for _, f := range s.finals {
		s.runFinal(f)
	}
}

// runFinal runs a check unless the run has failed. The run goes on while the check needs a mutex of a program.
func (s *Set) runFinal(f final) {
	if s.sim.Failure() != nil {
		return
	}
	var err error
	var text string
	isDecided := func() bool {
		text, err = s.callFinal(f)
		if errors.Is(err, simgo.ErrLocked) {
			s.activity.Store(nil) // events follow
			return false
		}
		return true
	}
	if !isDecided() {
		s.runOn(s.sim.RunUntil(s.sim.Now()), isDecided)
	}
	if err != nil && s.sim.Failure() == nil {
		s.finalErr = err
		s.sim.Fail(kernel.Failure{Kind: f.kind, Check: f.name, Message: text, Violated: violationOf(err)})
	}
}

// callFinal calls a check once, and returns its error with the text.
func (s *Set) callFinal(f final) (text string, err error) {
	s.activity.Store(&f.name)
	err = s.sim.Guard(f.name, func() error {
		s.debugger.BeforeCheck(f.name, f.check)
		err := s.programs.Try(&f.name, f.check)
		if err != nil {
			text = err.Error() // the user's code too
		}
		return err
	})
	return text, err
}

// violationOf returns when a history could no longer pass, if the error of its check says so. Otherwise it returns 0.
func violationOf(err error) kernel.Time {
	var dated interface{ Time() time.Duration }
	if !errors.As(err, &dated) {
		return 0
	}
	return kernel.Time(dated.Time())
}

// finalFiles returns the files of the final check that failed.
func (s *Set) finalFiles() map[string][]byte {
	var shows interface{ Artifacts() map[string][]byte }
	if !errors.As(s.finalErr, &shows) {
		return nil
	}
	return shows.Artifacts()
}

// Excuse counts a result that a check tolerates.
func (s *Set) Excuse(check, reason string) {
	s.exceptions = run.AddException(s.exceptions, run.Exception{Check: check, Times: 1, First: reason})
}
