package etcd

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
)

// audit knows what clients were answered. It belongs to the test, so it knows more than any
// client, and outlives them.
type audit struct {
	*faultline.World
	excused atomic.Int64 // virtual time until which leases may end early
	elected atomic.Bool  // a member has led before a crash or a pause

	mu       sync.Mutex             // guards what follows from the programs of several clients
	revision int64                  // largest one in an answer
	told     map[string]statement   // what members have said of the contents at a revision
	acked    map[int64]string       // keys that acknowledged writes have changed, by revision
	skipped  map[int64]bool         // revisions that a watch has not delivered, but later ones
	served   map[string]kernel.Time // when each member has last answered
	starts   map[string]start       // the last one of each member
}

// start describes a process of a member.
type start struct {
	wallTime int64       // in Unix milliseconds
	leads    func() bool // whether it takes itself for the leader; needs no lock, and may be nil
}

// statement is what a member has said.
type statement struct{ member, text string }

func newAudit(w *faultline.World) *audit {
	return &audit{World: w, told: map[string]statement{}, acked: map[int64]string{}, skipped: map[int64]bool{}, served: map[string]kernel.Time{}, starts: map[string]start{}}
}

// now returns the largest revision that any client knows.
func (a *audit) now() int64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.revision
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

// answered notes the revision of an answer. It must be least or later, by what clients knew before
// the request.
func (a *audit) answered(member string, least, revision int64, request string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.served[member] = a.Sim().Now()
	a.revision = max(a.revision, revision)
	if revision < least { // failures are told apart by the first sentence, without the request
		a.Fail(forward, "%s answers at revision %d, and a client knew before that it must be %d or later. The request was %s.", member, revision, least, request)
	}
}

// wrote notes an acknowledged write.
func (a *audit) wrote(member string, before, revision int64, key, value string) {
	a.saw(member, key, value, revision)
	a.answered(member, before+1, revision, "a write of "+key)
	a.mu.Lock()
	defer a.mu.Unlock()
	a.acked[revision] = key
}

// saw notes the value that a key got at a revision, "" if it was deleted.
func (a *audit) saw(member, key, value string, revision int64) {
	a.has(member, fmt.Sprintf("revision %d of %s", revision, key), value)
}

// has compares what a member has at a revision with what a member had there before.
func (a *audit) has(member, at, text string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	known, ok := a.told[at]
	if !ok {
		a.told[at] = statement{member, text}
		return
	}
	if known.member == member {
		known.member = "before"
	}
	if known.text != text {
		a.Fail(agree, "%s has other contents than %s at %s. It has %q, and that was %q.", member, known.member, at, text, known.text)
	}
}

// passed notes revisions that a watch has not delivered, from first to the one before next.
func (a *audit) passed(first, next int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for revision := first; revision < next; revision++ {
		a.skipped[revision] = true
	}
}

// complete looks for acknowledged writes that a watch has left out.
func (a *audit) complete() error {
	for _, revision := range slices.Sorted(maps.Keys(a.acked)) {
		if a.skipped[revision] {
			return fmt.Errorf("a watch has delivered later changes, but not that of %s at revision %d", a.acked[revision], revision)
		}
	}
	return nil
}

// servesAgain returns a check that every member has answered a client since then.
func (a *audit) servesAgain(members []string, since time.Duration) func() error {
	return func() error {
		for _, member := range members {
			if a.served[member] <= kernel.Time(since) {
				return fmt.Errorf("%s has not answered any client", member)
			}
		}
		return nil
	}
}
