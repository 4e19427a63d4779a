package model

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/simgo"
)

// A run waits for a timer as a real client would. Beside a poller that costs CPU time, so these limits apply.
const (
	WorkForLikelyRace = 50 * time.Millisecond
	WorkForRace       = 500 * time.Millisecond // each run of a race pays it
	WorkForIdling     = 3 * time.Second        // one run pays it
)

// Affordable keeps the work of a wait within Options.MaxEvents.
func (m *Model) Affordable(work time.Duration) time.Duration {
	return min(work, time.Duration(min(m.MostEvents, system.EventsToConfirm))*system.IdleEventWork)
}

// Job is a periodic timer that runs the user's code.
type Job struct {
	Timer      simgo.PendingTimer
	Name       string        // has no line, so that an edit keeps its pins
	SharesLine bool          // with the timer of another job
	SetAt      time.Duration // the age of a run at which an earlier timer has led to this timer; may be 0
	HTTPPeers  []string      // the nodes that get HTTP requests while it runs
	IsCheap    bool          // waiting for it takes little CPU time
	IsLikely   bool          // it is cheap, and makes calls
}

// NameOfJob names the job of a timer by its function and its file.
func NameOfJob(t simgo.PendingTimer) string {
	return fmt.Sprintf("the job of %s in %s", t.Line.Function, path.Base(t.Line.File))
}

// TimeLeft finds a job among pending timers, and returns when it is due.
// One line can set the timers of several jobs, and a length can vary.
func (j Job) TimeLeft(timers []simgo.PendingTimer) (left time.Duration, isPending bool) {
	t := j.Timer
	alike := slices.DeleteFunc(slices.Clone(timers), func(other simgo.PendingTimer) bool {
		return other.Line != t.Line || j.SharesLine && (other.Length-t.Length).Abs() > t.Length/2
	})
	if len(alike) == 0 {
		return 0, false
	}
	return slices.MinFunc(alike, func(a, b simgo.PendingTimer) int {
		return cmp.Compare((a.Length - t.Length).Abs(), (b.Length - t.Length).Abs())
	}).Left, true
}

// JobTime returns how long a job gets before the client looks whether it is done.
func (m *Model) JobTime(job int) time.Duration {
	return min(m.Jobs[job].Timer.Length/2, m.Settle)
}

// TimeForJobs returns how long it takes until each job has run once more. It leaves out the jobs
// that run all the time, and the jobs that are too expensive or too late to wait for.
func (m *Model) TimeForJobs(timers []simgo.PendingTimer, most time.Duration) (longest time.Duration) {
	for _, j := range m.Jobs {
		if left, isPending := j.TimeLeft(timers); isPending && j.IsCheap && j.Timer.Length > m.Settle && left < most {
			longest = max(longest, left+m.Settle)
		}
	}
	return longest
}
