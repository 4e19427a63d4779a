package clients

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// Process is one incarnation of a client.
type Process struct {
	Rand *rand.Rand // each operation has its own sequence

	set   *Set
	node  *kernel.Node
	proc  *kernel.Proc // nil in ordinary Go
	name  string       // in the history
	boot  int          // of the node
	draws draws
}

// NewProcess returns the process that has just started on a node. proc is nil for a client in ordinary Go.
func (s *Set) NewProcess(n *kernel.Node, proc *kernel.Proc) *Process {
	c := &Process{set: s, node: n, proc: proc, name: n.Name(), boot: n.Boot()}
	c.draws.node = n.Rand()
	c.Rand = rand.New(&c.draws)
	if c.boot > 1 { // a restarted client is another process
		c.name = fmt.Sprintf("%s#%d", c.name, c.boot)
	}
	return c
}

// Sleep waits until d has passed on the monotonic clock of the client's node.
func (c *Process) Sleep(d time.Duration) {
	if c.proc == nil {
		time.Sleep(d) //faultline:allow wall-clock ordinary Go sleeps in virtual time
		return
	}
	c.proc.Sleep(d)
}

// SleepUntil waits for a virtual time, if it is still to come. The first moment of
// a run is written as 1.
func (c *Process) SleepUntil(at kernel.Time) {
	if at <= 1 {
		return
	}
	for now := c.set.sim.Now(); now < at; {
		before := now
		c.Sleep(at.Sub(now))
		if now = c.set.sim.Now(); now == before { // its time is over
			return
		}
	}
}

// over reports whether the client's process has ended, so that only its deferred calls
// run. Those of ordinary Go programs do not.
func (c *Process) over() bool {
	return c.proc != nil && (c.set.sim.Closed() || !c.node.Alive() || c.node.Boot() != c.boot)
}

// Pauses between two tries. They double from the first to the longest.
const (
	firstRetryPause   = 50 * time.Millisecond
	longestRetryPause = time.Second
)

// Retry records one operation, and calls try until it returns nil or the time is over.
func (c *Process) Retry(function string, input any, within time.Duration, try func() error) bool {
	op, deadline := c.Invoke(function, input), c.set.sim.Now().Add(within)
	for pause := firstRetryPause; ; pause = min(2*pause, longestRetryPause) {
		err := try()
		if err == nil {
			op.OK(nil)
			return true
		}
		if c.over() || c.set.sim.Now().Add(pause) > deadline {
			op.Unknown(err.Error())
			return false
		}
		c.Sleep(pause)
	}
}

// Repeat calls try until it reports success, and pauses after each call.
func (c *Process) Repeat(try func() bool) {
	for pause, done := firstRetryPause, false; !done; pause = min(2*pause, longestRetryPause) {
		done = try()
		c.Sleep(pause)
	}
}
