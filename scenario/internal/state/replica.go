package state

import "slices"

// onReplica names the replica in its differences. It drops the fields that are wrong elsewhere too.
func onReplica(name string, differences, elsewhere []Difference) (own []Difference) {
	if name == "" {
		return differences
	}
	for _, d := range differences {
		if !slices.ContainsFunc(elsewhere, func(other Difference) bool { return other.Field == d.Field }) {
			d.replica = name
			own = append(own, d)
		}
	}
	return own
}

// Lagging returns what other replicas lack of a change that the first replica shows. If a replica
// shows another part of that change, the fields that it lacks count as local, such as its own count
// of requests.
func (m *Mask) Lagging(before, after *State) (stale []Difference, local []Field) {
	seen := map[string]bool{"": true}
	for _, a := range after.Answers {
		if seen[a.Replica] {
			continue
		}
		seen[a.Replica] = true
		ownBefore, firstBefore := before.viewsOf(a.Replica)
		own, first := after.viewsOf(a.Replica)
		changes, showsNothing := m.Diff(first, firstBefore), m.Matches(own, ownBefore)
		for _, d := range m.Diff(own, first) {
			switch {
			case !slices.ContainsFunc(changes, func(change Difference) bool { return change.Field.Overlaps(d.Field) }):
			case showsNothing:
				stale = append(stale, d)
			default:
				local = append(local, d.Field)
			}
		}
	}
	return stale, local
}

// viewsOf returns the responses of one replica, and the first replica's responses to the same reads.
func (s *State) viewsOf(replica string) (own, first *State) {
	own, first = new(*s), new(*s)
	own.Answers, first.Answers = nil, nil
	for _, a := range s.Answers {
		if a.Replica == replica {
			i := slices.IndexFunc(s.Answers, func(other Answer) bool { return other.Read == a.Read })
			own.Answers, first.Answers = append(own.Answers, a), append(first.Answers, s.Answers[i])
		}
	}
	return own, first
}
