package search

import (
	"time"

	"github.com/hmdsefi/faultline/artifact"
)

// list proposes the entries of a list that the driver has.
type list struct{ next, length int }

func (l *list) Next(time.Duration) *Run {
	if l.next == l.length {
		return nil
	}
	return &Run{Kind: Given, Index: l.next}
}

func (l *list) Learn(*Outcome) { l.next++ }
func (l *list) Claim(*Claim)   {}

// seeds proposes a part of a list of seeds.
type seeds struct {
	at         func(i int) artifact.Run
	next, end  int
	isOpen     bool        // nobody has said how many seeds to run
	isNeedless func() bool // may be nil
	hasSites   bool        // some run has had call sites, or may have them
	withSites  int         // the index of the first such run

	hasFailovers  bool // some run has had a cluster, or may have one
	withFailovers int  // the index of the first such run
	isLeftOut     bool // go test has not selected the first seed

	budget time.Duration // that the system asks for; 0 for the default
}

// split returns a strategy for the first n seeds, and another for the rest.
func (s *seeds) split(n int) (first, rest *seeds) {
	first, rest = new(*s), new(*s)
	first.end = min(n, s.end)
	rest.next = first.end
	return first, rest
}

func (s *seeds) Next(time.Duration) *Run {
	if s.waiting() <= 0 || s.isNeedless != nil && s.isNeedless() {
		return nil
	}
	return s.ahead(0)
}

func (s *seeds) Learn(o *Outcome) {
	mayHaveSites := o.HasSites || o.IsLeftOut && s.next == 0
	if mayHaveSites && !s.hasSites {
		s.hasSites, s.withSites = true, s.next
	}
	s.isLeftOut = s.isLeftOut || o.IsLeftOut && s.next == 0
	if (o.HasFailovers && s.next < LeastSeeds || s.isLeftOut) && !s.hasFailovers {
		s.hasFailovers, s.withFailovers = true, s.next
	}
	s.budget = o.Budget
	s.next++
}

// Claim adds nothing, because the summary of a sweep counts its seeds.
func (s *seeds) Claim(*Claim) {}

func (s *seeds) waiting() int { return s.end - s.next }

func (s *seeds) ahead(n int) *Run {
	return &Run{Kind: Random, Index: s.next + n, Name: s.at(s.next + n)}
}
