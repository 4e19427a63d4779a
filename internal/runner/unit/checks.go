package unit

import (
	"runtime"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/testpattern"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// check is a call that has failed a test, such as T.Error.
type check struct {
	test    string
	message string // the headline of what the test has logged last
	note    string // follows the message in a report
	facts   *kernel.Facts
}

// failure returns the failure of the run that a check stands for.
func (c check) failure() *kernel.Failure {
	return &kernel.Failure{Kind: failure.KindUser, Check: c.test, Message: c.message, Facts: c.facts}
}

// noteFailure is called on the goroutine that marks a test as failed.
func (u *Test) noteFailure(test string) {
	first, stack := len(u.failed) == 0, callers()
	if !slices.Contains(u.failed, test) {
		u.failed = append(u.failed, test)
	}
	isPanic := slices.ContainsFunc(stack, func(f runtime.Frame) bool { return f.Function == "runtime.gopanic" })
	if first && u.OnFail != nil && u.concerns(test) {
		u.OnFail(u.reasonOf(test))
	}
	if (!first || isPanic) && isPassedOn(stack) {
		return
	}
	if !u.concerns(test) {
		u.sibling = &check{test: test, message: u.reasonOf(test)}
		return
	}
	if u.noted == nil {
		u.noted, u.failedAt = map[string]bool{}, u.sim.Now()
	}
	u.aborted = u.aborted || callsMethod(stack, "FailNow")
	for _, c := range u.checksOf(test, stack) {
		if id := failure.KeyOf(c.failure()).Identity(); !u.noted[id] { // a loop can fail one check very often
			c.note += simgo.BubbleNote()
			u.checks, u.noted[id] = append(u.checks, c), true
		}
	}
}

// checksOf returns the checks that a call of Fail stands for. A test framework makes one call for all of its checks.
func (u *Test) checksOf(test string, stack []runtime.Frame) (checks []check) {
	c := check{test: test, message: u.reasonOf(test), facts: &kernel.Facts{Calls: failure.OwnCalls(stack)}}
	writes, previous := u.output.claim(), u.latest
	if callsMethod(stack, "Error", "Errorf", "Fatal", "Fatalf") && len(u.log) > 0 {
		u.latest = innermost(c.facts.Calls)
		c.facts.Reason = failure.UnexpectedErrors(u.log[len(u.log)-1].text)
		return []check{c}
	}
	u.latest = runtime.Frame{}
	if follows(innermost(c.facts.Calls), previous) { // it only ends the test after an error
		return nil
	}
	all := failure.FailedSpecs(textOf(writes))
	if len(all) == 0 {
		checker := innermost(stack)
		c.facts.Reason = explanation(writes, checker)
		c.facts.Indistinct = failure.InDependency(checker) && c.facts.Reason == "" && c.message == finding.NoMessage
		all = append(all, c.facts)
	}
	for _, c.facts = range all {
		c.note = strings.TrimSuffix("\n"+failure.Unlogged(c.facts), "\n")
		checks = append(checks, c)
	}
	return checks
}

// follows reports whether a call is on the line of an earlier call, or on the next line.
func follows(call, earlier runtime.Frame) bool {
	return earlier.File != "" && call.File == earlier.File && (call.Line == earlier.Line || call.Line == earlier.Line+1)
}

// callers returns the stack of the calling goroutine.
func callers() []runtime.Frame {
	var stack [64]uintptr
	return framesOf(stack[:runtime.Callers(2, stack[:])])
}

// testingMethod begins the names of the methods of [testing.TB] in a stack.
const testingMethod = "testing.(*common)."

// callsMethod reports whether the user's innermost code has called any of some methods of [testing.TB].
func callsMethod(stack []runtime.Frame, names ...string) bool {
	for _, f := range stack {
		if name, ok := strings.CutPrefix(f.Function, testingMethod); ok && slices.Contains(names, name) {
			return true
		}
		if simgo.UnderTest(f) {
			break
		}
	}
	return false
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
	return finding.NoMessage
}

// isPassedOn reports whether package testing is passing on the failure of a subtest, or a panic.
func isPassedOn(stack []runtime.Frame) bool {
	const fail = testingMethod + "Fail"
	for i, caller := range stack[1:] {
		if stack[i].Function == fail {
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
			u.sim.Failure().Message += c.note
			u.sim.Failure().Facts = c.facts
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
