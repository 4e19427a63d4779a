package machines

import (
	"cmp"
	"slices"

	"github.com/hmdsefi/faultline/kernel"
)

// Pools divides the servers by [Machine.Pool].
func (s *Set) Pools() (pools [][]*kernel.Node) {
	index := map[string]int{}
	for _, m := range s.Group(Servers) {
		i, isKnown := index[m.Pool]
		if !isKnown || m.Pool == "" {
			i, index[m.Pool], pools = len(pools), len(pools), append(pools, nil)
		}
		pools[i] = append(pools[i], m.Node)
	}
	return pools
}

// ByTraffic returns the names of some groups of nodes. Within a group, the node that has sent the most messages comes first.
// That is usually the leader.
func (s *Set) ByTraffic(groups [][]*kernel.Node) (sorted [][]string) {
	sent := map[string]uint64{}
	for _, link := range s.Net.Links() {
		sent[link.From] += link.Sent
	}
	for _, group := range groups {
		var names []string
		for _, n := range group {
			names = append(names, n.Name())
		}
		slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(sent[b], sent[a]) })
		sorted = append(sorted, names)
	}
	return sorted
}
