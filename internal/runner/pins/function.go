package pins

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/testpattern"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// Function is a test function that calls Run, itself or in subtests. Only at its end is it
// known which tests there are.
type Function struct {
	mu      sync.Mutex
	tests   []string // that have called Run
	replays string   // the test that a replay is for, if another one was skipped for it
	what    string   // says what is to be replayed
	pins    bool     // all tests run with their pins

	started func() ([]string, bool) // see StartedSubtests
}

// functionTest is the test of a whole function. Package testing has no exported type for the
// parent of a test.
type functionTest interface {
	Name() string
	Cleanup(f func())
	Errorf(format string, args ...any)
	Fail()
	Failed() bool
	Skipped() bool
	Logf(format string, args ...any)
}

// functions has the *Function of each function that has not ended, by name.
var functions sync.Map

// FunctionOf notes that a test calls Run, and returns its function. At the end of that, ended is
// called. It returns nil for a fuzz test, and in a worker, which runs a part of the function.
func FunctionOf(t *testing.T) *Function {
	top := topOf(t)
	if top == nil || env.WorkerOf != "" || !strings.HasPrefix(top.Name(), "Test") {
		return nil
	}
	found, again := functions.LoadOrStore(top.Name(), &Function{})
	f := found.(*Function)
	if !again {
		top.Cleanup(func() {
			functions.Delete(top.Name())
			f.ended(top)
		})
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.tests = append(f.tests, t.Name())
	f.started = func() ([]string, bool) { return StartedSubtests(t) }
	return f
}

// topOf returns the test of the function that t is a subtest of, or nil if this release of Go
// keeps it elsewhere.
func topOf(t *testing.T) functionTest {
	var at functionTest = t
	for at != nil && strings.Contains(at.Name(), "/") {
		at = parentOf(at)
	}
	return at
}

// parentOf returns the test that a test is a subtest of. It returns nil if this release of Go keeps it elsewhere.
func parentOf(t functionTest) functionTest {
	parent := reflect.ValueOf(t).Elem().FieldByName("parent")
	if !parent.IsValid() || parent.Kind() != reflect.Pointer || parent.IsNil() {
		return nil
	}
	up, _ := reflect.NewAt(parent.Type(), parent.Addr().UnsafePointer()).Elem().Interface().(functionTest)
	return up
}

// SkippedFor notes that a test was skipped because a replay is for another one.
func (f *Function) SkippedFor(test, what string) {
	if f == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.replays, f.what = test, what
}

// ended fails the function if it was to replay a run of its own and has not, or if it has pins
// that are of none of its tests.
func (f *Function) ended(top functionTest) {
	f.mu.Lock()
	defer f.mu.Unlock()
	own := testpattern.Contains(top.Name(), f.replays)
	if own && !slices.Contains(f.tests, f.replays) && !top.Failed() {
		top.Errorf("faultline: nothing was replayed: %s, which has not called faultline.Run; these tests have: %s; if the test has a new name, set \"test\" in its schedule.json to that, and replay that file",
			f.what, strings.Join(f.tests, ", "))
	}
	if f.pins && !top.Failed() && !top.Skipped() {
		f.reportUnusedPins(top)
	}
}

// ExpectPins notes that the tests of the function run with their pins, unless the flags of go test
// leave some out.
func (f *Function) ExpectPins(of gotest.Test) {
	if f == nil {
		return
	}
	of.Name, _, _ = strings.Cut(of.Name, "/")
	runsAll := !testing.Short() && !of.SelectsSubtests() && !gotest.FailsFast()
	f.mu.Lock()
	defer f.mu.Unlock()
	f.pins = runsAll && testbinary.Starter() == os.Getppid() // else the process that has started this one sees all tests
}

const untestedPins = "WARNING: pinned failures were not tested, because the test of their name has not called faultline.Run: "

// reportUnusedPins fails the function for pins of subtests that it does not have. Pins of one that was
// started and has not called Run get a warning, because it can have skipped itself.
func (f *Function) reportUnusedPins(top functionTest) {
	unused := Unused(gotest.Find(top.Name()), f.tests)
	started, known := f.started()
	var lost, idle []string
	for _, path := range unused {
		mayBeOf := func(test string) bool {
			return strings.HasPrefix(test, top.Name()+"/") && pinsFunction(filepath.Base(path), test)
		}
		if known && !slices.ContainsFunc(started, mayBeOf) {
			lost = append(lost, path)
		} else {
			idle = append(idle, path)
		}
	}
	if len(lost) > 0 {
		top.Errorf("faultline: pinned failures are never tested, because no test of their name calls faultline.Run; rename the folder to its test's name, or remove it\n\t%s",
			strings.Join(lost, "\n\t"))
	}
	if len(idle) == 0 {
		return
	}
	text := untestedPins + strings.Join(idle, ", ")
	if testing.Verbose() {
		top.Logf("faultline: %s", text)
		return
	}
	_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: %s passes, %s\n", top.Name(), text)
}

// StartedSubtests returns the names of all subtests of the process that have been started, also of
// those that have skipped themselves, or that go test has left out. Package testing keeps them to make names unique.
// It reports false if this release of Go keeps them elsewhere.
func StartedSubtests(t *testing.T) (names []string, ok bool) {
	at := reflect.ValueOf(t)
	for _, field := range []string{"tstate", "match"} {
		if at = at.Elem().FieldByName(field); !at.IsValid() || at.Kind() != reflect.Pointer || at.IsNil() {
			return nil, false
		}
	}
	lock, counts := at.Elem().FieldByName("mu"), at.Elem().FieldByName("subNames")
	if !lock.IsValid() || !counts.IsValid() {
		return nil, false
	}
	mu, isMutex := reflect.NewAt(lock.Type(), lock.Addr().UnsafePointer()).Interface().(*sync.Mutex)
	seen, isMap := reflect.NewAt(counts.Type(), counts.Addr().UnsafePointer()).Interface().(*map[string]int32)
	if !isMutex || !isMap {
		return nil, false
	}
	mu.Lock()
	defer mu.Unlock()
	for name, count := range *seen {
		names = append(names, name)
		for n := range count {
			names = append(names, fmt.Sprintf("%s#%02d", name, n))
		}
	}
	return names, true
}
