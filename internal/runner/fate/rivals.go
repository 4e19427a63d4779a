package fate

import (
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// Of two concurrent writes of one key, a correct store may keep either. A server that has the winner confirms the loser without
// storing it. So the copies of a write say nothing against its confirmation where such a rival has taken its place.

// successors returns the rivals that may have taken the place of the missed write. A rival has not won if the wrong response shows
// it, or if some server has stored the missed or the shown write after it.
func (q *inquiry) successors() (values []*value) {
	missed, shown := q.valueOf(q.Missed), q.valueOf(q.Shown)
	for _, call := range q.Rivals {
		if rival := q.valueOf(&call); rival != shown && !missed.follows(rival) && !shown.follows(rival) {
			values = append(values, rival)
		}
	}
	return values
}

// follows reports whether some server has first stored a value when it had already stored another. v may be nil.
func (v *value) follows(other *value) bool {
	return v != nil && slices.ContainsFunc(other.sightings, func(s sighting) bool {
		own, isStored := v.firstWrite(s.node)
		return s.kind == artifact.ValueWritten && isStored && s.event <= own.event
	})
}

func (v *value) firstWrite(node string) (_ sighting, ok bool) {
	return first(v.sightings, func(s sighting) bool { return s.node == node && s.kind == artifact.ValueWritten })
}

// standIn returns the value that a server has for a write at some moment. That is the write's own value, or else a successor on its disk.
func (q *inquiry) standIn(v *value, server string, at moment) *value {
	if _, isStored := v.storedAt(server, at); isStored || v != q.valueOf(q.Missed) {
		return v
	}
	best := v
	for _, successor := range q.successors() {
		if s, isStored := successor.storedAt(server, at); s.kind == artifact.ValueSynced {
			return successor
		} else if isStored {
			best = successor
		}
	}
	return best
}

// usedSuccessors returns the successors that stand in for a write at some moment.
func (q *inquiry) usedSuccessors(v *value, at moment) (values []*value) {
	for _, server := range q.Servers {
		if standIn := q.standIn(v, server, at); standIn != v && !slices.Contains(values, standIn) {
			values = append(values, standIn)
		}
	}
	return values
}

// missedValue returns the value whose fate explains the wrong response, or nil. That is a successor if no server has ever stored the
// missed write itself.
func (q *inquiry) missedValue() *value {
	v := q.valueOf(q.Missed)
	if v == nil || slices.ContainsFunc(v.sightings, func(s sighting) bool { return s.kind == artifact.ValueWritten }) {
		return v
	}
	if successors := q.usedSuccessors(v, q.confirmed.moment); len(successors) > 0 {
		return successors[0]
	}
	return v
}

// writesOf returns the writes whose values are followed for a violation. Some may be nil.
func writesOf(v *run.Violation) []*run.Call {
	writes := []*run.Call{v.Missed, v.Shown, v.Kept}
	for i := range v.Rivals {
		writes = append(writes, &v.Rivals[i])
	}
	return writes
}
