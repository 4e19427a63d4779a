package workload

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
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
	// lockShard is nil without a lock. It has a probe of its own, see reclaim.go.
	lockShard     *shard
	isLockOverdue bool
	lockProbedAt  time.Duration // when it has last been overdue

	failure              verdict // of the check; its error may be nil
	hasStalledOnHungDisk bool    // and the test does not promise HungDisk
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
	hasShards := len(c.pieces()) > 1 && len(slices.Concat(c.pools...)) > 1
	for _, one := range c.pieces() {
		s := &shard{piece: one}
		if one.isLock() {
			p.lockShard = s
		}
		if hasShards || one.isLock() {
			p.shards = append(p.shards, s)
		}
	}
	if hasShards {
		c.addPacedClient("probe-shards", p.probesDue, p.probeOverdue)
	}
	if p.lockShard != nil {
		c.addPacedClient("lock-probe", p.lockProbesDue, p.probeLock)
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
	probes := time.Duration(len(c.servers)) * c.times.timeout
	if c.lock != nil {
		probes = leastFailedProbes * (probes + c.lessons.lockWait)
	}
	return 3*c.times.within/2 + 2*c.times.faultPhase + probes
}

func (p *progress) check() error {
	if p.lockShard != nil {
		p.lookAtLock()
	}
	if m := p.members; p.now() >= p.quiet() || m.isChanged || m.isUnsure {
		return nil
	}
	mayStall := len(p.outages.hung) > 0 && !p.mustReplaceHungServer()
	if mayStall && p.hasStalledOnHungDisk {
		return nil
	}
	harm, err := p.findStall()
	if err != nil && mayStall {
		p.hasStalledOnHungDisk = true
		return nil
	}
	p.failure = verdict{check: checkProgress, harm: harm + ", although enough servers are connected", err: err}
	return err
}

// findStall returns a stall of all writes, or else of one piece. While the other clients rest for the probe of a lock, the first
// kind shows as a stall of that lock.
func (p *progress) findStall() (harm string, err error) {
	harm = "no write succeeds"
	err = p.checkStall(p.suffices, max(p.outages.confirmedAt, p.lockProbedAt), p.describeStall)
	for _, s := range p.shards {
		isAlone := p.outages.confirmedAt > s.failingSince
		if err != nil || s.failures < leastFailedProbes || !isAlone && s != p.lockShard {
			continue
		}
		if err = p.checkStall(p.sufficesFor(s), s.failingSince, p.describeStallOf(s)); err != nil && s == p.lockShard {
			harm = noGrant
		}
	}
	return harm, err
}

// stall says what clients have seen between two times. It returns nil unless they have tried every server in vain.
type stall func(since, now, bound time.Duration) error

// checkStall fails if writes have failed for the whole bound, while enough servers were healthy. They have not failed before earliest.
func (p *progress) checkStall(suffices func([]*kernel.Node) bool, earliest time.Duration, describe stall) error {
	elected := p.parts.Plan.Ready + p.lessons.start // the first run has accepted that wait
	now, since := p.now(), max(earliest, elected, p.members.settledAt, p.outages.silenceEnded, p.outages.hangEnded)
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
	return "the test promises Progress, which a system with one fixed leader does not have; " +
		"set Options.Quorum if a write needs more servers, or Options.Takeover if a takeover can take longer"
}

// describeStall returns an error with the last failed write at each server. It returns nil unless clients have lately tried
// every server, because they fall silent on purpose.
func (p *progress) describeStall(since, now, bound time.Duration) error {
	if since = max(since, p.stallBegan()); now-since < bound {
		return nil
	}
	var writes []*history.Operation
	lately, servers := (since+now)/2, p.called()
	for _, node := range servers {
		for _, r := range slices.Backward(p.records) {
			if r.isWrite && r.Done() && r.Status != history.OK && r.Invoke.Time > lately && inputOf(r.Operation).Node == node {
				writes = append(writes, r.Operation)
				break
			}
		}
	}
	if len(writes) < len(servers) {
		return nil
	}
	return p.stallError("no write", since, writes)
}

// stallError lists the last failed write at each server. It does not blame a server that is cut off, which is right to refuse.
func (p *progress) stallError(noWrite string, since time.Duration, writes []*history.Operation) error {
	text := fmt.Sprintf("%s has succeeded since %v", noWrite, since.Round(time.Millisecond))
	var connected []*history.Operation
	for _, op := range writes {
		text += "\n" + op.String()
		if server := slices.Index(p.names, inputOf(op).Node); !p.outages.away[server] {
			connected = append(connected, op)
		}
	}
	if len(connected) > 0 {
		writes = connected
	}
	return blame(errors.New(text), writes...)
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

func (p *progress) describeStallOf(s *shard) stall {
	return func(since, now, _ time.Duration) error {
		if s.failedAt < (since+now)/2 {
			return nil
		}
		var writes []*history.Operation
		for _, got := range s.tries {
			writes = append(writes, got.Operation)
		}
		return p.stallError(fmt.Sprint("no write of ", s.piece), since, writes)
	}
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
	if p == nil || !p.showsProgress(r.Operation) {
		return
	}
	for _, s := range p.shards {
		if s.object != op.object || s.key != "" && s.key != keyOf(r.Operation) {
			continue
		}
		s.confirmedAt, s.failures = p.now(), 0
		if s == p.lockShard {
			p.isLockOverdue = false
		}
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
		return s == p.lockShard || s.failures == 0 && now-max(s.confirmedAt, p.parts.Plan.Ready) < rest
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
	isResting := o.isSilent || p.isProbingLock()
	if p.now()/p.times.tick%(ticksPerTakeover/4) != 0 || isResting || !o.hasWritten || p.now()-o.confirmedAt > p.times.within {
		return 0
	}
	if p.overdue() == nil {
		return 0
	}
	return 1
}

// probeOverdue probes the overdue piece, if there still is one.
func (p *progress) probeOverdue(me *caller, round int) {
	var s *shard
	if p.simulator(func() { s = p.overdue() }); s != nil {
		p.probe(me, round, s)
	}
}

// probe writes a piece until some server confirms it. Its patience grows while the piece fails. It reads a key first, because a
// write could hide damage.
func (p *progress) probe(me *caller, round int, s *shard) {
	began := p.now()
	a := &attempt{caller: me, round: round, id: me.id(round), servers: p.called()}
	a.isWanted = func() bool { return p.now() < p.quiet() && s.confirmedAt <= began && !p.outages.isSilent }
	var isFirst bool
	p.simulator(func() {
		if isFirst = s.failures == 0; !isFirst {
			a.patience = min((began-s.failingSince)/2, p.times.within/4)
		}
	})
	if k, isKey := s.object.(*keys); isKey && isFirst {
		me.callAny(round, k.get(s.key))
	}
	failed, _ := a.insist(func(id, node string) operation { return p.carefully(me.writeOf(s.piece, id), node) })
	if len(failed) > 0 {
		p.simulator(func() { s.noteFailure(began, failed) })
	}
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
