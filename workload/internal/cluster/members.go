package cluster

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload/internal/ops"
	"github.com/hmdsefi/faultline/workload/internal/spec"
)

// Members says who is a member. Unless the test changes the members, all servers are.
type Members struct {
	// Add and Remove are the operations that change the members for good. Each may be nil.
	Add, Remove func(server string) ops.Operation

	Founders []*kernel.Node
	Spares   []*kernel.Node

	Current    []*kernel.Node // as far as changes have been confirmed
	Waiting    []*kernel.Node // spares that have started, and whose change has not begun
	StartedAt  time.Duration  // when the latest of those has started
	Pending    *Change        // has been tried, and not confirmed; may be nil
	HasChanged bool           // a spare has started, or a removal has been tried

	// Undos has an operation for each administrative change of the members that was tried. It reverses that change.
	Undos []ops.Operation
}

// Change adds or removes one server.
type Change struct {
	Server  *kernel.Node
	Removes bool
}

// MayChange reports whether the test changes the members for good.
func (m *Members) MayChange() bool { return m.Add != nil || m.Remove != nil }

// Fewest returns the smallest size that the cluster can have had so far. A majority of the members may be no majority of all servers.
func (m *Members) Fewest() int {
	if m.HasChanged && m.Remove != nil {
		return len(m.Founders) - 1
	}
	return len(m.Founders)
}

// Begin makes a change the pending one.
func (m *Members) Begin(ch Change) { m.Pending, m.HasChanged = &ch, true }

// Unfinished returns the pending change, or nil. The first spare that waits begins one.
func (m *Members) Unfinished() *Change {
	if m.Pending == nil && len(m.Waiting) > 0 {
		m.Pending, m.Waiting = &Change{Server: m.Waiting[0]}, m.Waiting[1:]
	}
	return m.Pending
}

// OperationOf returns the call that asks for a change.
func (m *Members) OperationOf(ch *Change) ops.Operation {
	if ch.Removes {
		return m.Remove(ch.Server.Name())
	}
	return m.Add(ch.Server.Name())
}

// after returns the members after the pending change.
func (m *Members) after() []*kernel.Node {
	switch ch := m.Pending; {
	case ch == nil:
		return m.Current
	case ch.Removes:
		return Except(m.Current, []*kernel.Node{ch.Server})
	default:
		return append(slices.Clone(m.Current), ch.Server)
	}
}

// Confirm takes a change that a server has confirmed. A removed server still runs for the time lingers.
func (c *Cluster) Confirm(ch *Change, lingers time.Duration) {
	m := &c.Members
	if m.Pending != ch { // two clients have made it
		return
	}
	m.Current, m.Pending = m.after(), nil
	if ch.Removes {
		c.Parts.Sim.After(max(lingers, 0), func() { c.Injector().Retire(ch.Server) })
	}
}

func (c *Cluster) noteFirstStart(server *kernel.Node) {
	if m := &c.Members; slices.Contains(m.Spares, server) {
		m.Waiting, m.StartedAt, m.HasChanged = append(m.Waiting, server), c.Now(), true
		c.Injector().Admit(server)
	}
}

// Removable returns the founders that the test lets an operator remove, apart from some. A late request could add a spare again.
func (c *Cluster) Removable(spared []string) []*kernel.Node {
	return slices.DeleteFunc(Except(c.Members.Current, c.Members.Spares), func(n *kernel.Node) bool {
		isNeeded := func(need spec.Need) bool { return slices.Contains(need.Servers, n.Name()) }
		return slices.Contains(spared, n.Name()) || slices.ContainsFunc(c.Spec.Needs, isNeeded)
	})
}

// IsCalled reports whether clients call a server now. A linearizable system must be right even at a server that is
// not a member yet, or no longer.
func (c *Cluster) IsCalled(server *kernel.Node) bool {
	switch m := &c.Members; {
	case !m.MayChange():
		return true
	case c.Spec.Level == spec.Linearizable:
		return server.Boot() > 0 && !c.Injector().IsRetired(server)
	default:
		return slices.Contains(m.Current, server) && slices.Contains(m.after(), server)
	}
}

// Called returns the names of the servers that clients call now.
func (c *Cluster) Called() (names []string) {
	if !c.Members.MayChange() {
		return c.Names
	}
	c.Simulator(func() {
		for _, server := range c.Servers {
			if c.IsCalled(server) {
				names = append(names, server.Name())
			}
		}
	})
	return names
}

// IsRemoved reports whether a name is that of a server which clients must not call now.
func (c *Cluster) IsRemoved(node string) bool {
	return slices.Contains(c.Names, node) && !slices.Contains(c.Called(), node)
}

// After returns the server that follows a server, or the first server if node is none.
func (c *Cluster) After(node string) string {
	names := c.Called()
	return names[(slices.Index(names, node)+1)%len(names)]
}

// Targets returns the names of the servers that an administrative operation can be about: those that clients call now, and
// those that they never call.
func (c *Cluster) Targets() []string {
	var others []string
	c.Simulator(func() { others = NamesOf(Except(c.All(), c.Servers)) })
	return slices.Concat(c.Called(), others)
}

// DrawTarget returns one of the [Cluster.Targets].
func (c *Cluster) DrawTarget(r *rand.Rand) string {
	names := c.Targets()
	return names[r.IntN(len(names))]
}

// DrawServer returns one of the servers that clients call now.
func (c *Cluster) DrawServer(r *rand.Rand) string {
	names := c.Called()
	return names[r.IntN(len(names))]
}
