package suite

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/testoutput"
	"github.com/hmdsefi/faultline/internal/testpattern"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// coordinator runs the tests of a binary.
type coordinator struct {
	suite     *protocol.Suite
	env       []string // of the processes that it starts
	accepted  *acceptedFailures
	functions []*node // the test functions, fuzz tests and examples that are selected
	simulated []*node // the test functions among them

	begin    sync.Once
	t        *testing.T    // the first test, for the deadline of go test
	slots    chan struct{} // has a value for each search process
	finished chan struct{} // is closed after the tests on the real machine

	reported map[failureKey]string // the test that has shown each failure
}

func newCoordinator(s *protocol.Suite) *coordinator {
	c := &coordinator{suite: s, finished: make(chan struct{}), reported: map[failureKey]string{}}
	c.env = slices.DeleteFunc(os.Environ(), func(entry string) bool { return strings.HasPrefix(entry, "GOWORK=") })
	if s.Work != "" {
		c.env = append(c.env, "GOWORK="+s.Work)
	}
	processes, _ := strconv.Atoi(flagValue("parallel")) // package flag has parsed it
	c.slots = make(chan struct{}, max(processes, 1))
	return c
}

// add adds a selected function. Fuzz tests and examples are no tests, and are set aside at once.
func (c *coordinator) add(search protocol.Search, isTest bool) *node {
	search.Excuses = c.accepted.excusesOf(search.Test)
	n := &node{search: search, searched: make(chan struct{})}
	c.functions = append(c.functions, n)
	if isTest {
		c.simulated = append(c.simulated, n)
		return n
	}
	n.result.Status, n.result.NotSimulated = protocol.Skipped, "it is an example or a fuzz test"
	c.endSearches(n)
	return n
}

// runsNatively reports whether tests may run on the real machine. A replay runs nothing else.
func (c *coordinator) runsNatively() bool {
	set, err := env.Read(c.env)
	return !c.suite.SimulatedOnly && err == nil && set.OwnSeeds()
}

// start runs all tests in the background. Only its first call counts.
func (c *coordinator) start(t *testing.T) {
	c.begin.Do(func() {
		c.t = t
		for _, n := range c.simulated {
			n.search.Shares = len(c.simulated)
		}
		go func() {
			c.searchAll(c.simulated, c.searchFunction)
			c.runNatively()
			close(c.finished)
		}()
	})
}

// searchAll searches nodes side by side, and begins with the first. It returns when all have ended.
func (c *coordinator) searchAll(nodes []*node, search func(*node)) {
	var searches sync.WaitGroup
	for _, n := range nodes {
		c.slots <- struct{}{}
		searches.Go(func() { search(n) })
	}
	searches.Wait()
}

// searchFunction searches a test function. The caller has taken a slot.
func (c *coordinator) searchFunction(function *node) {
	defer c.endSearches(function)
	searched := function
	if focus := c.suite.Focus; focus != "" && focus != function.name() { // the function only holds that subtest
		searched = &node{search: function.search}
		searched.search.Test, searched.search.WithSiblings = focus, true
		function.result.Status, function.children = protocol.Passed, []*node{searched}
	}
	c.search(searched)
}

// endSearches hands a function on, either to the real machine or to its reporting test.
func (c *coordinator) endSearches(function *node) {
	function.native = function.whyNative() != "" && c.runsNatively()
	close(function.searched)
}

// search searches a node and the nodes below it. The caller has taken a slot.
func (c *coordinator) search(n *node) {
	survey := c.runSearch(n, n.search)
	n.result = survey
	var own []*node
	if survey.NotSimulated == "" { // otherwise the real machine shows its subtests
		n.children, own = c.childrenOf(n, survey)
	}
	if survey.Split {
		c.searchAll(own, c.search)
		c.searchRest(n, survey, own)
	}
}

// childrenOf returns the children that a survey has found, and those among them that get searches of their own.
func (c *coordinator) childrenOf(parent *node, survey protocol.SearchResult) (children, own []*node) {
	for _, s := range survey.Subtests {
		n := endedNode(s)
		n.search.Index, n.search.HasNamesake = parent.search.Index, parent.search.HasNamesake
		n.search.Excuses = c.excusesBelow(parent, s.Name, survey.Subtests)
		if children = append(children, n); !s.Searched {
			continue
		}
		n.search.Surveyed, n.search.Without = &s, survey.Without
		if survey.Suspect != "" {
			n.search.Suspect = "it may need a sibling that is not simulated: " + survey.Suspect
		}
		own = append(own, n)
	}
	for _, n := range own {
		n.search.Shares = parent.search.Shares * len(own)
	}
	return nest(children), own
}

// searchRest searches a test after its subtests. That finds the failures of its own code, and those between its subtests.
func (c *coordinator) searchRest(n *node, survey protocol.SearchResult, own []*node) {
	if len(survey.Subtests) == 1 && testpattern.Narrows(n.name(), c.suite.Run) {
		return // the search of the subtest has covered all that runs
	}
	search := n.search
	search.Subtests, search.WithSiblings, search.Shares = survey.Subtests, survey.WithSiblings, own[0].search.Shares
	search.Surveyed, search.Without = nil, slices.Clone(search.Without)
	for below := range n.family() {
		switch r := &below.result; {
		case below == n:
		case r.Cut: // the search would end at the same failure
			n.result.Cut = true
			return
		case r.NotSimulated != "" && !r.SkippedItself:
			search.Without = append(search.Without, below.name())
			search.Suspect = "it may need " + below.name() + ", which is not simulated"
		default:
			search.Excuses = slices.Concat(search.Excuses, excusesFor(&r.Outcome))
		}
	}
	c.slots <- struct{}{}
	n.result = c.runSearch(n, search)
	n.result.Attrs, n.result.Touched = survey.Attrs, cmp.Or(n.result.Touched, survey.Touched)
	if survey.Status == protocol.Failed {
		n.result.Status = protocol.Failed
	}
}

// runSearch carries out a search, and frees the slot that the caller has taken. If a failure turns out to be excused,
// the search begins again, because that failure may have hidden another.
func (c *coordinator) runSearch(n *node, search protocol.Search) protocol.SearchResult {
	began := time.Now()
	defer func() {
		n.took += time.Since(began)
		<-c.slots
	}()
	search.Excuses = slices.Clone(search.Excuses)
	for {
		result, output := c.runProcess(search)
		again := false
		for _, found := range result.Findings {
			again = confirm(search.Excuses, found) || again
		}
		if !again {
			n.output += output
			return result
		}
	}
}

// runProcess carries out a search in a new process.
func (c *coordinator) runProcess(search protocol.Search) (_ protocol.SearchResult, output string) {
	var result *protocol.SearchResult
	var text searchText
	out := &testoutput.Reader{Marked: testing.Verbose(), Take: func(l testoutput.Line) {
		if l.Message.Kind == protocol.Searched {
			_ = json.Unmarshal([]byte(l.Message.Body), &result) // without a result the test fails
		}
		text.take(l)
	}}
	err := c.startSearch(search, out)
	out.Flush()
	output = text.String()
	if result == nil {
		output += fmt.Sprintf("faultline: the process that searched this test has ended without a result: %v\n", cmp.Or(err, errors.New("exit status 0")))
		result = &protocol.SearchResult{Outcome: protocol.Outcome{Status: protocol.Failed}}
	}
	switch failed := result.Status == protocol.Failed; {
	case failed && len(result.Findings) == 0:
		result.Cut = true
	case failed && c.accepts(result.Findings) && !result.Cut:
		result.Status = protocol.Passed
	}
	return *result, output
}

// startSearch runs the process of a search. The search goes into a file, because it can be too long for a variable.
func (c *coordinator) startSearch(search protocol.Search, out *testoutput.Reader) error {
	file, err := os.CreateTemp(filepath.Dir(c.suite.Reports), "search-*.json")
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(file.Name()) }()
	if err := errors.Join(json.NewEncoder(file).Encode(search), file.Close()); err != nil {
		return err
	}
	return testbinary.Rerun{
		Name:   search.Test,
		Flags:  []string{"skip=", "failfast=false"},
		Env:    append(slices.Clip(c.env), protocol.SearchVariable+"="+file.Name()),
		Output: out,
		Child:  true,
	}.Run(c.t)
}
