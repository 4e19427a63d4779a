// Package timing has races and fragile tests that all need a goroutine to be held up.
package timing

import (
	"sync"
	"sync/atomic"
	"time"
)

// meter moves its pending count to its total in the background.
type meter struct{ pending, total atomic.Int64 }

func newMeter() *meter {
	m := new(meter)
	m.pending.Store(1)
	time.AfterFunc(3*time.Millisecond, m.flush)
	return m
}

func (m *meter) flush() { m.total.Add(m.pending.Swap(0)) }

// sum counts twice if a flush comes between its loads.
func (m *meter) sum() int64 {
	pending := m.pending.Load()
	return pending + m.total.Load()
}

// latch loses a wake-up, because open does not take the lock.
type latch struct {
	isOpen  atomic.Bool
	changed *sync.Cond
}

func (l *latch) open() {
	l.isOpen.Store(true)
	l.changed.Broadcast()
}

func (l *latch) wait() {
	l.changed.L.Lock()
	defer l.changed.L.Unlock()
	for !l.isOpen.Load() {
		l.changed.Wait()
	}
}

// outbox can be closed between the check and the send.
type outbox struct {
	closed atomic.Bool
	mail   chan int
}

func (o *outbox) post() {
	if !o.closed.Load() {
		o.mail <- 1
	}
}

func (o *outbox) close() {
	o.closed.Store(true)
	close(o.mail)
}
