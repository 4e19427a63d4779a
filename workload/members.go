package workload

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/workload/internal/ops"
)

// Members changes the members of the cluster for good. Spare servers start and join, and the first servers are removed. No
// removed server is ever added again. [faultline.Command.Spare], [faultline.World.GoSpare] and [faultline.World.Spare] add spares.
//
// An operator makes one change at a time, alongside the faults. It repeats a call at each server until it succeeds, so both
// functions must also succeed if their change has already been made. Each change must end once the faults are over.
type Members struct {
	// Add asks c.Node to add a spare, which has been started. A success says that the spare is a full member. It is required
	// if the test has spares.
	Add func(c Call, server string) error
	// Remove asks c.Node to remove a server, which may be away. A success says that the cluster no longer needs that server or
	// its data. The server is killed a while later. If Remove is nil, the cluster only grows.
	Remove func(c Call, server string) error

	source
}

// Members returns the changes of the members. In the requests, {server} is the name of the server. "" leaves a request out.
func (h HTTP) Members(add, remove string) Members {
	p := h.parser("HTTP.Members")
	sender := func(text string) func(Call, string) error {
		if text == "" {
			return nil
		}
		request := p.write(text, "server")
		return func(c Call, server string) error { return request.send(c, "server", server).failure() }
	}
	m := Members{Add: sender(add), Remove: sender(remove)}
	m.source = p.source
	return m
}

func (m Members) addTo(t *test) error {
	spares := slices.DeleteFunc(slices.Clone(t.Parts.Machines.Spares()), func(m *machines.Machine) bool { return m.Node == t.restoresTo })
	switch {
	case m.mistake != nil:
		return m.mistake
	case t.Members.MayChange():
		return errors.New("Members is passed twice; pass it once")
	case m.Add == nil && len(spares) > 0:
		return fmt.Errorf("Members.Add is nil; it is required for the spare %s", spares[0].Name())
	case m.Add != nil && len(spares) == 0:
		return errors.New("Members.Add has no server to add; add spares before the workload, as with Command.Spare")
	case m.Add == nil && m.Remove == nil:
		return errors.New("Members has no function; set Add, Remove or both")
	}
	for _, spare := range spares {
		if slices.Contains(t.Servers, spare.Node) {
			return fmt.Errorf("Options.Servers lists the spare %s; list only the first members, because Members adds the spares", spare.Name())
		}
		if isCallback := spare.Kind == machines.Callback; isCallback != t.HasCallbacks {
			return fmt.Errorf("only one of %s and the spare %s is a callback node, and a client cannot call both", t.Names[0], spare.Name())
		}
	}
	t.Members.Add = t.aimed(ops.Function{Name: "add-member", Field: "Members.Add", ChangesMembers: true}, m.Add)
	t.Members.Remove = t.aimed(ops.Function{Name: "remove-member", Field: "Members.Remove", ChangesMembers: true}, m.Remove)
	t.Members.Spares = machines.Nodes(spares)
	t.outline += fmt.Sprint("Members", m.requests, len(spares), m.Remove != nil)
	return nil
}

// checkMembers demands that only one operator changes the members.
func (t *test) checkMembers() error {
	i := slices.IndexFunc(t.admins, func(a ops.Admin) bool { return a.Undo != nil })
	if t.Members.MayChange() && i >= 0 {
		return fmt.Errorf("both Members and the Undo of Admin %q change the members; pass only one of them", t.admins[i].Name)
	}
	return nil
}
