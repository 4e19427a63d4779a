package hashicorpraft

import (
	"sync"

	"github.com/hmdsefi/faultline/faultline"
)

// audit compares the state machines of all members. It belongs to the test, so it knows more
// than any member, and outlives them.
type audit struct {
	*faultline.World
	restored func() // is called when a member has restored a snapshot

	mu      sync.Mutex        // guards what follows from the programs of several members
	digests map[uint64]uint64 // of the commands up to each index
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
}
