package simgo

import (
	"maps"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// A goroutine with a timer can always continue, so no single run proves that it has leaked. Two runs do: the goroutine
// ends in one schedule, and never ends in the other.

// Starts is a set of go statements. It is valid within one binary.
type Starts map[uintptr]bool

// FollowStarts makes the run note which goroutines take turns, for [Runtime.Ended]. It sees the last 64 turns of
// each event.
func (r *Runtime) FollowStarts() { r.starts = Starts{} }

func (r *Runtime) noteStarts() {
	if r.starts == nil {
		return
	}
	turns := door.stats().turns
	last := door.lastTurns()
	size := uint64(len(last))
	for n := max(r.turns, turns-min(turns, size)); n < turns; n++ {
		r.starts[last[n%size].started] = true
	}
}

// Ended returns the go statements of the code under test that have been seen to run, and have no goroutine left.
func (r *Runtime) Ended() Starts {
	r.noteStarts()
	ended := maps.Clone(r.starts)
	for _, i := range goroutineInfos(0, false) {
		delete(ended, i.started)
	}
	maps.DeleteFunc(ended, func(pc uintptr, _ bool) bool { return place(pc) == "" })
	return ended
}

// A goroutine ticks forever if it has run in leastTicks periods, and is still there after tickTime or tickWork.
const (
	leastTicks  = 3
	tickTime    = time.Hour
	tickWork    = 100 * time.Millisecond
	longestTick = 30 * 24 * time.Hour
)

// InspectTicking fails the run with a leak if a goroutine ticks forever, although its go statement is among those that
// have ended in another schedule. The caller is a goroutine of the process that has entered the simulator. It sleeps
// while there are such goroutines.
func (p *Process) InspectTicking(ended Starts) {
	r := p.runtime
	hasTimer := func(i goroutineInfo) bool {
		return ended[i.started] && !i.inSimulator && (i.timed || i.reason == "sleep")
	}
	if !r.FailOnLeaks || r.sim.Failure() != nil || len(ended) == 0 {
		return
	}
	if !slices.ContainsFunc(goroutineInfos(p.number, false), hasTimer) {
		return // nearly always, and describing the goroutines is slow
	}
	suspects := slices.DeleteFunc(r.Goroutines(), func(g Goroutine) bool {
		return !hasTimer(g.info) || r.Known != nil && r.Known(new(describeTicking(&g)))
	})
	ticks, limit := map[uint64]int{}, r.Work()+tickWork
	for period := time.Millisecond; len(suspects) > 0 && period < longestTick && r.Work() < limit; period *= 2 {
		began := epoch + int64(r.sim.Now())
		p.Leave()
		time.Sleep(period)
		p.Enter()
		alive := map[uint64]bool{}
		for _, i := range goroutineInfos(p.number, false) {
			if alive[i.id] = true; i.since > began {
				ticks[i.id]++
			}
		}
		suspects = slices.DeleteFunc(suspects, func(g Goroutine) bool { return !alive[g.info.id] })
		i := slices.IndexFunc(suspects, func(g Goroutine) bool { return ticks[g.info.id] >= leastTicks })
		if i >= 0 && (period >= tickTime || r.Work() >= limit) {
			r.sim.Fail(describeTicking(&suspects[i]))
			return
		}
	}
}

func describeTicking(g *Goroutine) kernel.Failure {
	const headline = "a goroutine keeps ticking long after the test, although it ends in the default schedule"
	return withStacks(KindLeak, headline+"\n"+g.who()+" waits at "+g.blocked()+" again and again", 0, []*Goroutine{g})
}
