package etcd

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/hmdsefi/faultline/check/revision"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
)

// audit knows what members have done and what clients were answered. It belongs to the test, so
// it outlives all of them.
type audit struct {
	*faultline.World
	excused atomic.Int64 // virtual time until which leases may end early
	elected atomic.Bool  // a member has led before a crash or a pause

	revisions *revision.Checker

	mu     sync.Mutex       // guards what follows from the programs of several nodes
	starts map[string]start // the last one of each member
}

// start describes a process of a member.
type start struct {
	wallTime int64       // in Unix milliseconds
	leads    func() bool // whether it takes itself for the leader; needs no lock
}

func newAudit(w *faultline.World) *audit {
	return &audit{World: w, revisions: revision.New(w), starts: map[string]start{}}
}

// started notes the start of a member.
func (a *audit) started(member string, s start) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.starts[member] = s
}

// lastStart returns the wall time of a member's last start, or 0.
func (a *audit) lastStart(member string) int64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.starts[member].wallTime
}

// leader reports whether a member takes itself for the leader.
func (a *audit) leader(n *faultline.Node) bool {
	leads := a.starts[n.Name()].leads
	return leads != nil && n.State() == kernel.Up && leads()
}

// NodeChanged notes that a member has led. It excuses lost leases for a while after the pause of a
// leader that can have a successor, see TestPausedLeader.
func (a *audit) NodeChanged(n *kernel.Node, c kernel.Change) {
	if leads := a.starts[n.Name()].leads; leads == nil || !leads() {
		return
	}
	a.elected.Store(true)
	if c == kernel.Resumed && len(a.starts) > 1 {
		a.excused.Store(int64(a.Sim().Now().Add(5 * time.Second)))
	}
}
