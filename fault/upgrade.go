package fault

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// Version names another version of a node's program, for [Upgrade].
func (in *Injector) Version(name string, n *kernel.Node, f kernel.Factory) {
	switch {
	case !in.canName("a version", name):
		return
	case n == nil || f == nil:
		in.sys.Sim.Misuse(fmt.Errorf("fault: the version %q needs a node and a factory", name))
		return
	}
	in.versions = append(in.versions, version{name, n, f})
}

type version struct {
	name    string
	node    *kernel.Node
	factory kernel.Factory
}

// Versions returns the names that [Injector.Version] was given, each once.
func (in *Injector) Versions() []string {
	names := []string{}
	for _, v := range in.versions {
		if !slices.Contains(names, v.name) {
			names = append(names, v.name)
		}
	}
	return names
}

func (in *Injector) version(name string, n *kernel.Node) kernel.Factory {
	for _, v := range in.versions {
		if v.name == name && v.node == n {
			return v.factory
		}
	}
	return nil
}

// installed is an upgrade of a node that has not been rolled back.
type installed struct {
	by     *planned
	before kernel.Factory // the program that it has replaced
}

// upgrade restarts the nodes one after another as another version.
func (p *planned) upgrade(nodes []*kernel.Node) {
	var upgraded []*kernel.Node
	pause := cmp.Or(p.Amount, 100*time.Millisecond)
	install := func(n *kernel.Node, restarted func()) {
		p.changed = true
		upgraded = append(upgraded, n)
		p.in.upgrades[n] = append(p.in.upgrades[n], installed{p, n.Factory()})
		p.replace(n, p.in.version(p.Profile, n), restarted)
	}
	lacksVersion := func(n *kernel.Node) bool { return p.in.version(p.Profile, n) == nil }
	var roll func(rest []*kernel.Node) // each node waits until the node before is back
	roll = func(rest []*kernel.Node) {
		if len(rest) > 0 {
			install(rest[0], func() { p.later(pause, func() { roll(rest[1:]) }) })
		}
	}
	if p.Grace > 0 {
		roll(slices.DeleteFunc(slices.Clone(nodes), lacksVersion))
		nodes = nil
	}
	for i, n := range nodes {
		switch {
		case lacksVersion(n):
		case i == 0:
			install(n, func() {})
		default:
			p.later(time.Duration(i)*pause, func() { install(n, func() {}) })
		}
	}
	if p.For > 0 {
		p.onEnd(func() {
			for _, n := range upgraded {
				p.rollBack(n)
			}
		})
	}
}

// rollBack gives a node the program that it had before the upgrade. If it was upgraded once
// more since, it keeps that program, and the later upgrade is rolled back to the one before
// this one.
func (p *planned) rollBack(n *kernel.Node) {
	list := p.in.upgrades[n]
	i := slices.IndexFunc(list, func(u installed) bool { return u.by == p })
	before := list[i].before
	list = slices.Delete(list, i, i+1)
	p.in.upgrades[n] = list
	if i < len(list) {
		list[i].before = before
		return
	}
	p.replace(n, before, func() {})
}

// replace restarts a node with another program, and then calls restarted. A node that a fault has
// taken down has the program when it comes back.
func (p *planned) replace(n *kernel.Node, f kernel.Factory, restarted func()) {
	n.SetFactory(f)
	switch {
	case !n.Alive():
		p.in.restartUnlessHeld(n)
	case p.Grace > 0:
		p.stop(n, p.Grace, func() {
			p.in.restartUnlessHeld(n)
			restarted()
		})
		return
	default:
		n.Kill()
		p.in.restart(n)
	}
	restarted()
}
