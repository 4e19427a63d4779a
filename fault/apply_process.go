package fault

import (
	"cmp"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
)

func (p *planned) applyProcesses(nodes []*kernel.Node) {
	switch p.Kind {
	case Upgrade:
		p.upgrade(nodes)
	case Terminate, NewAddress:
		p.terminate(nodes)
	default:
		for _, n := range nodes {
			p.applyProcess(n)
		}
	}
}

func (p *planned) applyProcess(n *kernel.Node) {
	switch p.Kind {
	case Kill:
		p.takeDown(n)
	case Signal:
		p.signal(n)
	case PowerLoss, Outage:
		p.losePower(n)
		p.changed = true
		p.restartAtEnd(n)
	case Pause:
		p.pause(n)
	case CrashLoop:
		p.crashLoop(n)
	case CrashRecovery:
		p.crashRecovery(n)
	case LoseNode:
		p.in.gone[n] = lost
		p.losePower(n)
		p.changed = true
	case Leave:
		p.in.gone[n] = left
		if n.Alive() {
			p.in.kill(n)
			p.changed = true
		}
	case Join:
		if n.State() == kernel.Down && (n.Boot() == 0 || p.in.gone[n] == left) {
			delete(p.in.gone, n)
			n.Start()
			p.changed = true
		}
	case SlowNode:
		p.slow(n)
	}
}

// absence says why a node is away for good.
type absence uint8

const (
	present absence = iota
	left
	lost
)

// restart starts a node that is down and not gone for good.
func (in *Injector) restart(n *kernel.Node) {
	if n.State() == kernel.Down && n.Boot() > 0 && in.gone[n] == present {
		if in.requests != nil {
			in.requests.restart(n)
		}
		n.Start()
	}
}

// restartAtEnd makes the end of the fault start a node that the fault has taken down.
func (p *planned) restartAtEnd(n *kernel.Node) {
	p.in.down[n]++
	p.onEnd(func() {
		p.in.down[n]--
		p.in.restart(n)
	})
}

func (in *Injector) kill(n *kernel.Node) {
	in.killing = n
	defer func() { in.killing = nil }() // a kill in the node's own code does not return
	n.Kill()
}

// IsKilling tells a [kernel.Lifecycle] that a fault is killing a node. A fault with a trigger does so within an event of that node,
// so it looks like an exit.
func (in *Injector) IsKilling(n *kernel.Node) bool { return in.killing == n }

// takeDown kills a node until the end of the fault.
func (p *planned) takeDown(n *kernel.Node) bool {
	if !n.Alive() {
		return false
	}
	p.in.kill(n)
	p.changed = true
	p.restartAtEnd(n)
	return true
}

func (p *planned) pause(n *kernel.Node) {
	if n.State() != kernel.Up {
		return
	}
	suspend := p.Profile == "stop-clock"
	stop := func(on bool) {
		if suspend {
			wall, _ := n.ClocksStopped()
			n.StopClocks(wall, p.in.stopMonotonic(n, on))
		}
	}
	stop(true)
	n.Pause()
	p.changed = true
	p.onEnd(func() {
		stop(false)
		switch {
		case n.State() != kernel.Paused:
		case p.Profile == timersLast:
			n.ResumeTimersLast()
		case p.Profile == anyOrder:
			n.ResumeAnyOrder()
		default:
			n.Resume()
		}
	})
}

// Profiles of [Pause]: in which order a process handles what waited for it.
const (
	timersLast = "timers-last"
	anyOrder   = "any-order"
)

// stopMonotonic notes that a fault stops a node's monotonic clock, or does no
// longer, and returns whether any does.
func (in *Injector) stopMonotonic(n *kernel.Node, on bool) bool {
	if on {
		in.stopped[n]++
	} else {
		in.stopped[n]--
	}
	return in.stopped[n] > 0
}

// soon is how long a node that crashes again and again is down in between.
const soon = 5 * time.Millisecond

func (p *planned) crashLoop(n *kernel.Node) {
	if !n.Alive() {
		return
	}
	q := p.draws("loop/" + n.Name())
	var crash func(left int64)
	crash = func(left int64) {
		if n.Alive() {
			p.in.kill(n)
			p.changed = true
		}
		if left <= 1 {
			return
		}
		p.later(time.Duration(q.Between(1, int64(soon))), func() {
			p.in.restart(n)
			p.later(time.Duration(q.Between(1, int64(cmp.Or(p.Amount, 50*time.Millisecond)))), func() { crash(left - 1) })
		})
	}
	crash(cmp.Or(p.Count, 3))
	p.restartAtEnd(n)
}

// crashRecovery crashes a node, and once more when its new incarnation comes to
// a certain disk operation.
func (p *planned) crashRecovery(n *kernel.Node) {
	v := p.volume(n)
	p.changed = p.changed || n.Alive() || v != nil && v.Pending() > 0
	p.losePower(n)
	p.restartAtEnd(n)
	if v == nil {
		return
	}
	boot, ops, again := n.Boot()+1, int64(0), false
	v.OnOp(func(_ simdisk.Op, when simdisk.When) {
		if again || !p.active || n.Boot() != boot || when == simdisk.After {
			return
		}
		if ops++; ops == cmp.Or(p.Count, 1) {
			again, p.changed = true, true
			p.losePower(n)
		}
	})
	q := p.draws("recovery/" + n.Name())
	p.later(time.Duration(q.Between(1, int64(soon))), func() { p.in.restart(n) })
}

func (p *planned) slow(n *kernel.Node) {
	if n.Cost() > 0 {
		return
	}
	p.must(n.SetCost(p.Amount))
	before := n.Served()
	p.countUntilEnd(func() uint64 { return n.Served() - before })
	p.onEnd(func() { p.must(n.SetCost(0)) })
}
