package isolation

import "slices"

// kind is a kind of edge, as a bit.
type kind uint8

const (
	ww      kind = 1 << iota // the target wrote the version after one of the source's
	wr                       // the target read a version of the source
	rw                       // the target wrote the version after one that the source read
	session                  // the target is the next transaction of the process
	rt                       // the source had returned before the target was called
	passing                  // leaves a node that stands for no transaction
	data    = ww | wr | rw
)

// edge says that its source is before its target. a and b are writes: the
// version of the source and that of the target, -1 where there is none.
type edge struct {
	to, a, b int32
	kind     kind
}

// arc is an edge with its source.
type arc struct {
	from int32
	edge
}

// graph holds the edges of each node in a row.
type graph struct {
	head  []int32 // of each node, and the end
	edges []edge
}

// newGraph sorts arcs by their source; those of one source stay in order.
func newGraph(nodes int, arcs []arc) *graph {
	g := &graph{head: make([]int32, nodes+1), edges: make([]edge, len(arcs))}
	for i := range arcs {
		g.head[arcs[i].from+1]++
	}
	for i := range nodes {
		g.head[i+1] += g.head[i]
	}
	next := slices.Clone(g.head[:nodes])
	for i := range arcs {
		at := &next[arcs[i].from]
		g.edges[*at] = arcs[i].edge
		*at++
	}
	return g
}

func (g *graph) nodes() int { return len(g.head) - 1 }

func (g *graph) out(n int32) []edge { return g.edges[g.head[n]:g.head[n+1]] }

// incoming returns how many edges lead to each node, and the nodes that have none.
func (g *graph) incoming() (counts, roots []int32) {
	counts = make([]int32, g.nodes())
	for _, e := range g.edges {
		counts[e.to]++
	}
	for n, edges := range counts {
		if edges == 0 {
			roots = append(roots, int32(n))
		}
	}
	return counts, roots
}

// components returns the strongly connected components of two nodes or more
// that the edges of some kinds make, each sorted, by their first node.
//
// It is the algorithm of Tarjan (Depth-First Search and Linear Graph Algorithms, SIAM J. Comput. 1,
// 1972) without recursion. gograph has the algorithm too, but is too slow for long histories (BenchmarkComponents).
func (g *graph) components(kinds kind) [][]int32 {
	n := g.nodes()
	index, low := make([]int32, n), make([]int32, n) // from 1; low is done when it is over
	const over = int32(1<<31 - 1)
	next := slices.Clone(g.head[:n])
	var stack, calls []int32
	var out [][]int32
	count := int32(0)
	for root := range int32(n) {
		if index[root] != 0 {
			continue
		}
		calls = append(calls[:0], root)
		for len(calls) > 0 {
			v := calls[len(calls)-1]
			if index[v] == 0 {
				count++
				index[v], low[v] = count, count
				stack = append(stack, v)
			}
			if next[v] < g.head[v+1] {
				switch e := &g.edges[next[v]]; {
				case e.kind&kinds == 0:
					next[v]++
				case index[e.to] == 0: // the edge comes up again after this call
					calls = append(calls, e.to)
				default:
					low[v] = min(low[v], low[e.to])
					next[v]++
				}
				continue
			}
			calls = calls[:len(calls)-1]
			if low[v] != index[v] {
				continue
			}
			at := len(stack) - 1
			for stack[at] != v {
				at--
			}
			if len(stack)-at > 1 {
				out = append(out, slices.Sorted(slices.Values(stack[at:])))
			}
			for _, u := range stack[at:] {
				low[u] = over
			}
			stack = stack[:at]
		}
	}
	slices.SortFunc(out, func(a, b []int32) int { return int(a[0]) - int(b[0]) })
	return out
}

// part returns the graph of some nodes alone, with their places as numbers.
func (g *graph) part(nodes []int32, kinds kind) *graph {
	place := make(map[int32]int32, len(nodes))
	for i, n := range nodes {
		place[n] = int32(i)
	}
	p := &graph{head: make([]int32, len(nodes)+1)}
	for i, n := range nodes {
		for _, e := range g.out(n) {
			if to, ok := place[e.to]; ok && e.kind&kinds != 0 {
				e.to = to
				p.edges = append(p.edges, e)
			}
		}
		p.head[i+1] = int32(len(p.edges))
	}
	return p
}
