package faultline

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/watchdog"
	"github.com/hmdsefi/faultline/kernel"
)

// Service is a ready-made node that the system under test depends on, such as the database of the module
// services/postgres. Only authors of such modules need it.
type Service struct {
	// Product and Version identify a real server outside the simulation, if the node uses one.
	// Artifacts record them, and a replay warns if the version differs.
	Product, Version string
	// Main is the node's program as ordinary Go, see [World.GoServer].
	Main func(n *Node)
	// NewHandler makes the node's program as callbacks, if Main is nil.
	NewHandler func(n *Node) kernel.Handler
	// Faults are added to the random faults of a world that has any, see [fault.Dependency].
	Faults fault.Rules
	// Ignores reports the kinds of faults that do not reach the service. If such a fault hits the node, the
	// summary warns. It may be nil.
	Ignores func(fault.KindInfo) bool
	// Work estimates the CPU time that a real server has used in the run. It must count the server's work
	// instead of timing it, because it decides how many seeds run and how far a failure shrinks. It may be
	// nil.
	Work func() time.Duration
	// Close is called outside the simulation when the run is over. It may be nil.
	Close func()
	// Save returns the service's data, so that later runs can begin from it, see [World.Saved]. It is called
	// outside the simulation at the end of a run. If it is nil, every run makes its own first start.
	Save func() (any, error)

	name string
}

// AddService adds a node for the service that open starts. The node is in no group. open runs outside the
// simulation, with real time and real sockets. Its error is a setup error. If it matches [errors.ErrUnsupported], the service is not installed: then the test
// is skipped as visibly as a test whose programs cannot run, see [ContinueSimulated].
func (w *World) AddService(name string, open func() (Service, error)) *Node {
	newHandler := func(*Node) kernel.Handler { return kernel.Idle{} }
	if w.before("AddService") && w.simulatePrograms() {
		w.Saved(name) // draws within the simulation what open may ask for
		if s, ok := w.openService(name, open); ok && s.Main != nil {
			return w.goNode(goServerNode, name, s.Main, w.sim.AddNode)
		} else if ok {
			newHandler = s.NewHandler
		}
	}
	return w.Node(name, newHandler)
}

// openService calls open outside the simulation. If that fails, the setup is wrong and ok is false.
func (w *World) openService(name string, open func() (Service, error)) (s Service, ok bool) {
	err := errors.New("its preparation has called t.Fatal; return an error instead")
	w.callOutside(func() { s, err = open() })
	s.name = name
	switch {
	case errors.Is(err, errors.ErrUnsupported):
		w.sim.Misuse(&run.SkipError{Why: fmt.Sprintf("%s cannot run here: %v", name, err)})
	case err != nil:
		w.sim.Misuse(fmt.Errorf("faultline: %s: %w", name, err))
	default:
		w.services = append(w.services, s)
	}
	return s, err == nil
}

// callOutside calls f with real time and real sockets. The watchdog gives it the time that a server needs to start.
func (w *World) callOutside(f func()) {
	w.phase.Store(watchdog.Preparing)
	w.outside.call(f)
	w.phase.Store(nil)
}

// reliableServices returns the names of the services that have no faults.
func (w *World) reliableServices() (names []string) {
	for _, s := range w.services {
		if len(s.Faults) == 0 {
			names = append(names, s.name)
		}
	}
	return names
}

// serviceRules returns the rules of the services, unless the world has no random faults.
func (w *World) serviceRules() (rules fault.Rules) {
	if len(w.rules) == 0 {
		return nil
	}
	for _, s := range w.services {
		rules = append(rules, s.Faults...)
	}
	if len(w.rules.Only(fault.PowerLoss)) == 0 { // the test promises nothing about power
		rules = slices.DeleteFunc(rules, func(r fault.Rule) bool { return r.Kind == fault.PowerLoss && r.Every == 0 })
	}
	return rules
}

// remarkOnServices notes the faults that have hit a service in vain.
func (w *World) remarkOnServices() {
	for _, s := range w.services {
		var kinds []fault.Kind
		for _, f := range w.injector.Faults() {
			if info, _ := f.Kind.Info(); s.Ignores != nil && s.Ignores(info) && slices.Contains(f.Nodes, s.name) && !slices.Contains(kinds, f.Kind) {
				kinds = append(kinds, f.Kind)
				w.programs.addRemark(run.Remark{Text: fmt.Sprintf(
					"not simulated: the effect of %s on the data of %s; aim that fault at another node", f.Kind, s.name)})
			}
		}
	}
}

func (w *World) closeServices() {
	for _, s := range w.services {
		if s.Close != nil {
			s.Close()
		}
	}
}

// serviceWork estimates the CPU time of the services' real servers.
func (w *World) serviceWork() (work time.Duration) {
	for _, s := range w.services {
		if s.Work != nil {
			work += s.Work()
		}
	}
	return work
}

// serviceVersions returns the products and versions of the services.
func (w *World) serviceVersions() (versions []artifact.Setting) {
	for _, s := range w.services {
		if s.Product != "" {
			versions = append(versions, artifact.Setting{Name: s.Product, Value: s.Version})
		}
	}
	return versions
}
