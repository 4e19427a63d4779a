package protocol

import (
	"slices"

	"github.com/hmdsefi/faultline/internal/finding"
)

// TestFinding is a finding with the test that has it.
type TestFinding struct {
	finding.Finding
	Package, Test string
}

// GroupByCause returns the findings of each cause, in the order of the outcomes. Two findings also have one cause if a
// third finding shares a cause with each.
func GroupByCause(outcomes []Outcome, findingsOf func(Outcome) []finding.Finding) [][]TestFinding {
	var all []TestFinding
	for _, o := range outcomes {
		for _, f := range findingsOf(o) {
			all = append(all, TestFinding{Finding: f, Package: o.Package, Test: o.Test})
		}
	}
	return finding.Group(all, func(a, b TestFinding) bool {
		return a.Package == b.Package && finding.SameCause(a.Finding, b.Finding)
	})
}

// WithoutEchoes returns the findings of a test, without the leak of a goroutine that it also has as a deadlock.
func (o Outcome) WithoutEchoes() []finding.Finding {
	return slices.DeleteFunc(slices.Clone(o.Findings), func(f finding.Finding) bool { return slices.ContainsFunc(o.Findings, f.Echoes) })
}
