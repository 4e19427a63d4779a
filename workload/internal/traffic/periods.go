package traffic

import (
	"math/bits"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload/internal/client"
	"github.com/hmdsefi/faultline/workload/internal/cluster"
	"github.com/hmdsefi/faultline/workload/internal/ops"
)

// periods divides a run into times in which the same servers are up, and the same links between them are open. Each period
// draws its own load, because a load that shows one bug often hides another.
type periods struct {
	draws kernel.Stream

	lookedAt     time.Duration
	faultChanges uint64
	hasHadFault  bool
	isChained    bool          // a fault has belonged to a chain of failovers, see chains.go
	stirredAt    time.Duration // the last change of any fault, or the last takeover
	confirmedAt  time.Duration // of the latest write
	isFailing    bool          // a write has failed since then
	hung         []string      // the servers whose disks hang
	links        []bool        // for each pair of servers, whether the link from the first to the second is open
	linksVersion uint64        // of the network, when links was filled

	// These fields describe the current period.
	period     uint64
	began      time.Duration
	shape      []bool        // for each pair of servers, whether the first is up and reaches the second, or one is not called
	away       []bool        // for each server, whether it is out of touch with a majority
	hasWritten bool          // a write has begun in the period, and has succeeded
	backlog    int           // writes that follow that write
	isSilent   bool          // clients do nothing more after the backlog
	restEnds   time.Duration // when that silence ends; 0 if it lasts for the whole period
	isFinal    bool          // no fault ends before the quiet phase

	burstAt time.Duration // when the last bursts have begun
	bursts  []int         // for each server, the writes that its burst client owes
	probes  []int         // for each server, the rounds that its probing client owes
	onceAt  []string      // the servers that are owed a write that nothing replaces

	missed      []int // for each server, the writes that were confirmed since it went away
	mostMissed  int
	noteCatchUp func() // tells the reports that some server has missed a write; nil for a single server, which misses none
}

const (
	largestBurst   = 128 // writes at once, for one side of a partition
	largestBacklog = 256 // writes that the others get while a server is away
)

func (t *Traffic) watchPeriods() {
	n := len(t.Servers)
	t.draws, t.lookedAt, t.away = t.Parts.Sim.Stream("workload"), -1, make([]bool, n)
	t.bursts, t.probes, t.missed = make([]int, n), make([]int, n), make([]int, n)
	if n > 1 {
		t.noteCatchUp = t.World.Reachable("a server has to catch up")
	}
}

// look finds out what has changed since the last tick.
func (t *Traffic) look() {
	now := t.Now()
	if now == t.lookedAt {
		return
	}
	isFirst, changes := t.lookedAt < 0, t.Injector().Changes()
	if isFirst || changes != t.faultChanges {
		t.stirredAt, t.hung = now, nil
		for _, f := range t.Injector().Active() {
			t.isChained = t.isChained || run.IsOfChain(f)
			if t.hasHadFault = true; cluster.IsDiskHang(f) {
				t.hung = append(t.hung, f.Nodes...)
			}
		}
	}
	t.lookedAt, t.faultChanges = now, changes
	if shape := t.currentShape(); !slices.Equal(shape, t.shape) {
		t.shape = shape
		t.beginPeriod(isFirst)
	}
	if t.restEnds > 0 && now >= t.restEnds {
		t.isSilent, t.restEnds = false, 0
	}
	t.sendLateBacklog()
}

func (t *Traffic) currentShape() []bool {
	t.lookAtLinks()
	shape := make([]bool, 0, len(t.links))
	for _, from := range t.Servers {
		isUp := from.State() == kernel.Up && !slices.Contains(t.hung, from.Name())
		for _, to := range t.Servers {
			shape = append(shape, isUp && t.links[len(shape)] || !t.IsCalled(from) || !t.IsCalled(to))
		}
	}
	return shape
}

func (t *Traffic) lookAtLinks() {
	network := t.Parts.Machines.Net
	if t.links != nil && t.linksVersion == network.Version() {
		return
	}
	t.links, t.linksVersion = t.links[:0], network.Version()
	for _, from := range t.Servers {
		for _, to := range t.Servers {
			t.links = append(t.links, from == to || network.Open(from.Name(), to.Name()))
		}
	}
}

// isAway reports whether a server cannot exchange messages with a majority.
func (t *Traffic) isAway(server int) bool {
	n, reached := len(t.Servers), 0
	for other, node := range t.Servers {
		if t.IsCalled(node) && t.shape[server*n+other] && t.shape[other*n+server] {
			reached++
		}
	}
	return reached <= len(t.Called())/2
}

// beginPeriod draws the load of a new period.
func (t *Traffic) beginPeriod(isFirst bool) {
	now, hasFailedOver := t.Now(), t.isChained && t.hasWritten
	t.period++
	t.forgiveEvasions()
	t.began, t.stirredAt, t.hasWritten, t.backlog, t.restEnds = now, now, false, 0, 0
	t.isFinal = !t.isChained && t.faultsLastUntilQuiet()
	for server := range t.Servers {
		if t.away[server] = t.isAway(server); !t.away[server] {
			t.missed[server] = 0
		} else {
			delete(t.servesReads, t.Names[server])
		}
	}
	draws := kernel.Seq{Stream: t.Parts.Sim.Again(t.draws), N: t.period << 16}
	t.isSilent = !isFirst && draws.Below(3) == 0 && !t.isChained
	if !slices.Contains(t.shape, false) {
		t.probeAll() // after a crash of all servers, the election comes now
		return
	}
	if isFlapping := t.burstAt > 0 && now < t.burstAt+t.Pace.Takeover; isFlapping && !hasFailedOver {
		return
	}
	t.probeAll()
	t.burstAt, t.backlog, t.onceAt = now, drawSize(&draws, largestBacklog), nil
	hasSentToMajority := false
	for server, node := range t.Servers {
		if node.Alive() && !t.refuses[server] && (t.away[server] || !hasSentToMajority) {
			t.bursts[server] = drawSize(&draws, largestBurst)
			hasSentToMajority = hasSentToMajority || !t.away[server]
			if t.away[server] && node.State() == kernel.Up && t.IsCalled(node) {
				t.onceAt = append(t.onceAt, node.Name())
			}
		}
	}
}

// faultsLastUntilQuiet reports whether there are faults, and none of them ends before the quiet phase.
func (t *Traffic) faultsLastUntilQuiet() bool {
	active := t.World.Active()
	endsEarlier := func(f fault.Fault) bool { return f.For > 0 && f.At+f.For < t.Quiet()-t.Pace.Tick }
	return len(active) > 0 && !slices.ContainsFunc(active, endsEarlier)
}

// keepsLock reports whether the owner of a lock keeps it for now. That is so in half of the periods after the first. An outage
// that lasts until the quiet phase has no such owner, because searches measure the takeover in it.
func (t *Traffic) keepsLock() bool {
	isHeldTooLong := t.isChained && t.Now() > t.began+t.Pace.Takeover // the chain waits for a takeover
	return t.period > 1 && !t.isFinal && !isHeldTooLong && t.Parts.Sim.Again(t.draws.Derive("lock")).Below(t.period, 2) == 0
}

// probeAll gives the probing clients a round. If many servers have served reads since they were last away, a random
// part of those gets it.
func (t *Traffic) probeAll() {
	turns := uint64(max(len(t.servesReads)/BusiestCluster, 1))
	turn := t.Parts.Sim.Again(t.draws.Derive("probes")).Below(t.period, turns)
	for server, node := range t.Names {
		if !t.servesReads[node] || uint64(server)%turns == turn {
			t.probes[server] = 1
		}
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
func (t *Traffic) noteWrite(write ops.Operation, r client.Result) {
	at := slices.Index(t.Names, ops.NodeOf(r.Operation))
	if at < 0 { // a redirect has named another host
		at = max(slices.Index(t.refuses, false), 0)
	}
	if !write.Function.IsContended {
		t.refuses[at] = r.Status == history.Fail || r.IsIdle
	}
	if !r.IsOK() {
		t.isFailing = true
		return
	}
	if t.countMissedWrite(at); !ops.ShowsTakeover(r.Operation) {
		return
	}
	t.confirmedAt, t.isFailing = t.Now(), false
	if t.hasWritten || r.Invoke.Time < t.began {
		return
	}
	t.hasWritten, t.stirredAt = true, t.Now()
	if t.isChained {
		t.noteTakeover(at)
	} else {
		t.bursts[at] += t.backlog
	}
	t.probeAll()
	if t.period == 1 || slices.Contains(t.away, true) && t.burstAt == t.began {
		t.onceAt = append(t.onceAt, t.Names[at])
	}
}

// countMissedWrite counts a write that one server has confirmed against all other servers that are away.
func (t *Traffic) countMissedWrite(confirmer int) {
	isFirst := t.mostMissed == 0
	for server, isAway := range t.away {
		if isAway && server != confirmer {
			t.missed[server]++
			t.mostMissed = max(t.mostMissed, t.missed[server])
		}
	}
	if isFirst && t.mostMissed > 0 {
		t.noteCatchUp()
	}
}

// Remark tells the summary of the test how much load a passing run has had.
func (t *Traffic) Remark() {
	add := t.Parts.Programs.AddRemark
	if t.mostMissed > 0 {
		add(run.Remark{IsNote: true, Most: true, Times: t.mostMissed, Text: "a server had to catch up; " +
			"if the system has a snapshot threshold, lower it in the test to well below the number of writes that the server had missed"})
	}
	early := slices.DeleteFunc(slices.Clone(t.History.All), func(op *history.Operation) bool { return op.Invoke.Time >= t.Quiet() })
	if len(early) > 0 && !slices.ContainsFunc(early, ops.ShowsTakeover) && t.Parts.Plan.Replay == nil { // a shrunk pin may need no write
		add(run.Remark{Text: "no write succeeded before the faults ended, so the run shows little"})
	}
}

// Ticker says at which ticks a client works.
type Ticker struct {
	t     *Traffic
	draws kernel.Stream
}

// NewTicker returns the ticker of the client with a name.
func (t *Traffic) NewTicker(name string) Ticker { return Ticker{t, t.draws.Derive(name)} }

// FullSpeed is the mean number of ticks between two rounds, right after a change.
const FullSpeed = 2

// Rounds returns 1 if the client begins a round at this tick, and 0 otherwise. Clients slow down while nothing changes,
// so an outage of minutes costs few more operations than a short one.
func (k Ticker) Rounds() int { return k.roundsSlowedBy(1) }

func (k Ticker) roundsSlowedBy(factor int64) int {
	if k.t.isSilent && k.t.hasWritten {
		return 0
	}
	return k.OneIn(factor * max(FullSpeed, k.sinceChange()/8))
}

func (k Ticker) sinceChange() int64 { return int64((k.t.Now() - k.t.stirredAt) / k.t.Pace.Tick) }

// OneIn returns 1 at one of that many ticks on average, and 0 at the others.
func (k Ticker) OneIn(ticks int64) int {
	if k.t.Parts.Sim.Again(k.draws).Below(uint64(k.t.Now()/k.t.Pace.Tick), uint64(ticks)) == 0 {
		return 1
	}
	return 0
}

// Every returns 1 at one of that many ticks, and 0 at the others.
func (k Ticker) Every(ticks int64) int {
	if int64(k.t.Now()/k.t.Pace.Tick)%ticks == 0 {
		return 1
	}
	return 0
}

// Between draws a number for this tick.
func (k Ticker) Between(least, most int64) int {
	return int(k.t.Parts.Sim.Again(k.draws.Derive("number")).Between(uint64(k.t.Now()), least, most))
}

// rests silences the clients now and then while writes succeed. It returns 1 if such a rest begins at this tick.
func (k Ticker) rests() int {
	const takeovers = 2 // for a rest, and on average between two rests
	t := k.t
	isEarly := t.Now() < t.Parts.Plan.Ready+t.Pace.FaultPhase // an outage of minutes would have too many
	if !isEarly || t.isSilent || !t.hasWritten || t.isFailing || k.OneIn(takeovers*client.TicksPerTakeover) == 0 {
		return 0
	}
	t.isSilent, t.restEnds = true, t.Now()+takeovers*t.Pace.Takeover
	return 1
}
