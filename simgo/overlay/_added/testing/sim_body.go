package testing

import (
	"context"
	"os"
	"sync"
	_ "unsafe" // for linkname
)

// Package faultline/internal/unit finds the variables of this file by their names.

// What a test inside a simulated process reports. Package unit has a copy.
const (
	simLogged = iota
	simFailed
	simSkipped
	simEnded // all tests have ended, but their goroutines may still log
)

// simBody is the writer of the root of such a test. It gets events in place of output.
type simBody struct {
	report func(test string, event int, text string)
}

func (*simBody) Write(p []byte) (int, error) { return len(p), nil }

// simRunBody runs f as a test with a root of its own. run and skip select among its subtests.
//
//go:linkname simRunBody
var simRunBody = func(name string, f func(*T), match func(pattern, name string) (bool, error), run, skip string, report func(test string, event int, text string)) {
	const parallel = 4 // the processors of a node
	root := &T{tstate: newTestState(parallel, newMatcher(match, run, "-test.run", skip))}
	root.signal, root.barrier, root.w = make(chan bool, 1), make(chan bool), &simBody{report}
	root.ctx, root.cancelCtx = context.WithCancel(context.Background())
	root.setOutputWriter()
	var test *T
	root.Cleanup(func() {
		if test == nil || test.Skipped() {
			report(name, simSkipped, "")
		}
		report(name, simEnded, "")
	})
	tRunner(root, func(root *T) {
		root.Run(name, func(t *T) {
			test = t
			t.Helper()
			f(t)
		})
	})
}

// simBody returns nil unless the test runs in simRunBody.
func (c *common) simBody() *simBody {
	if c == nil || !runtime_simulated() {
		return nil
	}
	for c.parent != nil {
		c = c.parent
	}
	b, _ := c.w.(*simBody)
	return b
}

// simReport reports an event of a test that runs in simRunBody. It returns false for other tests.
func (c *common) simReport(event int, text string) bool {
	b := c.simBody()
	if b != nil {
		b.report(c.name, event, text)
	}
	return b != nil
}

// simRunning returns the list of running tests, which has only those of the real process.
func simRunning() *sync.Map {
	if runtime_simulated() {
		return new(sync.Map)
	}
	return &running
}

// simCount returns what a test adds to the counters of the real process.
func simCount() uint32 {
	if runtime_simulated() {
		return 0
	}
	return 1
}

// simRefuse panics in a simulated process of faultline test.
func simRefuse(what string) {
	if runtime_simulated() && simRunMain != nil {
		panic("not simulated: " + what)
	}
}

// simEachTest, if set, runs in place of each test of the binary. TestMain, examples, benchmarks and
// fuzz tests do not run then.
//
//go:linkname simEachTest
var simEachTest func(t *T, all []InternalTest)

// simRunMain runs in place of M.Run in a simulated process, and returns the exit code.
//
//go:linkname simRunMain
var simRunMain func(tests []InternalTest) int

// simMainStart is called first by MainStart, which goes on if it returns nil.
func simMainStart(deps testDeps, tests []InternalTest) *M {
	if runtime_simulated() {
		return &M{deps: deps, tests: tests}
	}
	each := simEachTest
	if each == nil {
		return nil
	}
	simEachTest = nil
	var list []InternalTest
	for _, test := range tests {
		list = append(list, InternalTest{test.Name, func(t *T) { each(t, tests) }})
	}
	os.Exit(MainStart(deps, list, nil, nil, nil).Run())
	return nil
}
