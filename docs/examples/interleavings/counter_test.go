//go:build go1.28

package interleavings

import "sync"

func init() {
	windows["between two additions to a counter"] = func() bool {
		var c sync.Counter[int64]
		return beside(func() { c.Add(1); c.Add(1) }, func() bool { return c.Value() == 1 })
	}
	windows["between two looks at a counter"] = func() bool {
		var c sync.Counter[float64]
		return beside(func() { c.Add(0.5) }, func() bool { first := c.Value(); return c.Value() != first })
	}
}
