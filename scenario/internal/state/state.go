// Package state compares what the reads of a scenario answer. A [Mask] learns from runs without faults which fields
// vary by themselves, and leaves them out.
//
// Lists, the lines of a text and the blocks of a page are compared without their order. A row of a table keeps its
// order, and each of its cells is a field. So is each number or time in a text, which the words before it name.
// IDs may have gaps, but no two items may share an ID.
package state

import "time"

// State is what all reads have answered at one time. It must not change after a [Mask] has learned from it.
type State struct {
	Answers []Answer  // in the order of the reads
	Began   time.Time // when its run began, by the wall clock
	At      time.Time

	// Values are what the steps have saved, by name. A value that may be out of date must be left out.
	Values map[string]string
	// OtherValues are what the other side has saved, if a step has raced against itself. The two sides are
	// interchangeable, so the state is right if it is right with the values of either side.
	OtherValues map[string]string
}

// Answer is what one read has answered.
type Answer struct {
	Read     string
	Replica  string // empty for the first replica; the replicas share the fields of a read
	IsOutage bool   // the read has failed, and the service has not merely declined it
	Skipped  bool   // the read needs a value that nobody has, so it matches any answer
	Problem  string // such as "404 Not Found"; empty if the read has succeeded
	Detail   string // of the problem; it is shown, and not compared
	Value    any    // from [Parse]
	Delivery Delivery
}

func (a Answer) hasValue() bool { return !a.Skipped && a.Problem == "" }

// Size is about the length of all answers in bytes. The cost of a comparison is in proportion to it.
func (s *State) Size() (size int) {
	for _, a := range s.Answers {
		size += sizeOf(a.Value)
	}
	return size
}

func sizeOf(value any) int {
	const punctuation = 4
	size := punctuation + len(textOf(value))
	for s, child := range childrenOf(value) {
		size += len(s.key) + sizeOf(child)
	}
	return size
}
