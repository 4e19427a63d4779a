package story

import (
	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// roleChange is the step in which a server gains or loses a role of the test, such as "leader".
type roleChange struct {
	*entry
	name    string
	has     bool
	byCrash bool // the server has lost the role with its process
}

// readRoles adds the changes of roles that a record has.
func (cur *cursor) readRoles(r *kernel.Record) {
	changes, _ := fact.Roles.Of(r)
	for _, c := range changes {
		e := cur.add(&kernel.Record{Index: r.Index, Time: r.Time, Event: r.Event, Node: c.Node}, artifact.StepAction, attached, phrase.RoleChange(c))
		e.flow, e.named = nil, false
		cur.roles = append(cur.roles, roleChange{entry: e, name: phrase.Shown(c.Role), has: c.Has, byCrash: cur.node(c.Node).down != nil})
	}
}

// holdersAt returns the change with which each server has gained a role that it still has at an entry.
func (rn *run) holdersAt(at *entry) (holders []roleChange) {
	type holder struct{ node, role string }
	last := map[holder]*entry{}
	for _, c := range rn.roles {
		if c.order < at.order {
			last[holder{c.Node, c.name}] = c.entry
		}
	}
	for _, c := range rn.roles {
		if c.has && last[holder{c.Node, c.name}] == c.entry {
			holders = append(holders, c)
		}
	}
	return holders
}
