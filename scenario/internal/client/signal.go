package client

import (
	"cmp"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// StoppedServer is a server that has got its signal.
type StoppedServer struct {
	judge.Shutdown
	start func()
}

// signalActor stops a server. That server stays down until the race is over.
type signalActor int

func (a signalActor) act(c *Client, _ script.Session, _ int) *script.Answer {
	s, target := c.System, c.Model.Servers[a]
	stopped := &StoppedServer{Shutdown: judge.Shutdown{Server: target.Name, Handler: target.Handler, Grace: target.Grace}}
	s.InEvent(func(done func()) {
		node, signaled := s.Sim.Node(target.Name), s.Sim.Now()
		if !node.Alive() {
			done()
			return
		}
		boot := node.Boot()
		s.Sim.After(target.Grace-time.Nanosecond, func() {
			if node.Alive() && node.Boot() == boot {
				wait := s.Programs.Runtime.ShutdownWaiting(node, signaled)
				stopped.IsOverdue, stopped.Summary, stopped.Cause = true, wait.Summary, wait.Cause
			}
		})
		s.HasSignaled, stopped.start = true, s.Machines.Injector.ShutDown(node, target.Grace, done)
	})
	c.Stopped = stopped
	return nil
}

func (signalActor) awaitWork(c *Client) {
	c.System.InEvent(func(done func()) {
		if c.Stopped.start != nil {
			c.Stopped.start()
		}
		done()
	})
	time.Sleep(cmp.Or(c.Model.AfterRestart, &model.Restart{}).Takes + system.Moment)
}

func (signalActor) profile(*model.Model) Profile { return Profile{} }

// AwaitBeginning waits until the job is due, or else until the step has a handler or a response.
func (c *Client) AwaitBeginning(hasHandler func() bool) {
	const interval = 200 * time.Microsecond
	if c.firing != nil {
		c.System.SleepUntil(c.firing.due + time.Microsecond)
		return
	}
	for began := c.System.Now(); ; {
		if time.Sleep(max(interval, (c.System.Now()-began)/16)); c.pending == 0 || hasHandler() {
			return
		}
	}
}
