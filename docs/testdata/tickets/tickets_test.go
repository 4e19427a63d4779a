// Package tickets has a racy test. It is in testdata because go test can fail it too.
package tickets

import (
	"sync"
	"sync/atomic"
	"testing"
)

func TestLastTicket(t *testing.T) {
	var sold atomic.Int32
	buy := func() {
		if sold.Load() == 0 { // the other buyer can come between this line and the next
			sold.Add(1)
		}
	}
	var buyers sync.WaitGroup
	buyers.Go(buy)
	buyers.Go(buy)
	buyers.Wait()
	if sold.Load() > 1 {
		t.Error("the last ticket was sold twice")
	}
}
