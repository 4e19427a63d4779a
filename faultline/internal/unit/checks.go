package unit

import (
	"runtime"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/testpattern"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// check is a call that has failed a test, such as T.Error.
type check struct {
	test    string
	message string // the headline of what the test has logged last
	bubble  string // says when it failed, if that was in a synctest bubble
}

// failure returns the failure of the run that a check stands for.
func (c check) failure() *kernel.Failure {
	return &kernel.Failure{Kind: failure.KindUser, Check: c.test, Message: c.message}
}

// noteFailure is called on the goroutine that marks a test as failed.
func (u *Test) noteFailure(test string) {
	first := len(u.failed) == 0
	if !slices.Contains(u.failed, test) {
		u.failed = append(u.failed, test)
	}
	if !first && isPassedOn() {
		return
	}
	c := check{test: test, message: u.reasonOf(test), bubble: simgo.BubbleNote()}
	if !u.concerns(test) {
		u.sibling = &c
		return
	}
	if first && u.OnFail != nil {
		u.OnFail(c.message)
	}
	if u.noted == nil {
		u.noted = map[string]bool{}
	}
	place, _, _ := strings.Cut(c.message, " ")
	if id := place + failure.Signature(c.failure()); !u.noted[id] { // a loop can fail one check very often
		u.checks, u.noted[id] = append(u.checks, c), true
	}
}

// reasonOf says why a test is being marked as failed. A test that stops without a word after a subtest has failed
// gets the reason of that subtest, because the report does not show subtests outside of the scope.
func (u *Test) reasonOf(test string) string {
	if n := len(u.log); n > 0 && u.log[n-1].test == test {
		return headline(u.log[n-1].text)
	}
	if u.sibling != nil && testpattern.Contains(test, u.sibling.test) && test != u.sibling.test {
		return u.sibling.message + " (in " + u.sibling.test + ", which ran earlier)"
	}
	return "the test called Fail or FailNow"
}

// isPassedOn reports whether package testing is passing on the failure of a subtest, or a panic.
func isPassedOn() bool {
	const fail = "testing.(*common).Fail"
	var pcs [16]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs[:])])
	for f, more := frames.Next(); more; f, more = frames.Next() {
		if f.Function == fail {
			caller, _ := frames.Next()
			return caller.Function == fail || strings.HasPrefix(caller.Function, "testing.tRunner")
		}
	}
	return false
}

// failCheck fails the run with the first failed check that is not known.
func (u *Test) failCheck() {
	for _, c := range u.checks {
		if !u.isKnown(c.failure()) {
			u.fail(failure.KindUser, c.test, c.message)
			u.sim.Failure().Message += c.bubble
			return
		}
	}
}

// showsMore reports whether a deadlock, a hang or an exit would be a failure of its own. After a new failed check it is
// only a consequence. So it is after a known timing failure, which often leaves the test in a state that it does not expect.
func (u *Test) showsMore() bool {
	return !slices.ContainsFunc(u.checks, func(c check) bool { return u.Known == nil || !u.Known(c.failure(), false) })
}

func (u *Test) isKnown(f *kernel.Failure) bool {
	return u.Known != nil && u.Known(f, u.runtime.Stalled())
}

// headline returns the first line of what a test has logged. Assertion libraries such as testify leave
// that line empty, and say what is wrong in a later one.
func headline(text string) string {
	first, rest, _ := strings.Cut(text, "\n")
	if _, reason, ok := strings.Cut(rest, "Error: "); ok && strings.HasSuffix(first, ": ") {
		reason, _, _ = strings.Cut(reason, "\n")
		first += strings.TrimSpace(reason)
	}
	return strings.TrimSpace(first)
}
