package faultline

import (
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/world/services"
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
	// outside the simulation at the end of a run. If it fails, every run makes its own first start. If it is nil,
	// the service begins anew in each run, like a fake; see [World.Ready].
	Save func() (any, error)
	// SkipIDs makes the service leave a gap in the IDs that it generates, as a rollback does. A scenario learns from that
	// which fields are such IDs. It is called in an event, and may be nil.
	SkipIDs func() error
	// Deadlocks returns how many requests the service has refused to end a deadlock. It may be nil.
	Deadlocks func() int
	// Columns returns the names of the values in a row that the service has returned to a client, or nil for any other
	// slice. A scenario names the fields of its reads by them. It may be nil.
	Columns func(row []string) []string
}

// AddService adds a node for the service that open starts. The node is in no group. open runs outside the
// simulation, with real time and real sockets. Its error is a setup error. If it matches [errors.ErrUnsupported], the service is not installed: then the test
// is skipped as visibly as a test whose programs cannot run, see [ContinueSimulated].
func (w *World) AddService(name string, open func() (Service, error)) *Node {
	return w.public(w.parts.AddService(name, func() (services.Service, error) {
		s, err := open()
		return w.serviceOf(s), err
	}))
}

// Saved returns the result of a service's [Service.Save] if this run starts from that saved state,
// and nil otherwise.
func (w *World) Saved(service string) any { return w.parts.Startup.Saved(service) }

// serviceOf adapts a service to the kernel's nodes.
func (w *World) serviceOf(s Service) services.Service {
	return services.Service{
		Product:    s.Product,
		Version:    s.Version,
		Main:       w.mainOf(s.Main),
		NewHandler: w.factory(s.NewHandler),
		Faults:     s.Faults,
		Ignores:    s.Ignores,
		Work:       s.Work,
		Close:      s.Close,
		Save:       s.Save,
		SkipIDs:    s.SkipIDs,
		Deadlocks:  s.Deadlocks,
		Columns:    s.Columns,
	}
}
