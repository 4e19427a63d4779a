package suite

import (
	"iter"
	"time"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

// node is a test or a subtest. The goroutine of its search writes its fields, and closes its channels when the
// reporting test may read them.
type node struct {
	search protocol.Search

	surveyed chan struct{}
	children []*node // that are known after the survey

	searched chan struct{}
	native   bool    // it runs on the real machine, which changes the fields below once more
	late     []*node // children that were found after the survey
	result   protocol.SearchResult
	output   string // what it has logged and printed
	took     time.Duration

	total time.Duration // with the nodes below it; the reporting test sets it
}

func newNode(search protocol.Search) *node {
	return &node{search: search, surveyed: make(chan struct{}), searched: make(chan struct{})}
}

// endedNode returns the node of a subtest that has no search of its own.
func endedNode(s protocol.Subtest) *node {
	n := newNode(protocol.Search{Test: s.Name})
	n.result.Status, n.result.Attrs = s.Status, s.Attrs
	close(n.surveyed)
	close(n.searched)
	return n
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
	for _, list := range [][]*node{n.children, n.late} {
		for _, child := range list {
			if !child.walk(yield) {
				return false
			}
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
