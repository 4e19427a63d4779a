package fault

import "github.com/hmdsefi/faultline/kernel"

// disturbance is what faults of a node itself do to it: of its process, its disk, its clocks
// and its connections.
type disturbance struct {
	active int         // faults
	last   kernel.Time // when one began or ended
}

// disturb notes that a fault begins, or ends, on the nodes that it hits.
func (p *planned) disturb(begins bool) {
	if p.info.Area == AreaNetwork {
		return
	}
	p.in.changes++
	for _, n := range p.hit {
		d := p.in.disturbed[n]
		d.last = p.in.sys.Sim.Now()
		if begins {
			d.active++
		} else if p.Kind != Corrupt { // which nothing repairs
			d.active--
		}
		p.in.disturbed[n] = d
	}
}

// Disturbed returns when a fault on the node last began or ended, and whether a fault is active.
// File damage stays active. For network faults, see [simnet.Network.Disturbed].
func (in *Injector) Disturbed(n *kernel.Node) (last kernel.Time, now bool) {
	d := in.disturbed[n]
	return d.last, d.active > 0
}

// Changes counts the changes to the results of [Injector.Disturbed].
func (in *Injector) Changes() uint64 { return in.changes }
