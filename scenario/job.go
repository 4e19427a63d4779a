package scenario

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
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
	timer    simgo.PendingTimer
	name     string // has no line, so that an edit keeps its pins
	isLikely bool   // it makes calls, and waiting for it is cheap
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

// timeUntil returns when a timer is due next. One line can set the timers of several jobs, and a length can vary.
func (s *system) timeUntil(t simgo.PendingTimer) (left time.Duration, isPending bool) {
	alike := slices.DeleteFunc(s.timers(), func(other simgo.PendingTimer) bool { return other.Line != t.Line })
	if len(alike) == 0 {
		return 0, false
	}
	return slices.MinFunc(alike, func(a, b simgo.PendingTimer) int {
		return cmp.Compare((a.Length - t.Length).Abs(), (b.Length - t.Length).Abs())
	}).Left, true
}

// awaitTimer waits until a job has come back to its timer, and returns when that is due.
func (c *client) awaitTimer(t simgo.PendingTimer) (left time.Duration, isPending bool) {
	c.system.poll(forAsLongAs(c.model.settle), func() bool {
		left, isPending = c.system.timeUntil(t)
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
	c.sendAll(judge.FirstSteps(len(c.steps)).Steps)
	time.Sleep(c.model.settle + moment/3) // no poller is at work at so odd a time
}

// learnJobs lets each timer fire that is pending after the last step, and sees what it does. If a job fails in that run,
// the run of [sendAndIdle] fails too.
func (l *learner) learnJobs() error {
	x := l.observe(variation{surveys: true}, func(c *client) {
		l.hasTimers = slices.ContainsFunc(c.system.timers(), func(t simgo.PendingTimer) bool { return !t.Library })
		sendAndRest(c)
		names := numbering{}
		for _, j := range l.fireTimers(c.system) {
			if _, isPeriodic := c.awaitTimer(j.timer); isPeriodic {
				j.name = names.next(nameOfJob(j.timer))
				l.jobs = append(l.jobs, j)
			}
		}
	})
	l.hasTimers = l.hasTimers || describeFailure(x) != ""
	return nil
}

// fireTimers returns the timers that run the user's code, in the order of their lines. A library's timer may do so too, as
// in a cron scheduler.
func (l *learner) fireTimers(s *system) (jobs []job) {
	timers, began, work, calls := s.timers(), s.now(), s.idleWork(), 0
	s.watchCalls(func(kernel.Site) { calls++ })
	inSimulator(s.Programs.Runtime.BeginVisits)
	for i, t := range timers {
		isBesideUsers := func(other simgo.PendingTimer) bool { return other.Left == t.Left && !other.Library }
		if t.Library && slices.ContainsFunc(timers, isBesideUsers) { // the races with that timer include this timer
			continue
		}
		if !s.idleUntil(began+t.Left-time.Nanosecond, work+l.affordable(workForRace)) {
			for _, late := range timers[i:] {
				l.unraced = append(l.unraced, describeTimer(late))
			}
			break
		}
		linesBefore, callsBefore := s.visitedLines(), calls
		s.sleepUntil(began + t.Left + time.Nanosecond)
		if !t.Library || s.visitedLines() > linesBefore {
			jobs = append(jobs, job{timer: t, isLikely: calls > callsBefore && s.idleWork() < work+workForLikelyRace})
		}
	}
	l.hasTimers = l.hasTimers || len(jobs) > 0 || len(l.unraced) > 0
	slices.SortStableFunc(jobs, func(a, b job) int { return a.timer.Line.Line - b.timer.Line.Line })
	return jobs
}

func (s *system) visitedLines() (n int) {
	inSimulator(func() { n = s.Programs.Runtime.VisitedLines() })
	return n
}

// idleService returns the trial that lets the jobs run after the last step.
func idleService(m *model) []*trial {
	const name = "the jobs after the last step"
	return []*trial{{name: name, key: kernel.KeyOf(name), before: judge.FirstSteps(len(m.steps)).Steps, isCovered: !m.hasTimers}}
}

// sendAndIdle waits until each timer has fired, and the data is a day old. A panic fails the run by itself.
func sendAndIdle(c *checker, _ attempt, _ []judge.Sequence) {
	s := c.system
	atStart := s.timers() // a job can hang as soon as a step has given it something to do
	sendAndRest(c.client)
	began, length, pending := s.now(), agingTime, s.timers()
	for _, t := range pending {
		length = max(length, t.Left+longestWait)
	}
	r := &judge.Idling{IsCut: !s.idleUntil(began+length, s.idleWork()+c.model.affordable(workForIdling))}
	r.Lasted = s.now() - began
	for _, t := range pending {
		if t.Left > r.Lasted {
			r.LeftOut = append(r.LeftOut, describeTimer(t))
		}
	}
	for _, t := range slices.Concat(pending, atStart) {
		if wait, isStuck := s.jobWaiting(t, min(longestWait, r.Lasted/2)); wait.Summary != "" {
			r.Waits = append(r.Waits, judge.JobWait{Job: nameOfJob(t), Summary: wait.Summary, Cause: wait.Cause, IsStuck: isStuck})
		}
	}
	r.Reading = c.read()
	apply(c, judge.JobsEnd, r)
}

// jobWaiting says where the job of a timer has been waiting for some time.
func (s *system) jobWaiting(t simgo.PendingTimer, forAtLeast time.Duration) (wait simgo.RequestWait, isStuck bool) {
	s.inEvent(func(done func()) {
		wait, isStuck = s.Programs.Runtime.JobWaiting(t, kernel.Time(s.began), kernel.Time(s.now()-forAtLeast))
		done()
	})
	return s.withTaker(wait), isStuck
}
