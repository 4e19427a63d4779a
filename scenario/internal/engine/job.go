package engine

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/simgo"
)

// A run waits for a timer as a real client would. Beside a poller that costs CPU time, so these limits apply.
const (
	workForLikelyRace = 50 * time.Millisecond
	workForRace       = 500 * time.Millisecond // each run of a race pays it
	workForIdling     = 3 * time.Second        // one run pays it
)

// agingTime is how long the jobs run after the last step. A cleaner often keeps things for up to a day.
const agingTime = 25 * time.Hour

// longAgingTime reaches a monthly entry of a scheduler, whose timer shows only its next entry.
const longAgingTime = 32 * 24 * time.Hour

// longestPeriod tells a job from a timer that stands for "never".
const longestPeriod = 367 * 24 * time.Hour

// idleEventWork is the typical CPU time of an event in which a program only polls.
const idleEventWork = 10 * time.Microsecond

// affordable keeps the work of a wait within Options.MaxEvents.
func (m *model) affordable(work time.Duration) time.Duration {
	return min(work, time.Duration(min(m.mostEvents, eventsToConfirm))*idleEventWork)
}

// job is a periodic timer that runs the user's code.
type job struct {
	timer      simgo.PendingTimer
	name       string        // has no line, so that an edit keeps its pins
	sharesLine bool          // with the timer of another job
	setAt      time.Duration // the age of a run at which an earlier timer has led to this timer; may be 0
	httpPeers  []string      // the nodes that get HTTP requests while it runs
	isCheap    bool          // waiting for it takes little CPU time
	isLikely   bool          // it is cheap, and makes calls
}

func nameOfJob(t simgo.PendingTimer) string {
	return fmt.Sprintf("the job of %s in %s", t.Line.Function, path.Base(t.Line.File))
}

func describeTimer(t simgo.PendingTimer) string {
	return fmt.Sprintf("the timer of %v at %v", t.Length.Round(moment), t.Line)
}

// timers returns the pending timers of the servers. Replicas have the same timers, so each counts once.
func (s *system) timers() (timers []simgo.PendingTimer) {
	inSimulator(func() {
		for _, t := range s.Programs.Runtime.PendingTimers() {
			isTwin := func(other simgo.PendingTimer) bool {
				return other.Line == t.Line && (other.Length == t.Length || other.Node != t.Node)
			}
			if s.isServer(s.Sim.Node(t.Node)) && t.Left < longestPeriod && !slices.ContainsFunc(timers, isTwin) {
				timers = append(timers, t)
			}
		}
	})
	return timers
}

// describePoller names the shortest timer that can have fired during a wait, because it causes the most events. The runtime
// lists no timer below 100 ms.
func (s *system) describePoller(waited time.Duration) string {
	timers := slices.DeleteFunc(s.timers(), func(t simgo.PendingTimer) bool { return t.Length > waited })
	if len(timers) == 0 {
		return "its polling"
	}
	shortest := slices.MinFunc(timers, func(a, b simgo.PendingTimer) int { return cmp.Compare(a.Length, b.Length) })
	return "its polling (such as " + describeTimer(shortest) + ")"
}

// timeLeft finds a job among pending timers, and returns when it is due.
// One line can set the timers of several jobs, and a length can vary.
func (j job) timeLeft(timers []simgo.PendingTimer) (left time.Duration, isPending bool) {
	t := j.timer
	alike := slices.DeleteFunc(slices.Clone(timers), func(other simgo.PendingTimer) bool {
		return other.Line != t.Line || j.sharesLine && (other.Length-t.Length).Abs() > t.Length/2
	})
	if len(alike) == 0 {
		return 0, false
	}
	return slices.MinFunc(alike, func(a, b simgo.PendingTimer) int {
		return cmp.Compare((a.Length - t.Length).Abs(), (b.Length - t.Length).Abs())
	}).Left, true
}

// awaitTimer waits until a job has come back to its timer, and returns when that is due.
func (c *client) awaitTimer(j job) (left time.Duration, isPending bool) {
	c.system.poll(forAsLongAs(c.model.settle), func() bool {
		left, isPending = j.timeLeft(c.system.timers())
		return isPending
	})
	return left, isPending
}

// idleWork estimates the CPU time of the run so far, if its programs mostly wait.
func (s *system) idleWork() (work time.Duration) {
	inSimulator(func() { work = time.Duration(s.Sim.Event())*idleEventWork + s.Services.Work() })
	return work
}

// idleUntil lets time pass, and reports whether it has reached a moment before [system.idleWork] has reached a limit.
func (s *system) idleUntil(at, workLimit time.Duration) bool {
	for began := s.now(); s.now() < at; {
		if s.idleWork() > workLimit {
			return false
		}
		time.Sleep(min(at-s.now(), max(time.Second, (s.now()-began)/8)))
	}
	return true
}

// sendAndRest sends all steps, and waits for their short background work.
func sendAndRest(c *client) {
	c.sendAll(judge.FirstSteps(len(c.steps)).Steps())
	time.Sleep(c.model.settle + moment/3) // no poller is at work at so odd a time
}
