package isolation

import "slices"

// judge decides the levels that nothing was found against although the order of
// some versions is not known: whether there is an order under which they hold.
func (a *analysis) judge(steps int) {
	known := a.versionsKnown()
	if known == allVersions || known == readVersions && a.holds(StrictSerializable) {
		return
	}
	proofs := map[Level]*solver{}
	verdicts := map[Level]verdict{}
	strongest := Levels()[2:] // every history has an order that keeps the first two
	slices.Reverse(strongest)
	for _, l := range strongest {
		if !a.holds(l) || l == RepeatableRead { // the same as serializable, without predicates
			continue
		}
		if base, _ := l.plain(); base == Serializable && known == readVersions {
			verdicts[l] = possible // any order that the edges allow will do
			continue
		}
		for _, other := range Levels() {
			if v := verdicts[other]; v == possible && other.implies(l) || v == impossible && l.implies(other) {
				verdicts[l] = v
			}
		}
		if verdicts[l] == unknown {
			s := a.newSolver(l, &steps)
			verdicts[l], proofs[l] = s.solve(), s
			s.clocks = clocks{} // they can be large
		}
	}
	slices.Reverse(strongest)
	for _, l := range strongest {
		if a.holds(l) && verdicts[l] == impossible && proofs[l] != nil {
			a.refute(l, proofs[l])
		}
	}
	for _, l := range strongest {
		if a.holds(l) && verdicts[l] != possible && (l != RepeatableRead || verdicts[Serializable] != possible) {
			a.undecided = append(a.undecided, l)
		}
	}
}

// knowledge says of which versions the order is known.
type knowledge int

const (
	allVersions  knowledge = iota
	readVersions           // of all but those that nobody read
	someVersions
)

func (a *analysis) versionsKnown() knowledge {
	out, open := allVersions, map[int32]bool{}
	for i := range a.writes {
		w := &a.writes[i]
		if w.place > 0 || !w.final || a.txns[w.txn].state != committed {
			continue
		}
		if open[w.key] {
			if key := &a.keys[w.key]; !key.lists && !key.orderOK {
				return someVersions
			}
			out = readVersions
		}
		open[w.key] = true
	}
	return out
}

// implies reports whether a history that keeps a level keeps another one.
func (l Level) implies(weaker Level) bool {
	strong, order := l.plain()
	weak, other := weaker.plain()
	return order >= other && len(forbidden(strong)) >= len(forbidden(weak))
}

// refute notes a cycle that is there under every order of versions that the
// level might keep. It is called the worst anomaly that does not speak against
// weaker levels.
func (a *analysis) refute(l Level, s *solver) {
	base, order := l.plain()
	g := newGraph(int(s.nodes), s.proof)
	kinds := data | session | rt
	for _, c := range classes() {
		if !slices.Contains(forbidden(base), c.anomaly) {
			break
		}
		for _, nodes := range g.components(kinds | passing) {
			part := g.part(nodes, kinds|passing)
			steps := a.smallest(part, nodes, want{c.first, c.rest | session | rt, 0, c.apart})
			if steps == nil {
				continue
			}
			name, ok := a.nameFor(l, order, rename(c.anomaly, steps, a))
			if !ok {
				continue
			}
			a.note(name, steps)
			a.solved[name] = s
			return
		}
	}
}

// nameFor returns an anomaly that a level forbids, and of the weaker ones only those
// that do not hold either: the one given, if it is such.
func (a *analysis) nameFor(l Level, order Order, first Anomaly) (Kind, bool) {
	for _, anomaly := range []Anomaly{first, GSingle, GNonadjacent, G2Item} {
		k := Kind{anomaly, order}
		if l.forbids(k) && !slices.ContainsFunc(Levels(), func(other Level) bool {
			return !other.implies(l) && other.forbids(k) && a.holds(other)
		}) {
			return k, true
		}
	}
	return Kind{}, false
}
