package protocol

import "slices"

// TestFinding is a finding with the test that has it.
type TestFinding struct {
	Finding
	Package, Test string
}

// GroupByCause returns the findings of each cause, in the order of the outcomes. Two findings also have one cause if a
// third finding shares a cause with each.
func GroupByCause(outcomes []Outcome, findingsOf func(Outcome) []Finding) [][]TestFinding {
	var all []TestFinding
	for _, o := range outcomes {
		for _, f := range findingsOf(o) {
			all = append(all, TestFinding{Finding: f, Package: o.Package, Test: o.Test})
		}
	}
	groups := make([][]TestFinding, len(all))
	firstOf := map[int]int{} // the index of the first finding of each finding's cause
	var join func(i, first int)
	join = func(i, first int) {
		if _, isJoined := firstOf[i]; isJoined {
			return
		}
		firstOf[i] = first
		for j := range all {
			if all[j].Package == all[i].Package && all[j].HasCauseOf(all[i].Finding) {
				join(j, first)
			}
		}
	}
	for i, f := range all {
		join(i, i)
		groups[firstOf[i]] = append(groups[firstOf[i]], f)
	}
	return slices.DeleteFunc(groups, func(group []TestFinding) bool { return group == nil })
}

// WithoutEchoes returns the findings of a test, without the leak of a goroutine that it also has as a deadlock.
func (o Outcome) WithoutEchoes() []Finding {
	return slices.DeleteFunc(slices.Clone(o.Findings), func(f Finding) bool { return slices.ContainsFunc(o.Findings, f.Echoes) })
}
