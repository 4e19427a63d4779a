package timeline

import (
	"slices"
	"strings"
)

const (
	maxEffectNodes = 100    // nodes whose links an effect shades
	maxEffectPairs = 10_000 // links that one effect shades, when they are listed
)

// placesOf returns the places of the nodes in a list of names.
func (c *chronicle) placesOf(names string) []int {
	out := []int{}
	for _, name := range strings.Fields(names) {
		if i, ok := c.place[name]; ok && len(out) < maxLanes {
			out = append(out, i)
		}
	}
	return out
}

// linksOf reads which links an effect hits from the way it is recorded: groups
// with bars between, or pairs with '>' between, '*' for all others. It reports
// whether that are all of them.
func (c *chronicle) linksOf(what string) (out [][2]int, all bool) {
	what, _, _ = strings.Cut(what, ": ")
	if groups := strings.Split(what, " | "); len(groups) > 1 {
		return c.between(groups)
	}
	all = true
	for _, pair := range strings.Fields(what) {
		from, to, ok := strings.Cut(pair, ">")
		if !ok || from == "*" && to == "*" {
			continue
		}
		if len(out) >= maxEffectPairs {
			return out, false
		}
		all = all && (from != "*" && to != "*" || len(c.nodes) <= maxEffectNodes)
		out = append(out, cross(c.side(from), c.side(to))...)
	}
	return out, all
}

func (c *chronicle) side(name string) []int {
	if name != "*" {
		return c.placesOf(name)
	}
	out := make([]int, 0, len(c.nodes))
	for i := range c.nodes[:min(len(c.nodes), maxEffectNodes)] {
		out = append(out, i)
	}
	return out
}

func cross(from, to []int) [][2]int {
	var out [][2]int
	for _, i := range from {
		for _, j := range to {
			if i != j {
				out = append(out, [2]int{i, j})
			}
		}
	}
	return out
}

// between returns the links between nodes that share no group.
func (c *chronicle) between(groups []string) (out [][2]int, all bool) {
	groupsOf := map[int][]int{}
	var nodes []int
	for g, names := range groups {
		for _, i := range c.placesOf(names) {
			if groupsOf[i] == nil {
				nodes = append(nodes, i)
			}
			groupsOf[i] = append(groupsOf[i], g)
		}
	}
	together := func(pair [2]int) bool {
		return slices.ContainsFunc(groupsOf[pair[0]], func(g int) bool { return slices.Contains(groupsOf[pair[1]], g) })
	}
	few := nodes[:min(len(nodes), maxEffectNodes)]
	for _, pair := range cross(few, few) {
		if !together(pair) {
			out = append(out, pair)
		}
	}
	return out, len(few) == len(nodes)
}
