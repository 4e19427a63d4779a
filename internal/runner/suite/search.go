package suite

import (
	"cmp"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

// coordinator runs the tests of a binary.
type coordinator struct {
	suite     *protocol.Suite
	env       []string // of the processes that it starts
	accepted  acceptedFailures
	pkg       string  // import path
	functions []*node // the test functions, fuzz tests and examples that are selected
	simulated []*node // the test functions among them

	begin    sync.Once
	t        *testing.T    // the first test, for the deadline of go test
	slots    chan struct{} // has a value for each search that is running
	idle     chan *searchProcess
	finished chan struct{} // is closed after the tests on the real machine

	causes            causes
	reportedFunctions int
}

func newCoordinator(s *protocol.Suite) *coordinator {
	c := &coordinator{suite: s, pkg: gotest.Find("").Package, finished: make(chan struct{})}
	c.env = slices.DeleteFunc(os.Environ(), func(entry string) bool { return strings.HasPrefix(entry, "GOWORK=") })
	if s.Work != "" {
		c.env = append(c.env, "GOWORK="+s.Work)
	}
	processes, _ := strconv.Atoi(flagValue("parallel")) // package flag has parsed it
	c.slots = make(chan struct{}, max(processes, 1))
	c.idle = make(chan *searchProcess, cap(c.slots))
	return c
}

// add adds a selected function. Fuzz tests and examples are no tests, and are set aside at once.
func (c *coordinator) add(search protocol.Search, isTest bool) *node {
	search.Excuses, search.Wanted = c.accepted.excusesOf(search.Test), c.wantedIn(search.Test)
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
		go endWithParent()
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
	mayRun := c.runsNatively() && !function.usesServer()
	function.native = mayRun && function.whyNative() != ""
	for n := range function.family() {
		switch {
		case !n.failsAlone():
		case mayRun:
			function.native = true
		default:
			c.noteUnchecked(n)
		}
	}
	exitIf(c.record(protocol.Report{Searched: function.name()}))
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
		n.searchRest = func() { c.searchRest(n, survey, own) }
		n.searchRest()
	}
}

// childrenOf returns the children that a survey has found, and those among them that get searches of their own.
func (c *coordinator) childrenOf(parent *node, survey protocol.SearchResult) (children, own []*node) {
	for _, s := range survey.Subtests {
		n := endedNode(s)
		n.search.Index, n.search.HasNamesake = parent.search.Index, parent.search.HasNamesake
		n.search.Excuses, n.search.Wanted = c.excusesBelow(parent, s.Name, survey.Subtests), parent.search.Wanted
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
			search.Excuses = slices.Concat(search.Excuses, excusesFor(below))
		}
	}
	c.slots <- struct{}{}
	n.result = c.runSearch(n, search)
	n.result.UsedServer = n.result.UsedServer || survey.UsedServer
	n.result.Attrs, n.result.Touched = survey.Attrs, cmp.Or(n.result.Touched, survey.Touched)
	if survey.Status == protocol.Failed {
		n.result.Status = protocol.Failed
	}
}

// runSearch carries out a search, and frees the slot that the caller has taken. If a failure turns out to be excused,
// the search begins again, because that failure may have hidden another.
func (c *coordinator) runSearch(n *node, search protocol.Search) protocol.SearchResult {
	began := time.Now()
	exitIf(c.record(protocol.Report{Began: n.name()}))
	defer func() {
		exitIf(c.record(protocol.Report{Ended: n.name()}))
		n.took += time.Since(began)
		<-c.slots
	}()
	search.Excuses = slices.Clone(search.Excuses)
	tell := func(f protocol.Failure) {
		mayBeExcused := c.suite.Since != "" || confirm(slices.Clone(search.Excuses), f.Finding)
		if f.Class == "" || !mayBeExcused {
			c.tell(f)
		}
	}
	for {
		search.Told = c.causes.told()
		if len(search.Told) > 0 {
			search.BinaryHash = gotest.BinaryHash()
		}
		a := c.attempt(search, tell)
		if !c.findExcuses(n, &search, a) {
			n.output += a.output
			return c.settle(n, a)
		}
		exitIf(c.record(protocol.Report{Excused: n.name()}))
	}
}

// findExcuses adds to a search the excuses for the failures of an attempt. It reports whether it has found any.
func (c *coordinator) findExcuses(n *node, search *protocol.Search, a *attempt) (found bool) {
	for _, f := range a.result.Findings {
		if confirm(search.Excuses, f) {
			found = true
		} else if !c.onlyWarnsOf(f) && c.isOld(n, a.failure(n, f)) {
			search.Excuses, found = append(search.Excuses, f.Excuse()), true
		}
	}
	return found
}

// settle returns the result of the last attempt, and tells the command of the failures that it does not know yet.
func (c *coordinator) settle(n *node, a *attempt) protocol.SearchResult {
	result := a.result
	for _, f := range result.Findings {
		if _, isTold := a.failures[f.Excuse()]; !isTold || c.suite.Since != "" {
			c.tell(a.failure(n, f))
		}
	}
	c.setFragileApart(&result.Outcome)
	switch failed := result.Status == protocol.Failed; {
	case failed && len(result.Findings) == 0:
		result.Cut = true
		c.tell(a.failure(n, finding.Finding{Class: finding.Unclassified, Headline: "its search has ended with an error"}))
	case failed && c.accepts(result.Findings) && !result.Cut:
		result.Status = protocol.Passed
	}
	return result
}

func (c *coordinator) onlyWarnsOf(f finding.Finding) bool {
	return c.suite.WarnOnTiming && f.Class == finding.Timing
}

// setFragileApart moves the findings that are only warnings.
func (c *coordinator) setFragileApart(o *protocol.Outcome) {
	for _, f := range o.Findings {
		if c.onlyWarnsOf(f) {
			o.Fragile = append(o.Fragile, f)
		}
	}
	o.Findings = slices.DeleteFunc(o.Findings, c.onlyWarnsOf)
	if o.Cut && len(o.Findings) == 0 && len(o.Fragile) > 0 {
		o.Warnings = append(o.Warnings, "the search has ended early, after timing failures")
	}
}

// failure returns what an attempt has said about a finding.
func (a *attempt) failure(n *node, found finding.Finding) protocol.Failure {
	if f, ok := a.failures[found.Excuse()]; ok {
		return f
	}
	found.Text = a.output
	return protocol.Failure{Finding: found, Test: n.name(), WithSiblings: a.result.WithSiblings}
}

// tell tells the command of a failure, long before go test prints it.
func (c *coordinator) tell(f protocol.Failure) {
	f.Schedule = nil
	c.causes.add(f)
	exitIf(c.record(protocol.Report{Failure: &f}))
}

// endWithParent ends this process if the go command is killed. The searches end with it.
func endWithParent() {
	for parent := os.Getppid(); os.Getppid() == parent; {
		time.Sleep(100 * time.Millisecond)
	}
	os.Exit(1)
}
