package timeline

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// roleSpan is the time in which a node has a role of the test, such as "leader".
type roleSpan struct {
	node, name  string
	from, until kernel.Time
	open        bool
}

// role follows the changes of roles that a record has.
func (c *chronicle) role(r *kernel.Record) {
	changes, _ := fact.Roles.Of(r)
	for _, change := range changes {
		i := slices.IndexFunc(c.roles, func(s roleSpan) bool { return s.open && s.node == change.Node && s.name == change.Role })
		switch {
		case i >= 0 && !change.Has:
			c.roles[i].open, c.roles[i].until = false, r.Time
		case i < 0 && change.Has && len(c.roles) < maxSpans:
			c.roles = append(c.roles, roleSpan{node: change.Node, name: change.Role, from: r.Time, open: true})
		}
	}
}

type pageRole struct {
	Node   int         `json:"node"`
	Name   string      `json:"name"`
	From   kernel.Time `json:"from"`
	Until  kernel.Time `json:"until"`
	Single bool        `json:"single"` // a second node with the role is remarkable
}

func (c *chronicle) pageRoles() []pageRole {
	list, isSingle := []pageRole{}, map[string]bool{}
	for _, s := range c.roles {
		if _, known := isSingle[s.name]; !known {
			isSingle[s.name] = c.hasOneHolder(s.name)
		}
		if node, hasLane := c.place[s.node]; hasLane {
			list = append(list, pageRole{node, phrase.Shown(s.name), s.from, s.until, isSingle[s.name]})
		}
	}
	return list
}

// hasOneHolder reports whether a role is like that of a leader: its first holder is alone with it until the first fault.
func (c *chronicle) hasOneHolder(name string) bool {
	spans := slices.DeleteFunc(slices.Clone(c.roles), func(s roleSpan) bool { return s.name != name })
	firstFault := c.end
	if len(c.faults) > 0 {
		firstFault = c.faults[0].from
	}
	return len(spans) < 2 || spans[1].from >= min(spans[0].until, firstFault)
}

// rolesText describes the changes of roles that a record has, or returns "".
func rolesText(r *kernel.Record) string {
	changes, _ := fact.Roles.Of(r)
	var parts []string
	for _, c := range changes {
		parts = append(parts, c.Node+" "+phrase.RoleChange(c))
	}
	return strings.Join(parts, "; ")
}
