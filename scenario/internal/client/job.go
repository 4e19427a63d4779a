package client

import (
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/simgo"
)

// LeastLead is how long before a job a step must have its response, so that the step comes first.
const LeastLead = system.Moment / 2

// firing is the next run of a job, which the client has approached.
type firing struct {
	approached, due time.Duration
	timers          []simgo.PendingTimer // were pending at the end of the approach
}

// Approach waits until the lead time before a job is due.
func (c *Client) Approach(wait judge.Move) {
	j, lead := c.Model.Jobs[wait.Index], wait.Lead
	sleepSignedIn(c, max(wait.After, j.SetAt-c.System.Age()))
	left, _ := c.AwaitTimer(j)
	if left < lead {
		time.Sleep(left + time.Millisecond)
		left, _ = c.AwaitTimer(j)
	}
	sleepSignedIn(c, left-lead)
	c.firing = &firing{approached: c.System.Now(), due: c.System.Now() + lead, timers: c.System.Timers()}
}

// ForgetFiring gives up the job that the client has approached, because a restart has replaced its timer.
func (c *Client) ForgetFiring() { c.firing = nil }

// AwaitTimer waits until a job has come back to its timer, and returns when that is due.
func (c *Client) AwaitTimer(j model.Job) (left time.Duration, isPending bool) {
	c.System.Poll(system.ForAsLongAs(c.Model.Settle), func() bool {
		left, isPending = j.TimeLeft(c.System.Timers())
		return isPending
	})
	return left, isPending
}

// sleepSignedIn sleeps. Shortly before the end of a long sleep it reads, which renews a session that has expired.
func sleepSignedIn(c *Client, length time.Duration) {
	end := c.System.Now() + length
	if length > judge.Covered && len(c.preparations) > 0 {
		c.System.SleepUntil(end - c.Model.Settle)
		c.SendReads()
	}
	c.System.SleepUntil(end)
}

// OtherJobsDue returns the names of the other jobs whose timers have ended since the approach.
func (c *Client) OtherJobsDue(job int) (names []string) {
	for i, j := range c.Model.Jobs {
		if left, isPending := j.TimeLeft(c.firing.timers); i != job && isPending && c.firing.approached+left <= c.System.Now() {
			names = append(names, j.Name)
		}
	}
	return names
}
