// Package paced has races with the timers of a dependency.
package paced

import (
	"sync/atomic"
	"time"
)

// count counts its event twice if the flush comes between its loads.
func count(after func(time.Duration, func())) int64 {
	var pending, total atomic.Int64
	pending.Store(1)
	after(3*time.Millisecond, func() { total.Add(pending.Swap(0)) })
	first := pending.Load()
	return first + total.Load()
}
