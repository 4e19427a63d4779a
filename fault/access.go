package fault

import (
	"slices"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// onlyReads reports whether a visit is known to change nothing. A request in an unknown protocol may change anything.
func (s *Survey) onlyReads(v *visit) bool {
	switch {
	case v.Call == nil:
		return false
	case v.Op == kernel.OpAnswer:
		return v.serves != nil && s.onlyReads(v.serves)
	case v.Op == kernel.OpHTTP: // the transport sends the request later
		i := slices.IndexFunc(s.visits[v.index:], func(later *visit) bool {
			return later.Op == kernel.OpRequest && later.Node == v.Node && later.Call.Peer == v.Call.Peer
		})
		return i >= 0 && s.onlyReads(s.visits[v.index+i])
	case v.Op == kernel.OpRequest, v.Op == kernel.OpStatement:
		access, isKnown := s.accessOf(v)
		return isKnown && !access.Changes
	}
	return !isFileChange(v)
}

// statementOf returns the statement that a database within the process has run at a visit, or nil. It needs a full trace.
func statementOf(v *visit) *fact.Statement {
	if v.Op != kernel.OpStatement {
		return nil
	}
	if statement := v.Call.Statement.(*fact.Statement); statement.Session != 0 {
		return statement
	}
	return nil
}

// accessOf returns what the trace says that a request or a statement does to the data.
func (s *Survey) accessOf(request *visit) (access fact.Access, isKnown bool) {
	if statement := statementOf(request); statement != nil {
		return statement.Access, len(statement.Access.Objects) > 0
	}
	s.readAccesses()
	access, isKnown = s.accesses[request]
	return access, isKnown
}

// isSQL reports whether a visit is a statement, or a request to a node that runs statements.
func (s *Survey) isSQL(v *visit) bool {
	s.readAccesses()
	return statementOf(v) != nil || isRequest(v) && s.databases[v.Call.Peer.Name()]
}

// commits reports whether a request has made such a node commit a change.
func (s *Survey) commits(v *visit) bool {
	s.readAccesses()
	return s.committing[v.index]
}

// readAccesses gives each decoded message and statement to the latest request on its connection.
func (s *Survey) readAccesses() {
	if s.accesses != nil || s.in.sys.Sim.Level() != kernel.LevelFull {
		return
	}
	s.accesses, s.databases, s.committing = map[*visit]fact.Access{}, map[string]bool{}, map[int]bool{}
	type transaction struct {
		node   string
		number int64
	}
	connections := map[transaction]fact.Connection{}
	latest := map[fact.Connection]*visit{}
	add := func(c fact.Connection, more fact.Access) {
		if v := latest[c]; v != nil {
			sum := s.accesses[v]
			s.accesses[v] = fact.Access{Objects: append(sum.Objects, more.Objects...), Changes: sum.Changes || more.Changes}
		}
	}
	waiting := s.visits
	for r := range s.in.sys.Sim.Records() {
		for ; len(waiting) > 0 && waiting[0].at <= r.Time; waiting = waiting[1:] {
			if v := waiting[0]; v.Op == kernel.OpRequest {
				latest[v.Call.Conn.(*stream.Conn).ID()] = v
			}
		}
		packet, _ := fact.Sent.Of(&r)
		for _, m := range packet.Messages {
			if m.Kind == fact.Request {
				add(packet.Connection, m.Access)
			}
		}
		if access, _ := fact.Uses.Of(&r); len(access.Objects) > 0 { // a commit names no table
			connection, _ := fact.Via.Of(&r)
			add(connection, access)
		}
		switch number, _ := r.Get("transaction"); r.Kind {
		case "sql/statement":
			s.databases[r.Node] = true
			connections[transaction{r.Node, number.Num}], _ = fact.Via.Of(&r)
		case "sql/commit":
			if v := latest[connections[transaction{r.Node, number.Num}]]; v != nil {
				s.committing[v.index] = true
			}
		}
	}
}
