package simnet

import (
	"slices"

	"github.com/hmdsefi/gograph"
	"github.com/hmdsefi/gograph/traverse"
)

// The queries below ignore loss, and only CanReachQuorum considers whether nodes are
// up. While a cut is in force they visit every pair of nodes, so do not call them after
// every event of a large run.

// open reports whether the link between two ports is not cut.
func (n *Network) open(from, to *Port) bool {
	p := pair{from.index, to.index}
	for _, e := range n.effects {
		if e.cut && e.links.contains(p) {
			return false
		}
	}
	return true
}

// Open reports whether the link from one node to another is not cut. It returns false
// for names that are not attached.
func (n *Network) Open(from, to string) bool {
	p, q := n.ports[from], n.ports[to]
	return p != nil && q != nil && n.open(p, q)
}

// Disturbed reports whether an effect, such as a cut, a loss or a delay, is on a link between two ports, in either direction.
func (n *Network) Disturbed(a, b *Port) bool {
	return slices.ContainsFunc(n.effects, func(e *Effect) bool {
		return e.links.contains(pair{a.index, b.index}) || e.links.contains(pair{b.index, a.index})
	})
}

// Version changes whenever an effect begins or ends, or settings change.
func (n *Network) Version() uint64 { return n.version }

// anyCut reports whether a cut is in force.
func (n *Network) anyCut() bool {
	return slices.ContainsFunc(n.effects, func(e *Effect) bool { return e.cut })
}

// Components returns the connected components of the network, where two nodes are
// connected if the links between them are open both ways. Nodes are in the order of
// their attachment, and components are ordered by their first node.
func (n *Network) Components() [][]string {
	g := n.graph(false)
	var out [][]string
	placed := make([]bool, len(n.byIndex))
	for i := range n.byIndex {
		if placed[i] {
			continue
		}
		list := n.walk(g, i)
		for _, j := range list {
			placed[j] = true
		}
		out = append(out, n.names(list))
	}
	return out
}

// Reaches returns the nodes that a message from the named node can reach directly or
// through others, including itself, in the order of their attachment. It returns nil
// for a name that is not attached.
func (n *Network) Reaches(from string) []string {
	p := n.ports[from]
	if p == nil {
		return nil
	}
	return n.names(n.walk(n.graph(true), int(p.index)))
}

// CanReachQuorum reports whether the named node is alive and can exchange messages
// directly with a majority of the members that is alive. A member counts itself. Names
// that are not attached count as dead members.
func (n *Network) CanReachQuorum(node string, members []string) bool {
	p := n.ports[node]
	if p == nil || !p.node.Alive() {
		return false
	}
	have := 0
	for _, m := range members {
		q := n.ports[m]
		if q == p || q != nil && q.node.Alive() && n.open(p, q) && n.open(q, p) {
			have++
		}
	}
	return have > len(members)/2
}

// graph returns the open links: those in each direction, or those between two
// nodes that are open both ways. Without a cut all nodes are connected, and a
// chain says as much as all pairs.
func (n *Network) graph(directed bool) gograph.Graph[int] {
	g := gograph.New[int]()
	if directed {
		g = gograph.New[int](gograph.Directed())
	}
	v := make([]*gograph.Vertex[int], len(n.byIndex))
	for i := range v {
		v[i] = g.AddVertexByLabel(i)
	}
	join := func(i, j int) {
		// The only error is an edge that is there already, which is not.
		_, _ = g.AddEdge(v[i], v[j])
	}
	cut := n.anyCut()
	for i, p := range n.byIndex {
		for j := range i {
			q := n.byIndex[j]
			switch {
			case !cut && j != i-1:
			case directed:
				if n.open(p, q) {
					join(i, j)
				}
				if n.open(q, p) {
					join(j, i)
				}
			case n.open(p, q) && n.open(q, p):
				join(i, j)
			}
		}
	}
	return g
}

// walk returns the vertices that can be reached from one, in order.
func (n *Network) walk(g gograph.Graph[int], from int) []int {
	it, err := traverse.NewBreadthFirstIterator(g, from)
	if err != nil {
		return nil // the vertex exists
	}
	var list []int
	for it.HasNext() {
		list = append(list, it.Next().Label())
	}
	slices.Sort(list)
	return list
}

func (n *Network) names(list []int) []string {
	out := make([]string, len(list))
	for i, j := range list {
		out[i] = n.byIndex[j].name
	}
	return out
}
