package suite

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/triage"
	"github.com/hmdsefi/faultline/internal/testoutput"
	"github.com/hmdsefi/faultline/internal/testpattern"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// Tests that are set aside run as go test would run them: in one process on the real machine, in their order, with
// TestMain. So do tests that have skipped themselves, because the simulation may be their reason. They run after the
// searches, whose load could fail a test that depends on real time. A subtest runs with its whole function, because its
// siblings can change its result. Their own results stay those of the simulation.

// runNatively gives each such test the result of that run.
func (c *coordinator) runNatively() {
	var nodes []*node
	for _, function := range c.functions {
		for n := range function.family() {
			if n.native {
				nodes = append(nodes, n)
			}
		}
	}
	c.runUntilJudged(nodes)
	for _, n := range nodes {
		if n.result.Status == protocol.Failed {
			c.noteNativeFailure(n)
		}
	}
}

// complaint matches a line of a failing test that may say why it fails: the first line of an entry in its log, or a panic.
var complaint = regexp.MustCompile(`(?m)^(\S.*?\.go:\d+|panic|fatal error): .*`)

// nativeFinding describes the failure of a test on the real machine by its last complaint. The output does not tell
// errors from other entries, so a digest of all the others follows. Any new complaint then makes the failure new.
func nativeFinding(n *node) protocol.Finding {
	describe := func(test, message string) protocol.Finding {
		return triage.FindingOf(&kernel.Failure{Kind: failure.KindUser, Check: test, Message: message}, triage.Verdict{Class: protocol.Native})
	}
	last := describe(n.name(), "it has logged no error")
	signatures := map[string]bool{}
	for below := range n.family() {
		if below.result.Status != protocol.Failed {
			continue
		}
		signatures[below.name()] = true
		for _, line := range complaint.FindAllString(below.output, -1) {
			last = describe(below.name(), line)
			signatures[last.Signature] = true
		}
	}
	if len(signatures) > 2 { // more than the test and one complaint
		digest := sha256.Sum256([]byte(strings.Join(slices.Sorted(maps.Keys(signatures)), "\n")))
		last.Signature += fmt.Sprintf(" | and more %x", digest[:4])
	}
	return last
}

// noteNativeFailure notes the failure of a test on the real machine. People can accept such a failure too,
// because the test may need an earlier test, which has only run in the simulation.
func (c *coordinator) noteNativeFailure(n *node) {
	found := nativeFinding(n)
	entry := protocol.Finding{Class: found.Class, Signature: found.Signature}
	known, _ := triage.Accepted(testpattern.Top(n.name())) // the command has checked the file
	isKnown := slices.Contains(known, entry)
	if isKnown {
		n.result.Accepted = append(n.result.Accepted, entry)
	} else {
		n.result.Findings = append(n.result.Findings, found)
	}
	if isKnown || c.suite.Accept {
		n.result.Status, n.late = protocol.Passed, nil
	}
}

// runUntilJudged runs the functions of the nodes. A test that ends the process keeps the tests
// after it from running, so those run in another process.
func (c *coordinator) runUntilJudged(nodes []*node) {
	for len(nodes) > 0 {
		var batch, later []*node
		var patterns []string
		length := 0
		for _, n := range nodes {
			pattern := testpattern.Within(testpattern.Top(n.name()), c.suite.Run)
			length += len(pattern) + 1
			isFull := len(batch) > 0 && length > longestArgument
			if isFull || slices.ContainsFunc(batch, n.isInNamesakeOf) {
				later = append(later, n)
				continue
			}
			batch, patterns = append(batch, n), append(patterns, pattern)
		}
		r := c.runNativeProcess(strings.Join(slices.Compact(patterns), "|"), batch)
		nodes = slices.Concat(r.judge(batch), later)
	}
}

// longestArgument is how long the pattern of one process may be. Linux allows 128 KiB.
const longestArgument = 100 << 10

// isInNamesakeOf reports whether two nodes are in different functions with the same name.
func (n *node) isInNamesakeOf(other *node) bool {
	return n.search.HasNamesake && n.search.Index != other.search.Index && testpattern.Top(n.name()) == testpattern.Top(other.name())
}

// leaveOutNamesakes keeps functions from running in a process on the real machine. No pattern can tell them from
// their namesakes. They are hidden in the list that the binary is about to run.
func leaveOutNamesakes(tests []testing.InternalTest, indexes []int) {
	for _, i := range indexes {
		tests[i].Name = ""
	}
}

// nativeEnvironment returns the environment of a process that runs nodes on the real machine.
func (c *coordinator) nativeEnvironment(nodes []*node) []string {
	entries := slices.DeleteFunc(slices.Clone(c.env), protocol.IsSuiteVariable)
	var s protocol.Suite
	for _, function := range c.functions {
		if slices.ContainsFunc(nodes, function.isInNamesakeOf) {
			s.LeaveOut = append(s.LeaveOut, function.search.Index)
		}
	}
	if len(s.LeaveOut) == 0 {
		return entries
	}
	return append(entries, s.Environment()...)
}

// goTestTimeout is the default of go test -timeout.
const goTestTimeout = 10 * time.Minute

func (c *coordinator) runNativeProcess(pattern string, nodes []*node) *nativeRun {
	flags := []string{"run=" + pattern, "v=test2json", "shuffle=" + flagValue("shuffle"), fmt.Sprint("count=", max(c.suite.Count, 1))}
	if c.suite.Timeout == 0 {
		flags = append(flags, "timeout="+goTestTimeout.String())
	}
	r := &nativeRun{byName: map[string]*nativeTest{}}
	out := &testoutput.Reader{Marked: true, Take: r.take}
	r.err = testbinary.Rerun{
		Name:   "native",
		Flags:  flags,
		Env:    c.nativeEnvironment(nodes),
		Output: out,
	}.Run(c.t)
	out.Flush()
	return r
}

// nativeRun is a process that has run tests on the real machine.
type nativeRun struct {
	tests   []*nativeTest // in the order in which they began
	byName  map[string]*nativeTest
	current *nativeTest // that the next lines are from; nil outside of tests
	other   string      // what was printed outside of tests, such as by TestMain
	err     error
}

// nativeTest is a test of such a process. It stands for all rounds of -count.
type nativeTest struct {
	protocol.Subtest
	running int
	output  string
	began   time.Time
	took    time.Duration
}

func (r *nativeRun) take(l testoutput.Line) {
	if l.Kind == testoutput.Start && r.byName[l.Test] == nil {
		test := &nativeTest{Subtest: protocol.Subtest{Name: l.Test}}
		r.tests, r.byName[l.Test] = append(r.tests, test), test
	}
	if l.Kind != testoutput.Text && l.Kind != testoutput.Message {
		r.current = r.byName[l.Test]
	}
	switch test := r.current; {
	case test == nil && l.Kind == testoutput.Text:
		r.other += l.Text
	case test == nil:
	case l.Kind == testoutput.Text:
		test.output += strings.TrimPrefix(l.Text, testoutput.Indent)
	case l.Kind == testoutput.Start:
		test.running, test.began = test.running+1, time.Now()
	case l.Kind == testoutput.Attr:
		test.Attrs = append(test.Attrs, protocol.Attr{Key: l.Key, Value: l.Value})
	case l.Kind == testoutput.Result:
		test.end(l.Result)
	}
}

// end takes a result. A failure outweighs a pass, and a pass outweighs a skip.
func (t *nativeTest) end(result string) {
	t.running, t.took = t.running-1, t.took+time.Since(t.began)
	switch {
	case result == testoutput.Fail:
		t.Status = protocol.Failed
	case result == testoutput.Pass && t.Status != protocol.Failed:
		t.Status = protocol.Passed
	case t.Status == "":
		t.Status = protocol.Skipped
	}
}

// judge gives the nodes their results. It returns the nodes that the process has not got to, and those are fewer.
func (r *nativeRun) judge(nodes []*node) (left []*node) {
	r.blameForExit(nodes)
	for _, n := range nodes {
		test := r.byName[n.name()]
		if culprit := r.failedAbove(n.name()); culprit != nil {
			test = &nativeTest{Subtest: protocol.Subtest{Status: protocol.Failed}, output: culprit.output}
		}
		switch {
		case test != nil && (test.running == 0 || test.Status == protocol.Failed):
			r.give(n, test)
		case r.err != nil:
			left = append(left, n)
		}
	}
	if len(left) == len(nodes) { // another test has ended the process
		r.give(left[0], &nativeTest{Subtest: protocol.Subtest{Status: protocol.Failed}, output: r.allOutput()})
		left = left[1:]
	}
	return left
}

// blameForExit fails tests if the process has failed although no test has: those that were running, or else the first
// node. Then TestMain has failed, or the race detector.
func (r *nativeRun) blameForExit(nodes []*node) {
	if r.err == nil || slices.ContainsFunc(r.tests, func(t *nativeTest) bool { return t.Status == protocol.Failed }) {
		return
	}
	blamed := slices.DeleteFunc(slices.Clone(r.tests), func(t *nativeTest) bool { return t.running == 0 })
	if first := r.byName[nodes[0].name()]; len(blamed) == 0 && first != nil {
		blamed = append(blamed, first)
	}
	for _, t := range blamed {
		t.Status = protocol.Failed
		t.output += fmt.Sprintf("%sfaultline: the test binary has failed: %v\n", r.other, r.err)
	}
}

// failedAbove returns a test above the named subtest that has failed by itself, or nil.
func (r *nativeRun) failedAbove(name string) *nativeTest {
	for _, above := range r.tests {
		if above.Status != protocol.Failed || above.Name == name || !testpattern.Contains(above.Name, name) {
			continue
		}
		explains := func(t *nativeTest) bool {
			return t != above && t.Status == protocol.Failed && testpattern.Contains(above.Name, t.Name)
		}
		if !slices.ContainsFunc(r.tests, explains) {
			return above
		}
	}
	return nil
}

func (r *nativeRun) allOutput() string {
	text := r.other
	for _, t := range r.tests {
		text += t.output
	}
	return fmt.Sprintf("%sfaultline: the test binary has failed before this test had a result: %v\n", text, r.err)
}

// give gives a node the result of a test.
func (r *nativeRun) give(n *node, test *nativeTest) {
	result := &n.result
	result.Status, result.Attrs, result.RanNatively = test.Status, test.Attrs, true
	n.output, n.took, n.late = test.output, n.took+test.took, nil
	if test.Status == protocol.Skipped {
		result.NotSimulated, result.Failure = "", ""
		return
	}
	result.NotSimulated = cmp.Or(result.NotSimulated, "it skips itself in the simulation, but not under go test")
	var below []*node
	for _, t := range r.tests {
		hasOwnNode := func(child *node) bool { return testpattern.Contains(child.name(), t.Name) }
		switch {
		case t.Name == n.name() || !testpattern.Contains(n.name(), t.Name):
		case !slices.ContainsFunc(n.children, hasOwnNode):
			t.Status = cmp.Or(t.Status, protocol.Failed)
			child := endedNode(t.Subtest)
			child.output, child.took = t.output, t.took
			child.result.NotSimulated, child.result.RanNatively = protocol.WithItsParent, true
			below = append(below, child)
		case t.Status == protocol.Failed:
			n.output += t.output
		}
	}
	slices.SortStableFunc(below, func(a, b *node) int {
		return slices.Compare(strings.Split(a.name(), "/"), strings.Split(b.name(), "/"))
	})
	n.late = nest(below)
}
