package engine

import (
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// bursts returns a trial for each request. A request that needs two connections at once can starve its own copies.
func bursts(m *model) []*trial {
	trials := trialsOfRequests(m, "a burst of")
	for _, t := range trials {
		t.isUnlikely = !t.load.needsTwo
	}
	return trials
}

// burstSizes leaves out the large burst unless it can starve a pool, because a database starts a process for each copy.
func burstSizes(r *runner, t *trial) []plannedRun {
	if t.load.needsTwo {
		return smallAndLarge(r, t)
	}
	return oneRun(r, t)
}

// sendBurst sends many copies of a request at once. The service may refuse them, and may take its time.
func sendBurst(p *player, a attempt) {
	b := &burst{sent: p.system.now(), waiting: someRepeats}
	if a.isLarge {
		b.waiting = manyRepeats
	}
	r := &judge.Load{Subject: a.load.name, Steps: a.load.steps, IsBurst: true}
	r.How = fmt.Sprintf("when %d copies come at once", b.waiting)
	stop := p.system.watchCalls(func(site kernel.Site) {
		if site.Op == kernel.OpStatement { // a database within the process can answer in no time, and nothing would overlap
			p.system.delay(site.Call)
		}
	})
	for range b.waiting {
		caller := *p.client
		caller.timeout = longestPeriod // a hang-up could end a deadlock
		go func() {
			got := a.load.send(&caller)
			b.hasTimedOut = b.hasTimedOut || got.ShowsOutage() && got.Took >= time.Second
			b.waiting, b.hasFailed = b.waiting-1, b.hasFailed || isTurnedAway(got)
		}()
	}
	for b.waiting > 0 && r.Stuck == nil {
		r.Stuck = b.awaitProgress(p, a.load.name)
	}
	stop()
	if r.Stuck != nil {
		p.count(r)
		return
	}
	r.MayStarve = b.hasTimedOut && a.load.needsTwo
	checkRecovery(p, a, r, b.hasFailed)
}

// burst counts the copies of a request.
type burst struct {
	sent        time.Duration
	waiting     int
	hasFailed   bool // a copy was turned away
	hasTimedOut bool // that came after a wait
}

// awaitProgress waits for another answer. If none comes, it returns what the waiting copies have got.
func (b *burst) awaitProgress(p *player, request string) (stuck *judge.Answer) {
	before, isDeadlock := b.waiting, false
	waited := p.system.poll(p.limitOf(p.model.leaseTime()), func() bool {
		_, isDeadlock = p.system.poolDeadlock(b.sent)
		return b.waiting < before || isDeadlock
	})
	if b.waiting < before && !isDeadlock {
		return nil
	}
	stuck = &judge.Answer{Class: timedOut, Request: request, Problem: judge.NoAnswer, Detail: fmt.Sprint("within ", waited)}
	wait, ok := p.system.requestWaitingSince(b.sent)
	if isDeadlock { // a timeout may end it, but every such burst fails in the same way
		wait, ok = p.system.poolDeadlock(b.sent)
		stuck.Detail = "a deadlock: each request that has a connection needs a second connection"
	}
	if ok {
		stuck.BlockedBy, stuck.Detail = wait.Cause, stuck.Detail+"; "+wait.Summary
	}
	return stuck
}
