package hashicorpraft

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/hmdsefi/faultline/faultline"
)

// audit compares the state machines of all members. It belongs to the test, so it knows more
// than any member, and outlives them.
type audit struct {
	*faultline.World
	restored func() // is called when a member has restored a snapshot

	// sealedLog says that a member has met the known bug of raft-wal, see watchedLog. That member cannot catch
	// up, and it steps down whenever it wins an election. The checks of safety still apply.
	sealedLog atomic.Bool

	mu      sync.Mutex        // guards what follows from the programs of several members
	digests map[uint64]uint64 // of the commands up to each index
	indexes map[string]uint64 // that each member has reached
	last    uint64            // largest index that any member has reached
	target  uint64            // first index that no member had reached when the faults were over; 0 before
}

// reached notes the state of a member, and whether another one had a different state at the
// same index.
func (a *audit) reached(member string, s state) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if digest, known := a.digests[s.Index]; known && digest != s.Digest {
		a.Fail(agree, "%s has applied other commands up to index %d than a member before it", member, s.Index)
	}
	a.digests[s.Index] = s.Digest
	a.indexes[member] = s.Index
	a.last = max(a.last, s.Index)
}

// caughtUp returns an error until every member has applied more than any had when the faults were
// over. That needs a leader, even if no member was behind. It is asked from then on.
func (a *audit) caughtUp() error {
	if a.sealedLog.Load() {
		return nil
	}
	if a.target == 0 {
		a.target = a.last + 1
	}
	var behind []error
	for _, p := range peers {
		if a.indexes[p] < a.target {
			behind = append(behind, fmt.Errorf("%s has applied the log up to index %d of %d", p, a.indexes[p], a.target))
		}
	}
	return errors.Join(behind...)
}
