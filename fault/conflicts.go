package fault

import "slices"

// The ranks of holds, from the most promising.
const (
	beforeStaleChange = iota // it changes data that the other side uses, after it has read what that side changes
	beforeChange
	aroundRead
	elsewhere
)

// SetRival says what the other side of a race touches. [Survey.Holds] ranks its trials by that. With an empty footprint,
// every change counts as a conflict.
func (s *Survey) SetRival(data Footprint) { s.rival = data }

// rankHolds returns the rank of a hold before each visit. lastRead is the last conflict if that only reads, or nil.
// What it has read can go stale on its way to a cache in memory.
func (s *Survey) rankHolds() (ranks []int, lastRead *visit) {
	ranks = slices.Repeat([]int{elsewhere}, len(s.visits))
	hasRead := false                  // any data in conflict
	writes, conflictingWrites := 0, 0 // since the last commit
	for _, v := range s.visits[s.firstCall()+1:] {
		conflicts, changes := s.conflicts(v), s.beginsChange(v)
		switch {
		case !canBeOvertaken(v):
		case changes && conflicts && hasRead:
			ranks[v.index] = beforeStaleChange
		// A foreign key can tie a change to the read before it. The names of keys and files can differ between runs.
		case changes && (conflicts || lastRead != nil || !s.isSQL(v) || len(s.rival) == 0):
			ranks[v.index] = beforeChange
		// A commit without a known write follows a function of the database, which can touch anything.
		case !changes && s.commits(v) && (conflictingWrites > 0 || writes == 0):
			ranks[v.index] = beforeChange
		case conflicts && s.onlyReads(v):
			ranks[v.index], hasRead, lastRead = aroundRead, true, v
		}
		if changes {
			writes++
		}
		if ranks[v.index] <= beforeChange {
			conflictingWrites++
			lastRead = nil
		}
		if s.commits(v) {
			writes, conflictingWrites = 0, 0
		}
	}
	return ranks, lastRead
}

// conflicts reports whether the order of a visit and the other side matters. A database within the process is locked
// during a transaction, so the first change of that transaction stands for all of it.
func (s *Survey) conflicts(v *visit) bool {
	statement, touched := statementOf(v), Footprint{}
	switch {
	case v.Call == nil, statement == nil && v.Call.InDatabase && isFileCall(&v.Site):
	case statement != nil && statement.Transaction != 0 && s.beginsChange(v):
		for _, later := range s.visits[v.index:] {
			if other := statementOf(later); other != nil && other.Transaction == statement.Transaction {
				s.addTo(touched, later)
			}
		}
	default:
		s.addTo(touched, v)
	}
	return touched.Conflicts(s.rival)
}
