package workload

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet"
)

// traffic watches the messages that carry data.
type traffic struct {
	// sent counts them for each sender. An error of a dial does not prove that nothing was sent, because a client
	// library may have tried another connection before.
	sent map[*kernel.Node]int
	// waiting has the timers that fire when a server next hears from another server.
	waiting map[*kernel.Node][]*kernel.Timer
}

// segment is a part of a TCP connection. At most one of the results has bytes.
type segment interface {
	Request() []byte
	Response() []byte
}

func watchTraffic(network *simnet.Network, servers []string) *traffic {
	t := &traffic{sent: map[*kernel.Node]int{}, waiting: map[*kernel.Node][]*kernel.Timer{}}
	network.Watch(func(n *kernel.Node, op simnet.Operation, when simnet.When, m simnet.Message) {
		if s, isTCP := m.Content.(segment); when != simnet.After || isTCP && len(s.Request())+len(s.Response()) == 0 {
			return
		}
		if op == simnet.Sending {
			t.sent[n]++
		} else if len(t.waiting[n]) > 0 && n.State() == kernel.Up && slices.Contains(servers, m.From) {
			t.wake(n)
		}
	})
	return t
}

func (t *traffic) wake(server *kernel.Node) {
	for _, timer := range t.waiting[server] {
		if timer.Armed() {
			timer.Reset(0)
		}
	}
	delete(t.waiting, server)
}

// awaitPeerMessage waits until a server hears from another server, or until a time has passed.
func (c *caller) awaitPeerMessage(server *kernel.Node, limit time.Duration) {
	wakeWith := func(f func()) {
		c.traffic.waiting[server] = append(c.traffic.waiting[server], c.client.Node().AfterFunc(limit, f))
	}
	if c.hasCallbacks {
		var heard kernel.Signal
		wakeWith(heard.Set)
		c.client.Wait(&heard)
		return
	}
	heard := make(chan struct{})
	c.simulator(func() {
		wakeWith(func() { close(heard) })
		<-heard
	})
}
