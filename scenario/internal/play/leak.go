package play

import (
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// count adds counts of resources to the history, and reports whether it still passes.
func (p *Player) count(load *judge.Load) bool {
	p.record.Add(&judge.Op{Move: judge.MoveOf(judge.RoleCount), Load: load})
	return p.Check()
}

// confirmLeak repeats the failed call of the run, before any retry can make the request take another
// path. A leak takes one more resource each time.
func (p *Player) confirmLeak() {
	const repeats = 2
	load := &judge.Load{Subject: judge.AnyJob, How: "when a call fails", IsAfterFault: true}
	load.Samples = []judge.Held{p.Model.HeldAtRest, p.KeptFor(0)}
	if p.struck.Role == judge.RoleStep {
		load.Steps = []int{p.struck.Index}
	}
	for range repeats {
		p.System.WhileCallFails(false, func() {
			if got := p.Perform(p.struck); got != nil {
				load.Subject = got.Request
			}
			time.Sleep(max(p.Model.Settle, p.Model.TimeForJobs(p.System.Timers(), system.LongestWait))) // The call may be a job's.
		})
		load.Samples = append(load.Samples, p.KeptFor(p.Model.Settle/2))
	}
	load.Waited = p.System.Poll(p.LimitOf(p.Model.LeaseTime()), func() bool {
		load.Left = p.KeptFor(p.Model.Settle / 2)
		return len(load.Left.Beyond(p.Model.HeldAtRest)) == 0
	})
	p.count(load)
}
