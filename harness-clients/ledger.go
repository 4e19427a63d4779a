package clients

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// ledger knows what the programs wait for. It belongs to the test, so it knows more than any
// of them.
type ledger struct {
	now func() kernel.Time

	mu        sync.Mutex // guards what follows from the programs of several nodes
	begun     int
	open      map[int]wait   // what has not returned
	succeeded map[string]int // the last call of each node that has succeeded, by its number
}

// wait is something that a node waits for.
type wait struct {
	node, what string
	since      kernel.Time
}

func newLedger(now func() kernel.Time) *ledger {
	return &ledger{now: now, open: map[int]wait{}, succeeded: map[string]int{}}
}

// begin notes that a node waits for something.
func (l *ledger) begin(node, what string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.begun++
	l.open[l.begun] = wait{node, what, l.now()}
	return l.begun
}

// end notes that it has returned.
func (l *ledger) end(n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.open, n)
}

// success notes that a call has returned what it should.
func (l *ledger) success(node string, n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.succeeded[node] = max(l.succeeded[node], n)
}

// timeToDrain is what Close gets in addition, for the calls in flight. pgxpool first waits for their time limit of up
// to a second, and then for 15 seconds for each session to end.
const timeToDrain = 1500 * time.Millisecond

// overdue returns an error if a node has been waiting for that long.
func (l *ledger) overdue(patience time.Duration) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	var errs []error
	for _, n := range slices.Sorted(maps.Keys(l.open)) {
		w := l.open[n]
		limit := patience
		if w.what == "Close" {
			limit += timeToDrain
		}
		if waited := l.now().Sub(w.since); waited >= limit {
			errs = append(errs, fmt.Errorf("%s has been waiting for %s for %v", w.node, w.what, waited))
		}
	}
	return errors.Join(errs...)
}

// works returns a check that a call of each node succeeds that began after it was asked first.
func (l *ledger) works(nodes []string) func() error {
	first := 0
	return func() error {
		l.mu.Lock()
		defer l.mu.Unlock()
		if first == 0 {
			first = l.begun + 1
		}
		for _, node := range nodes {
			if l.succeeded[node] < first {
				return fmt.Errorf("no call of %s has succeeded", node)
			}
		}
		return nil
	}
}
