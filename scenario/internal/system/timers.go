package system

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// LongestPeriod tells a job from a timer that stands for "never".
const LongestPeriod = 367 * 24 * time.Hour

// IdleEventWork is the typical CPU time of an event in which a program only polls.
const IdleEventWork = 10 * time.Microsecond

// DescribeTimer names a timer by its length and its line.
func DescribeTimer(t simgo.PendingTimer) string {
	return fmt.Sprintf("the timer of %v at %v", t.Length.Round(Moment), t.Line)
}

// Timers returns the pending timers of the servers. Replicas have the same timers, so each counts once.
func (s *System) Timers() (timers []simgo.PendingTimer) {
	InSimulator(func() {
		for _, t := range s.Programs.Runtime.PendingTimers() {
			isTwin := func(other simgo.PendingTimer) bool {
				// A period may be random. But one line can also start quite different jobs on a leader and a follower.
				isSimilar := max(other.Length, t.Length) <= 4*min(other.Length, t.Length)
				return other.Line == t.Line && (other.Length == t.Length || other.Node != t.Node && isSimilar)
			}
			if s.IsServer(s.Sim.Node(t.Node)) && t.Left < LongestPeriod && !slices.ContainsFunc(timers, isTwin) {
				timers = append(timers, t)
			}
		}
	})
	return timers
}

// DescribePoller names the shortest timer that can have fired during a wait, because it causes the most events. The runtime
// lists no timer below 100 ms.
func (s *System) DescribePoller(waited time.Duration) string {
	timers := slices.DeleteFunc(s.Timers(), func(t simgo.PendingTimer) bool { return t.Length > waited })
	if len(timers) == 0 {
		return "its polling"
	}
	shortest := slices.MinFunc(timers, func(a, b simgo.PendingTimer) int { return cmp.Compare(a.Length, b.Length) })
	return "its polling (such as " + DescribeTimer(shortest) + ")"
}

// IdleWork estimates the CPU time of the run so far, if its programs mostly wait.
func (s *System) IdleWork() (work time.Duration) {
	InSimulator(func() { work = time.Duration(s.Sim.Event())*IdleEventWork + s.Services.Work() })
	return work
}

// IdleUntil lets time pass, and reports whether it has reached a moment before [System.IdleWork] has reached a limit.
func (s *System) IdleUntil(at, workLimit time.Duration) bool {
	for began := s.Now(); s.Now() < at; {
		if s.IdleWork() > workLimit {
			return false
		}
		time.Sleep(min(at-s.Now(), max(time.Second, (s.Now()-began)/8)))
	}
	return true
}

// JobWaiting says where the job of a timer has been waiting for some time.
func (s *System) JobWaiting(t simgo.PendingTimer, forAtLeast time.Duration) (wait simgo.RequestWait, isStuck bool) {
	s.InEvent(func(done func()) {
		wait, isStuck = s.Programs.Runtime.JobWaiting(t, kernel.Time(s.began), kernel.Time(s.Now()-forAtLeast))
		done()
	})
	return s.withTaker(wait), isStuck
}

// VisitedLines returns at how many lines the user's code has synchronized since the visits began.
func (s *System) VisitedLines() (n int) {
	InSimulator(func() { n = s.Programs.Runtime.VisitedLines() })
	return n
}
