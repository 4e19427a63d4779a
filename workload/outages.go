package workload

import (
	"cmp"
	"math/bits"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
)

// outages watches the faults, and decides when clients provoke the system. It divides a run into periods in which the
// same servers are up and the same links between them are open. Each period draws its own load, because a load that
// shows one bug often hides another.
type outages struct {
	*cluster
	draws kernel.Stream

	lookedAt     time.Duration
	faultChanges uint64
	firstFault   time.Duration // 0 before it
	stirredAt    time.Duration // the last change of any fault, or the last takeover
	confirmedAt  time.Duration // of the latest write
	isFailing    bool          // a write has failed since then
	silenceEnded time.Duration // when clients have last gone back to work
	hung         []string      // see [cluster.hungDisks]
	hangEnded    time.Duration // when that list has last become empty
	links        []bool        // for each pair of servers, whether the link from the first to the second is open
	linksVersion uint64        // of the network, when links was filled

	// These fields describe the current period.
	period     uint64
	began      time.Duration
	shape      []bool // for each pair of servers, whether the first is up and reaches the second, or one is not called
	away       []bool // for each server, whether it is out of touch with a majority
	hasWritten bool   // a write has begun in the period, and has succeeded
	backlog    int    // writes that follow that write
	isSilent   bool   // clients do nothing more after the backlog
	isFinal    bool   // no fault ends before the quiet phase

	restEnds time.Duration // when that silence ends; 0 if it lasts for the whole period

	refuses      []bool        // for each server, whether it has refused its last write, as a follower does
	refusesReads []bool        // the same for its last read
	burstAt      time.Duration // when the last bursts have begun
	bursts       []int         // for each server, the writes that its burst client owes
	probes       []int         // for each server, the rounds that its probing client owes

	missed      []int // for each server, the writes that were confirmed since it went away
	mostMissed  int
	noteCatchUp func() // tells the reports that some server has missed a write; nil for a single server, which misses none

	firstCrash, lastRestart *history.Point                 // nil if no server has crashed, or restarted
	breaks                  []uint64                       // the events of all crashes and restarts
	exits                   map[*kernel.Node]time.Duration // when each server has last ended by itself
}

const (
	largestBurst   = 128 // writes at once, for one side of a partition
	largestBacklog = 256 // writes that the others get while a server is away
)

func watchOutages(c *cluster) *outages {
	n := len(c.servers)
	o := &outages{cluster: c, draws: c.parts.Sim.Stream("workload"), lookedAt: -1, exits: map[*kernel.Node]time.Duration{}}
	o.away, o.refuses, o.refusesReads = make([]bool, n), make([]bool, n), make([]bool, n)
	o.bursts, o.probes, o.missed = make([]int, n), make([]int, n), make([]int, n)
	if n > 1 {
		o.noteCatchUp = c.world.Reachable("a server has to catch up")
	}
	for _, server := range c.servers {
		server.Watch(o)
	}
	for _, m := range c.parts.Machines.Group(machines.Servers) { // those that clients do not call may hold the data
		if !slices.Contains(c.servers, m.Node) {
			m.Watch(o)
		}
	}
	return o
}

// NodeChanged implements [kernel.Lifecycle].
func (o *outages) NodeChanged(n *kernel.Node, change kernel.Change) {
	at := &history.Point{Time: o.now(), Event: o.parts.Sim.Event()}
	if change == kernel.Killed && o.parts.Sim.Current() == n {
		o.exits[n] = at.Time
	}
	if change == kernel.Started {
		o.noteStart(n)
	}
	switch {
	case change == kernel.Resumed: // it finds the messages that have waited
		o.traffic.wake(n)
	case len(o.records) == 0: // nothing can be lost yet
	case change == kernel.Started && n.Boot() > 1:
		o.lastRestart, o.breaks = at, append(o.breaks, at.Event)
	case change == kernel.Killed || change == kernel.PowerLost:
		o.firstCrash, o.breaks = cmp.Or(o.firstCrash, at), append(o.breaks, at.Event)
	}
}

// isGone reports whether a server need not recover. It is no member, or a fault has removed it for good, or it refuses to run
// on data that a fault has destroyed.
func (o *outages) isGone(server *kernel.Node) bool {
	exitedAt, hasExited := o.exits[server]
	isDown := server.State() == kernel.Down
	hasStopped := hasExited && (isDown || exitedAt >= o.quiet())
	return !slices.Contains(o.roster.current, server) ||
		isDown && o.hasSuffered(server, fault.Leave, fault.LoseNode) ||
		hasStopped && o.hasSuffered(server, fault.Corrupt, fault.SwapDisks) ||
		hasStopped && o.hasSuffered(server, fault.WipeDisk) && !o.opt.survives(EmptyDisk)
}

// look finds out what has changed since the last tick.
func (o *outages) look() {
	now := o.now()
	if now == o.lookedAt {
		return
	}
	isFirst, changes := o.lookedAt < 0, o.parts.Machines.Injector.Changes()
	if isFirst || changes != o.faultChanges {
		o.stirredAt = now
		o.lookAtDisks()
	}
	if o.firstFault == 0 && changes != 0 && (!isFirst && changes != o.faultChanges || len(o.world.Active()) > 0) {
		o.firstFault = now
	}
	o.lookedAt, o.faultChanges = now, changes
	if shape := o.currentShape(); !slices.Equal(shape, o.shape) {
		o.shape = shape
		o.beginPeriod(isFirst)
	}
	if o.restEnds > 0 && now >= o.restEnds {
		o.endSilence()
	}
	shouldWrite := slices.Contains(o.away, false) && (!o.isSilent || !o.hasWritten)
	limit := o.times.stallsWithin()
	o.suspendStalls(shouldWrite && now-max(o.began, o.confirmedAt) > limit || o.progress.isShardStalled(limit))
}

func (o *outages) lookAtDisks() {
	wasHung := len(o.hung) > 0
	if o.hung = o.hungDisks(); wasHung && len(o.hung) == 0 {
		o.hangEnded = o.now()
	}
}

func (o *outages) currentShape() []bool {
	o.lookAtLinks()
	shape := make([]bool, 0, len(o.links))
	for _, from := range o.servers {
		isUp := from.State() == kernel.Up && !slices.Contains(o.hung, from.Name())
		for _, to := range o.servers {
			shape = append(shape, isUp && o.links[len(shape)] || !o.isCalled(from) || !o.isCalled(to))
		}
	}
	return shape
}

func (o *outages) lookAtLinks() {
	network := o.parts.Machines.Net
	if o.links != nil && o.linksVersion == network.Version() {
		return
	}
	o.links, o.linksVersion = o.links[:0], network.Version()
	for _, from := range o.servers {
		for _, to := range o.servers {
			o.links = append(o.links, from == to || network.Open(from.Name(), to.Name()))
		}
	}
}

// isAway reports whether a server cannot exchange messages with a majority.
func (o *outages) isAway(server int) bool {
	n, reached := len(o.servers), 0
	for other, node := range o.servers {
		if o.isCalled(node) && o.shape[server*n+other] && o.shape[other*n+server] {
			reached++
		}
	}
	return reached <= len(o.called())/2
}

// beginPeriod draws the load of a new period.
func (o *outages) beginPeriod(isFirst bool) {
	now := o.now()
	o.endSilence()
	o.period++
	o.forgiveEvasions()
	o.began, o.stirredAt, o.hasWritten, o.backlog = now, now, false, 0
	o.isFinal = o.faultsLastUntilQuiet()
	for server := range o.servers {
		if o.away[server] = o.isAway(server); !o.away[server] {
			o.missed[server] = 0
		}
	}
	draws := kernel.Seq{Stream: o.parts.Sim.Again(o.draws), N: o.period << 16}
	o.isSilent = !isFirst && draws.Below(3) == 0
	if !slices.Contains(o.shape, false) {
		o.probeAll() // after a crash of all servers, the election comes now
		return
	}
	if isFlapping := o.burstAt > 0 && now < o.burstAt+o.times.takeover; isFlapping {
		return
	}
	o.probeAll()
	o.burstAt, o.backlog = now, drawSize(&draws, largestBacklog)
	hasSentToMajority := false
	for server, node := range o.servers {
		if node.Alive() && !o.refuses[server] && (o.away[server] || !hasSentToMajority) {
			o.bursts[server] = drawSize(&draws, largestBurst)
			hasSentToMajority = hasSentToMajority || !o.away[server]
		}
	}
}

// faultsLastUntilQuiet reports whether there are faults, and none of them ends before the quiet phase.
func (o *outages) faultsLastUntilQuiet() bool {
	active := o.world.Active()
	endsEarlier := func(f fault.Fault) bool { return f.For > 0 && f.At+f.For < o.quiet()-o.times.tick }
	return len(active) > 0 && !slices.ContainsFunc(active, endsEarlier)
}

// keepsLock reports whether the owner of a lock keeps it for now, so that its hold outlasts a failover or a restart. That is so in
// half of the periods after the first. An outage that lasts until the quiet phase has no such owner, because searches measure the
// takeover in it. o is nil in the rehearsal.
func (o *outages) keepsLock() bool {
	if o == nil || o.period <= 1 || o.isFinal || o.now() >= min(o.quiet(), o.keepingEnds()) {
		return false
	}
	return o.parts.Sim.Again(o.draws.Derive("lock")).Below(o.period, 2) == 0
}

// keepingEnds returns when the owner stops keeping a lock. A kept lock shows no progress, so it must not hide a whole stall.
func (o *outages) keepingEnds() time.Duration { return o.confirmedAt + o.times.within/4 }

// endSilence lets the clients go back to work.
func (o *outages) endSilence() {
	if o.isSilent && o.hasWritten {
		o.silenceEnded = o.now()
	}
	o.isSilent, o.restEnds = false, 0
}

// probeAll gives each probing client a round.
func (o *outages) probeAll() {
	for server := range o.probes {
		o.probes[server] = 1
	}
}

// drawSize returns 0 half of the time. Otherwise each order of magnitude up to most is as likely as the others, because
// the thresholds of the system are not known.
func drawSize(draws *kernel.Seq, most int64) int {
	if draws.Below(2) == 0 {
		return 0
	}
	most >>= draws.Below(uint64(bits.Len64(uint64(most)) - 2))
	return int(draws.Between(most/2+1, most))
}

// noteWrite takes a write that has ended. The first confirmed write of a period shows that the others have taken over.
// o is nil in the rehearsal.
func (o *outages) noteWrite(write operation, op result) {
	if o == nil || o.now() >= o.quiet() {
		return
	}
	at := slices.Index(o.names, inputOf(op.Operation).Node)
	if at < 0 { // a redirect has named another host
		at = max(slices.Index(o.refuses, false), 0)
	}
	if !write.function.isContended {
		o.refuses[at] = op.Status == history.Fail || op.isIdle
	}
	if op.Status != history.OK {
		o.isFailing = true
		return
	}
	if o.countMissedWrite(at); !o.showsProgress(op.Operation) {
		return
	}
	o.confirmedAt, o.isFailing = o.now(), false
	if o.hasWritten || op.Invoke.Time < o.began {
		return
	}
	o.hasWritten, o.stirredAt = true, o.now()
	o.bursts[at] += o.backlog
	o.probeAll()
}

// countMissedWrite counts a write that one server has confirmed against all other servers that are away.
func (o *outages) countMissedWrite(confirmer int) {
	isFirst := o.mostMissed == 0
	for server, isAway := range o.away {
		if isAway && server != confirmer {
			o.missed[server]++
			o.mostMissed = max(o.mostMissed, o.missed[server])
		}
	}
	if isFirst && o.mostMissed > 0 {
		o.noteCatchUp()
	}
}

// isWriteOverdue reports whether writes have failed for half of the bound on progress. Clients may have slowed down so much that
// their few writes have only been unlucky, as on a shard that is away. So the verdict needs many more writes.
func (o *outages) isWriteOverdue() bool {
	return o.progress != nil && o.isFailing && !o.isSilent && o.now()-o.confirmedAt > o.times.within/2
}

// backoff returns how long a backoff can have grown until a moment, if the test has not set its own bound.
func (o *outages) backoff(until time.Duration) time.Duration {
	if o.firstFault == 0 || o.opt.Within > 0 {
		return 0
	}
	return max(until-o.firstFault, 0)
}

// pace says at which ticks a client works.
type pace struct {
	*outages
	ticks kernel.Stream
}

func (o *outages) newPace(name string) pace { return pace{o, o.draws.Derive(name)} }

// fullSpeed is the mean number of ticks between two rounds, right after a change.
const fullSpeed = 2

// rounds returns 1 if the client begins a round at this tick, and 0 otherwise. Clients slow down while nothing changes,
// so an outage of minutes costs few more operations than a short one.
func (p pace) rounds() int { return p.roundsSlowedBy(1) }

func (p pace) roundsSlowedBy(factor int64) int {
	if p.isSilent && p.hasWritten {
		return 0
	}
	return p.oneIn(factor * max(fullSpeed, p.ticksSinceChange()/8))
}

func (p pace) roundsAtFullSpeed() int { return p.oneIn(fullSpeed) }

func (p pace) ticksSinceChange() int64 { return int64((p.now() - p.stirredAt) / p.times.tick) }

func (p pace) oneIn(ticks int64) int {
	if p.parts.Sim.Again(p.ticks).Below(uint64(p.now()/p.times.tick), uint64(ticks)) == 0 {
		return 1
	}
	return 0
}
