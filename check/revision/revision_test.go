package revision_test

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/hmdsefi/faultline/check/revision"
)

// failures collects what a checker reports.
type failures []string

func (f *failures) Fail(check, format string, args ...any) {
	*f = append(*f, check+": "+fmt.Sprintf(format, args...))
}

// judge returns the failures of a scene, with those of the final check.
func judge(scene func(*revision.Checker)) string {
	var f failures
	c := revision.New(&f)
	scene(c)
	if err := c.CheckWatches(); err != nil {
		f.Fail(revision.Complete, "%v", err)
	}
	return strings.Join(f, "\n")
}

// writes acknowledges r1 at revision 10, xr at 20, r1 and r2 at 30, and r2 at 1<<40.
func writes(c *revision.Checker) {
	c.Begin("n1").Wrote(10, "r1", "a")
	c.Begin("n1").Wrote(20, "xr", "b")
	both := c.Begin("n1")
	both.Wrote(30, "r1", "c")
	both.Wrote(30, "r2", "d")
	c.Begin("n1").Wrote(1<<40, "r2", "")
}

func TestRequests(t *testing.T) {
	for _, c := range []struct {
		name  string
		scene func(*revision.Checker)
		want  string
	}{
		{"read of the latest revision", func(c *revision.Checker) {
			c.Begin("n1").Wrote(5, "k", "a")
			c.Begin("n2").Read(5)
			c.Value("n2", 5, "k", "a")
		}, ""},
		{"read that overlaps a write", func(c *revision.Checker) {
			read := c.Begin("n2")
			c.Begin("n1").Wrote(5, "k", "a")
			read.Read(4)
		}, ""},
		{"stale read", func(c *revision.Checker) {
			c.Begin("n1").Wrote(5, "k", "a")
			c.Begin("n2").Read(4)
		}, "revisions never go back: n2 answers at revision 4, and a client knew before that it must be 5 or later. The request was a read."},
		{"stale read after a late answer", func(c *revision.Checker) {
			late := c.Begin("n1")
			c.Begin("n1").Read(5)
			late.Read(3)
			c.Begin("n2").Read(4)
		}, "revisions never go back: n2 answers at revision 4, and a client knew before that it must be 5 or later. The request was a read."},
		{"revision that is used again", func(c *revision.Checker) {
			c.Begin("n1").Wrote(5, "k", "a")
			c.Begin("n1").Wrote(5, "l", "b")
		}, "revisions never go back: n1 answers at revision 5, and a client knew before that it must be 6 or later. The request was a write of l."},
		{"overlapping writes at one revision", func(c *revision.Checker) {
			first, second := c.Begin("n1"), c.Begin("n2")
			first.Wrote(5, "k", "a")
			second.Wrote(5, "l", "b")
		}, "members agree: two writes were acknowledged at revision 5. One is that of k at n1, the other that of l at n2."},
		{"other value at another member", func(c *revision.Checker) {
			c.Begin("n1").Wrote(5, "k", "a")
			c.Value("n2", 5, "k", "b")
		}, `members agree: n2 disagrees with n1 at revision 5 of k. It has "b" instead of "a".`},
		{"other hash at the same member", func(c *revision.Checker) {
			c.Contents("n1", "revision 5", "hash 1")
			c.Contents("n1", "revision 6", "hash 2")
			c.Contents("n1", "revision 5", "hash 2")
		}, `members agree: n1 disagrees with its earlier state at revision 5. It has "hash 2" instead of "hash 1".`},
	} {
		if got := judge(c.scene); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestWatches(t *testing.T) {
	type event struct {
		revision   int64
		key, value string
	}
	a, c, d, gone := event{10, "r1", "a"}, event{30, "r1", "c"}, event{30, "r2", "d"}, event{1 << 40, "r2", ""}
	const complete = revision.Complete + ": a watch "
	for _, test := range []struct {
		name   string
		from   int64
		events []event
		next   int64
		want   string
	}{
		{"all changes", 1, []event{a, d, c, gone}, 1<<40 + 1, ""},
		{"nothing yet", 7, nil, 7, ""},
		{"later start", 11, []event{c, d, gone}, 1<<40 + 1, ""},
		{"start at a change", 10, []event{a, c, d}, 31, ""},
		{"from now", 0, []event{c, d, gone}, 1<<40 + 1, ""},
		{"from now, nothing yet", 0, nil, 0, ""},
		{"from now, then skipped", 0, []event{a, gone}, 1<<40 + 1, complete + "has skipped the change of r1 at revision 30"},
		{"reconnect within a transaction", 1, []event{a, c}, 31, complete + "has skipped the change of r2 at revision 30"},
		{"other prefix", 1, []event{a, {20, "xr", "b"}}, 11, complete + `of the prefix "r" has delivered a change of xr`},
		{"made up", 1, []event{a, {10, "r9", "z"}}, 11, complete + "has delivered a change of r9 at revision 10, which is a write of r1"},
		{"write without an acknowledgement", 1, []event{{5, "r9", "z"}, a}, 11, ""},
		{"first change skipped", 10, []event{c, d}, 31, complete + "has skipped the change of r1 at revision 10"},
		{"half a transaction", 1, []event{a, c, gone}, 1<<40 + 1, complete + "has skipped the change of r2 at revision 30"},
		{"too early", 11, []event{a}, 11, complete + "from revision 11 has delivered revision 10"},
		{"out of order", 1, []event{a, c, d, a}, 31, complete + "has delivered revision 10 after revision 30"},
		{"twice", 1, []event{a, c, d, c}, 31, complete + "has delivered the change of r1 at revision 30 twice"},
		{"other value", 1, []event{{10, "r1", "z"}}, 11, `members agree: n2 disagrees with n1 at revision 10 of r1. It has "z" instead of "a".`},
	} {
		got := judge(func(checker *revision.Checker) {
			writes(checker)
			w := checker.Watch("n2", "r", test.from)
			for _, e := range test.events {
				w.Delivered(e.revision, e.key, e.value)
			}
			if w.Next() != test.next {
				t.Errorf("%s: the next revision is %d, want %d", test.name, w.Next(), test.next)
			}
		})
		if got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

// A write counts also if its acknowledgement comes after the watch has passed it, and after later ones.
func TestLateAcknowledgement(t *testing.T) {
	got := judge(func(c *revision.Checker) {
		slow := c.Begin("n1")
		c.Begin("n1").Wrote(7, "k", "b")
		c.Begin("n1").Wrote(8, "k", "c")
		c.Watch("n1", "", 1).Delivered(7, "k", "b")
		slow.Wrote(6, "k", "a")
	})
	if want := "skipped the change of k at revision 6"; !strings.HasSuffix(got, want) {
		t.Errorf("got %q, want a failure that ends with %q", got, want)
	}
}

// The run can end before a watch has delivered all of a transaction.
func TestEndWithinTransaction(t *testing.T) {
	got := judge(func(c *revision.Checker) {
		writes(c)
		c.Watch("n1", "r", 30).Delivered(30, "r1", "c")
	})
	if got != "" {
		t.Error(got)
	}
}

// A change counts also if its writer got no answer, and only another watch has shown it.
func TestWatchesAgree(t *testing.T) {
	got := judge(func(c *revision.Checker) {
		first, second := c.Watch("n1", "", 1), c.Watch("n2", "", 1)
		first.Delivered(6, "k", "a")
		first.Delivered(7, "k", "b")
		second.Delivered(7, "k", "b")
	})
	if want := "skipped the change of k at revision 6"; !strings.HasSuffix(got, want) {
		t.Errorf("got %q, want a failure that ends with %q", got, want)
	}
}

// Clients of a correct store use the checker at once. The race detector judges this, too.
func TestConcurrentClients(t *testing.T) {
	got := judge(func(c *revision.Checker) {
		var last atomic.Int64
		var clients sync.WaitGroup
		for _, key := range []string{"a", "b", "c", "d"} {
			clients.Go(func() {
				watch := c.Watch("n1", key, 1)
				for range 200 {
					request, at := c.Begin("n1"), last.Add(1)
					request.Wrote(at, key, "v")
					watch.Delivered(at, key, "v")
					c.Begin("n1").Read(last.Load())
				}
			})
		}
		clients.Wait()
		if c.Latest() != 800 {
			t.Errorf("the latest revision is %d, want 800", c.Latest())
		}
	})
	if got != "" {
		t.Error(got)
	}
}
