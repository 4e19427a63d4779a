package suite

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/internal/protocol"
)

// setDuration sets how long a test has taken so far. The simulated runtime adds it to package testing.
//
//go:linkname setDuration testing.simSetDuration
var setDuration func(t *testing.T, d time.Duration)

// reportFunction runs in place of a test function, a fuzz test or an example.
func (c *coordinator) reportFunction(t *testing.T, n *node) {
	if n == nil {
		t.Fatalf("faultline: go test selects %s, but faultline has not; report this as a bug of faultline", t.Name())
	}
	c.start(t)
	c.reportedFunctions++
	if <-n.searched; n.native || c.reportedFunctions == len(c.functions) {
		<-c.finished
	}
	c.report(t, n)
}

// report gives the results of a node and of the nodes below it to package testing.
func (c *coordinator) report(t *testing.T, n *node) {
	took := c.reportChildren(t, n)
	c.settleHeirs(n)
	result := &n.result
	if result.Unselected != "" { // go test then says that there were no tests to run
		t.Run(nameBelow(n, result.Unselected), func(*testing.T) {})
	}
	c.writeAttributes(t, result)
	_, _ = io.WriteString(t.Output(), c.textOf(n)+n.notes)
	if result.Status == protocol.Failed {
		t.Fail()
	}
	outcome := result.Outcome
	outcome.Old, outcome.HasWanted = n.old, n.hasWanted()
	if outcome.Test = n.name(); t.Failed() {
		outcome.Status = protocol.Failed
	}
	if err := c.record(protocol.Report{Outcome: &outcome}); err != nil {
		t.Error("faultline:", err)
	}
	n.total = took + n.took
	setDuration(t, n.total)
	if outcome.Status == protocol.Skipped && result.Unselected == "" {
		t.SkipNow()
	}
}

// reportChildren reports the children of a node as subtests, and returns how long they have taken.
func (c *coordinator) reportChildren(t *testing.T, parent *node) (took time.Duration) {
	given := repeats{}
	for _, child := range parent.children {
		t.Run(nameBelow(parent, given.unnumbered(child.name())), func(t *testing.T) { c.report(t, child) })
		took += child.total
	}
	return took
}

// repeats counts how often each full name has been given to t.Run.
type repeats map[string]int

// unnumbered takes the next of several siblings, and takes away the number that tells it from earlier siblings. Package
// testing numbers it again, and then also counts the subtests of another function with the same name.
func (r repeats) unnumbered(subtest string) string {
	if plain, number, ok := strings.CutLast(subtest, "#"); ok {
		hasNumber := r[plain] > 0 || strings.HasSuffix(plain, "/") // a subtest without a name always has one
		if hasNumber && number == fmt.Sprintf("%02d", r[plain]) {
			subtest = plain
		}
	}
	r[subtest]++
	return subtest
}

// nameBelow returns the argument of t.Run for a subtest of a node.
func nameBelow(parent *node, subtest string) string {
	name := strings.TrimPrefix(subtest, parent.name()+"/")
	if name == "#00" { // package testing reserves this name for a subtest without one
		return ""
	}
	return name
}

func (c *coordinator) writeAttributes(t *testing.T, result *protocol.SearchResult) {
	for _, a := range result.Attrs {
		t.Attr(a.Key, a.Value)
	}
	if result.Schedules != nil {
		text, _ := json.Marshal(result.Schedules) // it has only plain values
		t.Attr("faultline.schedules", string(text))
	}
	if result.NotSimulated != "" && !result.HasSimulatedItself() {
		t.Attr("faultline.not-simulated", strings.Join(strings.Fields(result.NotSimulated), " "))
	}
}

// textOf returns the log of a node.
func (c *coordinator) textOf(n *node) string {
	result := &n.result
	if result.HasSimulatedItself() {
		return n.output
	}
	if result.NotSimulated != "" && result.NotSimulated != protocol.WithItsParent {
		how := "it did not run"
		if result.RanNatively {
			how = "it ran once as under go test"
		}
		return fmt.Sprintf("faultline: not simulated, so %s: %s\n%s", how, result.NotSimulated, n.output)
	}
	return c.causes.withoutRepeats(n)
}
