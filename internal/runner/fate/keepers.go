package fate

import (
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/run"
)

// withKeepers returns a violation whose servers are those that store the values. The servers that clients call may only pass
// the values on to a backend. If both store them, a majority of the smaller group may be enough.
func (f *Follower) withKeepers(v run.Violation) run.Violation {
	keepsValues := func(servers []string) bool {
		return slices.ContainsFunc(servers, func(server string) bool { return f.disks.isKeeper[server] })
	}
	for _, backend := range v.Backends {
		switch {
		case !keepsValues(backend):
		case keepsValues(v.Servers):
			v.Servers, v.Members = slices.Concat(v.Servers, backend), min(v.Members, len(backend))
		default:
			v.Servers, v.Members = backend, len(backend)
		}
	}
	return v
}
