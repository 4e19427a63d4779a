package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// learnJobs lets each timer fire that is pending after the last step, and sees what it does. If a job fails in that run,
// the run of [idle] fails too.
func (l *learner) learnJobs() error {
	x := l.observe(variation{surveys: true}, func(c *client) {
		l.hasTimers = slices.ContainsFunc(c.system.timers(), func(t simgo.PendingTimer) bool { return !t.Library })
		sendAndRest(c)
		names := numbering{}
		for _, j := range l.fireTimers(c.system) {
			if _, isPeriodic := c.awaitTimer(j); isPeriodic {
				j.name = names.next(nameOfJob(j.timer))
				l.jobs = append(l.jobs, j)
			}
		}
	})
	l.hasTimers = l.hasTimers || describeFailure(x) != ""
	return nil
}

// fireTimers returns the timers that run the user's code, in the order of their lines. A library's timer may do so too, as
// in a cron scheduler. A job can set its next timer at another line, so new timers get their turn too.
func (l *learner) fireTimers(s *system) (jobs []job) {
	work, calls := s.idleWork(), 0
	var httpPeers []string // since the last timer
	s.watchCalls(func(site kernel.Site) {
		calls++
		if site.Op == kernel.OpHTTP && site.Call.Peer != nil && s.isServer(site.Node) {
			httpPeers = append(httpPeers, site.Call.Peer.Name())
		}
	})
	inSimulator(s.Programs.Runtime.BeginVisits)
	q := &timerQueue{system: s}
	for q.addNew(0); len(q.due) > 0; q.addNew(s.age()) {
		next := q.due[0]
		if !s.idleUntil(next.at-time.Nanosecond, work+l.affordable(workForRace)) {
			break
		}
		linesBefore, callsBefore, jobsBefore := s.visitedLines(), calls, len(jobs)
		httpPeers = nil
		s.sleepUntil(next.at + time.Nanosecond)
		for ; len(q.due) > 0 && q.due[0].at == next.at; q.due = q.due[1:] {
			// The races with the user's timer include the timers of libraries that fire at the same time.
			if j := q.due[0].job; !j.timer.Library || j.timer == next.timer && s.visitedLines() > linesBefore {
				j.isCheap = s.idleWork() < work+workForLikelyRace
				j.isLikely = j.isCheap && calls > callsBefore
				jobs = append(jobs, j)
			}
		}
		q.pause(l.settle)
		for i := jobsBefore; i < len(jobs); i++ {
			jobs[i].httpPeers = httpPeers
		}
	}
	for _, late := range q.due {
		l.unraced = append(l.unraced, describeTimer(late.timer))
	}
	if len(jobs) == 0 {
		time.Sleep(moment) // The runtime lists no shorter timer.
	}
	l.worksAtRest = calls > 0 || s.visitedLines() > 0
	l.hasTimers = l.hasTimers || len(jobs) > 0 || len(l.unraced) > 0
	slices.SortStableFunc(jobs, func(a, b job) int {
		return cmp.Or(a.timer.Line.Line-b.timer.Line.Line, cmp.Compare(a.timer.Length, b.timer.Length))
	})
	return jobs
}

// timerQueue has the timers that have yet to fire for the first time.
type timerQueue struct {
	system *system
	seen   []kernel.Frame
	due    []dueJob // in order; at one time, the user's timers come first
}

type dueJob struct {
	job
	at time.Duration
}

// addNew adds the pending timers of lines that it has not seen.
func (q *timerQueue) addNew(setAt time.Duration) {
	timers := slices.DeleteFunc(q.system.timers(), func(t simgo.PendingTimer) bool { return slices.Contains(q.seen, t.Line) })
	for _, t := range timers {
		sharesLine := slices.ContainsFunc(timers, func(other simgo.PendingTimer) bool { return other.Line == t.Line && other != t })
		next := dueJob{job{timer: t, sharesLine: sharesLine, setAt: setAt}, q.system.now() + t.Left}
		i := slices.IndexFunc(q.due, func(d dueJob) bool { return d.at > next.at || d.at == next.at && d.timer.Library })
		if i < 0 {
			i = len(q.due)
		}
		q.seen, q.due = append(q.seen, t.Line), slices.Insert(q.due, i, next)
	}
}

// pause lets a job work for a while, but not until the next timer is due.
func (q *timerQueue) pause(length time.Duration) {
	if len(q.due) > 0 {
		length = min(length, (q.due[0].at-q.system.now())/2)
	}
	time.Sleep(length)
}

func (s *system) visitedLines() (n int) {
	inSimulator(func() { n = s.Programs.Runtime.VisitedLines() })
	return n
}
