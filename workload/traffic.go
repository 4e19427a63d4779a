package workload

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet"
)

// traffic watches the messages that carry data.
type traffic struct {
	clients map[string]bool // by name
	counts  []counts        // by the index of the node
	// waiting has the timers that fire when a server next hears from another server.
	waiting map[*kernel.Node][]*kernel.Timer
	focus   *focus // may be nil
	bytes   uint64 // that have been sent over TCP
}

// focus counts the messages from one node to some other nodes.
type focus struct {
	from *kernel.Node
	to   []*kernel.Node
	sent int
}

// counts says how many messages a node has exchanged.
type counts struct {
	passedOn int // those that it has sent to any node but the workload's clients
	received int // only for those clients
}

// segment is a part of a TCP connection. At most one of the results has bytes.
type segment interface {
	Request() []byte
	Response() []byte
}

func watchTraffic(network *simnet.Network, servers []*kernel.Node) *traffic {
	t := &traffic{clients: map[string]bool{}, waiting: map[*kernel.Node][]*kernel.Timer{}}
	network.Watch(func(n *kernel.Node, op simnet.Operation, when simnet.When, m simnet.Message) {
		if s, isTCP := m.Content.(segment); isTCP {
			size := len(s.Request()) + len(s.Response())
			if size == 0 {
				return
			}
			if op == simnet.Sending && when == simnet.After {
				t.bytes += uint64(size)
			}
		}
		switch isSending, isOver := op == simnet.Sending, when == simnet.After; {
		case isSending && isOver && !t.clients[m.To]:
			t.of(n).passedOn++
			if f := t.focus; f != nil && f.from == n && m.To != n.Name() && slices.Contains(f.to, n.Sim().Node(m.To)) {
				f.sent++
			}
		case !isSending && !isOver && t.clients[m.To]: // afterward, a callback client has already ended its call
			t.of(n).received++
		case !isSending && isOver && len(t.waiting[n]) > 0 && n.State() == kernel.Up && slices.Contains(servers, n.Sim().Node(m.From)):
			t.wake(n)
		}
	})
	return t
}

func (t *traffic) of(n *kernel.Node) *counts {
	for len(t.counts) <= n.Index() {
		t.counts = append(t.counts, counts{})
	}
	return &t.counts[n.Index()]
}

// activity is what a client and a server have done so far.
type activity struct {
	client counts
	server uint64 // its messages to other servers, and its writes to its disk
}

// activityWith returns the activity of the client, and of the server with that name.
func (c *caller) activityWith(node string) activity {
	a := activity{client: *c.traffic.of(c.client.Node())}
	if server := c.parts.Sim.Node(node); server != nil {
		a.server = uint64(c.traffic.of(server).passedOn) + c.parts.Machines.Of(server).Disk.Stats().Writes
	}
	return a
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
