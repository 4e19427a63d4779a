// Package unit runs the body of an ordinary test as the only program of a simulation.
package unit

import (
	"cmp"
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// runBody runs f with a new testing.T that belongs to the simulated process. The simulated runtime
// adds it to package testing.
//
//go:linkname runBody testing.simRunBody
var runBody func(name string, f func(*testing.T), match func(pattern, name string) (bool, error), run, skip string, parallel int,
	timeout time.Duration, begins func(test string, selected bool) bool, report func(test string, event int, text string))

// goroutinesStarted returns how many goroutines the calling program has started.
//
//go:linkname goroutinesStarted testing.simStarted
var goroutinesStarted func() int

// The events that runBody reports.
const (
	logged = iota
	failed
	skipped
	ended
	attr
	paused
	finished
)

// Node is the name of the node that runs the test.
const Node = "test"

// processors is how many processors a node has.
const processors = 4

// Test is one run of a test.
type Test struct {
	Name string             // of the test function, or of the test that has the body
	Body func(t *testing.T) // nil for an existing test, which runs with TestMain

	// These fields are for an existing test.
	Index         int      // of its function among the tests of the binary
	Args          []string // of the binary, without the flags of package testing
	Run, Skip     string   // select subtests, as the flags of go test do
	Parallel      int      // as the flag of go test; 0 for the processors of a node
	Scope         Scope
	SeesRealFiles bool // it can read all files of the real machine
	MayGiveUp     bool // the run is a random schedule, which no claim depends on

	Timeout  time.Duration // what T.Deadline reports; 0 or less for no deadline
	Limit    time.Duration // virtual time that it may take
	Patience time.Duration // virtual time after which its work is limited; 0 for no limit
	MostWork time.Duration // of its default schedule; 0 for no limit
	Usual    Usual         // what its default schedule takes; zero if that is not known

	IsDefault bool         // the run is the default schedule, which sets Ending
	Ending    simgo.Starts // the goroutines that end in the default schedule; nil unless the test ends there

	Machine Machine
	Known   func(f *kernel.Failure, stalled bool) bool // reports whether a failure is known; may be nil
	OnFail  func(why string)                           // is called where the test first fails; may be nil

	sim     *kernel.Sim
	runtime *simgo.Runtime
	log     []entry
	failed  []string        // names of the tests that have failed
	checks  []check         // that have failed them
	noted   map[string]bool // the same, by identity
	sibling *check          // the last check that has failed a subtest outside of the scope
	latest  runtime.Frame   // the line that has failed the latest check
	aborted bool            // a check has called FailNow
	output  output

	failedAt kernel.Time   // of the first check
	stuck    runtime.Frame // see run.Tally.Stuck

	began     bool
	ended     bool        // the test and its cleanups have
	endedAt   kernel.Time // then
	lingering bool        // the binary is about to exit, and waits for the goroutines that are left
	late      bool        // a real test binary would have exited by now
	exited    bool
	exitStack []runtime.Frame // of an exit with an error
	stopped   bool            // the test has failed, and does not end
	givenUp   bool            // the run takes too much work; see checkCost

	// See run.Tally.
	countedGoroutines bool
	leftAtExit        []int

	tracker     tracker
	allowance   allowance
	size        size
	collections int // events since the test has first called runtime.GC; each may call it again
}

// entry is something that a test has logged.
type entry struct{ test, text string }

// Program returns the program of the test's node.
func (u *Test) Program(sim *kernel.Sim, rt *simgo.Runtime) kernel.Factory {
	u.sim, u.runtime = sim, rt
	rt.RestartDelay = -1
	rt.MustFinish = func(n *kernel.Node) bool { return n == u.Machine.Node }
	rt.FailStop = func(*kernel.Node, string) bool { return u.late }
	rt.Known, rt.BeforeExit = u.isKnown, u.beforeExit
	u.setHolding(u.Scope.WithSiblings)
	if u.IsDefault {
		rt.FollowStarts()
	}
	show := rt.OnOutput
	rt.OnOutput = func(n *kernel.Node, stream int, b []byte) []byte {
		u.output.add(b)
		return show(n, stream, b)
	}
	start, main := rt.Fork, func() { u.run(u.Body) }
	if u.Body == nil {
		flags := testingFlags()
		start, main = rt.Main, func() { u.testMain(flags) }
	}
	return start(func() {
		p := simgo.Enter()
		p.OnEnd(func() { u.exited = true })
		p.Leave()
		main()
	})
}

// run runs a test function and returns the exit code of its binary.
func (u *Test) run(f func(*testing.T)) (code int) {
	u.began, u.ended = true, false // TestMain can call M.Run twice
	runBody(u.Name, f, regexp.MatchString, forSubtests(u.Run), forSubtests(u.Skip), cmp.Or(u.Parallel, processors), u.Timeout, u.begins, u.report)
	return min(len(u.failed), 1)
}

// forSubtests returns a value of -run or -skip if it concerns subtests, or else "". The test function is selected
// already, and package testing would compile the pattern twice in each run.
func forSubtests(pattern string) string {
	if !strings.Contains(pattern, "/") {
		return ""
	}
	return pattern
}

// report receives an event on the goroutine that causes it.
func (u *Test) report(test string, event int, text string) {
	started := goroutinesStarted()
	defer simgo.Enter().Leave()
	switch {
	case u.late:
	case event == logged:
		u.log = append(u.log, entry{test, text})
	case event == failed:
		u.noteFailure(test)
	case event == ended:
		u.ended, u.endedAt = true, u.sim.Now()
	default:
		u.track(test, event, text, started)
	}
}

// How long goroutines go on after the test has ended, so that those that leak get to where they wait.
const (
	lingerLate = 50 * time.Millisecond // from then on their panics and errors do not count
	lingerTime = 10 * time.Second
	lingerWork = 10 * time.Millisecond
)

// beforeExit waits for the goroutines that a passing test has left, and then looks for leaks. TestMain has
// chosen its exit code by now, so its own checks see the goroutines as they do under go test.
func (u *Test) beforeExit(code int) {
	p := simgo.Enter()
	defer p.Leave()
	if code != 0 || !u.ended {
		u.exitStack = callers()
	}
	if code != 0 && u.ended && len(u.failed) == 0 {
		u.countedGoroutines = u.runtime.HasCountedGoroutines()
		u.leftAtExit = u.runtime.GoroutinesAfter(u.tracker.startedBefore)
	}
	if len(u.checks) > 0 {
		u.stuck = u.runtime.StuckAfterStall(u.failedAt, u.Ending)
	}
	if !u.ended || u.lingering || code != 0 || len(u.failed) > 0 {
		return
	}
	u.lingering = true
	limit := u.runtime.Work() + lingerWork
	for d := time.Millisecond; d < lingerTime && u.runtime.Work() < limit; d *= 2 {
		u.late = d > lingerLate
		p.Leave()
		left := runtime.NumGoroutine() > 1
		if left {
			time.Sleep(d)
		}
		p.Enter()
		u.endAlternatives()
		if !left {
			break
		}
	}
	if len(u.failed) == 0 {
		u.inspectLeaks(p)
	}
}

func (u *Test) inspectLeaks(p *simgo.Process) {
	u.runtime.InspectAfterTest()
	if u.IsDefault {
		u.Ending = u.runtime.Ended()
		return
	}
	wasLate := u.late
	u.late = true
	p.InspectTicking(u.Ending)
	u.late = wasLate
}

// endAlternatives ends the part of the run that a systematic search varies, a millisecond after the test. Otherwise each
// tick of two background goroutines would double the schedules.
func (u *Test) endAlternatives() { u.runtime.EndAlternatives(u.endedAt > 0) }

// firstLook is when the goroutines are first inspected. After that the interval doubles.
const firstLook = kernel.Time(time.Second)

// Simulate runs the simulation until the test has ended, or up to until if that is not 0. The reason of
// the result is kernel.StopTime unless the run has failed or reached its limit on events.
func (u *Test) Simulate(until kernel.Time) kernel.Result {
	result := u.simulate(until)
	_, more := u.sim.Next()
	isOver := until == 0 || !more || u.exited || len(u.failed) > 0 // and not only stopped at until
	if isOver && u.sim.Failure() == nil && result.Reason == kernel.StopTime {
		u.judge()
	}
	f := u.sim.Failure()
	if f == nil {
		return result
	}
	u.noteRefusedCall(f)
	u.noteSubtest(f)
	log := u.Log(func(test string) bool { return u.concerns(test) && (len(u.failed) == 0 || u.HasFailed(test)) })
	if first, _, _ := strings.Cut(f.Message, "\n"); log == first || log == "=== "+f.Check+"\n"+first {
		log = ""
	}
	if use := u.memoryUse(); strings.Contains(use, "_test.go:") { // libraries read statistics for their metrics
		f.Message += "\n\nperhaps the test needs real memory: " + use
	}
	if hint := u.serverHint(); hint != "" {
		f.Message += "\n\n" + hint
	}
	if log != "" {
		f.Message += "\n\nthe test has logged:\n" + log
	}
	if printed := u.output.tail(); printed != "" && f.Kind != simgo.KindLeak {
		f.Message += "\n\nthe test has printed:\n" + printed
	}
	return result
}

// HasPassed reports whether the test and TestMain have passed. The goroutines that they have left can still fail the run.
func (u *Test) HasPassed() bool { return u.lingering }

// Tally notes how the run has gone, after it has ended.
func (u *Test) Tally(t *run.Tally) {
	t.GivenUp, t.EndedEarly, t.FailedCheck = u.givenUp, u.aborted || u.stopped, len(u.checks) > 0
	t.Stuck = u.stuck
	t.CountedGoroutines, t.LeftAtExit = u.countedGoroutines, u.leftAtExit
	t.UsedServer, t.Hint = u.usedServer(), u.serverHint()
	if u.Body == nil { // a body cannot run on the real machine
		t.Touched, t.Refusal = u.Touched(), u.Refusal()
	}
}

func (u *Test) simulate(until kernel.Time) kernel.Result {
	result := kernel.Result{Reason: kernel.StopTime}
	for look := firstLook; !u.exited && !u.stopped && !u.givenUp && u.sim.Failure() == nil; {
		next, more := u.sim.Next()
		if u.ended && next.Sub(u.endedAt) > time.Millisecond {
			u.endAlternatives()
		}
		switch {
		case until > 0 && more && next > until:
			return u.sim.RunUntil(until)
		case !more || next > kernel.Time(u.Limit):
			return result
		case next > look:
			look = 2 * next
			if !u.lingering && u.showsMore() {
				u.runtime.InspectSoFar()
			}
			u.checkLockWait()
		default:
			if result = u.sim.RunUntil(next); result.Reason != kernel.StopTime {
				return result
			}
			u.checkPolling()
			u.checkHang()
			u.checkCost()
			u.checkSize()
		}
	}
	return result
}

// judge fails the run unless the test has passed or was skipped.
func (u *Test) judge() {
	_, more := u.sim.Next()
	exits := u.runtime.Exits()
	u.failCheck()
	switch {
	case u.sim.Failure() != nil || !u.showsMore() || u.late || u.givenUp:
	case len(exits) > 0 && !u.isUsualExit(exits[0].Code):
		u.fail(kernel.KindFatal, kernel.KindFatal, fmt.Sprintf("the test binary exited with code %d at %s; what it printed may say why", exits[0].Code, exits[0].At))
		u.sim.Failure().Facts = &kernel.Facts{Calls: failure.OwnCalls(u.exitStack), Reason: explanation(u.output.last(), innermost(u.exitStack))}
	case u.exited:
	case more:
		u.sim.Fail(u.runtime.Stuck(failure.KindLimit, fmt.Sprintf(
			"the test has not ended within %v of virtual time%s", u.Limit, u.either("; raise Options.Duration if it needs longer", ""))))
	default:
		if u.runtime.InspectSoFar(); u.sim.Failure() == nil {
			u.sim.Fail(u.runtime.Stuck(simgo.KindDeadlock, "deadlock: "+Node+" can never continue"))
		}
	}
}

// isUsualExit reports whether the binary has exited after the test, with the code that the test's result calls for.
func (u *Test) isUsualExit(code int) bool {
	isRunning := u.began && !u.ended
	fitsResult := code == 0 || code == 1 && len(u.failed) > 0
	return !isRunning && fitsResult
}

// either returns the first advice for a body, and the second for an existing test, which has no options.
func (u *Test) either(forBody, forExisting string) string {
	if u.Body == nil {
		return forExisting
	}
	return forBody
}

// varying matches what tests often print and a simulation does not decide: addresses and goroutine numbers.
var varying = regexp.MustCompile(`0x[0-9a-f]{8,}|[Gg]oroutine \d+`)

// fail fails the run. The trace gets the message without what varies between runs of a seed.
func (u *Test) fail(kind, check, message string) {
	u.sim.Fail(kernel.Failure{Kind: kind, Check: check, Message: varying.ReplaceAllString(message, "#")})
	u.sim.Failure().Message = message
}

// mostLogged is how many entries of a log are shown.
const mostLogged = 100

// Log returns the end of what the tests have logged that a function selects.
func (u *Test) Log(selects func(test string) bool) string {
	list := slices.DeleteFunc(slices.Clone(u.log), func(e entry) bool { return !selects(e.test) })
	var b strings.Builder
	if more := len(list) - mostLogged; more > 0 {
		fmt.Fprintf(&b, "(%d earlier entries are left out)\n", more)
		list = list[more:]
	}
	current := u.target()
	for _, e := range list {
		if e.test != current {
			current = e.test
			fmt.Fprintf(&b, "=== %s\n", current)
		}
		b.WriteString(e.text)
	}
	return strings.TrimSuffix(b.String(), "\n")
}
