package traffic

import (
	"github.com/hmdsefi/faultline/workload/internal/client"
	"github.com/hmdsefi/faultline/workload/internal/ops"
)

// A few milliseconds decide what a server does when it takes over, and when it learns that it has been replaced. Requests
// at a steady pace seldom meet those moments. So a probe waits for the messages that cause them.

const (
	mostTakeoverReads = 16
	// silentTicks is longer than the pause between two heartbeats, and shorter than the timeout that ends in an election.
	silentTicks = 2
	// returnWrites is how many writes a server gets when it returns. Their pauses double up to half a tick.
	returnWrites = 6
)

// probe watches one server.
type probe struct {
	*Traffic
	server int

	isAwaited bool // a round waits for the server to return
	readsLeft int  // each round renews them
	isWaiting bool // for a peer; a second round that waits would only repeat each read
}

// probeRole reads the latest confirmed write at one server. It then waits for that server to return, or to take over.
func (t *Traffic) probeRole(server int) Role {
	p := &probe{Traffic: t, server: server}
	return Role{
		Demand: func() int { return take(&t.probes[server]) },
		Plan: func(r Round) Task {
			if !t.away[server] || p.isAwaited {
				return p.readUntilTakeover
			}
			p.isAwaited = true
			var writes []ops.Operation
			for i := range returnWrites {
				writes = append(writes, t.drawWorkload(r).Write(r.Nth(i)))
			}
			return func(me *client.Client, round int) {
				p.readFreshest(me, round)
				p.awaitReturn(me)
				t.Simulator(func() { p.isAwaited = false })
				p.writeAtReturn(me, round, writes)
			}
		},
	}
}

// readFreshest reads the latest confirmed write, if there is such a write.
func (p *probe) readFreshest(me *client.Client, round int) {
	var read *ops.Operation
	p.Simulator(func() { read = p.freshest })
	if read != nil {
		me.Start(func() { me.Call(round, *read, p.Names[p.server]) })
	}
}

// readUntilTakeover reads at the server. While no server confirms a write, it reads again whenever that server hears from a peer.
func (p *probe) readUntilTakeover(me *client.Client, round int) {
	p.Simulator(func() { p.readsLeft = mostTakeoverReads })
	for isFirst := true; ; isFirst = false {
		p.readFreshest(me, round)
		var goesOn bool
		p.Simulator(func() {
			p.readsLeft--
			goesOn = !p.isWaiting && p.readsLeft > 0 && !p.hasWritten && p.Now() < p.Quiet()
			p.isWaiting = p.isWaiting || goesOn
		})
		if !goesOn {
			return
		}
		if isFirst {
			p.awaitElection(me)
		} else {
			p.awaitPeers(me)
		}
		p.Simulator(func() { p.isWaiting = false })
	}
}

// awaitElection is like [probe.awaitPeers]. In a chain it waits for a message that ends a silence, or for the takeover.
// Most periods of a chain keep their leader, and each read would cause the message that prompts the next.
func (p *probe) awaitElection(me *client.Client) {
	for waits := true; waits; {
		began := p.Now()
		p.awaitPeers(me)
		p.Simulator(func() {
			waits = p.isChained && !p.hasWritten && p.Now()-began < silentTicks*p.Pace.Tick && p.Now() < p.Quiet()
		})
	}
}

// awaitPeers waits for a message of a peer. In a large cluster it waits for one message for every four servers, because the
// votes would use up the reads before the winner takes over. The winner hears from more peers than that before its first commit.
func (p *probe) awaitPeers(me *client.Client) {
	deadline := min(p.Now()+p.Pace.Takeover, p.Quiet())
	for left := max(len(p.Servers)/4, 1); left > 0 && p.Now() < deadline; left-- {
		me.AwaitPeerMessage(p.Servers[p.server], deadline-p.Now())
	}
}

// awaitReturn waits until the server hears from its peers again, or until the faults end.
func (p *probe) awaitReturn(me *client.Client) {
	for isAway := true; isAway && p.Now() < p.Quiet(); {
		me.AwaitPeerMessage(p.Servers[p.server], p.Quiet()-p.Now())
		p.Simulator(func() {
			p.look()
			isAway = p.away[p.server]
		})
	}
}

// writeAtReturn writes at a server that has just returned.
func (p *probe) writeAtReturn(me *client.Client, round int, writes []ops.Operation) {
	node := p.Names[p.server]
	for i, op := range writes {
		me.Sleep(p.Pace.Tick >> (len(writes) - i))
		if p.Now() >= p.Quiet() {
			return
		}
		p.Simulator(func() { op = p.carefully(op, node) })
		me.Start(func() { me.Call(round, op, node) })
	}
}
