// Package revision checks stores that number their changes, as etcd and Kubernetes do. Clients
// tell a [Checker] the answers they got:
//
//	request := checker.Begin("n1")
//	r, err := store.Put(ctx, key, value)
//	if err == nil {
//		request.Wrote(r.Revision, key, value)
//	}
//
// The checker fails the run at the answer that breaks a promise. Only changes that a watch has
// skipped or made up are found at the end:
//
//	checker := revision.New(world)
//	world.Final(revision.Complete, checker.CheckWatches)
//
// Revisions are positive and need not be consecutive. One revision can change several keys. A
// deleted key has the value "".
//
// The checker does not replace a check of linearizability: it accepts an old value in an answer
// that has a current revision. It also accepts a watch that stops delivering.
package revision

import (
	"fmt"
	"sync"
)

// The names of the checks.
const (
	// Monotonic fails if an answer has a lower revision than one that a client knew before the request.
	Monotonic = "revisions never go back"
	// Agree fails if two answers report different contents for the same revision.
	Agree = "members agree"
	// Complete fails if a watch skips, repeats, reorders or makes up a change.
	Complete = "watches leave nothing out"
)

// Reporter fails a run with a violation of a named check. *faultline.World implements it. Fail
// must not call the checker.
type Reporter interface {
	Fail(check, format string, args ...any)
}

// Checker collects the answers of all clients. Make one for each run, outside of the nodes, so
// that it survives their crashes. Several goroutines can use it at once.
type Checker struct {
	report Reporter

	mu       sync.Mutex
	latest   int64
	contents map[string]claim // by what they are about
	values   map[change]claim
	changes  []change           // that any answer or watch has shown
	writers  map[int64]*Request // that were acknowledged, by revision
	watches  []*Watch
}

// claim is what a member has said about the contents of the store.
type claim struct{ member, text string }

// change is the write of a key at a revision.
type change struct {
	revision int64
	key      string
}

// New returns a checker that reports to r.
func New(r Reporter) *Checker {
	return &Checker{report: r, contents: map[string]claim{}, values: map[change]claim{}, writers: map[int64]*Request{}}
}

// Latest returns the highest revision in the answer to any request, or 0.
func (c *Checker) Latest() int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.latest
}

// Value notes that, according to a member, a key got this value at this revision. That is the key's
// own revision, ModRevision in etcd, not the answer's revision. Do not call it for a key that a
// read has not found.
func (c *Checker) Value(member string, revision int64, key, value string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.value(member, change{revision, key}, value)
}

func (c *Checker) value(member string, at change, value string) {
	switch first, isKnown := c.values[at]; {
	case !isKnown:
		c.values[at], c.changes = claim{member, value}, append(c.changes, at)
	case first.text != value:
		c.disagree(first, claim{member, value}, fmt.Sprintf("revision %d of %s", at.revision, at.key))
	}
}

// Contents notes what a member has at some point of the store's history, such as the hash of all
// keys at "revision 7". All texts with the same at must be equal.
func (c *Checker) Contents(member, at, text string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch first, isKnown := c.contents[at]; {
	case !isKnown:
		c.contents[at] = claim{member, text}
	case first.text != text:
		c.disagree(first, claim{member, text}, at)
	}
}

// disagree reports a claim that differs from the first one about the same thing.
func (c *Checker) disagree(first, later claim, at string) {
	if first.member == later.member {
		first.member = "its earlier state"
	}
	c.report.Fail(Agree, "%s disagrees with %s at %s. It has %q instead of %q.", later.member, first.member, at, later.text, first.text)
}
