package play

import (
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// SendBurst sends many copies of a request at once. The service may refuse them, and may take its time.
func SendBurst(p *Player, a trial.Attempt) {
	b := &burst{sent: p.System.Now(), waiting: SomeRepeats}
	if a.IsLarge {
		b.waiting = manyRepeats
	}
	r := &judge.Load{Subject: a.Load.Name, Steps: a.Load.Steps, IsBurst: true}
	r.How = fmt.Sprintf("when %d copies come at once", b.waiting)
	stop := p.System.WatchCalls(func(site kernel.Site) {
		if site.Op == kernel.OpStatement { // a database within the process can answer in no time, and nothing would overlap
			p.System.Delay(site.Call)
		}
	})
	for range b.waiting {
		caller := *p.Client
		caller.Timeout = system.LongestPeriod // a hang-up could end a deadlock
		go func() {
			got := a.Load.Send(&caller)
			b.hasTimedOut = b.hasTimedOut || got.ShowsOutage() && got.Took >= time.Second
			b.waiting, b.hasFailed = b.waiting-1, b.hasFailed || isTurnedAway(got)
		}()
	}
	for b.waiting > 0 && r.Stuck == nil {
		r.Stuck = b.awaitProgress(p, a.Load.Name)
	}
	stop()
	if r.Stuck != nil {
		p.count(r)
		return
	}
	r.MayStarve = b.hasTimedOut && a.Load.NeedsTwo
	CheckRecovery(p, a, r, b.hasFailed)
}

// burst counts the copies of a request.
type burst struct {
	sent        time.Duration
	waiting     int
	hasFailed   bool // a copy was turned away
	hasTimedOut bool // that came after a wait
}

// awaitProgress waits for another answer. If none comes, it returns what the waiting copies have got.
func (b *burst) awaitProgress(p *Player, request string) (stuck *judge.Answer) {
	before, isDeadlock := b.waiting, false
	waited := p.System.Poll(p.LimitOf(p.Model.LeaseTime()), func() bool {
		_, isDeadlock = p.System.PoolDeadlock(b.sent)
		return b.waiting < before || isDeadlock
	})
	if b.waiting < before && !isDeadlock {
		return nil
	}
	stuck = &judge.Answer{Class: script.TimedOut, Request: request, Problem: judge.NoAnswer, Detail: fmt.Sprint("within ", waited)}
	wait, ok := p.System.RequestWaitingSince(b.sent)
	if isDeadlock { // a timeout may end it, but every such burst fails in the same way
		wait, ok = p.System.PoolDeadlock(b.sent)
		stuck.Detail = "a deadlock: each request that has a connection needs a second connection"
	}
	if ok {
		stuck.BlockedBy, stuck.Detail = wait.Cause, stuck.Detail+"; "+wait.Summary
	}
	return stuck
}
