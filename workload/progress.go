package workload

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/world/checks"
	"github.com/hmdsefi/faultline/kernel"
)

// progress checks that the servers confirm writes during the faults, while enough of them are up and connected.
type progress struct {
	*cluster
	calm checks.Calm
	// shards has one entry for each piece, because one dead shard would hide behind the writes of the others.
	shards []*shard
	// lock is nil unless a lock is the only workload. A refused acquire shows no stall, because an owner whose outcome is unknown
	// may hold the lock. So the verdict needs a probe that has ruled that out.
	lock         *shard
	isLockProbed bool // right now

	failure              error // of the check; may be nil
	hasStalledOnHungDisk bool  // and the test does not promise HungDisk
}

// shard is what clients have seen of one piece.
type shard struct {
	piece
	confirmedAt time.Duration
	confirmers  []*kernel.Node

	// These fields describe the probes that have failed since then, each at every server.
	failures     int
	failingSince time.Duration
	failedAt     time.Duration // when the latest has begun
	tries        []result      // of the latest
}

// checkProgress adds the check, and outages that are long enough for it.
func (c *cluster) checkProgress() {
	p := &progress{cluster: c}
	c.progress, p.calm = p, c.parts.Checks.OwnProgress(checkProgress, c.times.tick, p.check)
	if pieces := c.pieces(); len(pieces) > 1 && len(slices.Concat(c.pools...)) > 1 {
		for _, one := range pieces {
			p.shards = append(p.shards, &shard{piece: one})
		}
		c.addPacedClient("probe-shards", p.probesDue, p.probeOverdue)
	}
	if l, isLock := c.objects[0].(*lock); isLock && len(c.objects) == 1 {
		p.lock = &shard{piece: piece{object: l}}
		c.addPacedClient("probe-lock", p.lockProbesDue, p.probeLock)
	}
	if slices.ContainsFunc(c.pools, func(pool []*kernel.Node) bool { return c.toleratedOf(pool) > 0 }) {
		c.parts.Plan.Outlast = c.longestStall()
	}
	switch tolerated := c.toleratedOf(c.pools[0]); {
	case tolerated > len(c.pools[0])/2:
		c.parts.Plan.Several = fault.Majority
	case tolerated > 1:
		c.parts.Plan.Several = fault.Minority
	}
}

// longestStall returns how long an outage must last so that the check can fail. Other faults may delay the start of the bound, and
// may let it grow. Clients also need time to miss a shard, and to try each server.
func (c *cluster) longestStall() time.Duration {
	return 3*c.times.within/2 + 2*c.times.faultPhase + time.Duration(len(c.servers))*c.times.timeout
}

func (p *progress) check() error {
	if m := p.members; p.now() >= p.quiet() || m.isChanged || m.isUnsure {
		return nil
	}
	mayStall := len(p.outages.hung) > 0 && !p.mustReplaceHungServer()
	if mayStall && p.hasStalledOnHungDisk {
		return nil
	}
	err := p.checkStall(p.suffices, max(p.outages.confirmedAt, p.outages.keptAt), p.describeStall)
	for _, s := range p.shards {
		if err == nil && s.failures >= leastFailedProbes && p.outages.confirmedAt > s.failingSince {
			err = p.checkStall(p.sufficesFor(s), s.failingSince, s.describeStall)
		}
	}
	if err != nil && mayStall {
		p.hasStalledOnHungDisk = true
		return nil
	}
	p.failure = err
	return err
}

// stall says what clients have seen between two times. It returns nil unless they have tried every server in vain.
type stall func(since, now, bound time.Duration) error

// checkStall fails if writes have failed for the whole bound, while enough servers were healthy. They have not failed before earliest.
func (p *progress) checkStall(suffices func([]*kernel.Node) bool, earliest time.Duration, describe stall) error {
	now, since := p.now(), max(earliest, p.members.settledAt, p.outages.silenceEnded, p.outages.hangEnded)
	if now-since < p.times.within {
		return nil
	}
	calmSince, isCalm := p.calm(suffices)
	since, bound := max(since, calmSince), p.times.within+p.outages.backoff(calmSince)
	if !isCalm || now-since < bound {
		return nil
	}
	if err := describe(since, now, bound); err != nil {
		return fmt.Errorf("did not happen within %v, and no fault has touched %s since %v: %w\n%s", p.times.within, p.quorumText(), calmSince, err, p.advice())
	}
	return nil
}

func (p *progress) harm() string {
	if p.lock != nil {
		return "no server grants the lock, although enough servers are connected"
	}
	return "no write succeeds, although enough servers are connected"
}

func (p *progress) quorumText() string {
	if p.opt.Quorum > 0 {
		return "a quorum"
	}
	return "a majority"
}

func (p *progress) advice() string {
	if hung := p.outages.hung; len(hung) > 0 {
		return fmt.Sprintf("the disk of %s hangs, and the other servers must replace it", hung[0])
	}
	return "the test promises Progress, which a system with one fixed leader does not have; set Options.Quorum if a write needs more servers"
}

// describeStall returns an error with the last failed write at each server. It returns nil unless clients have lately tried
// every server, because they fall silent on purpose.
func (p *progress) describeStall(since, now, bound time.Duration) error {
	if since = max(since, p.stallBegan()); now-since < bound {
		return nil
	}
	var tries []string
	var writes []*history.Operation
	lately, servers := (since+now)/2, p.called()
	if p.lock != nil && p.lock.failedAt < lately {
		return nil
	}
	for _, node := range servers {
		for _, r := range slices.Backward(p.records) {
			if r.isWrite && r.Done() && r.Status != history.OK && r.Invoke.Time > lately && inputOf(r.Operation).Node == node {
				tries, writes = append(tries, r.String()), append(writes, r.Operation)
				break
			}
		}
	}
	if len(tries) < len(servers) {
		return nil
	}
	if p.lock != nil {
		tries = append(tries, "only an acquire counts as a write, and Lock.Acquire must not wait for the lock beyond its timeout")
	}
	return blame(fmt.Errorf("no write has succeeded since %v\n%s", since.Round(time.Millisecond), strings.Join(tries, "\n")), writes...)
}

// stallBegan returns when clients have tried their first write since the last confirmed write. It returns the current time if
// they have tried none.
func (p *progress) stallBegan() time.Duration {
	if i := slices.IndexFunc(p.records, func(r record) bool { return r.isWrite && r.Invoke.Time > p.outages.confirmedAt }); i >= 0 {
		return p.records[i].Invoke.Time
	}
	return p.now()
}

// leastFailedProbes keeps one unlucky probe, such as at a rate limit, from failing a run.
const leastFailedProbes = 3

func (s *shard) describeStall(since, now, _ time.Duration) error {
	if s.failedAt < (since+now)/2 {
		return nil
	}
	var tries []string
	var writes []*history.Operation
	for _, got := range s.tries {
		tries, writes = append(tries, got.String()), append(writes, got.Operation)
	}
	return blame(fmt.Errorf("no write of %v has succeeded since %v\n%s", s.piece, since.Round(time.Millisecond), strings.Join(tries, "\n")), writes...)
}

// sufficesFor is like [cluster.suffices] for one piece. A piece that may have no replica needs each server that may own it.
func (p *progress) sufficesFor(s *shard) func([]*kernel.Node) bool {
	t := p.lessons.topology
	if !t.hasSoleOwners {
		return p.suffices
	}
	owners := s.confirmers
	if t.forwards || s.key == "" || len(owners) == 0 {
		owners = slices.Concat(p.pools...)
	}
	return func(healthy []*kernel.Node) bool { return p.suffices(healthy) && len(except(owners, healthy)) == 0 }
}

// noteWrite takes a write that has ended. p is nil unless the run checks progress.
func (p *progress) noteWrite(op operation, r result) {
	if p == nil || r.Status != history.OK {
		return
	}
	for _, s := range p.shards {
		if s.object != op.object || s.key != "" && s.key != keyOf(r.Operation) {
			continue
		}
		s.confirmedAt, s.failures = p.now(), 0
		if server := p.parts.Sim.Node(inputOf(r.Operation).Node); server != nil && !slices.Contains(s.confirmers, server) {
			s.confirmers = append(s.confirmers, server)
		}
	}
}

// isShardStalled reports whether the probes of some piece have failed for longer than a limit. p may be nil.
func (p *progress) isShardStalled(limit time.Duration) bool {
	return p != nil && slices.ContainsFunc(p.shards, func(s *shard) bool { return s.failures > 0 && p.now()-s.failingSince > limit })
}

// overdue returns the piece that has gone without a write for longest, if that is long and it must accept one now. Otherwise it
// returns nil. The other clients slow down while nothing changes, so they would seldom try one piece at every server.
func (p *progress) overdue() *shard {
	now := p.now()
	rest := max(p.times.within, now-p.outages.began) / 2
	candidates := slices.DeleteFunc(slices.Clone(p.shards), func(s *shard) bool {
		return s.failures == 0 && now-max(s.confirmedAt, p.parts.Plan.Ready) < rest
	})
	slices.SortStableFunc(candidates, func(a, b *shard) int { return cmp.Compare(a.confirmedAt, b.confirmedAt) })
	for _, s := range candidates {
		if _, isCalm := p.calm(p.sufficesFor(s)); isCalm {
			return s
		}
		s.failures = 0
	}
	return nil
}

// probesDue returns 1 if a probe begins at this tick. Probes rest while the other clients are silent, or while no write
// succeeds at all.
func (p *progress) probesDue() int {
	o := p.outages
	if p.now()/p.times.tick%(ticksPerTakeover/4) != 0 || o.isSilent || !o.hasWritten || p.now()-o.confirmedAt > p.times.within {
		return 0
	}
	s := p.overdue()
	if s == nil || s.failures > 0 && p.now()-s.failedAt < min((p.now()-s.failingSince)/2, p.times.within/4) {
		return 0
	}
	return 1
}

// lockProbesDue returns 1 if a probe of the lock begins at this tick. No owner keeps the lock on purpose by then.
func (p *progress) lockProbesDue() int {
	o := p.outages
	isResting := o.isSilent && o.hasWritten
	if isResting || p.now() < max(o.keepingEnds(), o.silenceEnded+p.times.takeover, p.lock.lastEnded()+p.times.within/8) {
		return 0
	}
	return 1
}

// lastEnded returns when the latest failed probe has ended, or 0.
func (s *shard) lastEnded() time.Duration {
	if len(s.tries) == 0 {
		return 0
	}
	return s.tries[len(s.tries)-1].Return.Time
}

// isProbingLock reports whether a probe relies on being the only client that acquires the lock. p may be nil.
func (p *progress) isProbingLock() bool { return p != nil && p.isLockProbed }

func (p *progress) probeLock(me *caller, round int) {
	p.simulator(func() { p.isLockProbed = true })
	p.probe(me, round, p.lock)
	p.simulator(func() { p.isLockProbed = false })
}

// probeOverdue probes the overdue piece, if there still is one.
func (p *progress) probeOverdue(me *caller, round int) {
	var s *shard
	if p.simulator(func() { s = p.overdue() }); s != nil {
		p.probe(me, round, s)
	}
}

// probe writes a piece at each server until one confirms. It reads a key first, because a write could hide damage.
func (p *progress) probe(me *caller, round int, s *shard) {
	var node string
	var isFirst bool
	began := p.now()
	p.simulator(func() { node, isFirst = p.accepting(), s.failures == 0 })
	var tries []result
	for i := range p.called() {
		op := me.writeOf(s.piece, fmt.Sprint(me.id(round), "-", i+1))
		if i == 0 && isFirst && op.readBack != nil && s.key != "" {
			me.callAny(round, *op.readBack)
		}
		p.simulator(func() { op = p.carefully(op, node) })
		if !op.function.isWrite || p.now() >= p.quiet() {
			return
		}
		got := me.call(round, op, node)
		if got.err == nil {
			return
		}
		tries, node = append(tries, got), p.after(node)
	}
	p.simulator(func() { s.noteFailure(began, tries) })
}

// noteFailure takes a probe that has failed at every server.
func (s *shard) noteFailure(began time.Duration, tries []result) {
	if s.confirmedAt > began { // another client has had more luck
		return
	}
	if s.failures++; s.failures == 1 {
		s.failingSince = began
	}
	s.failedAt, s.tries = began, tries
}
