// Package watchdog watches a run from outside the simulation. It abandons a run that hangs, and it
// finds goroutines that callbacks start.
package watchdog

import (
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hmdsefi/faultline/internal/cputime"
	"github.com/hmdsefi/faultline/simgo/debugger"
)

// checkerTimeouts is how many times the timeout of an event a checker of the module check may
// take. Checkers bound their steps, so that they end by themselves, but a large history is a
// lot of work and no endless loop.
const checkerTimeouts = 15

// Preparing takes the place of a final check while the setup prepares a real server. That takes long on a
// cold machine, so only the deadline of the test limits it.
var Preparing = new(string) //faultline:allow package-var only its address is used

// position says how far a run has come.
type position struct {
	event uint64  // that has begun last
	final *string // name of the final check that is running; nil before them
}

func (p position) String() string {
	switch {
	case p.final == Preparing:
		return "the preparation of a service"
	case p.final != nil:
		return fmt.Sprintf("the final check %q", *p.final)
	case p.event == 0:
		return "the setup"
	}
	return fmt.Sprintf("event %d", p.event)
}

// Watch waits for a run to end. If it abandons the run, it returns why: an event or a check took
// longer than timeout, or the deadline of the test is near. progress counts the events that have
// begun, and finalCheck names the final check that is running. No time counts under a debugger, and
// neither does the time in which the process waits for a processor.
func Watch(done <-chan struct{}, progress *atomic.Uint64, finalCheck *atomic.Pointer[string], timeout time.Duration, deadline time.Time) string {
	watch := cputime.Stopwatch{Interval: min(max(timeout/16, 5*time.Millisecond), 50*time.Millisecond)}
	watch.Reset(time.Now())
	tick := time.NewTicker(watch.Interval)
	defer tick.Stop()
	at, limit := position{event: progress.Load()}, timeout
	for {
		select {
		case <-done:
			return ""
		case now := <-tick.C:
			var elapsed time.Duration
			switch p := (position{progress.Load(), finalCheck.Load()}); {
			case p != at:
				at, limit = p, timeout
				watch.Reset(now)
			case debugger.Attached(): // an event may stand at a breakpoint
				watch.Reset(now)
			default:
				elapsed = watch.Tick(now)
			}
			if elapsed > limit && at.final != Preparing {
				checker := runningChecker(StuckStacks())
				switch {
				case checker == "":
					return fmt.Sprintf("%v has not ended after %v of real time: an endless loop, or a wait for something outside the simulation (a channel, a mutex, time.Sleep, input or output)", at, limit)
				case limit > timeout:
					return fmt.Sprintf("the checker %s has not ended after %v of real time, in %v; give it fewer operations, with a shorter Options.Duration or slower clients", checker, limit, at)
				}
				limit = checkerTimeouts * timeout
			}
			if !deadline.IsZero() && now.After(deadline) {
				return fmt.Sprintf("the test's own deadline (go test -timeout) is near, and the run was at %v", at)
			}
		}
	}
}

// runningChecker returns the package of the module check whose code a stack is in, such as
// "check/linear", or "".
func runningChecker(stack string) string {
	const module = "github.com/hmdsefi/faultline/"
	for line := range strings.Lines(stack) {
		name, ours := strings.CutPrefix(line, module)
		if pkg, _, _ := strings.Cut(name, "."); ours && (pkg == "check" || strings.HasPrefix(pkg, "check/")) {
			return pkg
		}
	}
	return ""
}

// WaitOf says what the first goroutine of [StuckStacks] waits for, such as "a channel". It returns "" if that is neither a
// channel nor another goroutine nor time, or if a checker waits for its own goroutines.
func WaitOf(stacks string) string {
	head, _, _ := strings.Cut(stacks, "\n")
	_, state, _ := strings.Cut(head, "[")
	switch {
	case runningChecker(stacks) != "":
	case strings.HasPrefix(state, "chan "), strings.HasPrefix(state, "select"):
		return "a channel"
	case strings.HasPrefix(state, "sync.Cond"), strings.HasPrefix(state, "sync.WaitGroup"):
		return "another goroutine"
	case strings.HasPrefix(state, "sleep"):
		return "the end of time.Sleep"
	}
	return ""
}

// StuckStacks returns the stacks of the goroutines that run the simulation and are not just waiting to
// be resumed. If the simulation runs the body of a test, it returns the stacks of the body and its subtests.
func StuckStacks() string {
	var simulator, body []string
	all := allStacks(new([]byte))
	for _, g := range strings.Split(all, "\n\n") {
		head, frames, _ := strings.Cut(g, "\n")
		switch {
		case strings.Contains(head, "[coroutine"):
		case strings.Contains(frames, "world.(*execution).simulate(") || strings.Contains(frames, "kernel.(*Proc).run("):
			simulator = append(simulator, g)
		case strings.Contains(frames, "testing.tRunner(") && !strings.HasPrefix(frames, "testing.") && !strings.Contains(frames, "world.(*execution)."):
			body = append(body, g)
		}
	}
	if len(body) > 0 && strings.Contains(all, "unit.(*Test).Simulate(") {
		return strings.Join(body, "\n\n")
	}
	return strings.Join(simulator, "\n\n")
}
