// Package dep is a dependency that changes with each release.
package dep

// Scale is inlined into its callers.
func Scale(n int) int { return n * 1001 }

// Box is a generic type whose layout changes.
type Box[T any] struct {
	Pad   [1001]byte
	Value T
}

// Get has the same name in each release, and another offset.
//
//go:noinline
func (b *Box[T]) Get() T { return b.Value }
