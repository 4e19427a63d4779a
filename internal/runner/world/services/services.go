// Package services opens, saves and closes the ready-made nodes of a run, which may use real servers outside the
// simulation.
package services

import (
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/watchdog"
	"github.com/hmdsefi/faultline/kernel"
)

// Service is a node that the system under test depends on. faultline.Service documents the fields.
type Service struct {
	Product, Version string
	Main             func(*kernel.Node)
	NewHandler       kernel.Factory
	Faults           fault.Rules
	Ignores          func(fault.KindInfo) bool
	Work             func() time.Duration
	Close            func()
	Save             func() (any, error)
	SkipIDs          func() error
	Deadlocks        func() int
	Columns          func(row []string) []string

	name string
}

// Set holds the services of a run.
type Set struct {
	Upgrade Upgrade // never nil

	sim      *kernel.Sim
	activity *atomic.Pointer[string]
	outside  outside
	opened   []Service
}

// New returns a set without services. activity tells the watchdog what the run is doing.
func New(sim *kernel.Sim, activity *atomic.Pointer[string]) *Set {
	return &Set{Upgrade: noUpgrade{}, sim: sim, activity: activity}
}

// Begin lets services work outside the simulation, until end closes them. Both are called outside the simulation.
func (set *Set) Begin() (end func()) {
	var stop func()
	set.outside, stop = startOutside()
	return func() {
		defer stop()
		for _, s := range set.opened {
			if s.Close != nil {
				s.Close()
			}
		}
	}
}

// Open calls open outside the simulation. If that fails, the setup is wrong and ok is false.
func (set *Set) Open(name string, open func() (Service, error)) (s Service, ok bool) {
	err := errors.New("its preparation has called t.Fatal; return an error instead")
	set.CallOutside(func() { s, err = open() })
	s.name = name
	switch {
	case errors.Is(err, errors.ErrUnsupported):
		set.sim.Misuse(&run.SkipError{Why: fmt.Sprintf("%s cannot run here: %v", name, err)})
	case err != nil:
		set.sim.Misuse(fmt.Errorf("faultline: %s: %w", name, err))
	default:
		set.opened = append(set.opened, s)
	}
	return s, err == nil
}

// CallOutside calls f with real time and real sockets. The watchdog gives it the time that a server needs to start.
func (set *Set) CallOutside(f func()) {
	set.activity.Store(watchdog.Preparing)
	set.outside.call(f)
	set.activity.Store(nil)
}

// Names returns the names of the services.
func (set *Set) Names() (names []string) {
	for _, s := range set.opened {
		names = append(names, s.name)
	}
	return names
}

// Reliable returns the names of the services that have no faults.
func (set *Set) Reliable() (names []string) {
	for _, s := range set.opened {
		if len(s.Faults) == 0 {
			names = append(names, s.name)
		}
	}
	return names
}

// Rules returns the rules that the services add to the rules of a test. They add none to a test without rules.
func (set *Set) Rules(ofTest fault.Rules) (rules fault.Rules) {
	if len(ofTest) == 0 {
		return nil
	}
	for _, s := range set.opened {
		rules = append(rules, s.Faults...)
	}
	if len(ofTest.Only(fault.PowerLoss)) == 0 { // the test promises nothing about power
		rules = slices.DeleteFunc(rules, func(r fault.Rule) bool { return r.Kind == fault.PowerLoss && r.Every == 0 })
	}
	return rules
}

// RemarkOn warns of the faults that have hit a service in vain.
func (set *Set) RemarkOn(injector *fault.Injector, warn func(run.Remark)) {
	for _, s := range set.opened {
		var kinds []fault.Kind
		for _, f := range injector.Faults() {
			if info, _ := f.Kind.Info(); s.Ignores != nil && s.Ignores(info) && slices.Contains(f.Nodes, s.name) && !slices.Contains(kinds, f.Kind) {
				kinds = append(kinds, f.Kind)
				warn(run.Remark{Text: fmt.Sprintf(
					"not simulated: the effect of %s on the data of %s; aim that fault at another node", f.Kind, s.name)})
			}
		}
	}
}

// CanSkipIDs reports whether [Set.SkipIDs] reaches any service.
func (set *Set) CanSkipIDs() bool {
	return slices.ContainsFunc(set.opened, func(s Service) bool { return s.SkipIDs != nil })
}

// SkipIDs makes the services leave a gap in the IDs that they generate.
func (set *Set) SkipIDs() {
	for _, s := range set.opened {
		if s.SkipIDs == nil {
			continue
		}
		if err := s.SkipIDs(); err != nil {
			set.sim.Misuse(fmt.Errorf("faultline: %s cannot skip IDs: %w", s.name, err))
		}
	}
}

// HaveDeadlocked reports whether a service has refused a request to end a deadlock.
func (set *Set) HaveDeadlocked() bool {
	return slices.ContainsFunc(set.opened, func(s Service) bool { return s.Deadlocks != nil && s.Deadlocks() > 0 })
}

// Columns returns the names of the values in a row that a service has returned, or nil.
func (set *Set) Columns(row []string) []string {
	for _, s := range set.opened {
		if s.Columns == nil {
			continue
		}
		if names := s.Columns(row); names != nil {
			return names
		}
	}
	return nil
}

// CanSave reports whether a node has a service that can save its data.
func (set *Set) CanSave(node string) bool {
	return slices.ContainsFunc(set.opened, func(s Service) bool { return s.name == node && s.Save != nil })
}

// Save returns the data of such a service.
func (set *Set) Save(node string) (data any, err error) {
	i := slices.IndexFunc(set.opened, func(s Service) bool { return s.name == node })
	set.outside.call(func() { data, err = set.opened[i].Save() })
	return data, err
}

// Work returns the work of the real servers so far.
func (set *Set) Work() (work time.Duration) {
	for _, s := range set.opened {
		if s.Work != nil {
			work += s.Work()
		}
	}
	return work
}

// Report adds the services, and the work of their real servers, to what a run has left.
func (set *Set) Report(system *run.System) {
	system.Reliable = set.Reliable()
	system.ProgramWork += set.Work()
	for _, s := range set.opened {
		if s.Product != "" {
			system.Evidence.Versions = append(system.Evidence.Versions, artifact.Setting{Name: s.Product, Value: s.Version})
		}
	}
}
