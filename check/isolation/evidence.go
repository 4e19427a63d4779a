package isolation

import (
	"fmt"
	"slices"
	"strings"
)

// evidence says how it is known that one version came before another one.
func (s *solver) evidence(v, w int32) string {
	x, y := s.writes[v].txn, s.writes[w].txn
	first, second := s.txns[x].op, s.txns[y].op
	at := slices.IndexFunc(s.proof, func(e arc) bool { return e.kind == ww && e.a == v && e.b == w })
	if at >= 0 {
		switch why := s.why[[2]int32{v, w}]; {
		case why.read >= 0:
			return fmt.Sprintf(", because op %d came after both and saw %s", s.txns[why.read].op.ID, shown(s.writes[w].value))
		case why.forced:
			return ", because the opposite order shows an anomaly, too"
		}
	}
	switch {
	case slices.ContainsFunc(s.reads, func(r read) bool { return r.txn == y && r.write == v }):
		return ", because its transaction had read the same before it wrote"
	case s.order >= Session && first.Process == second.Process && comparePoints(first.Return, second.Invoke) <= 0:
		return fmt.Sprintf(", because %s wrote one after the other", first.Process)
	case s.order == Realtime && first.Status == "ok" && comparePoints(first.Return, second.Invoke) < 0:
		return fmt.Sprintf(", because op %d had returned before op %d was called", first.ID, second.ID)
	}
	if at < 0 {
		at = slices.IndexFunc(s.proof, func(e arc) bool { return e.kind == rw && e.a == v && e.b == w })
	}
	if at < 0 {
		at = len(s.proof)
	}
	return s.path(x, y, s.proof[:at])
}

// path tells the shortest way from one transaction to another one.
func (s *solver) path(x, y int32, arcs []arc) string {
	s.arcs = arcs
	g := s.layout()
	from := slices.Repeat([]int32{-1}, g.nodes())
	from[x] = x
	for queue := []int32{x}; len(queue) > 0 && from[s.commit(y)] < 0; queue = queue[1:] {
		for _, e := range g.out(queue[0]) {
			if from[e.to] < 0 {
				from[e.to] = queue[0]
				queue = append(queue, e.to)
			}
		}
	}
	if from[s.commit(y)] < 0 {
		return ""
	}
	var ops []string
	last := int32(-1)
	for n := s.commit(y); ; n = from[n] {
		if t := s.txnOf(n); t >= 0 && t != last {
			ops = append(ops, fmt.Sprint("op ", s.txns[t].op.ID))
			last = t
		}
		if n == x {
			break
		}
	}
	slices.Reverse(ops)
	return ", because " + strings.Join(ops, " comes before ")
}
