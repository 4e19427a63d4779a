package fault

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
)

// A table-driven client sends all its requests from one line, and a server may save all changes from one line. So the
// search also tells calls apart by the HTTP requests that they belong to.

// These limits say how many paths of a route, and how many queries of a path, get trials of their own. The rarer paths
// count as one path, and the rarer queries as one query.
const (
	mostPaths   = 16
	mostQueries = 8
)

// endpoint is a [kernel.Call.Endpoint] without the words that have a digit. Those are mostly IDs, and would give each
// request trials of its own.
type endpoint struct{ path, query string } // the path begins with the method

var endpointWord = regexp.MustCompile(`[^/:?=&]+`)

func endpointOf(request string) (e endpoint) {
	masked := endpointWord.ReplaceAllStringFunc(request, func(word string) string {
		isVersion := len(word) == 2 && word[0] == 'v'
		if strings.ContainsAny(word, "0123456789") && !isVersion {
			return "*"
		}
		return word
	})
	e.path, e.query, _ = strings.Cut(masked, "?")
	return e
}

// followEndpoints notes which endpoints a visit belongs to.
func (s *Survey) followEndpoints(v *visit) {
	n := s.node(v.Node)
	v.cause = cmp.Or(v.serves, n.asked)
	switch v.Op {
	case kernel.OpHTTP:
		if n.asking == nil {
			n.asking = map[kernel.Frame]endpoint{}
		}
		v.endpoint = endpointOf(v.Call.Endpoint)
		n.asking[v.Call.Code.Stack[0]] = v.endpoint
	case kernel.OpRequest:
		v.endpoint = n.asking[v.Call.Code.Stack[0]]
		s.node(v.Call.Peer).asked = v
	}
}

// byEndpoints splits the visits of a route. It splits by the paths first, so that many queries cannot crowd out a path.
func byEndpoints(visits []*visit) (groups [][]*visit) {
	paths := func(v *visit) [2]string { return [2]string{v.endpoint.path, v.servedEndpoint().path} }
	queries := func(v *visit) [2]string { return [2]string{v.endpoint.query, v.servedEndpoint().query} }
	for _, ofPath := range groupBy(visits, mostPaths, paths) {
		groups = append(groups, groupBy(ofPath, mostQueries, queries)...)
	}
	return groups
}

func (v *visit) servedEndpoint() endpoint {
	if v.cause == nil {
		return endpoint{}
	}
	return v.cause.endpoint
}
