package fault

import (
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// apply makes the fault happen to its nodes and notes how it is undone.
func (p *planned) apply(nodes []*kernel.Node) {
	switch p.info.Area {
	case AreaProcess:
		p.applyProcesses(nodes)
	case AreaNetwork:
		p.applyNetwork(nodes)
	case AreaStreams:
		for _, n := range nodes {
			p.applyStream(n)
		}
	case AreaCall:
		p.applyCall(nodes)
	case AreaDisk:
		p.applyDisks(nodes)
	case AreaClock:
		for _, n := range nodes {
			p.applyClock(n)
		}
	}
}

// must is for errors that validation has ruled out.
func (p *planned) must(err error) {
	if err != nil {
		p.in.sys.Sim.Misuse(fmt.Errorf("fault: %s: %w", p.ID, err))
	}
}

// later runs f when d has passed, if the fault still goes on then.
func (p *planned) later(d time.Duration, f func()) {
	p.after(d, func() {
		if p.active {
			f()
		}
	})
}

// after runs f when d has passed.
func (p *planned) after(d time.Duration, f func()) {
	p.steps++
	s := p.in.sys.Sim
	s.ScheduleKeyed(s.Now().Add(d), nil, kernel.Device, p.tie(1+p.steps), kernel.Func(f))
}

// onEnd runs f when the fault is over.
func (p *planned) onEnd(f func()) { p.undo = append(p.undo, f) }

// countUntilEnd lets a counter say what the fault has changed. What it counts after the end of the
// fault is left out.
func (p *planned) countUntilEnd(count func() uint64) {
	p.met = append(p.met, func() uint64 { return count() })
	p.onEnd(func() {
		last := count()
		count = func() uint64 { return last }
	})
}

// draws returns the numbers of one decision of the fault.
func (p *planned) draws(what string) kernel.Seq { return kernel.Seq{Stream: p.stream.Derive(what)} }
