package suite

import (
	"slices"
	"strings"
	"sync"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
)

// One cause can fail many tests of a package. A search does not shrink a cause that an earlier search has shrunk. Searches
// that run side by side may both shrink it, so the output is shortened too.

// causes are the causes that the tests of a package have found.
type causes struct {
	mu     sync.Mutex
	shrunk []protocol.Failure

	shown []protocol.Failure // have their whole report in the output; only the reporting tests use it
}

// WithCause adds a failure to a list for [protocol.Search.Told], if other failures can refer to its report. A test that
// fails alone may yet be set aside.
func WithCause(told []protocol.Failure, f protocol.Failure) []protocol.Failure {
	if f.Class == "" || f.Class == finding.Alone || f.SameAs != "" || f.Replay == "" {
		return told
	}
	f.Text, f.Schedule = "", nil
	return append(slices.Clip(told), f)
}

func (c *causes) add(f protocol.Failure) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.shrunk = WithCause(c.shrunk, f)
}

func (c *causes) told() []protocol.Failure {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.shrunk
}

// withoutRepeats returns the output of a node, with two lines in place of each report whose cause is told elsewhere.
func (c *causes) withoutRepeats(n *node) string {
	output := n.output
	for _, f := range slices.Concat(n.result.Fragile, n.result.Findings) {
		other := f.SameAs
		f.Headline = artifact.Visible(f.Headline)
		if i := slices.IndexFunc(c.shown, func(shown protocol.Failure) bool { return finding.SameCause(f, shown.Finding) }); i >= 0 {
			other = c.shown[i].Test
		}
		switch {
		case f.Text == "":
		case slices.ContainsFunc(n.result.Findings, f.Echoes):
			output = strings.Replace(output, f.Text, f.Brief("the deadlock below"), 1)
		case other == "":
			c.shown = append(c.shown, protocol.Failure{Finding: f, Test: n.name()})
		default:
			output = strings.Replace(output, f.Text, f.Brief(other), 1)
		}
	}
	return output
}
