package testing

import (
	"context"
	"os"
	"time"
	_ "unsafe" // for linkname
)

// Package internal/runner/unit finds the variables of this file by their names.

// What a test inside a simulated process reports. Package unit has a copy.
const (
	simLogged = iota
	simFailed
	simSkipped // the test has skipped itself; simFinished follows
	simEnded   // all tests have ended, but their goroutines may still log
	simAttr    // the text is a key, a space and a value
	simPaused  // the test has called Parallel
	simFinished
)

// simBody is the writer of the root of such a test. It gets events in place of output.
type simBody struct {
	begins func(test string, selected bool) bool
	report func(test string, event int, text string)
}

func (*simBody) Write(p []byte) (int, error) { return len(p), nil }

// simRunBody runs f as a test with a root of its own. run, skip, parallel and timeout stand for the flags
// of go test.
// begins is called for each call of Run, with whether those flags select the test. It says whether the test runs.
//
//go:linkname simRunBody
var simRunBody = func(name string, f func(*T), match func(pattern, name string) (bool, error), run, skip string, parallel int,
	timeout time.Duration, begins func(test string, selected bool) bool, report func(test string, event int, text string)) {
	root := &T{tstate: newTestState(parallel, newMatcher(match, run, "-test.run", skip))}
	if timeout > 0 {
		root.tstate.deadline = time.Now().Add(timeout)
	}
	root.signal, root.barrier, root.w = make(chan bool, 1), make(chan bool), &simBody{begins, report}
	root.ctx = context.Background() // nobody sees it, and a cancellation would count as work of the test in package context
	root.setOutputWriter()
	root.cleanups = []func(){func() { report(name, simEnded, "") }} // Cleanup would walk the stack twice
	tRunner(root, func(root *T) {
		root.Run(name, func(t *T) {
			t.Helper()
			f(t)
		})
	})
}

// simStarted returns how many goroutines the process of the caller has started.
//
//go:linkname simStarted
var simStarted = runtime_simStarted

//go:linkname runtime_simStarted runtime.simStarted
func runtime_simStarted() int

//go:linkname runtime_simBeginCleanup runtime.simBeginCleanup
func runtime_simBeginCleanup(registered []uintptr)

//go:linkname runtime_simEndCleanup runtime.simEndCleanup
func runtime_simEndCleanup()

// simBeginCleanup lets goroutines switch in the cleanup that runs next. The cleanups of a root are the simulator's.
func (c *common) simBeginCleanup(registered []uintptr) {
	if c.parent != nil {
		runtime_simBeginCleanup(registered)
	}
}

// simBegins reports whether a subtest of t runs. selected says whether the flags select it.
func (t *T) simBegins(name string, selected bool) bool {
	if b := t.simBody(); b != nil {
		return b.begins(name, selected)
	}
	return selected
}

// simFinish reports that a test has ended, together with its subtests.
func (t *T) simFinish() {
	if t.parent == nil || t.isSynctest {
		return
	}
	if t.skipped {
		t.simReport(simSkipped, "")
	}
	t.simReport(simFinished, "")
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
func simRunning() simList {
	if runtime_simulated() {
		return simNoList{}
	}
	return &running
}

// simList has the methods of a sync.Map with which tests are added and removed.
type simList interface {
	Store(name, start any)
	Delete(name any)
}

// simNoList keeps nothing.
type simNoList struct{}

func (simNoList) Store(name, start any) {}
func (simNoList) Delete(name any)       {}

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

// simTakeOver, if set, gets the tests of the binary, and the names of its fuzz tests and examples. If it returns
// any tests, they run in place of all those, and TestMain does not run.
//
//go:linkname simTakeOver
var simTakeOver func(tests []InternalTest, others []string) []InternalTest

// simTakenOver says that those tests run. Their simulations report data races, so package testing does not.
var simTakenOver bool

// simSetDuration sets how long a test has taken so far, for a test that reports the result of another process.
//
//go:linkname simSetDuration
var simSetDuration = func(t *T, d time.Duration) { t.start, t.duration = highPrecisionTimeNow(), d }

// simRunMain runs in place of M.Run in a simulated process, and returns the exit code.
//
//go:linkname simRunMain
var simRunMain func(tests []InternalTest) int

// simMainStart is called first by MainStart, which goes on if it returns nil.
func simMainStart(deps testDeps, tests []InternalTest, fuzzTargets []InternalFuzzTarget, examples []InternalExample) *M {
	if runtime_simulated() {
		return &M{deps: deps, tests: tests}
	}
	takeOver := simTakeOver
	if takeOver == nil {
		return nil
	}
	simTakeOver = nil
	var others []string
	for _, target := range fuzzTargets {
		others = append(others, target.Name)
	}
	for _, example := range examples {
		others = append(others, example.Name)
	}
	if list := takeOver(tests, others); len(list) > 0 {
		simTakenOver = true
		os.Exit(MainStart(deps, list, nil, nil, nil).Run())
	}
	return nil
}
