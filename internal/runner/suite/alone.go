package suite

import (
	"slices"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/local"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

// A test that fails in every schedule may have met a gap of the simulation that nobody knows. So it runs once on the real
// machine, alone. If it passes there, it is set aside. These runs follow the searches, because they can change real files.

// differs is Outcome.NotSimulated of such a test.
const differs = "the simulation differs from the real machine, where the test passes alone"

// failsAlone reports whether a node has a failure that a run on the real machine would have to show too.
func (n *node) failsAlone() bool {
	isAlone := func(f finding.Finding) bool { return f.Class == finding.Alone }
	hasBug := slices.ContainsFunc(n.result.Findings, finding.Finding.IsLikelyBug)
	return slices.ContainsFunc(n.result.Findings, isAlone) && !hasBug && !n.result.FailsLate
}

// checkAlone checks a node and the nodes below it on the real machine. It reports whether it has set any aside.
func (c *coordinator) checkAlone(function, n *node) (changed bool) {
	for _, child := range n.children {
		changed = c.checkAlone(function, child) || changed
	}
	if changed && n.result.Cut && n.searchRest != nil { // the failure of a subtest has kept that search from running
		n.searchRest()
	}
	return n.failsAlone() && !function.usesServer() && c.passesAlone(function, n) || changed
}

// passesAlone runs a node on the real machine, and sets it aside unless it fails there.
func (c *coordinator) passesAlone(function, n *node) bool {
	selected := n
	if n.result.WithSiblings {
		selected = function
	}
	r := c.runNativeProcess([]*node{selected})
	switch test := r.byName[n.name()]; {
	case r.fenced || test == nil:
		return false
	case r.err != nil:
		n.notes += "faultline: it also fails alone on the real machine\n"
		return false
	}
	result := &n.result
	if r.byName[n.name()].Status == protocol.Skipped {
		const skips = "the simulation differs from the real machine, where the test skips itself; in the simulation it fails: "
		result.Warnings = append(result.Warnings, skips+result.Findings[0].Headline)
	}
	result.Status, result.NotSimulated, result.Failure = protocol.Skipped, differs, result.Findings[0].Headline
	result.Findings, result.Schedules, result.Cut, n.notes = nil, nil, false, ""
	c.judgeNatively(n, slices.DeleteFunc(r.tests, func(t *nativeTest) bool { return !testpattern.Contains(n.name(), t.Name) }))
	return true
}

// noteUnchecked says why a node may fail alone that must not run on the real machine.
func (c *coordinator) noteUnchecked(n *node) {
	if c.suite.SimulatedOnly || n.result.UsedServer {
		n.notes += "faultline: it has not run on the real machine; if it passes alone under go test, the simulation differs\n"
	}
	isGuessed := func(s local.Server) bool { return s.User == "" || s.Database == "" }
	if n.result.UsedServer && slices.ContainsFunc(c.suite.ServersOf(local.Postgres), isGuessed) {
		n.notes += "faultline: PostgreSQL has the role and the database of the test's first connection; " +
			"to choose them, use --with postgres://ROLE@HOST:PORT/DATABASE\n"
	}
}
