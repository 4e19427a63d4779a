package workload

import (
	"cmp"
	"errors"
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

	mistake error // in the arguments of [HTTP.Queue]
}

var (
	enqueueFunction = function{name: "enqueue", field: "Queue.Put", isWrite: true}
	dequeueFunction = function{name: "dequeue", field: "Queue.Take"}
)

const itemPrefix = "item"

func (q Queue) addTo(c *cluster) error {
	if err := cmp.Or(q.mistake, required(enqueueFunction, dequeueFunction, q.Put != nil, q.Take != nil)); err != nil {
		return err
	}
	return c.addObject(&queue{Queue: q, cluster: c}, "Queue", enqueueFunction)
}

type queue struct {
	Queue
	cluster *cluster
	puts    int // that may have taken effect
}

func (q *queue) put(id string) operation {
	item := itemPrefix + "-" + id
	call := withoutOutput(func(c Call) error { return q.Put(c, item) })
	return operation{object: q, function: enqueueFunction, input: input{Value: item}, call: call}
}

func (q *queue) take() operation {
	return operation{object: q, function: dequeueFunction, call: func(c Call) (any, error) { return q.Take(c) }}
}

// random takes less often than it puts, because each take with an unknown outcome explains one lost item.
func (q *queue) random(r *rand.Rand, id string) operation {
	if r.IntN(3) == 0 {
		return q.take()
	}
	return q.put(id)
}

func (q *queue) write(_ *rand.Rand, id string, _ bool) operation { return q.put(id) }

func (q *queue) learn(op *history.Operation) {
	if !isTake(op) && op.Status != history.Fail {
		q.puts++
	}
}

func (q *queue) rehearse(r *rehearsal) error {
	put := q.put(r.nextID())
	return inTurn(
		func() error { return r.succeed(put) },
		func() error { return r.expectOutput(q.take(), put.input.Value, "after that item was put") },
		func() error { return r.expectOutput(q.take(), "", "for an empty queue") },
	)
}

var errNeverEmpty = errors.New("the queue has more items than were put")

// readAll drains the queue.
func (q *queue) readAll(call func(operation) result) (any, error) {
	var puts int
	q.cluster.simulator(func() { puts = q.puts })
	for range puts + 1 {
		if got := call(q.take()); got.err != nil || got.Output == nothing {
			return "an empty queue", got.err
		}
	}
	return nil, errNeverEmpty
}

func (q *queue) finish(call func(operation) result, id string) error { return call(q.put(id)).err }

func isTake(op *history.Operation) bool { return op.Function == dequeueFunction.name }

// deliveries returns the checker that ignores the order, and lets an item be taken more than once.
func deliveries() check.Queue {
	return check.Queue{
		Put: func(op *history.Operation) (any, bool) { return inputOf(op).Value, !isTake(op) },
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
	if q.cluster.allServersRead {
		return checker.Check(ops)
	}
	// Some servers fail every take by design. Once the queue is drained, their errors explain no lost item.
	isDrained := false
	return checker.Check(slices.Values(slices.DeleteFunc(slices.Collect(ops), func(op *history.Operation) bool {
		isDrained = isDrained || isRead(op) && op.Process == finalReader
		return isDrained && isTake(op) && op.Status == history.Unknown
	})))
}

func (q *queue) checkOrder(ops operations, linearize linearizer) error {
	once := deliveries()
	once.AtLeastOnce = false
	if err := once.Check(ops); err != nil { // a search may be undecided
		return err
	}
	return linearize(linear.Queue(func(op *history.Operation) linear.Call {
		if isTake(op) {
			return linear.Dequeue("", orNil(outputOf[string](op)))
		}
		return linear.Enqueue("", inputOf(op).Value)
	}), ops)
}
