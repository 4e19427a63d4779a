package workload

import (
	"fmt"
	"math/rand/v2"
)

// A few milliseconds decide what a server does when it takes over, and when it learns that it has been replaced. Requests
// at a steady pace seldom meet those moments. So a probe waits for the messages that cause them.

const (
	mostTakeoverReads = 16
	// returnWrites is how many writes a server gets when it returns. Their pauses double up to half a tick.
	returnWrites = 6
)

// probeRole reads the latest confirmed write at one server. It then waits for that server to return, or to take over.
func (c *cluster) probeRole(server int) role {
	isAwaited, takeover := false, &takeoverProbe{server: server}
	return role{
		demand: func() int { return take(&c.outages.probes[server]) },
		plan: func(r *rand.Rand, id string) task {
			if !c.outages.away[server] || isAwaited {
				return takeover.run
			}
			isAwaited = true
			var writes []operation
			for i := range returnWrites {
				writes = append(writes, c.objects[r.IntN(len(c.objects))].write(r, fmt.Sprint(id, "-", i+1), false))
			}
			return func(me *caller, round int) {
				me.readFreshest(round, server)
				me.awaitReturn(server)
				c.simulator(func() { isAwaited = false })
				me.probeReturn(round, server, writes)
			}
		},
	}
}

// readFreshest reads the latest confirmed write at a server, if there is such a write.
func (c *caller) readFreshest(round, server int) {
	var read *operation
	c.simulator(func() { read = c.freshest })
	if read != nil {
		c.start(func() { c.call(round, *read, c.names[server]) })
	}
}

// takeoverProbe reads at a server. While no server confirms a write, it reads again whenever that server hears from a peer.
type takeoverProbe struct {
	server    int
	readsLeft int  // each round renews them
	isWaiting bool // for a peer; a second round that waits would only repeat each read
}

func (p *takeoverProbe) run(c *caller, round int) {
	c.simulator(func() { p.readsLeft = mostTakeoverReads })
	for {
		c.readFreshest(round, p.server)
		var goesOn bool
		c.simulator(func() {
			p.readsLeft--
			goesOn = !p.isWaiting && p.readsLeft > 0 && !c.outages.hasWritten && c.now() < c.quiet()
			p.isWaiting = p.isWaiting || goesOn
		})
		if !goesOn {
			return
		}
		p.awaitPeers(c)
		c.simulator(func() { p.isWaiting = false })
	}
}

// awaitPeers waits for a message of a peer. In a large cluster it waits for one message for every four servers, because the
// votes would use up the reads before the winner takes over. The winner hears from more peers than that before its first commit.
func (p *takeoverProbe) awaitPeers(c *caller) {
	deadline := min(c.now()+c.times.takeover, c.quiet())
	for left := max(len(c.servers)/4, 1); left > 0 && c.now() < deadline; left-- {
		c.awaitPeerMessage(c.servers[p.server], deadline-c.now())
	}
}

// awaitReturn waits until a server that is away hears from its peers again, or until the faults end.
func (c *caller) awaitReturn(server int) {
	for isAway := true; isAway && c.now() < c.quiet(); {
		c.awaitPeerMessage(c.servers[server], c.quiet()-c.now())
		c.simulator(func() {
			c.outages.look()
			isAway = c.outages.away[server]
		})
	}
}

// probeReturn writes at a server that has just returned.
func (c *caller) probeReturn(round, server int, writes []operation) {
	for i, op := range writes {
		c.client.Sleep(c.times.tick >> (len(writes) - i))
		if c.now() >= c.quiet() {
			return
		}
		c.start(func() { c.call(round, op, c.names[server]) })
	}
}
