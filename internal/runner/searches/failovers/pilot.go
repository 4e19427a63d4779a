package failovers

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// pilot is the [run.Pilot] of a chain. It takes a list of steps, each of which waits for a cue. links.go has those steps.
type pilot struct {
	*Chain
	sim       *kernel.Sim
	injector  *fault.Injector
	cluster   run.Cluster
	takedowns []Takedown
	servers   []string
	draws     kernel.Seq

	steps []step
	cue   cue
	waits int // counts the cues, so that the limit of an earlier cue does nothing

	away   []absence
	faults int             // that have been added
	began  []time.Duration // of the links so far
	played []bool          // for each link that is over, whether its moments have come
}

// step does something, and returns the cue of the next step. The zero cue waits for nothing.
type step func() cue

// cue is what a pilot waits for.
type cue struct {
	is    func(event) bool // may be nil
	limit time.Duration    // 0 for none

	needsTakeover bool // the system has promised that the cue comes
	since         time.Duration
}

// absence is a takedown that goes on.
type absence struct {
	Takedown
	faultIDs []string
}

func newPilot(c *Chain, stage run.Stage) (*pilot, error) {
	system := stage.Injector.System()
	p := &pilot{Chain: c, sim: system.Sim, injector: stage.Injector, cluster: stage.Cluster()}
	p.takedowns = takedownsIn(p.cluster.Allowed, ways)
	p.servers, p.draws = serversOf(p.takedowns), kernel.Seq{Stream: kernel.NewStream(c.Order, "chain")}
	if stage.Workload == nil {
		return nil, errors.New("needs a workload, and the test has none any more")
	}
	p.wait(c.From - p.now())
	for i, l := range c.Links {
		if l.Victim >= len(p.servers) || indexOf(p.takedowns, l.Takedown, p.servers[l.Victim]) < 0 {
			const format = "needs the fault %q on the server with the index %d, and the test's rules allow no such fault any more"
			return nil, fmt.Errorf(format, l.Takedown, l.Victim)
		}
		p.addLink(l, i == 0)
	}
	watch(system, stage.Workload, p.servers, p.take)
	p.at(p.cluster.Quiet-time.Microsecond, p.keepStall)
	p.proceed()
	return p, nil
}

func (p *pilot) now() time.Duration { return p.sim.Now().Sub(0) }

// at calls f at some time. It draws nothing, so the system behaves as it does without a pilot.
func (p *pilot) at(t time.Duration, f func()) {
	p.sim.ScheduleKeyed(kernel.Time(t), nil, kernel.Device, 0, kernel.Func(f))
}

// then adds a step that waits for nothing.
func (p *pilot) then(do func()) {
	p.await(func() cue {
		do()
		return cue{}
	})
}

func (p *pilot) await(s step) { p.steps = append(p.steps, s) }

func (p *pilot) wait(d time.Duration) { p.await(func() cue { return cue{limit: max(d, 0)} }) }

// proceed takes steps until one of them waits. The quiet phase ends the chain.
func (p *pilot) proceed() {
	p.waits++
	for p.cue = (cue{}); p.cue.is == nil && p.cue.limit <= 0; {
		if len(p.steps) == 0 || p.soon() >= p.cluster.Quiet {
			return
		}
		next := p.steps[0]
		p.steps = p.steps[1:]
		p.cue = next()
	}
	p.cue.since = p.now()
	if waits := p.waits; p.cue.limit > 0 {
		p.at(p.now()+p.cue.limit, func() {
			if waits == p.waits {
				p.proceed()
			}
		})
	}
}

// take is told of each event.
func (p *pilot) take(e event) {
	if p.cue.is != nil && p.cue.is(e) {
		p.proceed()
	}
}

// soon returns when the faults of the present step begin and end.
func (p *pilot) soon() time.Duration { return p.now().Truncate(time.Microsecond) + time.Microsecond }

// takeAway begins a takedown, which lasts until its server is brought back.
func (p *pilot) takeAway(d Takedown) {
	a := absence{Takedown: d}
	for _, f := range d.Faults {
		p.faults++
		f.ID, f.At, f.For = run.InChain(fmt.Sprintf("%s#%d", d.Name, p.faults)), p.soon(), 0
		if f.IsOutsideCore() {
			f.At = 0
		}
		if err := p.injector.Add(f); err != nil {
			p.sim.Misuse(err)
		}
		a.faultIDs = append(a.faultIDs, f.ID)
	}
	p.away = append(p.away, a)
}

// bringBack ends the takedowns of some servers.
func (p *pilot) bringBack(servers ...string) {
	p.away = slices.DeleteFunc(p.away, func(a absence) bool {
		isOver := slices.Contains(servers, a.Victim)
		for i := 0; i < len(a.faultIDs) && isOver; i++ {
			p.injector.EndAt(a.faultIDs[i], p.soon())
		}
		return isOver
	})
}

func (p *pilot) isAway(server string) bool {
	return slices.ContainsFunc(p.away, func(a absence) bool { return a.Victim == server })
}

// coreForms returns the takedowns that keep the servers which are away outside of the core. ok is false if one of them has none.
func (p *pilot) coreForms() (forms []Takedown, ok bool) {
	for _, a := range p.away {
		way := a.Way
		if a.kind() == fault.PowerLoss {
			way = string(fault.Kill)
		}
		i := indexOf(p.takedowns, corePrefix+way, a.Victim)
		if i < 0 {
			return nil, false
		}
		forms = append(forms, p.takedowns[i])
	}
	return forms, true
}

// keepStall lets the liveness stage judge a takeover that is overdue when the faults end. A heal could cure that stall.
func (p *pilot) keepStall() {
	if forms, ok := p.coreForms(); ok && p.cue.needsTakeover && p.now()-p.cue.since > p.Takeover {
		for _, d := range forms {
			p.takeAway(d)
		}
	}
}

// Substitutes implements [run.Pilot]. It tries the links alone, because a short run is quick to shrink and easy to read.
// The suspects come first: the link in which the failure has shown, and the link before it.
func (p *pilot) Substitutes(x *run.Result) (list []run.Experiment) {
	if len(p.Links) > 1 && len(p.began) > 0 {
		shown, _ := slices.BinarySearch(p.began, whenShown(x))
		shown = max(shown-1, 0)
		suspects := p.Links[max(shown-1, 0) : shown+1]
		try := func(links ...Link) {
			list = append(list, p.with(p.Order+uint64(len(list)+1)*ordersPerSubstitute, links...))
		}
		for range 2 {
			for _, l := range slices.Backward(suspects) {
				try(l)
			}
		}
		for _, l := range slices.Backward(p.Links[:max(shown-1, 0)]) {
			try(l)
		}
		if len(suspects) > 1 && len(suspects) < len(p.Links) {
			try(suspects...)
		}
	}
	faults := slices.DeleteFunc(x.System.Injector.Faults(), func(f fault.Fault) bool { return !run.IsOfChain(f) })
	for i := range faults {
		faults[i].Nodes, faults[i].Outcome, faults[i].Aim = nil, "", ""
	}
	return append(list, &recording{p.Chain, faults})
}

// ordersPerSubstitute keeps the orders of substitutes apart from those of the search.
const ordersPerSubstitute = 1_000_000

// whenShown returns when a run has first shown its failure. For a write that the final reads lack, that is when it was confirmed.
func whenShown(x *run.Result) time.Duration {
	quiet := x.System.Cluster().Quiet
	for _, v := range x.Violations[:min(len(x.Violations), 1)] {
		for _, call := range []*run.Call{v.Witness, v.Missed} {
			if call != nil && call.Status == history.OK && call.Return.Time < quiet {
				return call.Return.Time
			}
		}
	}
	return x.Failure.Time.Sub(0)
}
