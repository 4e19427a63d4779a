// Package interleavings has a small concurrency bug for the manual, and the tests of faultline's search
// for such bugs.
package interleavings

import "sync/atomic"

// Stock counts the items that are left.
type Stock struct{ left atomic.Int32 }

// NewStock returns a stock of n items.
func NewStock(n int32) *Stock {
	s := &Stock{}
	s.left.Store(n)
	return s
}

// Left returns the number of items that are left.
func (s *Stock) Left() int32 { return s.left.Load() }

// Take takes an item, and reports whether there was one.
func (s *Stock) Take() bool {
	for n := s.left.Load(); n > 0; n = s.left.Load() {
		if s.left.CompareAndSwap(n, n-1) {
			return true
		}
	}
	return false
}

// TakeRacy is Take with a bug: another goroutine can take the last item after the check.
func (s *Stock) TakeRacy() bool {
	if s.left.Load() <= 0 {
		return false
	}
	s.left.Add(-1)
	return true
}
