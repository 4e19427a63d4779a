package simnet

import (
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// SetDefault changes the settings of all links that have none of their own, for
// messages sent from now on.
func (n *Network) SetDefault(l Link) error {
	if err := l.validate("SetDefault: "); err != nil {
		return err
	}
	if n.sim.Unwinding() {
		return nil
	}
	n.link = l.withDefaults()
	n.version++
	n.sim.Emit(n.syms.link).Str(n.syms.what, n.link.String()).Done()
	return nil
}

// SetLink changes what the link in that direction does, for messages sent from
// now on. Messages in flight keep their time of arrival. The other direction
// is a link of its own.
func (n *Network) SetLink(from, to string, l Link) error {
	if err := n.known("SetLink", from, to); err != nil {
		return err
	}
	if err := l.validate(fmt.Sprintf("SetLink(%q, %q): ", from, to)); err != nil {
		return err
	}
	if n.sim.Unwinding() {
		return nil
	}
	f, t := n.ports[from], n.ports[to]
	l = l.withDefaults()
	n.own[pair{f.index, t.index}] = l
	n.version++
	y := &n.syms
	n.sim.Emit(y.link).Sym(y.from, f.sym).Sym(y.to, t.sym).Str(y.what, l.String()).Done()
	return nil
}

// SetGeography places nodes in regions, for messages sent from now on, in place of what was set
// before. Links that have settings of their own keep them. The error names the region, node or
// field that is invalid; nothing changes then.
func (n *Network) SetGeography(g Geography) error {
	const place = "SetGeography"
	if err := g.Inside.validate(place + ", Inside: "); err != nil {
		return err
	}
	if err := g.Between.validate(place + ", Between: "); err != nil {
		return err
	}
	l := &geography{inside: g.Inside.withDefaults(), between: g.Between.withDefaults(), region: map[int32]int{}, distance: map[[2]int]time.Duration{}}
	index := map[string]int{}
	for i, r := range g.Regions {
		if _, twice := index[r.Name]; twice {
			return fmt.Errorf("simnet: %s: two regions are called %q; names must be unique", place, r.Name)
		}
		index[r.Name] = i
		if err := n.known(place+", region "+r.Name, r.Nodes...); err != nil {
			return err
		}
		for _, name := range r.Nodes {
			at := n.ports[name].index
			if _, twice := l.region[at]; twice {
				return fmt.Errorf("simnet: %s: node %q is in two regions; put it into one", place, name)
			}
			l.region[at] = i
		}
	}
	for _, d := range g.Distances {
		a, okA := index[d.A]
		b, okB := index[d.B]
		if !okA || !okB {
			return fmt.Errorf("simnet: %s: the distance from %q to %q names a region that is not there", place, d.A, d.B)
		}
		if err := validDuration(fmt.Sprintf("%s, distance from %q to %q: Latency", place, d.A, d.B), d.Latency); err != nil {
			return err
		}
		l.distance[[2]int{a, b}], l.distance[[2]int{b, a}] = d.Latency, d.Latency
	}
	if n.sim.Unwinding() {
		return nil
	}
	n.geography = l
	n.version++
	n.sim.Emit(n.syms.link).Str(n.syms.what, fmt.Sprintf("geography of %d regions: inside %v; between %v", len(g.Regions), l.inside, l.between)).Done()
	return nil
}

// SetExtra adds latency to every message of a link from now on, whatever else is set,
// like a longer cable. 0 removes it. The error names the invalid value; nothing
// changes then.
func (n *Network) SetExtra(from, to string, extra time.Duration) error {
	if err := n.known("SetExtra", from, to); err != nil {
		return err
	}
	if err := validDuration(fmt.Sprintf("SetExtra(%q, %q): extra", from, to), extra); err != nil {
		return err
	}
	if n.sim.Unwinding() {
		return nil
	}
	f, t := n.ports[from], n.ports[to]
	n.extra[pair{f.index, t.index}] = extra
	n.version++
	n.sim.Emit(n.syms.link).Sym(n.syms.from, f.sym).Sym(n.syms.to, t.sym).Str(n.syms.what, "extra="+extra.String()).Done()
	return nil
}

// DrainBy sets a deadline: messages sent before it arrive by then, despite late copies, long
// delays, holds and bandwidth queues. Without this, stale messages could break liveness checks:
// heartbeats from a crashed leader, queued for seconds, would keep followers from electing a new
// one. The records of delays show the original delay. 0, the default, changes nothing.
func (n *Network) DrainBy(at kernel.Time) {
	if !n.sim.Unwinding() {
		n.drainBy = at
	}
}

// setting returns what a link without effects does.
func (n *Network) setting(p pair) Link {
	l := n.baseLink(p)
	l.Latency = min(l.Latency+n.extra[p], MaxDelay)
	return l
}

// baseLink is the setting without what SetExtra adds.
func (n *Network) baseLink(p pair) Link {
	if l, ok := n.own[p]; ok {
		return l
	}
	l := n.link
	if n.geography != nil {
		l = n.geography.link(p, l)
	}
	if p.from == p.to {
		l.Loss, l.Duplicate, l.Delay, l.Late, l.Corrupt, l.Bandwidth = 0, 0, 0, 0, 0, 0
	}
	return l
}
