package workload

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// Deduplicated returns a workload whose system promises that a repeated request takes effect once. Its functions must send
// something that identifies the request: [Call.RequestID], the placeholder {id} of [HTTP], or the unique value itself.
//
// Clients then repeat writes, also at other servers and long afterward. They repeat confirmed writes too, because the response
// might have been lost. They repeat no swap and no take, so w cannot be a [Lock], [Transactions] or an [Admin].
//
// window is how long the system remembers a request, and 0 means forever. A request is repeated only if all faults end within the
// first half of its window, because a fault can delay a message. Without [Persistence], clients repeat only after the faults.
func Deduplicated(w Workload, window time.Duration) Workload { return deduplicated{w, window} }

type deduplicated struct {
	Workload
	window time.Duration
}

func (d deduplicated) addTo(c *cluster) error {
	switch d.Workload.(type) {
	case Keys, Counter, Log, Queue, Set, Stream:
	default:
		return fmt.Errorf("Deduplicated cannot repeat the writes of %T; pass it Keys, Counter, Log, Queue, Set or Stream", d.Workload)
	}
	if err := cmp.Or(checkDuration("the window of Deduplicated", d.window, longestOption), d.Workload.addTo(c)); err != nil {
		return err
	}
	c.retries.windows[c.objects[len(c.objects)-1]] = d.window
	return nil
}

// retries has the writes that clients may repeat.
type retries struct {
	windows map[object]time.Duration // of the objects that deduplicate
	sent    []*sentWrite
	unsure  []*sentWrite // those that still wait for their first repeat after an unknown outcome
}

// sentWrite is a write that may have taken effect.
type sentWrite struct {
	operation
	first   *history.Operation
	repeats []*history.Operation // that have ended
}

// noteSent takes a call that has ended.
func (c *cluster) noteSent(op operation, r result) {
	_, deduplicates := c.retries.windows[op.object]
	if !deduplicates || !op.function.isRepeatable || r.Status == history.Fail {
		return
	}
	w := &sentWrite{operation: op, first: r.Operation}
	if c.retries.sent = append(c.retries.sent, w); r.Status == history.Unknown && !r.isIdle {
		c.retries.unsure = append(c.retries.unsure, w)
	}
}

// mayRepeat reports whether the system still remembers a write when its repeat arrives. A system in memory may forget it in
// any crash, also while the repeat is on its way.
func (c *cluster) mayRepeat(w *sentWrite) bool {
	if !c.opt.promises(Persistence) && (c.now() < c.quiet() || !c.mustLast(w.first)) {
		return false
	}
	window := c.retries.windows[w.object]
	return window == 0 || max(c.quiet(), c.now())-w.first.Invoke.Time < window/2
}

// addRepeater adds the client that repeats writes. It takes turns between the latest unknown outcome and any earlier write.
func (c *cluster) addRepeater() {
	if len(c.retries.windows) == 0 {
		return
	}
	c.addRole("client-repeating", role{
		demand: c.outages.newPace("repeating").rounds,
		plan: func(r *rand.Rand, _ string) task {
			var w *sentWrite
			if all := &c.retries; r.IntN(2) == 0 && len(all.unsure) > 0 {
				w, all.unsure = all.unsure[len(all.unsure)-1], all.unsure[:len(all.unsure)-1]
			} else if len(all.sent) > 0 {
				w = all.sent[r.IntN(len(all.sent))]
			}
			node := c.drawServer(r)
			if w == nil || !c.mayRepeat(w) {
				return func(*caller, int) {}
			}
			return func(me *caller, round int) { me.repeatWrite(round, w, node) }
		},
	})
}

// repeatWrite sends a write again to a server, and to the server that accepts writes if the first one turns it away.
func (c *caller) repeatWrite(round int, w *sentWrite, node string) {
	again := w.operation
	again.function = function{name: "repeat-" + w.function.name, field: w.function.field}
	again.repeats = w.first
	send := func(to string) result {
		got := c.call(round, again, to)
		c.simulator(func() { w.repeats = append(w.repeats, got.Operation) })
		return got
	}
	got := send(node)
	var accepting string
	c.simulator(func() { accepting = cmp.Or(got.redirect, c.accepting()) })
	if got.isAnswered && accepting != node {
		got = send(accepting)
	}
	if got.Status == history.OK {
		c.simulator(func() { c.confirmLate(w.first, got.Operation) })
	}
}

// confirmLate lets the checks see one operation, from a write with an unknown outcome to the end of its repeat. At the level
// [Eventual] they would have to know which of the two servers has applied it, so the outcome stays unknown there.
func (c *cluster) confirmLate(first, repeat *history.Operation) {
	c.parts.Programs.AddRemark(run.Remark{IsNote: true, Times: 1, Text: "a server confirmed a write that a client had repeated"})
	i := slices.IndexFunc(c.records, func(r record) bool { return r.Operation == first })
	if i < 0 || first.Status != history.Unknown || c.opt.Level == Eventual {
		return
	}
	joined := *first
	joined.Status, joined.Reason, joined.Output, joined.Return = history.OK, "", repeat.Output, repeat.Return
	c.records[i].Operation = &joined
}

// repeatOldWrites repeats a few writes from all over the run, now that each server has caught up, perhaps from a snapshot.
// It reports whether there were any.
func (a *audit) repeatOldWrites() bool {
	const most = 8
	var chosen []*sentWrite
	a.simulator(func() {
		remembered := slices.DeleteFunc(slices.Clone(a.retries.sent), func(w *sentWrite) bool { return !a.mayRepeat(w) })
		for some := range slices.Chunk(remembered, len(remembered)/most+1) {
			chosen = append(chosen, some[0])
		}
	})
	survivors := a.survivors()
	if len(survivors) == 0 {
		return false
	}
	for i, w := range chosen {
		a.repeatWrite(0, w, survivors[i%len(survivors)])
	}
	return len(chosen) > 0
}
