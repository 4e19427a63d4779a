package learn

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/simgo"
)

// learnJobs lets each timer fire that is pending after the last step, and sees what it does. If a job fails in that run,
// the long run of the jobs fails too.
func (l *learner) learnJobs() error {
	x := l.references.Observe(reference.Variation{Surveys: true}, func(c *client.Client) {
		l.HasTimers = slices.ContainsFunc(c.System.Timers(), func(t simgo.PendingTimer) bool { return !t.Library })
		sendAndRest(c)
		names := script.Numbering{}
		for _, j := range l.fireTimers(c.System) {
			if _, isPeriodic := c.AwaitTimer(j); isPeriodic {
				j.Name = names.Next(model.NameOfJob(j.Timer))
				l.Jobs = append(l.Jobs, j)
			}
		}
	})
	l.HasTimers = l.HasTimers || reference.DescribeFailure(x) != ""
	return nil
}

// fireTimers returns the timers that run the user's code, in the order of their lines. A library's timer may do so too, as
// in a cron scheduler. A job can set its next timer at another line, so new timers get their turn too.
func (l *learner) fireTimers(s *system.System) (jobs []model.Job) {
	work, calls := s.IdleWork(), 0
	var httpPeers []string // since the last timer
	s.WatchCalls(func(site kernel.Site) {
		calls++
		if site.Op == kernel.OpHTTP && site.Call.Peer != nil && s.IsServer(site.Node) {
			httpPeers = append(httpPeers, site.Call.Peer.Name())
		}
	})
	system.InSimulator(s.Programs.Runtime.BeginVisits)
	q := &timerQueue{system: s}
	for q.addNew(0); len(q.due) > 0; q.addNew(s.Age()) {
		next := q.due[0]
		if !s.IdleUntil(next.at-time.Nanosecond, work+l.Affordable(model.WorkForRace)) {
			break
		}
		linesBefore, callsBefore, jobsBefore := s.VisitedLines(), calls, len(jobs)
		httpPeers = nil
		s.SleepUntil(next.at + time.Nanosecond)
		for ; len(q.due) > 0 && q.due[0].at == next.at; q.due = q.due[1:] {
			// The races with the user's timer include the timers of libraries that fire at the same time.
			if j := q.due[0].Job; !j.Timer.Library || j.Timer == next.Timer && s.VisitedLines() > linesBefore {
				j.IsCheap = s.IdleWork() < work+model.WorkForLikelyRace
				j.IsLikely = j.IsCheap && calls > callsBefore
				jobs = append(jobs, j)
			}
		}
		q.pause(l.Settle)
		for i := jobsBefore; i < len(jobs); i++ {
			jobs[i].HTTPPeers = httpPeers
		}
	}
	for _, late := range q.due {
		l.Unraced = append(l.Unraced, system.DescribeTimer(late.Timer))
	}
	if len(jobs) == 0 {
		time.Sleep(system.Moment) // The runtime lists no shorter timer.
	}
	l.WorksAtRest = calls > 0 || s.VisitedLines() > 0
	l.HasTimers = l.HasTimers || len(jobs) > 0 || len(l.Unraced) > 0
	slices.SortStableFunc(jobs, func(a, b model.Job) int {
		return cmp.Or(a.Timer.Line.Line-b.Timer.Line.Line, cmp.Compare(a.Timer.Length, b.Timer.Length))
	})
	return jobs
}

// timerQueue has the timers that have yet to fire for the first time.
type timerQueue struct {
	system *system.System
	seen   []kernel.Frame
	due    []dueJob // in order; at one time, the user's timers come first
}

type dueJob struct {
	model.Job
	at time.Duration
}

// addNew adds the pending timers of lines that it has not seen.
func (q *timerQueue) addNew(setAt time.Duration) {
	timers := slices.DeleteFunc(q.system.Timers(), func(t simgo.PendingTimer) bool { return slices.Contains(q.seen, t.Line) })
	for _, t := range timers {
		sharesLine := slices.ContainsFunc(timers, func(other simgo.PendingTimer) bool { return other.Line == t.Line && other != t })
		next := dueJob{model.Job{Timer: t, SharesLine: sharesLine, SetAt: setAt}, q.system.Now() + t.Left}
		i := slices.IndexFunc(q.due, func(d dueJob) bool { return d.at > next.at || d.at == next.at && d.Timer.Library })
		if i < 0 {
			i = len(q.due)
		}
		q.seen, q.due = append(q.seen, t.Line), slices.Insert(q.due, i, next)
	}
}

// pause lets a job work for a while, but not until the next timer is due.
func (q *timerQueue) pause(length time.Duration) {
	if len(q.due) > 0 {
		length = min(length, (q.due[0].at-q.system.Now())/2)
	}
	time.Sleep(length)
}

// sendAndRest sends all steps, and waits for their short background work.
func sendAndRest(c *client.Client) {
	c.SendAll(judge.FirstSteps(len(c.Steps)).Steps())
	time.Sleep(c.Model.Settle + system.Moment/3) // no poller is at work at so odd a time
}
