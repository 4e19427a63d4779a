package simnet

import (
	"fmt"
	"slices"
)

// Effect is a disturbance that lasts until it is undone. Effects overlap
// freely: a link is cut while at least one effect cuts it, and degradations add
// up. [Any] also stands for nodes that are attached later.
type Effect struct {
	net       *Network
	id        uint64
	what      string
	cut       bool
	clog      bool
	change    Degradation  // of Degrade
	intercept *interceptor // of Intercept, or nil
	links     linkSet
	affected  uint64
	fault     string // see SetFault
}

// Cut cuts links: a message that is sent while its link is cut is lost.
// Messages in flight still arrive. Node names that are not attached are a
// misuse of the run (see [kernel.Sim.Misuse]), and the effect then covers
// only the other pairs.
func (n *Network) Cut(pairs ...Pair) *Effect {
	return n.begin(&Effect{cut: true, what: pairText(pairs), links: n.linksOf("Cut", pairs)})
}

// Isolate cuts all links to and from a node.
func (n *Network) Isolate(name string) (*Effect, error) {
	if err := n.known("Isolate", name); err != nil {
		return nil, err
	}
	return n.Cut(Outbound(name), Inbound(name)), nil
}

// Partition cuts all links between nodes that are in different groups. A node may be in several
// groups: it talks with all of them and so makes a bridge. Nodes that are in no group keep all
// their links; to partition a client too, put it in a group. The error names a node that is not
// attached, or says that fewer than two groups were given; nothing changes then.
func (n *Network) Partition(groups ...[]string) (*Effect, error) {
	if len(groups) < 2 {
		return nil, fmt.Errorf("simnet: Partition was given %d groups; it needs at least 2", len(groups))
	}
	members := make([][]int32, len(groups))
	for i, g := range groups {
		if err := n.known(fmt.Sprintf("Partition, group %d", i+1), g...); err != nil {
			return nil, err
		}
		for _, name := range g {
			members[i] = append(members[i], n.ports[name].index)
		}
	}
	return n.begin(&Effect{cut: true, what: groupText(groups), links: linksBetween(members)}), nil
}

// Degrade adds change to the settings of the links. Invalid values, and names of nodes
// that are not attached, are a misuse of the run (see [kernel.Sim.Misuse]) and
// change nothing.
func (n *Network) Degrade(pairs []Pair, change Degradation) *Effect {
	what := pairText(pairs) + ": " + change.String()
	if err := change.validate(); err != nil {
		n.sim.Misuse(err)
		change = Degradation{}
	}
	return n.begin(&Effect{change: change, what: what, links: n.linksOf("Degrade", pairs)})
}

// Clog stalls links: messages sent on a clogged link wait until its last clog is
// undone. Messages in flight still arrive. Names of nodes that are not attached are a misuse, see [Network.Cut].
func (n *Network) Clog(pairs ...Pair) *Effect {
	return n.begin(&Effect{clog: true, what: pairText(pairs), links: n.linksOf("Clog", pairs)})
}

// Intercept drops or holds selected messages of the links, such as the third vote or
// the first reply. Messages are counted over all the links together; those that a cut
// drops do not count. The error names the invalid field; nothing changes then. Names of nodes that are not attached are a misuse, see
// [Network.Cut].
func (n *Network) Intercept(pairs []Pair, a Intercept) (*Effect, error) {
	if err := a.validate(); err != nil {
		return nil, err
	}
	a.Count = max(a.Count, 1)
	return n.begin(&Effect{intercept: &interceptor{Intercept: a}, what: pairText(pairs) + ": " + a.text(), links: n.linksOf("Intercept", pairs)}), nil
}

func (n *Network) begin(e *Effect) *Effect {
	e.net = n
	if n.sim.Unwinding() {
		return e
	}
	n.lastID++
	e.id = n.lastID
	n.effects = append(n.effects, e)
	n.version++
	y := &n.syms
	kind := y.degrade
	switch {
	case e.cut:
		kind = y.cutting
	case e.clog:
		kind = n.sim.Sym("net/clog")
	case e.intercept != nil:
		kind = n.sim.Sym("net/aim")
	}
	n.sim.Emit(kind).Uint(y.effect, e.id).Str(y.what, e.what).Done()
	return e
}

// Undo ends the effect; the others go on. Undoing it again does nothing.
func (e *Effect) Undo() {
	n := e.net
	i := slices.Index(n.effects, e)
	if i < 0 || n.sim.Unwinding() {
		return
	}
	n.effects = slices.Delete(n.effects, i, i+1)
	n.version++
	y := &n.syms
	n.sim.Emit(y.heal).Uint(y.effect, e.id).Uint(y.met, e.affected).Done()
	if e.clog {
		n.releaseHeld()
	}
}

// Heal undoes all effects, in the order in which they began. Settings of links
// stay.
func (n *Network) Heal() {
	for len(n.effects) > 0 && !n.sim.Unwinding() {
		n.effects[0].Undo()
	}
}

// Affected returns how many messages the effect has changed. A cut counts the messages that it
// stops. A degradation counts those that it slows down, and every message that is lost, duplicated
// or delayed by chance while it raises that chance. A bandwidth limit counts the messages that
// waited or were dropped. A slow tail counts every message.
func (e *Effect) Affected() uint64 { return e.affected }

// String returns what the effect does, as the trace shows it.
func (e *Effect) String() string { return e.what }

// changes reports whether the effect changes a message with that fate.
func (e *Effect) changes(f *fate) bool {
	if f.drop == DropCut {
		return e.cut
	}
	c := &e.change
	if e.clog || c.Tail > 0 || c.Bandwidth > 0 && (f.queued > 0 || f.drop == DropQueue) {
		return true
	}
	if f.lost {
		return c.Loss > 0
	}
	return c.Latency > 0 || f.copies > 0 && c.Duplicate > 0 || f.delay > 0 && c.Delay > 0 ||
		f.late > 0 && c.Late > 0 || f.bits > 0 && c.Corrupt > 0
}

// linksOf returns the links that pairs name. Names that are not attached are a misuse
// of the run, and their pairs are left out.
func (n *Network) linksOf(place string, pairs []Pair) linkSet {
	var s linkSet
	for _, p := range pairs {
		at := pair{anyPort, anyPort}
		err := n.resolve(place, p, p.From, &at.from)
		if err == nil {
			err = n.resolve(place, p, p.To, &at.to)
		}
		if err != nil {
			n.sim.Misuse(err)
			continue
		}
		s.add(at)
	}
	return s
}

// resolve sets index to that of the port called name, one side of p, unless it is
// [Any].
func (n *Network) resolve(place string, p Pair, name string, index *int32) error {
	if name == Any {
		return nil
	}
	if err := n.known(place+", pair "+p.String(), name); err != nil {
		return err
	}
	*index = n.ports[name].index
	return nil
}
