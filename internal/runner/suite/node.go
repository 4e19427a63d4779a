package suite

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

// node is a test or a subtest. The goroutine of its search writes its fields, and so does the run on the real machine.
// The reporting test reads them when both are over for the whole test function.
type node struct {
	search   protocol.Search
	children []*node
	result   protocol.SearchResult
	output   string // what it has logged and printed
	took     time.Duration

	asked []finding.Excuse  // failures that were looked for at the revision of --since
	old   []finding.Finding // those that were found there
	notes string            // say why the others count

	searched chan struct{} // of a test function; is closed after all of its searches
	native   bool          // that function, or a part of it, then runs on the real machine
	binary   string        // in which it does; empty for this binary

	searchRest func() // searches its own code after its subtests; nil if they have no searches of their own

	total time.Duration // with the nodes below it; the reporting test sets it
}

// endedNode returns the node of a subtest that has no search of its own.
func endedNode(s protocol.Subtest) *node {
	n := &node{search: protocol.Search{Test: s.Name}}
	n.result.Status, n.result.Attrs = s.Status, s.Attrs
	return n
}

// isSetAside reports whether the simulation has no verdict on a node. If a test skips itself, the simulation may be its reason.
func (n *node) isSetAside() bool {
	return (n.result.NotSimulated != "" || n.result.SkippedItself) && n.result.Status != protocol.Failed
}

// hasFailure reports whether a node or a node below it has a failure that is not excused.
func (n *node) hasFailure() bool {
	return n.result.Status == protocol.Failed || slices.ContainsFunc(n.children, (*node).hasFailure)
}

// whyNative says why a test function must run on the real machine, or returns "".
func (n *node) whyNative() string {
	for below := range n.family() {
		if why := below.result.NotSimulated; why == differs || why == protocol.WithItsParent { // it has run there already
			continue
		}
		if why := cmp.Or(below.result.NotSimulated, below.result.Touched); why != "" {
			return why
		}
		if below.result.SkippedItself {
			return below.name() + " skips itself in the simulation"
		}
	}
	return ""
}

func (n *node) name() string { return n.search.Test }

// family yields a node and all nodes below it, parents first.
func (n *node) family() iter.Seq[*node] {
	return func(yield func(*node) bool) { n.walk(yield) }
}

func (n *node) walk(yield func(*node) bool) bool {
	if !yield(n) {
		return false
	}
	for _, child := range n.children {
		if !child.walk(yield) {
			return false
		}
	}
	return true
}

// nest adds each node to the children of the nearest earlier node that it is below. It returns the other nodes.
func nest(nodes []*node) (top []*node) {
	var path []*node // to the previous node
	for _, n := range nodes {
		for len(path) > 0 && !testpattern.Contains(path[len(path)-1].name(), n.name()) {
			path = path[:len(path)-1]
		}
		if len(path) == 0 {
			top = append(top, n)
		} else {
			parent := path[len(path)-1]
			parent.children = append(parent.children, n)
		}
		path = append(path, n)
	}
	return top
}
