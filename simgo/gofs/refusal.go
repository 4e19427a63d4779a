package gofs

import (
	"cmp"
	"fmt"
)

// Refusal is a system call, a file or a feature that a program has used and the simulation does
// not have.
type Refusal struct {
	Node  string // whose program it was
	Call  string // its name, or its number
	At    string // the place in the program that made it first, such as store.go:139
	Times int    // how often it was made
	Do    string // what to do about it
	What  string // the file or the feature; empty if the whole system call was refused, with ENOSYS

	IsMissingFile bool // the call has failed with ENOENT
}

// String names the call and where it was made.
func (r Refusal) String() string {
	return fmt.Sprintf("%s: %s is not simulated, and was refused %d times, first at %s; %s", r.Node, cmp.Or(r.What, "system call "+r.Call), r.Times, r.At, r.Do)
}

// Refused returns the system calls that were refused, in the order in which they were
// first made.
func (s *FS) Refused() []Refusal { return s.system.refusals() }
