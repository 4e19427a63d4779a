package fault

import (
	"slices"

	"github.com/hmdsefi/faultline/kernel"
)

// BackEnds returns the nodes that are not under test, and the nodes to which a program under test has sent a request.
// A hang-up there is a lost connection for that program.
func (s *Survey) BackEnds() (names []string) {
	for _, n := range s.in.sys.Sim.Nodes() {
		isCalled := func(v *visit) bool { return isRequest(v) && v.Call.Peer == n && s.isTested(v.Node) }
		if !s.isTested(n) || slices.ContainsFunc(s.visits, isCalled) {
			names = append(names, n.Name())
		}
	}
	return names
}

// LastChange returns when a program under test has last made a call that may change data. It needs a run with a full trace.
func (s *Survey) LastChange() kernel.Time {
	for _, v := range slices.Backward(s.visits) {
		if access, isKnown := s.accessOf(v); isHoldable(v) && s.isTested(v.Node) && (access.Changes || !isKnown) {
			return v.at
		}
	}
	return 0
}
