package suite

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/ordinary/classify"
	"github.com/hmdsefi/faultline/internal/testoutput"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

// A test that is set aside gets its result from the real machine. Any other test of the same function keeps its result
// from the simulation, unless it fails on the real machine.

// judgeNatively takes the results of a function and of its subtests on the real machine.
func (c *coordinator) judgeNatively(function *node, tests []*nativeTest) {
	nodes, owned := map[string]*node{}, map[*node][]*nativeTest{}
	for n := range function.family() {
		nodes[n.name()] = n
	}
	for _, t := range tests {
		t.Status = cmp.Or(t.Status, protocol.Failed) // the process has ended first
		name := t.Name
		for nodes[name] == nil { // the simulation has not seen this subtest
			name = name[:strings.LastIndexByte(name, '/')]
		}
		owned[nodes[name]] = append(owned[nodes[name]], t)
	}
	for _, n := range slices.Collect(function.family()) {
		own := owned[n]
		if len(own) == 0 {
			continue
		}
		slices.SortStableFunc(own, func(a, b *nativeTest) int {
			return slices.Compare(strings.Split(a.Name, "/"), strings.Split(b.Name, "/"))
		})
		n.result.RanNatively = true
		isSetAside, failed := n.isSetAside(), failuresOf(own, tests)
		if isSetAside {
			n.takeNativeResult(own[0])
			n.result.OwnFindings = ownFindings(own)
		}
		isExcused := len(failed) > 0 && c.excusesNative(n, failed)
		switch {
		case isExcused:
		case isSetAside:
			n.children = append(n.children, n.nativeChildren(own[1:])...)
		case len(failed) > 0:
			n.output += "faultline: it fails on the real machine, where " + function.name() + " has run because " + function.whyNative() + "\n"
			for _, t := range failed {
				n.output += t.Output
			}
		}
		if len(failed) > 0 && !isExcused {
			n.result.Status = protocol.Failed
		}
	}
}

// failuresOf returns the failures among the tests of a node. It returns none if the node has only failed with a subtest
// that has a node of its own.
func failuresOf(own, all []*nativeTest) (failed []classify.NativeFailure) {
	for _, t := range own {
		if t.Status == protocol.Failed {
			failed = append(failed, classify.NativeFailure{Test: t.Name, Output: t.output, Unchecked: t.whyUnchecked()})
		}
	}
	explains := func(t *nativeTest) bool {
		return t.Status == protocol.Failed && t.Name != failed[0].Test && testpattern.Contains(failed[0].Test, t.Name)
	}
	if len(failed) == 1 && !failed[0].Complains() && slices.ContainsFunc(all, explains) {
		return nil
	}
	return failed
}

// whyUnchecked says why a test has left out checks, or returns "". A search says so itself, and package testing ends any other
// test at its deadline.
func (t *nativeTest) whyUnchecked() string {
	for _, a := range t.Attrs {
		if a.Key == protocol.UncheckedAttr {
			return a.Value
		}
	}
	if testoutput.HasTimedOut(t.output) {
		return protocol.MissedDeadline
	}
	return ""
}

// takeNativeResult replaces the result of a node that is set aside. It leaves failures to the caller.
func (n *node) takeNativeResult(t *nativeTest) {
	result := &n.result
	result.Attrs, n.output, n.took = t.Attrs, t.output, n.took+t.took
	if t.Status == protocol.Skipped {
		result.Status, result.NotSimulated, result.Failure, result.Touched = protocol.Skipped, "", "", ""
		return
	}
	result.Status = protocol.Passed
	result.NotSimulated = cmp.Or(result.NotSimulated, "it skips itself in the simulation, but not under go test")
}

// ownFindings returns what sorted tests have found in simulations of their own. If they have found anything, it also
// names the subtests that have failed apart from those simulations.
func ownFindings(tests []*nativeTest) (headlines []string) {
	var listed []string // names of tests
	for _, t := range tests {
		for _, a := range t.Attrs {
			if a.Key == protocol.FindingAttr {
				headlines, listed = append(headlines, a.Value), append(listed, t.Name)
			}
		}
	}
	for _, t := range tests {
		isRelated := func(name string) bool {
			return testpattern.Contains(name, t.Name) || testpattern.Contains(t.Name, name)
		}
		if len(listed) > 0 && t.Status == protocol.Failed && !slices.ContainsFunc(listed, isRelated) {
			headlines, listed = append(headlines, t.Name+" fails"), append(listed, t.Name)
		}
	}
	return headlines
}

// nativeChildren returns the nodes of sorted subtests that have run only on the real machine.
func (n *node) nativeChildren(tests []*nativeTest) []*node {
	var below []*node
	for _, t := range tests {
		child := endedNode(t.Subtest)
		child.output, child.took = t.output, t.took
		child.result.NotSimulated, child.result.RanNatively = protocol.WithItsParent, true
		if n.result.HasSimulatedItself() {
			child.result.NotSimulated = protocol.OwnSimulation
		}
		below = append(below, child)
	}
	return nest(below)
}

// excusesNative notes the failures of a node on the real machine, and reports whether all are excused. People can accept
// such a failure too, because the test may need an earlier test, which has only run in the simulation.
func (c *coordinator) excusesNative(n *node, failed []classify.NativeFailure) bool {
	var fresh []finding.Finding
	for _, found := range classify.Native(failed, n.search.Excuses) {
		f := protocol.Failure{Finding: found.Finding, Test: n.name()}
		f.Text = failed[len(failed)-1].Output
		if len(found.By) > 0 {
			n.result.Accepted = append(n.result.Accepted, found)
		} else if !c.isOld(n, f) {
			if n.result.HasSimulatedItself() {
				f.Class = finding.OfRun
			}
			c.tell(f)
			fresh = append(fresh, found.Finding)
		}
	}
	n.result.Findings = append(n.result.Findings, fresh...)
	return len(fresh) == 0 || c.accepts(fresh)
}
