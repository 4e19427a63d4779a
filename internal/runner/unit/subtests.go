package unit

import (
	"cmp"
	"fmt"
	"runtime"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/testpattern"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// Scope says which part of a test function runs, and which part of that a systematic search varies.
// The zero value is the whole function.
type Scope struct {
	Target       string   // the test or subtest that is searched; empty for the function
	WithSiblings bool     // the rest of the function runs too, in the default order
	Without      []string // subtests that do not run
	Held         []string // subtests that run in the default order, because they have searches of their own
}

// Subtest is what a run has seen of the target or of one of its subtests.
type Subtest struct {
	protocol.Subtest     // its Status is empty unless it has ended
	Company          int // goroutines that the test had started earlier, and that were still there when it began

	started, tests int // the counts of the tracker when it began
}

// tracker follows the subtests of a run.
type tracker struct {
	list          []*Subtest // in the order in which they began; the first is the target
	byName        map[string]*Subtest
	goroutines    map[int]string // the tests, by the numbers of their goroutines
	tests         int            // how many tests have begun, also outside of the target
	open          int            // how many of them have not ended
	background    int            // goroutines that were there before the test function began
	startedBefore int            // goroutines that had been started by then
	holding       bool           // the run is outside of the scope
	unselected    string         // a subtest of the target that -run or -skip has left out
}

// target returns the name of the test that is searched.
func (u *Test) target() string {
	if u.Scope.Target == "" {
		return u.Name
	}
	return u.Scope.Target
}

// concerns reports whether a test is the target, or above or below it.
func (u *Test) concerns(test string) bool {
	return testpattern.Contains(test, u.target()) || testpattern.Contains(u.target(), test)
}

// begins decides whether a test runs. It is called on the goroutine of the test's parent.
func (u *Test) begins(test string, selected bool) bool {
	alive, started := runtime.NumGoroutine(), goroutinesStarted()
	defer simgo.Enter().Leave()
	k, within := &u.tracker, testpattern.Contains(u.target(), test)
	if !selected && within {
		k.unselected = test
	}
	if !selected || slices.Contains(u.Scope.Without, test) || !u.Scope.WithSiblings && !u.concerns(test) {
		return false
	}
	if k.tests == 0 {
		k.background, k.byName, k.goroutines = alive, map[string]*Subtest{}, map[int]string{}
		k.startedBefore = started
	}
	k.goroutines[started+1] = test
	if within {
		s := k.add(test, test == u.target())
		s.Company, s.started, s.tests = alive-k.background-k.open, started, k.tests
	}
	k.tests, k.open = k.tests+1, k.open+1
	u.hold(test, true)
	return true
}

// add returns the entry of a test that begins. The target comes first, although a sibling whose name has a slash can
// look like its subtest and begin earlier.
func (k *tracker) add(test string, isTarget bool) *Subtest {
	if s := k.byName[test]; s != nil { // TestMain has called M.Run again
		s.Status = ""
		return s
	}
	s := &Subtest{}
	s.Name, k.byName[test] = test, s
	if n := len(k.list); n > 0 && k.list[n-1].runsBeside(test) {
		k.list[n-1].Parallel, s.Parallel = true, true
	}
	if isTarget {
		k.list = slices.Insert(k.list, 0, s)
	} else {
		k.list = append(k.list, s)
	}
	return s
}

// runsBeside reports whether a subtest is still running when another test begins, and is not above that test.
func (s *Subtest) runsBeside(test string) bool {
	return s.Status == "" && !s.Parallel && !testpattern.Contains(s.Name, test)
}

// hold keeps the systematic search to the scope. It is called when a test begins and when it ends.
func (u *Test) hold(test string, begins bool) {
	switch {
	case u.Scope.WithSiblings && test == u.target():
		u.setHolding(!begins)
	case slices.Contains(u.Scope.Held, test):
		u.setHolding(begins)
	}
}

func (u *Test) setHolding(holding bool) {
	u.tracker.holding = holding
	u.runtime.HoldAlternatives(holding)
}

// track takes an event of a test. started is how many goroutines the program has started.
func (u *Test) track(test string, event int, text string, started int) {
	k := &u.tracker
	if event == finished {
		k.open--
		u.hold(test, false)
	}
	s := k.byName[test]
	switch {
	case s == nil:
	case event == attr:
		key, value, _ := strings.Cut(text, " ")
		s.Attrs = append(s.Attrs, protocol.Attr{Key: key, Value: value})
	case event == paused:
		s.Parallel = true
	case event == skipped:
		s.Status = protocol.Skipped
	case event == finished:
		s.Goroutines = started - s.started - (k.tests - s.tests)
		if slices.Contains(u.failed, test) {
			s.Status = protocol.Failed
		} else if s.Status == "" {
			s.Status = protocol.Passed
		}
	}
}

// noteSubtest adds to a failure that has ended the run which subtest was running. The rows of a table share their lines.
func (u *Test) noteSubtest(f *kernel.Failure) {
	if f.Kind == failure.KindUser || f.Kind == simgo.KindRace || f.Kind == simgo.KindLeak {
		return
	}
	running := ""
	for _, s := range u.Subtests() {
		if s.Status == "" && s.Name != u.Name && (u.HasFailed(s.Name) || !u.HasFailed(running)) { // a panic fails its own test
			running = s.Name
		}
	}
	if running != "" {
		f.Facts = cmp.Or(f.Facts, &kernel.Facts{})
		f.Facts.Subtest = running
	}
}

// NameOf names a goroutine by its number and its go statement. It returns "" if the number is not known.
func (u *Test) NameOf(goroutine int, started string) string {
	switch test := u.tracker.goroutines[goroutine]; {
	case goroutine == 0:
		return ""
	case test == u.target():
		return "the test function"
	case test != "":
		return "the function of " + test
	case started == "":
		return fmt.Sprint("goroutine ", goroutine)
	}
	return fmt.Sprintf("goroutine %d (started at %s)", goroutine, started)
}

// Subtests returns the target and its subtests, in the order in which they began. It is empty if the target has not begun.
func (u *Test) Subtests() []*Subtest {
	if u.tracker.byName[u.target()] == nil {
		return nil
	}
	return u.tracker.list
}

// Unselected returns a subtest of the target that -run or -skip has left out, or "".
func (u *Test) Unselected() string { return u.tracker.unselected }

// HasFailed reports whether a test has been marked as failed, even if it has not ended.
func (u *Test) HasFailed(test string) bool { return slices.Contains(u.failed, test) }

// Skipped reports whether the target has skipped itself, or was never reached.
func (u *Test) Skipped() bool {
	target := u.tracker.byName[u.target()]
	return target == nil || target.Status == protocol.Skipped
}
