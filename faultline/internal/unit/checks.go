package unit

import (
	"runtime"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// check is a call that has failed a test, such as T.Error.
type check struct {
	test    string
	message string // the headline of what the test has logged last
	bubble  string // says when it failed, if that was in a synctest bubble
}

// mostChecks is how many failed checks a run keeps.
const mostChecks = 100

// noteFailure is called on the goroutine that marks a test as failed.
func (u *Test) noteFailure(test string) {
	first := len(u.failed) == 0
	if !slices.Contains(u.failed, test) {
		u.failed = append(u.failed, test)
	}
	if !first && isPassedOn() || !u.concerns(test) || len(u.checks) == mostChecks {
		return
	}
	c := check{test: test, message: "the test called Fail or FailNow", bubble: simgo.BubbleNote()}
	if n := len(u.log); n > 0 && u.log[n-1].test == test {
		c.message = headline(u.log[n-1].text)
	}
	if u.checks = append(u.checks, c); first && u.OnFail != nil {
		u.OnFail(c.message)
	}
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
		if !u.isKnown(&kernel.Failure{Kind: failure.KindUser, Check: c.test, Message: c.message}) {
			u.fail(failure.KindUser, c.test, c.message)
			u.sim.Failure().Message += c.bubble
			return
		}
	}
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
