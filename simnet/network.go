package simnet

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// Config configures a network. The zero value has default links and checks every
// message for changes.
type Config struct {
	// Link configures every link that has no settings of its own.
	Link Link
	// DropStale drops messages that were sent before the receiver's current
	// incarnation started. By default they are delivered, as datagrams to a well-known
	// port are.
	DropStale bool
	// NoDigest turns digests off: messages are not checked for changes, and traces do
	// not depend on their content.
	NoDigest bool
	// Contents adds the content of messages to the records of their sends and
	// deliveries, as attribute "content", at [kernel.LevelFull]. It does not change the
	// trace hash. The content is the output of fmt's %+v, up to [MaxContent] bytes. It
	// is left out for messages that are not a fmt.Stringer and contain pointers,
	// interfaces, functions or channels, because their text differs between runs.
	Contents bool
}

// Network carries datagrams between the nodes of one run. It is not safe for
// concurrent use: call it from the run's driver or from code inside the run.
//
// Bits can flip (see [Link]) in the numbers, booleans, strings and bytes of a message
// that fields, pointers, slices, arrays and interfaces lead to, but not in maps or in
// parts that the digest skips. They flip in a copy for this receiver alone.
type Network struct {
	sim       *kernel.Sim
	dropStale bool
	watchers  []Watcher     // of sends and deliveries
	replaying bool          // the choices of the run are given
	link      Link          // what links without own settings do
	own       map[pair]Link // settings of single links
	geography *geography    // regions, or nil
	extra     map[pair]time.Duration
	ports     map[string]*Port
	byIndex   []*Port      // in the order of attachment
	links     []*linkState // in the order of their first message
	effects   []*Effect
	lastID    uint64 // of effects
	version   uint64 // of settings and effects; links follow it when used
	stats     Stats
	idle      []*delivery // free list
	types     msgTypes
	syms      symbols
	drainBy   kernel.Time // when held messages have arrived, see DrainBy
	namer     kernel.Namer
}

// New returns a network without nodes. The error names the invalid setting of cfg.
func New(sim *kernel.Sim, cfg Config) (*Network, error) {
	if sim == nil {
		return nil, errors.New("simnet: New needs a simulator, not nil")
	}
	if err := cfg.Link.validate("Config.Link: "); err != nil {
		return nil, err
	}
	n := &Network{
		sim:       sim,
		dropStale: cfg.DropStale,
		replaying: sim.ChoicePoint("net").Replaying(),
		link:      cfg.Link.withDefaults(),
		own:       map[pair]Link{},
		extra:     map[pair]time.Duration{},
		ports:     map[string]*Port{},
		version:   1,
	}
	n.types.init(sim, cfg.NoDigest)
	n.types.contents = cfg.Contents && sim.Level() == kernel.LevelFull
	n.syms.init(sim)
	return n, nil
}

// Attach connects a node's machine to the network. The port stays valid across crashes
// and restarts. Attach fails if the node belongs to another run, is attached already, or
// has a name that names of links cannot contain: one with '>' in it, or "*".
func (n *Network) Attach(node *kernel.Node) (*Port, error) {
	switch {
	case node == nil:
		return nil, errors.New("simnet: Attach needs a node, not nil")
	case node.Sim() != n.sim:
		return nil, fmt.Errorf("simnet: node %q belongs to another simulator than the network; attach nodes of the same run", node.Name())
	case n.ports[node.Name()] != nil:
		return nil, fmt.Errorf("simnet: node %q is attached already; attach each node once", node.Name())
	case strings.Contains(node.Name(), ">") || node.Name() == Any || node.Name() == "":
		return nil, fmt.Errorf("simnet: node name %q cannot be used in the names of links; choose one that is not empty, not %q and without '>'", node.Name(), Any)
	}
	p := &Port{
		net:   n,
		node:  node,
		name:  node.Name(),
		sym:   n.sim.Sym(node.Name()),
		index: int32(len(n.byIndex)),
		out:   map[string]*linkState{},
	}
	n.ports[p.name] = p
	n.byIndex = append(n.byIndex, p)
	return p, nil
}

// Stats returns the counts of the whole network.
func (n *Network) Stats() Stats { return n.stats }

// Links returns the counts of every link that has carried a message, in the
// order of their first messages.
func (n *Network) Links() []LinkStats {
	out := make([]LinkStats, len(n.links))
	for i, l := range n.links {
		out[i] = LinkStats{l.from.name, l.to.name, l.stats}
	}
	return out
}

// known reports the first name that is not attached, as an error.
func (n *Network) known(place string, names ...string) error {
	for _, name := range names {
		if n.ports[name] == nil {
			return fmt.Errorf("simnet: %s: no node %q is attached to the network; attached are %s", place, name, n.roster())
		}
	}
	return nil
}

// roster lists the attached nodes for error messages.
func (n *Network) roster() string {
	const most = 9
	var names []string
	for i, p := range n.byIndex {
		if i == most {
			names = append(names, fmt.Sprintf("and %d more", len(n.byIndex)-most))
			break
		}
		names = append(names, p.name)
	}
	if len(names) == 0 {
		return "none"
	}
	return strings.Join(names, ", ")
}
