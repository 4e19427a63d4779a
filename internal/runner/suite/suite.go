// Package suite runs the existing tests of one test binary for faultline test.
//
// The process that go test starts is the coordinator. It simulates nothing itself:
//
//   - It plans the searches (search.go), and gives them to other processes (process.go). A test whose subtests get
//     searches of their own is surveyed first, and the rest of it is searched after the subtests.
//   - It then runs the tests that have touched something that is not simulated, on the real machine (native.go).
//   - It reports each result through package testing, under the test's own name (report.go). So go test,
//     -json and the tools that read it see the user's tests and nothing else.
package suite

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

// takeOver gets the tests of the binary before TestMain runs, and the names of its fuzz tests and examples. If it
// returns any tests, they run in place of all those. The simulated runtime adds it to package testing.
//
//go:linkname takeOver testing.simTakeOver
var takeOver func(tests []testing.InternalTest, others []string) []testing.InternalTest

// Searcher carries out a search and fills in its result. t has the name of the test that is searched. The searcher
// need not set the status.
type Searcher func(t *testing.T, s *protocol.Suite, search protocol.Search, result *protocol.SearchResult)

// TakeOver makes this test binary run a suite in place of its tests. Call it before main.
func TakeOver(s *protocol.Suite, searcher Searcher) {
	takeOver = func(tests []testing.InternalTest, others []string) []testing.InternalTest {
		markRunner()
		if s.Native {
			onFence = endAtFence
			leaveOutNamesakes(tests, s.LeaveOut)
			exitIf(os.Unsetenv(protocol.Variable))
			return nil
		}
		parseFlagsOfTesting()
		if file := os.Getenv(protocol.SearchVariable); file != "" {
			return []testing.InternalTest{servingTest(s, file, searcher)}
		}
		if protocol.Debugging != nil {
			return debuggedTests(s, tests, searcher)
		}
		return coordinate(s, tests, others)
	}
}

// parseFlagsOfTesting parses the flags that go test has put first, and leaves the other arguments in [flag.Args].
// Those belong to the tests, and TestMain may be the one to define them.
func parseFlagsOfTesting() {
	testing.Init()
	args := os.Args[1:]
	n := slices.IndexFunc(args, func(arg string) bool { return !strings.HasPrefix(arg, "-test.") })
	if n >= 0 {
		args = slices.Concat(args[:n], []string{"--"}, args[n:])
	}
	exitIf(flag.CommandLine.Parse(args))
}

// exitIf ends the process after an error that no test can report.
func exitIf(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "faultline:", err)
		os.Exit(1)
	}
}

// debuggedTests returns the tests that replay the run of faultline debug in this process, which the debugger follows.
func debuggedTests(s *protocol.Suite, tests []testing.InternalTest, searcher Searcher) (list []testing.InternalTest) {
	for i, test := range tests {
		if name := protocol.Debugging.Test; test.Name == testpattern.Top(name) {
			search := protocol.Search{Test: name, Index: i, WithSiblings: s.Focus != ""}
			list = append(list, searchingTest(s, search, searcher, new(protocol.SearchResult)))
		}
	}
	return list
}

// coordinate lists the tests for the command, and returns the tests that report their results.
func coordinate(s *protocol.Suite, tests []testing.InternalTest, others []string) []testing.InternalTest {
	c := newCoordinator(s)
	listing := &protocol.Listing{}
	for _, test := range tests {
		listing.All = append(listing.All, test.Name)
	}
	listing.All = append(listing.All, others...)
	if !s.Earlier {
		exitIf(c.accepted.read(c.pkg, listing.All))
	}
	lists := flagValue("list") != ""
	var reporters []testing.InternalTest
	for i, name := range listing.All {
		if s.Focus != "" && name != testpattern.Top(s.Focus) {
			continue
		}
		var n *node
		if !lists && testpattern.Runs(name, s.Run, s.Skip) {
			listing.Selected = append(listing.Selected, name)
			hasNamesake := i < len(tests) && (slices.Contains(listing.All[:i], name) || slices.Contains(listing.All[i+1:], name))
			n = c.add(protocol.Search{Test: name, Index: i, HasNamesake: hasNamesake}, i < len(tests))
		}
		reporters = append(reporters, testing.InternalTest{Name: name, F: func(t *testing.T) { c.reportFunction(t, n) }})
	}
	exitIf(c.record(protocol.Report{Listing: listing}))
	switch {
	case len(listing.Selected) > 0, lists && len(s.With) > 0 && len(reporters) > 0:
		return reporters
	case len(s.With) > 0, !lists && (s.SimulatedOnly || s.Focus != ""):
		return nothing()
	}
	exitIf(os.Unsetenv(protocol.Variable)) // TestMain runs, as under go test
	return nil
}

// nothing returns a list that keeps TestMain and all tests from running. An empty list would give the binary back to them.
func nothing() []testing.InternalTest {
	exitIf(flag.Set("test.skip", "."))
	return []testing.InternalTest{{Name: "TestNothing", F: func(*testing.T) {}}}
}

// record appends a report to the file that the command reads.
func (c *coordinator) record(r protocol.Report) error {
	r.Package = c.pkg
	return protocol.AppendLine(c.suite.Reports, r)
}

// flagValue returns the value of a flag of go test.
func flagValue(name string) string { return flag.Lookup("test." + name).Value.String() }
