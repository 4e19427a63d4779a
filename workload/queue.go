package workload

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/hmdsefi/faultline/check"
	"github.com/hmdsefi/faultline/check/linear"
	"github.com/hmdsefi/faultline/history"
)

// Queue is a first-in-first-out queue that is empty at first. Items consist of letters, digits and hyphens, and no
// item is put twice.
//
// At the level [StaleReads], Take may miss the items that are there. At the level [Eventual] it may also return the items
// in any order, and more than once. The queue is drained after the faults.
type Queue struct {
	// Put adds an item. Required.
	Put func(c Call, item string) error
	// Take removes the first item and returns it, or returns "" if the queue is empty. Required.
	Take func(c Call) (item string, err error)

	source
}

var (
	enqueueFunction = function{name: "enqueue", field: "Queue.Put", isWrite: true, isRepeatable: true}
	dequeueFunction = function{name: "dequeue", field: "Queue.Take", isAnonymous: true}
)

const itemPrefix = "item"

func (q Queue) addTo(c *cluster) error {
	if err := cmp.Or(q.mistake, required(enqueueFunction, dequeueFunction, q.Put != nil, q.Take != nil)); err != nil {
		return err
	}
	return c.addObject(&queue{Queue: q, cluster: c, taken: map[string]bool{}}, q.requests, enqueueFunction)
}

type queue struct {
	Queue
	cluster     *cluster
	puts        int // that may have taken effect
	taken       map[string]bool
	substitutes int // the confirmed puts of drains
}

func (*queue) name() string { return "Queue" }

func (q *queue) checks() []string { return levelChecks(q.cluster.opt.Level) }

func (q *queue) judge(h hearing) verdict { return h.climb(q) }

func (*queue) isRead(op *history.Operation) bool { return isTake(op) && op.Output == nothing }

func (q *queue) put(id string) operation {
	item := unique(itemPrefix, id)
	call := withoutOutput(func(c Call) error { return q.Put(c, whole(item)) })
	return operation{object: q, function: enqueueFunction, args: element(item), call: call}
}

func (q *queue) take(id string) operation {
	call := func(c Call) (any, error) {
		item, err := q.Take(c)
		return brief(item), err
	}
	return operation{object: q, function: dequeueFunction, call: call, substitute: new(q.put(id))}
}

// random takes less often than it puts, because each take with an unknown outcome explains one lost item.
func (q *queue) random(r *rand.Rand, id string) operation {
	if r.IntN(3) == 0 {
		return q.take(id)
	}
	return q.put(id)
}

func (q *queue) write(_ *rand.Rand, id string, _ bool) operation { return q.put(id) }

func (q *queue) writeLarge(id string) operation { return q.put(id) }

func (q *queue) shows(r *rehearsal, _ operation) bool { return r.look(q) != nil }

func (q *queue) learn(op *history.Operation) {
	if !isTake(op) && op.Status != history.Fail {
		q.puts++
	}
	if item := outputOf[string](op); item != "" {
		q.taken[item] = true
	}
}

// rehearse puts two items, because a response may also show the next item or the last one.
func (q *queue) rehearse(r *rehearsal) error {
	const noItem = "for an empty queue"
	r.expectOutput(q.take(r.nextID()), "", noItem)
	first, second := q.put(r.nextID()), q.put(r.nextID())
	r.succeed(first)
	r.succeed(second)
	left := []string{first.value(), second.value()}
	for range len(left) {
		want := slices.Clone(left)
		if r.opt.Level != Eventual {
			want = want[:1]
		}
		got := r.expect(q.take(r.nextID()), fmt.Sprintf("%q after that item was put", want[0]), func(values []string) bool {
			return len(values) == 1 && slices.Contains(want, values[0])
		})
		left = slices.DeleteFunc(left, func(item string) bool { return item == got })
	}
	r.expectOutput(q.take(r.nextID()), "", noItem)
	return r.mistake
}

func (q *queue) parts() []part { return []part{{read: q.drain, isConsumed: true}} }

var errNeverEmpty = errors.New("the queue has more items than were put")

// drain empties the queue at one server. Its state is the number of items that clients have taken, apart from those that a drain
// has put in place of its first take.
func (q *queue) drain(v *visit) (taken any, err error) {
	var first operation
	var puts int
	v.client.simulator(func() { first, puts = v.client.carefully(q.take(v.client.nextID()), v.node), q.puts })
	for i, op := 0, first; i < puts+3; i, op = i+1, q.take(v.client.nextID()) {
		got := v.call(op)
		v.client.simulator(func() {
			if got.err == nil && !isTake(got.Operation) {
				q.substitutes++
			}
			taken = len(q.taken) - q.substitutes
		})
		if got.err != nil || got.Output == nothing {
			return taken, got.err
		}
	}
	return nil, errNeverEmpty
}

func (q *queue) finish(a *audit) verdict { return a.insist(q.put) }

func isTake(op *history.Operation) bool { return op.Function == dequeueFunction.name }

// deliveries returns the checker that ignores the order, and lets an item be taken more than once.
func deliveries() check.Queue {
	return check.Queue{
		Put: func(op *history.Operation) (any, bool) { return elementOf(op), !isTake(op) },
		Take: func(op *history.Operation) ([]any, bool) {
			if item := outputOf[string](op); item != "" {
				return []any{item}, true
			}
			return nil, isTake(op)
		},
		AtLeastOnce: true,
	}
}

func (q *queue) checkWritten(ops operations) error { return deliveries().Check(ops) }

func (q *queue) checkLasting(ops operations, end ending) error {
	checker := deliveries()
	checker.Drained, checker.Excuse = true, end.excuse
	return checker.Check(q.withoutVainTakes(ops))
}

// withoutVainTakes leaves out the takes that have ended with an idle error, if many puts have shown that this error has no effect.
// The first run cannot know an error that needs a restart or a burst. The queue must be drained.
func (q *queue) withoutVainTakes(ops operations) operations {
	const enoughPuts = 8
	vain, effective := map[string]int{}, map[string]bool{}
	for op := range ops {
		if kind, isIdle := q.cluster.idleErrors[op]; isIdle && !isTake(op) {
			vain[kind]++
			effective[kind] = effective[kind] || q.taken[elementOf(op)]
		}
	}
	return slices.Values(slices.DeleteFunc(slices.Collect(ops), func(op *history.Operation) bool {
		kind := q.cluster.idleErrors[op]
		return isTake(op) && vain[kind] >= enoughPuts && !effective[kind]
	}))
}

func (q *queue) checkOrder(ops operations, linearize linearizer) error {
	once := deliveries()
	once.AtLeastOnce = false
	if err := once.Check(ops); err != nil { // it explains more than the search
		return err
	}
	return linearize(linear.Queue(func(op *history.Operation) linear.Call {
		if isTake(op) {
			return linear.Dequeue("", orNil(outputOf[string](op)))
		}
		return linear.Enqueue("", elementOf(op))
	}), ops)
}
