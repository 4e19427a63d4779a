// Package cluster is the system under test in one run, as the simulator sees it: its servers, its members, and the faults
// that the test allows for it. It knows nothing of what clients have seen.
package cluster

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload/internal/ops"
	"github.com/hmdsefi/faultline/workload/internal/spec"
)

// Cluster is the system under test. Clients in ordinary Go use the fields that change only within [Cluster.Simulator].
type Cluster struct {
	World *faultline.World
	Parts *world.World
	Spec  *spec.Spec

	// Servers are those that clients call, with the spares that they know. Names has their names.
	Servers []*kernel.Node
	Names   []string
	// Workloads has the names of the test's workloads.
	Workloads []string
	Members   Members

	HasCallbacks  bool // the servers are callback nodes, and so are the clients
	TestsServices bool // the world has no servers but ready-made services

	// OnExit is told of an exit that breaks the promise StaysUp. It gets the harm, and the whole message.
	OnExit func(harm, message string)

	cramped  []*kernel.Node                 // whose disks [Cluster.LimitDisk] has limited
	exits    map[*kernel.Node]time.Duration // when each server has last ended by itself
	outsides int                            // how many faults have kept a server outside of the core
}

// New returns the cluster whose clients call some nodes. With nil they call all servers.
func New(w *faultline.World, declared *spec.Spec, called []*faultline.Node) (*Cluster, error) {
	c := &Cluster{World: w, Parts: world.PartsOf(w), Spec: declared, exits: map[*kernel.Node]time.Duration{}}
	servers, err := c.findServers(called)
	if err != nil {
		return nil, err
	}
	c.HasCallbacks = c.isCallback(servers[0])
	for _, m := range servers {
		if c.isCallback(m) != c.HasCallbacks {
			return nil, fmt.Errorf("only one of %s and %s is a callback node, and a client cannot call both; set Options.Servers", servers[0].Name(), m.Name())
		}
		c.Enlist(m.Node)
	}
	c.Members.Founders, c.Members.Current = slices.Clone(c.Servers), slices.Clone(c.Servers)
	return c, nil
}

func (c *Cluster) findServers(called []*faultline.Node) (servers []*machines.Machine, err error) {
	all := c.Parts.Machines
	if c.TestsServices = len(all.Group(machines.Servers)) == 0; c.TestsServices {
		for _, name := range c.Parts.Services.Names() {
			all.Join(machines.Servers, all.Of(all.Sim.Node(name)))
		}
	}
	if called == nil {
		servers = all.Group(machines.Servers)
	}
	for i, n := range called {
		if n == nil || n.Sim() != all.Sim {
			return nil, fmt.Errorf("Options.Servers[%d] is not a node of this world; pass the nodes that this call of the setup has added", i)
		}
		if slices.Contains(called[:i], n) {
			return nil, fmt.Errorf("Options.Servers lists %s twice; list each server once", n.Name())
		}
		servers = append(servers, all.Of(n.Node))
	}
	if len(servers) == 0 {
		return nil, errors.New("there are no servers; add them before the workload")
	}
	return servers, nil
}

// isCallback reports whether a machine gets messages and no connections. All services speak TCP.
func (c *Cluster) isCallback(m *machines.Machine) bool {
	return m.Kind == machines.Callback && !slices.Contains(c.Parts.Services.Names(), m.Name())
}

// Enlist lets the clients know some servers.
func (c *Cluster) Enlist(servers ...*kernel.Node) {
	for _, server := range servers {
		c.Servers, c.Names = append(c.Servers, server), append(c.Names, server.Name())
	}
}

// Watch records the crashes and the restarts of all servers in a history. Those that clients do not call may hold the data.
func (c *Cluster) Watch(h *ops.History) {
	for _, server := range c.withSpares() {
		server.Watch(watcher{c, h})
	}
}

// withSpares returns all servers that are a part of the system at some time.
func (c *Cluster) withSpares() []*kernel.Node {
	listed := slices.Concat(c.Members.Founders, c.Members.Spares)
	return append(listed, Except(machines.Nodes(c.Parts.Machines.Group(machines.Servers)), listed)...)
}

type watcher struct {
	*Cluster
	history *ops.History
}

// NodeChanged implements [kernel.Lifecycle].
func (w watcher) NodeChanged(n *kernel.Node, change kernel.Change) {
	at := history.Point{Time: w.Now(), Event: w.Parts.Sim.Event()}
	switch {
	case change == kernel.Started && n.Boot() > 1:
		w.history.AddRestart(at)
	case change == kernel.Started:
		w.noteFirstStart(n)
	case change == kernel.Killed || change == kernel.PowerLost:
		w.history.AddCrash(at)
		if change == kernel.Killed && w.Parts.Sim.Current() == n && !w.Injector().IsKilling(n) {
			w.exits[n] = at.Time
			w.judgeExit(n)
		}
	}
}

// Simulator calls f within the simulator, where no other goroutine runs.
func (c *Cluster) Simulator(f func()) { c.Parts.Programs.Call(f) }

// Now returns the virtual time.
func (c *Cluster) Now() time.Duration { return c.Parts.Sim.Now().Sub(0) }

// Quiet returns when the faults end. That time is known once the clients have started.
func (c *Cluster) Quiet() time.Duration { return c.Parts.Plan.Quiet }

// Injector returns the injector of the run.
func (c *Cluster) Injector() *fault.Injector { return c.Parts.Machines.Injector }

// Note adds a line to the summary of the test.
func (c *Cluster) Note(text string) { c.Parts.Programs.AddRemark(run.Remark{IsNote: true, Text: text}) }

// IsGone reports whether a server need not recover. It is no member, or a fault has removed it for good, or it refuses to run
// on data that a fault has destroyed.
func (c *Cluster) IsGone(server *kernel.Node) bool {
	exitedAt, hasExited := c.exits[server]
	isDown := server.State() == kernel.Down
	hasStopped := hasExited && (isDown || exitedAt >= c.Quiet())
	return slices.Contains(c.Servers, server) && !slices.Contains(c.Members.Current, server) ||
		isDown && c.hasSuffered(server, fault.Leave, fault.LoseNode) ||
		hasStopped && c.hasSuffered(server, fault.Corrupt, fault.SwapDisks) ||
		hasStopped && c.hasSuffered(server, fault.WipeDisk) && !c.Spec.EmptyDisk
}

// IsSteady reports whether a server runs, and is in no crash loop.
func (c *Cluster) IsSteady(server *kernel.Node) bool {
	exitedAt, hasExited := c.exits[server]
	return server.Alive() && (!hasExited || exitedAt < max(c.Quiet(), c.Now()-spec.SteadyFor))
}

// IsDamaged reports whether the promise DamagedFiles lets a server refuse to work.
func (c *Cluster) IsDamaged(server *kernel.Node) bool {
	return c.Spec.DamagedFiles && slices.Contains(c.Injector().Destroyed(), server) && c.hasSuffered(server, fault.Corrupt)
}

// hasSuffered reports whether a fault of one of some kinds has had an effect on a server.
func (c *Cluster) hasSuffered(server *kernel.Node, kinds ...fault.Kind) bool {
	return slices.ContainsFunc(c.Injector().Faults(), func(f fault.Fault) bool {
		return f.Outcome == fault.Fired && slices.Contains(kinds, f.Kind) && slices.Contains(f.Nodes, server.Name())
	})
}

// Kinds divides the servers by their jobs, for the search and for stories. The first kind has the servers that respond to
// clients, and their replicas. Of the other servers, those that one call of the setup has added are a kind. mute has the servers
// that clients call in vain.
func (c *Cluster) Kinds(mute []string) [][]*kernel.Node {
	responding := slices.DeleteFunc(slices.Clone(c.Members.Founders), func(n *kernel.Node) bool { return slices.Contains(mute, n.Name()) })
	first := c.withReplicas(responding)
	kinds := [][]*kernel.Node{first}
	for _, pool := range c.Parts.Machines.Pools() {
		if rest := c.working(Except(pool, first)); len(rest) > 0 {
			kinds = append(kinds, rest)
		}
	}
	return kinds
}

// withReplicas returns some servers, and those that the same calls of the setup have added, such as standbys.
func (c *Cluster) withReplicas(servers []*kernel.Node) []*kernel.Node {
	all := slices.Clone(servers)
	for _, pool := range c.Parts.Machines.Pools() {
		if others := Except(pool, servers); len(others) < len(pool) {
			all = append(all, others...)
		}
	}
	return c.working(all)
}

// working leaves out the jobs, which have finished when the system is ready.
func (c *Cluster) working(servers []*kernel.Node) []*kernel.Node {
	return Except(servers, machines.Nodes(c.Parts.Programs.Jobs()))
}

// NamesOf returns the names of some nodes.
func NamesOf(nodes []*kernel.Node) (names []string) {
	for _, n := range nodes {
		names = append(names, n.Name())
	}
	return names
}

// Except returns a list without the elements of another list.
func Except[T comparable](list, others []T) []T {
	return slices.DeleteFunc(slices.Clone(list), func(x T) bool { return slices.Contains(others, x) })
}
