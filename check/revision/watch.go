package revision

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Watch is one subscription to the changes of all keys with a prefix.
type Watch struct {
	checker   *Checker
	member    string
	prefix    string
	from      int64
	next      int64    // what Next has returned last
	delivered []change // in the order of their revisions
}

// Watch starts a subscription at a member, from a revision on. The revision 0 means "from now":
// the watch then starts with the first change that it delivers. The subscription must cover every
// key with the prefix and every kind of change.
func (c *Checker) Watch(member, prefix string, from int64) *Watch {
	w := &Watch{checker: c, member: member, prefix: prefix, from: from}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.watches = append(c.watches, w)
	return w
}

// Delivered notes a change that the watch has delivered.
func (w *Watch) Delivered(revision int64, key, value string) {
	c, next := w.checker, change{revision, key}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.value(w.member, next, value)
	if w.from == 0 {
		w.from = revision
	}
	switch {
	case !strings.HasPrefix(key, w.prefix):
		c.report.Fail(Complete, "a watch of the prefix %q has delivered a change of %s", w.prefix, key)
	case revision < w.from:
		c.report.Fail(Complete, "a watch from revision %d has delivered revision %d", w.from, revision)
	case revision < w.last():
		c.report.Fail(Complete, "a watch has delivered revision %d after revision %d", revision, w.last())
	case revision == w.last() && w.has(next):
		c.report.Fail(Complete, "a watch has delivered the change of %s at revision %d twice", key, revision)
	default:
		w.delivered = append(w.delivered, next)
	}
}

// Next returns the revision at which a client that reconnects starts its next watch, unless the
// store has compacted it. That is the revision after the last delivered revision, or the start of
// this watch if there was none. Call it between responses: the last revision must be complete by
// then.
func (w *Watch) Next() int64 {
	w.checker.mu.Lock()
	defer w.checker.mu.Unlock()
	w.next = w.last() + 1
	return w.next
}

func (w *Watch) last() int64 {
	if len(w.delivered) == 0 {
		return w.from - 1
	}
	return w.delivered[len(w.delivered)-1].revision
}

func (w *Watch) has(c change) bool {
	return slices.Contains(between(w.delivered, c.revision, c.revision+1), c)
}

// Gap is the error for a change that a watch has skipped.
type Gap struct {
	Watch    int    // how many watches had started before that watch
	Revision int64  // of the change
	Key      string // of the change
}

// Error names the change.
func (g *Gap) Error() string {
	return fmt.Sprintf("a watch has skipped the change of %s at revision %d", g.Key, g.Revision)
}

// CheckWatches returns a [*Gap] if a watch has skipped a change that any client knows of, and another error if it has
// delivered a key that the write at its revision did not change. Call it at the end of the run,
// because a client can learn of a change after the watch has passed it.
func (c *Checker) CheckWatches() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	slices.SortStableFunc(c.changes, func(a, b change) int { return cmp.Compare(a.revision, b.revision) })
	for i, w := range c.watches {
		ahead := w.delivered // usually in the same order, which saves the search
		for _, known := range between(c.changes, w.from, max(w.last(), w.next)) {
			if len(ahead) > 0 && ahead[0] == known {
				ahead = ahead[1:]
			} else if strings.HasPrefix(known.key, w.prefix) && !w.has(known) {
				return &Gap{Watch: i, Revision: known.revision, Key: known.key}
			}
		}
		for _, got := range w.delivered {
			if r := c.writers[got.revision]; r != nil && !slices.Contains(r.keys, got.key) {
				return fmt.Errorf("a watch has delivered a change of %s at revision %d, which is a write of %s", got.key, got.revision, strings.Join(r.keys, ", "))
			}
		}
	}
	return nil
}

// between returns the sorted changes from one revision up to the one before end.
func between(sorted []change, from, end int64) []change {
	find := func(revision int64) int {
		i, _ := slices.BinarySearchFunc(sorted, revision, func(c change, r int64) int { return cmp.Compare(c.revision, r) })
		return i
	}
	return sorted[find(from):find(max(from, end))]
}
