package stream

import (
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// KeepAlive configures the probes of an idle connection.
type KeepAlive struct {
	Idle     time.Duration // idle time before the first probe; 0 disables probes
	Interval time.Duration // time between unanswered probes
	Count    int           // number of unanswered probes that end the connection with [Timeout]
}

// keeper asks for the other end of one connection.
type keeper struct {
	KeepAlive
	timer *kernel.Timer // nil until it is first set
	heard kernel.Time   // the last word of the other end
	asked int           // probes since then
}

// SetKeepAlive makes the machine probe an idle connection. Without probes, a program that only
// reads never learns that the other machine has lost its power.
func (c *Conn) SetKeepAlive(k KeepAlive) {
	if !c.alive() || c.closed || c.state == gone {
		return
	}
	c.keep.KeepAlive = k
	c.keep.heard, c.keep.asked = c.now(), 0
	switch {
	case k.Idle <= 0:
		c.keep.stop()
		return
	case c.keep.timer == nil:
		c.keep.timer = c.host.node.NewTimerFunc(c.askAlive)
	}
	c.keep.timer.Reset(k.Idle)
}

func (k *keeper) stop() {
	if k.timer != nil {
		k.timer.Stop()
	}
}

// askAlive sends a probe if the other end has been silent for too long.
func (c *Conn) askAlive() {
	k := &c.keep
	quiet := c.now().Sub(k.heard)
	switch {
	case c.state == gone || c.state == lingering:
		return
	case c.state != open || c.waits(): // what is sent again asks too
		k.asked = 0
		k.timer.Reset(k.Idle)
		return
	case quiet < k.Idle:
		k.timer.Reset(k.Idle - quiet)
		return
	case c.options.UserTimeout == 0 && k.asked >= k.Count,
		c.options.UserTimeout > 0 && k.asked > 0 && quiet >= c.options.UserTimeout:
		c.abort(Timeout, bySilence)
		return
	}
	k.asked++
	c.send(&segment{What: kindData, Probe: true})
	k.timer.Reset(k.Interval)
}

// Probe sends one keepalive probe on each idle connection of the host, whatever its settings. That ends the
// connections whose other machine has lost its power and is back.
func (h *Host) Probe() {
	for _, c := range h.Conns() {
		if c.state == open && !c.waits() {
			c.send(&segment{What: kindData, Probe: true})
		}
	}
}
