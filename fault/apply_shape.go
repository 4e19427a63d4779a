package fault

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet"
)

// The shapes of partitions, and what stalls links.

// cutPairs cuts links until the end of the fault.
func (p *planned) cutPairs(pairs []simnet.Pair) { p.follow(p.in.sys.Net.Cut(pairs...)) }

// shuffled returns the nodes in an order that the fault draws.
func (p *planned) shuffled(nodes []*kernel.Node) []*kernel.Node {
	return sample(slices.Clone(nodes), len(nodes), p.draws("order"))
}

// ring leaves to each node its neighbours in a ring, as many as make a majority
// with it. In a ring of three all are neighbours, so two of them are cut.
func (p *planned) ring(nodes []*kernel.Node) {
	order := p.shuffled(nodes)
	n := len(order)
	reach := (n/2 + 1) / 2 // to either side
	if n == 3 {
		reach = 0
	}
	var pairs []simnet.Pair
	for i := range n {
		for j := range i {
			away := min(i-j, n-i+j)
			if n == 3 && i-j != 2 {
				continue
			}
			if away > reach {
				pairs = append(pairs, simnet.Both(order[i].Name(), order[j].Name())...)
			}
		}
	}
	p.cutPairs(pairs)
}

// bridge cuts two halves apart, but for a node that is in both.
func (p *planned) bridge(nodes []*kernel.Node) {
	order := p.shuffled(nodes)
	if len(order) < 3 {
		return
	}
	rest := order[1:]
	a, b := append([]*kernel.Node{order[0]}, rest[:len(rest)/2]...), append([]*kernel.Node{order[0]}, rest[len(rest)/2:]...)
	e, err := p.in.sys.Net.Partition(names(a), names(b))
	p.must(err)
	p.follow(e)
}

// partial cuts some of the pairs.
func (p *planned) partial(nodes []*kernel.Node) {
	q := p.draws("pairs")
	var all, pairs []simnet.Pair
	for i := range nodes {
		for j := range i {
			both := simnet.Both(nodes[i].Name(), nodes[j].Name())
			all = append(all, both...)
			if q.PPM(uint32(cmp.Or(p.Rate, 333_333))) {
				pairs = append(pairs, both...)
			}
		}
	}
	if len(pairs) == 0 && len(all) > 0 {
		i := 2 * q.Below(uint64(len(all)/2))
		pairs = all[i : i+2]
	}
	p.cutPairs(pairs)
}

// around returns the links between the nodes and Peers, or all others.
func (p *planned) around(nodes []*kernel.Node) []simnet.Pair {
	if len(p.Peers) == 0 {
		return linksOf(nodes)
	}
	return between(nodes, p.peers())
}

// linksOf returns all links of the nodes, in both directions.
func linksOf(nodes []*kernel.Node) []simnet.Pair {
	var pairs []simnet.Pair
	for _, n := range nodes {
		pairs = append(pairs, simnet.Outbound(n.Name()), simnet.Inbound(n.Name()))
	}
	return pairs
}

// between returns the links between the nodes and some others, in both directions.
func between(nodes, others []*kernel.Node) []simnet.Pair {
	var pairs []simnet.Pair
	for _, n := range nodes {
		for _, other := range others {
			if other != n {
				pairs = append(pairs, simnet.Both(n.Name(), other.Name())...)
			}
		}
	}
	return pairs
}

// flap cuts and heals the nodes in turn.
func (p *planned) flap(nodes []*kernel.Node) {
	spell := int64(cmp.Or(p.Amount, 100*time.Millisecond))
	q := p.draws("spells")
	var e *simnet.Effect
	var turn func()
	turn = func() {
		if e == nil {
			e = p.in.sys.Net.Cut(p.around(nodes)...)
			e.SetFault(p.ID)
			p.met = append(p.met, e.Affected)
		} else {
			e.Undo()
			e = nil
		}
		p.later(time.Duration(q.Between(spell-spell/2, spell+spell/2)), turn)
	}
	turn()
	p.onEnd(func() {
		if e != nil {
			e.Undo()
		}
	})
}

// outside returns the nodes that are no servers.
func (in *Injector) outside() []*kernel.Node {
	return without(in.sys.Sim.Nodes(), in.members("servers"))
}

// without returns the nodes that are not among some others.
func without(nodes, others []*kernel.Node) []*kernel.Node {
	return slices.DeleteFunc(slices.Clone(nodes), func(n *kernel.Node) bool { return slices.Contains(others, n) })
}

// ways returns the links of a node with Peers, or with all others, in the directions that Profile
// names.
func (p *planned) ways(n *kernel.Node) []simnet.Pair {
	others := []string{simnet.Any}
	if len(p.Peers) > 0 {
		others = names(p.some(n))
	}
	var pairs []simnet.Pair
	for _, other := range others {
		if p.Profile != "in" {
			pairs = append(pairs, simnet.Pair{From: n.Name(), To: other})
		}
		if p.Profile != "out" {
			pairs = append(pairs, simnet.Pair{From: other, To: n.Name()})
		}
	}
	return pairs
}

// swizzle clogs the nodes one by one, and lets them go in another order.
func (p *planned) swizzle(nodes []*kernel.Node) {
	half := int64(cmp.Or(p.For, time.Second)) / 2
	for _, n := range nodes {
		q := p.draws("swizzle/" + n.Name())
		begin, end := q.Between(0, half), half+q.Between(0, half)
		p.later(time.Duration(begin), func() {
			e := p.in.sys.Net.Clog(p.ways(n)...)
			p.follow(e)
			p.later(time.Duration(end-begin), e.Undo)
		})
	}
}

// aim hits one message of each node.
func (p *planned) aim(nodes []*kernel.Node) {
	to := p.peers()
	if p.Kind == LoseReply {
		to = p.in.outside()
	}
	a := simnet.Intercept{Message: p.Message, Skip: int(max(p.Count-1, 0))}
	if p.Kind == HoldMessage {
		a.Hold = p.Amount
	}
	for _, n := range nodes {
		var pairs []simnet.Pair
		if len(to) == 0 && p.Kind != LoseReply {
			pairs = append(pairs, simnet.Outbound(n.Name()))
		}
		for _, peer := range to {
			if peer != n {
				pairs = append(pairs, simnet.Pair{From: n.Name(), To: peer.Name()})
			}
		}
		e, err := p.in.sys.Net.Intercept(pairs, a)
		p.must(err)
		if err == nil {
			p.follow(e)
		}
	}
}
