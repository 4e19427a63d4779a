package suite

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/local"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/testoutput"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

// A test function that has touched something that is not simulated runs as go test would run it: in one process on the
// real machine, in the order of the tests, with TestMain. That is after the searches, whose load could fail a test that
// depends on real time. A subtest runs with its whole function, because siblings can change each other's results.

// runNatively runs those functions.
func (c *coordinator) runNatively() {
	functions := slices.DeleteFunc(slices.Clone(c.functions), func(n *node) bool { return !n.native })
	for _, function := range functions {
		c.checkAlone(function, function)
	}
	c.stopIdle()
	c.runUntilJudged(slices.DeleteFunc(functions, func(n *node) bool { return n.whyNative() == "" || n.usesServer() }))
}

// runUntilJudged runs test functions. A test that ends the process keeps the tests
// after it from running, so those run in another process.
func (c *coordinator) runUntilJudged(nodes []*node) {
	for len(nodes) > 0 {
		var batch, later []*node
		length := 0
		for _, n := range nodes {
			length += len(testpattern.Within(n.name(), c.suite.Run)) + 1
			isFull := len(batch) > 0 && length > longestArgument
			if isFull || slices.ContainsFunc(batch, n.isNamesakeOf) {
				later = append(later, n)
				continue
			}
			batch = append(batch, n)
		}
		r := c.runNativeProcess(batch)
		if batch = c.withPlainBinary(r, batch); len(batch) == 0 {
			nodes = later
			continue
		}
		hasFailedTest := slices.ContainsFunc(r.tests, (*nativeTest).hasFailed)
		nodes = slices.Concat(c.judge(r, batch), later)
		if hasFailedTest && !slices.ContainsFunc(batch, (*node).hasFailure) {
			c.checkTestMain(r, batch)
		}
	}
}

// checkTestMain repeats a process whose failures are all excused, without the tests that have failed. Those tests have
// decided its exit status, so they would hide a check that TestMain makes at the end.
func (c *coordinator) checkTestMain(first *nativeRun, functions []*node) {
	passed := slices.DeleteFunc(slices.Clone(functions), func(n *node) bool {
		test := first.byName[n.name()]
		return test == nil || test.Status != protocol.Passed
	})
	if len(passed) == 0 {
		return
	}
	r := c.runNativeProcess(passed)
	needsOthers := slices.ContainsFunc(r.tests, (*nativeTest).hasFailed)
	if test := r.byName[passed[0].name()]; test != nil && r.err != nil && !r.fenced && !needsOthers {
		r.blame(test)
		c.judgeNatively(passed[0], []*nativeTest{test})
	}
}

// longestArgument is how long the pattern of one process may be. Linux allows 128 KiB.
const longestArgument = 100 << 10

// isNamesakeOf reports whether two nodes are different functions with the same name.
func (n *node) isNamesakeOf(other *node) bool {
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
	entries = append(entries, c.suite.ForSweeps()...)
	if os.Getenv("GOGC") == "" && !slices.ContainsFunc(nodes, func(n *node) bool { return !n.result.TooLarge }) {
		// A stress test collects thousands of times, and in this binary each collection also marks the simulator.
		entries = append(entries, fmt.Sprint("GOGC=", run.GCPercent))
	}
	if len(c.suite.ServersOf(local.Postgres)) > 0 {
		entries = append(entries, "PGHOST="+noSockets)
	}
	s := protocol.Suite{Native: true, With: c.suite.With}
	for _, function := range c.functions {
		if slices.ContainsFunc(nodes, function.isNamesakeOf) {
			s.LeaveOut = append(s.LeaveOut, function.search.Index)
		}
	}
	if len(s.LeaveOut)+len(s.With) == 0 {
		return entries
	}
	return append(entries, s.Environment()...)
}

// noSockets replaces the PGHOST of --with on the real machine, where it would lead a child process such as psql to a
// real server. Go code that dials a socket in this directory meets the fence.
const noSockets = "/dev/null/faultline"

// goTestTimeout is the default of go test -timeout.
const goTestTimeout = 10 * time.Minute

func (c *coordinator) runNativeProcess(nodes []*node) *nativeRun {
	var patterns []string
	for _, n := range nodes {
		patterns = append(patterns, testpattern.Within(n.name(), c.suite.Run))
	}
	pattern := strings.Join(patterns, "|")
	flags := []string{"run=" + pattern, "v=test2json", "shuffle=" + flagValue("shuffle"), fmt.Sprint("count=", max(c.suite.Count, 1))}
	if c.suite.Timeout == 0 {
		flags = append(flags, "timeout="+goTestTimeout.String())
	}
	r := &nativeRun{byName: map[string]*nativeTest{}}
	out := &testoutput.Reader{Marked: true, Take: func(l testoutput.Line) {
		r.take(l)
		c.recordProgress(l, nodes)
	}}
	process := c.rerun("native", flags...)
	process.Env, process.Output, process.Binary = c.nativeEnvironment(nodes), out, nodes[0].binary
	r.err = process.Run(c.t)
	out.Flush()
	for _, n := range nodes { // the process may have crashed
		c.recordProgress(testoutput.Line{Kind: testoutput.Result, Test: testpattern.Top(n.name())}, nodes)
	}
	return r
}

// recordProgress tells the command when a test function begins or ends in such a process.
func (c *coordinator) recordProgress(l testoutput.Line, functions []*node) {
	if strings.Contains(l.Test, "/") || l.Kind != testoutput.Start && l.Kind != testoutput.Result {
		return
	}
	name := l.Test
	simulatesItself := func(n *node) bool {
		return n.name() == l.Test && strings.Contains(n.whyNative(), protocol.OwnSimulation)
	}
	if !slices.ContainsFunc(functions, simulatesItself) {
		name += " (on the real machine)"
	}
	if l.Kind == testoutput.Start {
		exitIf(c.record(protocol.Report{Began: name}))
	} else {
		exitIf(c.record(protocol.Report{Ended: name}))
	}
}

// nativeRun is a process that has run tests on the real machine.
type nativeRun struct {
	tests   []*nativeTest // in the order in which they began
	byName  map[string]*nativeTest
	current *nativeTest // that the next lines are from; nil outside of tests
	other   string      // what was printed outside of tests, such as by TestMain
	fenced  bool        // it has ended at a dial of a server of --with
	err     error

	needCommands []string // the test functions that have lacked main packages
}

// nativeTest is a test of such a process. It stands for all rounds of -count.
type nativeTest struct {
	protocol.Subtest
	running int
	output  string
	began   time.Time
	took    time.Duration
}

func (t *nativeTest) hasFailed() bool { return t.Status == protocol.Failed }

func (r *nativeRun) take(l testoutput.Line) {
	r.fenced = r.fenced || l.Message.Kind == protocol.Fenced
	if l.Message.Kind == protocol.NeedsCommands {
		r.needCommands = append(r.needCommands, testpattern.Top(l.Message.Body))
	}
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

// judge gives functions their results. It returns the functions that the process has not got to, and those are fewer.
func (c *coordinator) judge(r *nativeRun, functions []*node) (left []*node) {
	if r.fenced {
		return c.judgeFenced(r, functions)
	}
	r.blameForExit(functions)
	families := map[string][]*nativeTest{}
	for _, t := range r.tests {
		families[testpattern.Top(t.Name)] = append(families[testpattern.Top(t.Name)], t)
	}
	for _, n := range functions {
		switch test := r.byName[n.name()]; {
		case test != nil && (test.running == 0 || test.Status == protocol.Failed):
			c.judgeNatively(n, families[n.name()])
		case r.err != nil:
			left = append(left, n)
		}
	}
	if len(left) == len(functions) { // the process has ended before any result
		failed := &nativeTest{Subtest: protocol.Subtest{Name: left[0].name(), Status: protocol.Failed}, output: r.allOutput()}
		c.judgeNatively(left[0], []*nativeTest{failed})
		left = left[1:]
	}
	return left
}

// blameForExit fails tests if the process has failed although no test has: those that were running, or else the first
// node. Then TestMain has failed, or the race detector.
func (r *nativeRun) blameForExit(nodes []*node) {
	if r.err == nil || slices.ContainsFunc(r.tests, (*nativeTest).hasFailed) {
		return
	}
	blamed := slices.DeleteFunc(slices.Clone(r.tests), func(t *nativeTest) bool { return t.running == 0 })
	if first := r.byName[nodes[0].name()]; len(blamed) == 0 && first != nil {
		blamed = append(blamed, first)
	}
	for _, t := range blamed {
		r.blame(t)
	}
}

// blame fails a test with the error of its process.
func (r *nativeRun) blame(t *nativeTest) {
	t.Status = protocol.Failed
	t.output += fmt.Sprintf("%sfaultline: the test binary has failed: %v\n", r.other, r.err)
}

func (r *nativeRun) allOutput() string {
	text := r.other
	for _, t := range r.tests {
		text += t.output
	}
	return fmt.Sprintf("%sfaultline: the test binary has failed before this test had a result: %v\n", text, r.err)
}
