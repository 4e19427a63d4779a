// Package gate has tests with a failure of each class, and with each kind of subtests.
package gate

import "sync/atomic"

// lossy increments in two steps, so one preemption loses an update.
func lossy(n *atomic.Int64) { n.Store(n.Load() + 1) }

func exact(n *atomic.Int64) { n.Add(1) }

// increment is the function in which a test plants a bug.
func increment(n *atomic.Int64) { exact(n) }
