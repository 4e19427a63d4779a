package fault

import (
	"cmp"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
)

// A table-driven client sends all its requests from one line, and a server may save all changes from one line. So the
// search also tells calls apart by the HTTP requests that they belong to.

// mostEndpoints is how many endpoints of a route get trials of their own. Rarer endpoints count as one endpoint.
const mostEndpoints = 16

// endpointOf returns a [kernel.Call.Endpoint] without the parts of the path that have a digit. Those are mostly IDs,
// and would give each request trials of its own.
func endpointOf(request string) string {
	parts := strings.Split(request, "/")
	for i, part := range parts {
		isVersion := len(part) == 2 && part[0] == 'v'
		if strings.ContainsAny(part, "0123456789") && !isVersion {
			parts[i] = "*"
		}
	}
	return strings.Join(parts, "/")
}

// followEndpoints notes which endpoints a visit belongs to.
func (s *Survey) followEndpoints(v *visit) {
	n := s.node(v.Node)
	v.cause = cmp.Or(v.serves, n.asked)
	switch v.Op {
	case kernel.OpHTTP:
		if n.asking == nil {
			n.asking = map[kernel.Frame]string{}
		}
		v.endpoint = endpointOf(v.Call.Endpoint)
		n.asking[v.Call.Code.Stack[0]] = v.endpoint
	case kernel.OpRequest:
		v.endpoint = n.asking[v.Call.Code.Stack[0]]
		s.node(v.Call.Peer).asked = v
	}
}

// byEndpoints splits the visits of a route.
func byEndpoints(visits []*visit) [][]*visit {
	return groupBy(visits, mostEndpoints, func(v *visit) [2]string {
		if v.cause == nil {
			return [2]string{v.endpoint}
		}
		return [2]string{v.endpoint, v.cause.endpoint}
	})
}
