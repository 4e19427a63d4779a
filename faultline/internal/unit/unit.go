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
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// runBody runs f with a new testing.T that belongs to the simulated process. The simulated runtime
// adds it to package testing.
//
//go:linkname runBody testing.simRunBody
var runBody func(name string, f func(*testing.T), match func(pattern, name string) (bool, error), run, skip string, report func(test string, event int, text string))

// The events that runBody reports.
const (
	logged = iota
	failed
	skipped
	ended
)

// Node is the name of the node that runs the test.
const Node = "test"

// Test is one run of a test.
type Test struct {
	Name      string
	Body      func(t *testing.T) // nil for the test of this name, with TestMain; see Suite
	Run, Skip string             // select subtests, as the flags of go test do
	Limit     time.Duration      // virtual time that it may take
	Patience  time.Duration      // virtual time after which its work is limited; 0 for no limit
	Refused   func() bool        // reports whether the run has asked for something that is not simulated
	OnFail    func(why string)   // is called where the test first fails; may be nil

	sim     *kernel.Sim
	runtime *simgo.Runtime
	log     []entry
	failed  []string // names of the tests that have failed
	first   entry    // what the first of them logged last
	bubble  string   // says when it failed, if that was in a synctest bubble
	causes  []cause  // of their failures
	printed string   // last, by the program
	began   bool
	skipped bool
	ended   bool // the test and its cleanups have
	late    bool // a real test binary would have exited by now
	exited  bool

	allowance allowance
}

// entry is something that a test has logged.
type entry struct{ test, text string }

// Program returns the program of the test's node.
func (u *Test) Program(sim *kernel.Sim, rt *simgo.Runtime) kernel.Factory {
	u.sim, u.runtime = sim, rt
	rt.RestartDelay = -1
	rt.MustFinish = func(*kernel.Node) bool { return true }
	rt.FailStop = func(*kernel.Node, string) bool { return u.late }
	show := rt.OnOutput
	rt.OnOutput = func(n *kernel.Node, stream int, b []byte) []byte {
		u.printed = string(b)
		return show(n, stream, b)
	}
	start, main := rt.Fork, func() { u.run(u.Body) }
	if u.Body == nil {
		start, main = rt.Main, u.testMain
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
	u.began = true
	runBody(u.Name, f, regexp.MatchString, u.Run, u.Skip, u.report)
	return min(len(u.failed), 1)
}

// report receives an event on the goroutine that causes it.
func (u *Test) report(test string, event int, text string) {
	if event == ended {
		u.linger()
		return
	}
	defer simgo.Enter().Leave()
	switch {
	case u.late:
	case event == logged:
		u.log = append(u.log, entry{test, text})
	case event == skipped:
		u.skipped = true
	default:
		last := entry{test, "the test called Fail or FailNow"}
		if n := len(u.log); n > 0 && u.log[n-1].test == test {
			last = u.log[n-1]
		}
		if u.noteCause(last); slices.Contains(u.failed, test) {
			return
		}
		if u.failed = append(u.failed, test); len(u.failed) > 1 {
			return
		}
		if u.first, u.bubble = last, simgo.BubbleNote(); u.OnFail != nil {
			u.OnFail(headline(u.first.text))
		}
	}
}

// How long goroutines go on after the test has ended, so that those that leak get to where they wait.
const (
	lingerLate = 50 * time.Millisecond // from then on their panics and errors do not count
	lingerTime = 10 * time.Second
	lingerWork = 10 * time.Millisecond
)

// linger waits for the goroutines that the test has left, and then looks for leaks.
func (u *Test) linger() {
	p := simgo.Enter()
	u.ended = true
	limit, passed, timed := u.runtime.Work()+lingerWork, len(u.failed) == 0, u.sim.Now() > 0
	for d := time.Millisecond; passed && d < lingerTime && u.runtime.Work() < limit; d *= 2 {
		u.late = d > lingerLate
		p.Leave()
		left := runtime.NumGoroutine() > 1
		if left {
			time.Sleep(d)
		}
		p.Enter()
		u.runtime.EndAlternatives(timed) // or each tick of two background goroutines would double the schedules
		if !left {
			break
		}
	}
	if len(u.failed) == 0 {
		u.runtime.Inspect(-1)
	}
	p.Leave()
}

// firstLook is when the goroutines are first inspected. After that the interval doubles.
const firstLook = kernel.Time(time.Second)

// Simulate runs the simulation until the test has ended, or up to until if that is not 0. The reason of
// the result is kernel.StopTime unless the run has failed or reached its limit on events.
func (u *Test) Simulate(until kernel.Time) kernel.Result {
	result := u.simulate(until)
	_, more := u.sim.Next()
	if u.sim.Failure() == nil && result.Reason == kernel.StopTime && (until == 0 || !more || u.exited || len(u.failed) > 0) {
		u.judge()
	}
	f := u.sim.Failure()
	if f == nil {
		return result
	}
	if f.Kind == simgo.KindLeak {
		f.Message += "\n\nend them before the test ends, or allow leaks with Options.Leaks or faultline test --leaks=warn"
	}
	log := u.Log(u.failed)
	if log == f.Message {
		log = ""
	}
	if f.Kind == failure.KindUser {
		f.Message += u.bubble
	}
	if c := u.memoryCause(nil); c.collector+c.statistics != "" {
		f.Message += "\n\nperhaps the test needs real memory: " + cmp.Or(c.collector, c.statistics)
	}
	if log != "" {
		f.Message += "\n\nthe test has logged:\n" + log
	}
	return result
}

func (u *Test) simulate(until kernel.Time) kernel.Result {
	result := kernel.Result{Reason: kernel.StopTime}
	for look := firstLook; !u.exited && u.sim.Failure() == nil; {
		next, more := u.sim.Next()
		switch {
		case until > 0 && more && next > until:
			return u.sim.RunUntil(until)
		case !more || next > kernel.Time(u.Limit):
			return result
		case next > look:
			look = 2 * next
			if !u.ended && len(u.failed) == 0 {
				u.runtime.InspectSoFar()
			}
		default:
			if result = u.sim.RunUntil(next); result.Reason != kernel.StopTime {
				return result
			}
			u.checkHang()
		}
	}
	return result
}

// judge fails the run unless the test has passed or was skipped.
func (u *Test) judge() {
	_, more := u.sim.Next()
	exits := u.runtime.Exits()
	switch {
	case len(u.failed) > 0:
		u.fail(failure.KindUser, u.first.test, headline(u.first.text))
	case u.late:
	case len(exits) > 0 && (exits[0].Code != 0 || u.began && !u.ended):
		u.fail(kernel.KindFatal, kernel.KindFatal, fmt.Sprintf("the test binary exited with code %d at %s; what it printed may say why", exits[0].Code, exits[0].At))
		if u.printed != "" {
			u.sim.Failure().Message += "\nit printed last: " + strings.TrimSpace(u.printed)
		}
	case u.exited:
		u.skipped = u.skipped || !u.began
	case more:
		u.fail(failure.KindLimit, failure.KindLimit, u.runtime.Waiting(fmt.Sprintf("the test has not ended within %v of virtual time; raise Options.Duration if it needs longer", u.Limit)))
	default:
		if u.runtime.InspectSoFar(); u.sim.Failure() == nil {
			u.fail(simgo.KindDeadlock, simgo.KindDeadlock, u.runtime.Waiting("deadlock: "+Node+" can never continue"))
		}
	}
}

// varying matches what tests often print and a simulation does not decide: addresses and goroutine numbers.
var varying = regexp.MustCompile(`0x[0-9a-f]{8,}|[Gg]oroutine \d+`)

// fail fails the run. The trace gets the message without what varies between runs of a seed.
func (u *Test) fail(kind, check, message string) {
	u.sim.Fail(kernel.Failure{Kind: kind, Check: check, Message: varying.ReplaceAllString(message, "#")})
	u.sim.Failure().Message = message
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

// Skipped reports whether the test has skipped itself.
func (u *Test) Skipped() bool { return u.skipped }

// mostLogged is how many entries of a log are shown.
const mostLogged = 100

// Log returns the end of what the named tests have logged, or all tests if there are no names.
func (u *Test) Log(tests []string) string {
	list := slices.DeleteFunc(slices.Clone(u.log), func(e entry) bool { return len(tests) > 0 && !slices.Contains(tests, e.test) })
	var b strings.Builder
	if more := len(list) - mostLogged; more > 0 {
		fmt.Fprintf(&b, "(%d earlier entries are left out)\n", more)
		list = list[more:]
	}
	current := u.Name
	for _, e := range list {
		if e.test != current {
			current = e.test
			fmt.Fprintf(&b, "=== %s\n", current)
		}
		b.WriteString(e.text)
	}
	return strings.TrimSuffix(b.String(), "\n")
}
