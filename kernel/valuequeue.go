package kernel

import "time"

// Queue hands values from callbacks and procs to procs, like a channel with a buffer. The zero
// value is ready.
type Queue[T any] struct {
	// Limit is how many values it holds at most. 0 means any number.
	Limit int

	values         []T
	takers, givers waitLine
}

// Len returns how many values wait.
func (q *Queue[T]) Len() int { return len(q.values) }

// TryPut adds a value, unless the queue is full, and reports whether it did. It does not wait, so
// callbacks may call it.
func (q *Queue[T]) TryPut(v T) bool {
	if q.Limit > 0 && len(q.values) >= q.Limit {
		return false
	}
	q.values = append(q.values, v)
	q.takers.next()
	return true
}

// Put adds a value, and waits while the queue is full.
func (q *Queue[T]) Put(p *Proc, v T) {
	for !q.TryPut(v) && p.mayWait() {
		q.givers.wait(p)
	}
}

// Take returns the first value, waiting if there is none.
func (q *Queue[T]) Take(p *Proc) T {
	for len(q.values) == 0 && p.mayWait() {
		q.takers.wait(p)
	}
	v, _ := q.take()
	return v
}

// TakeTimeout is like [Queue.Take] with a timeout of d on the node's monotonic clock. ok reports
// whether there was a value.
func (q *Queue[T]) TakeTimeout(p *Proc, d time.Duration) (v T, ok bool) {
	for until := p.clock() + d; len(q.values) == 0 && p.mayWait(); {
		if !q.takers.waitTimeout(p, until-p.clock()) {
			break
		}
	}
	return q.take()
}

func (q *Queue[T]) take() (v T, ok bool) {
	if len(q.values) == 0 {
		return v, false
	}
	var none T
	v, q.values[0] = q.values[0], none
	q.values = q.values[1:]
	q.givers.next()
	return v, true
}

// clock returns the time that the proc's timeouts follow.
func (p *Proc) clock() time.Duration {
	if p.node == nil {
		return p.sim.now.Sub(0)
	}
	return p.node.Monotonic()
}
