package workload

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
)

// Mishap is a set of events that only some systems promise to survive, see [Options.Survives].
type Mishap uint8

// The mishaps. Only a minority of the servers loses data in one run, so a majority always has all of its own.
const (
	// EmptyDisk lets a server return with an empty disk, under its old name. It must serve again, and catch up.
	EmptyDisk Mishap = 1 << iota
	// NewAddress lets a server return with another IP address, as a rescheduled pod does. It keeps its name and its disk.
	// Callback nodes have no addresses.
	NewAddress
	// DamagedFiles flips bits in the files that a server has synced, zeroes their sectors, or cuts off their ends. That server may
	// exit, panic or refuse every call. But confirmed writes must last, and no server may return a wrong value.
	DamagedFiles
	// HungDisk extends [Progress] to the time in which the disk of one server hangs, so the others must replace that server.
	// Disks hang in any case, and the other promises must hold.
	HungDisk

	allMishaps = EmptyDisk | NewAddress | DamagedFiles | HungDisk
)

// mishapNames has the names of the constants, in their order.
var mishapNames = []string{"EmptyDisk", "NewAddress", "DamagedFiles", "HungDisk"}

func (o Options) survives(m Mishap) bool { return o.Survives&m != 0 }

// checkMishaps demands that the servers can have the mishaps that the test promises.
func (c *cluster) checkMishaps() error {
	switch {
	case c.opt.survives(NewAddress) && c.hasCallbacks:
		return errors.New("Options.Survives has NewAddress, but callback nodes have no addresses; remove it")
	case c.opt.survives(EmptyDisk|DamagedFiles) && len(c.parts.Machines.Group(machines.Servers)) < 2:
		return errors.New("Options.Survives lets a server lose its data, and no other server has a copy; add servers, or remove EmptyDisk and DamagedFiles")
	}
	return nil
}

// addMishaps adds the faults that the test has asked for with a promise, a version or a spare.
func (c *cluster) addMishaps() {
	redundancy := fault.Redundancy{}
	if c.opt.promises(Progress) {
		redundancy.Tolerated = c.toleratedOf(c.pools[0])
	}
	if c.opt.survives(EmptyDisk | DamagedFiles) {
		redundancy.MayLose = c.mayLose
	}
	c.injector().SetRedundancy(redundancy)
	c.parts.Plan.Extend = c.requestedRules
	c.parts.AddFailStop(c.mayPanic)
}

func (c *cluster) injector() *fault.Injector { return c.parts.Machines.Injector }

// requestedRules returns the rules for [cluster.addMishaps]. A test that has its own faults of such a kind keeps only those.
func (c *cluster) requestedRules() (rules fault.Rules) {
	plan, phase := c.parts.Plan, c.times.faultPhase
	servers, versions := fault.Target{Group: machines.Servers}, c.injector().Versions()
	// A script has no budget, so it could destroy the data of a second server.
	mayDestroy := !slices.ContainsFunc(fault.Kinds(), func(k fault.Kind) bool { return k.DestroysData() && plan.IsScripted(k) })
	add := func(isRequested bool, r fault.Rule) {
		if isRequested && len(plan.Rules()) > 0 && !c.hasFaults(r.Kind) {
			rules = append(rules, r)
		}
	}
	add(c.opt.survives(EmptyDisk) && mayDestroy, fault.Rule{
		Kind:   fault.WipeDisk,
		Weight: 40,
		Every:  phase / 2,
		For:    fault.Span{Min: 20 * time.Millisecond, Max: 2 * time.Second},
		Target: servers,
	})
	add(c.opt.survives(DamagedFiles) && mayDestroy, fault.Rule{
		Kind:     fault.Corrupt,
		Weight:   50,
		Every:    phase / 4,
		Target:   servers,
		Count:    fault.Range{Min: 1, Max: 2},
		Profiles: []string{"flip", "cut", "zero"},
	})
	add(c.opt.survives(NewAddress), fault.NewAddresses().Only(fault.NewAddress)[0])
	add(len(versions) > 0, fault.Rule{
		Kind:     fault.Upgrade,
		Weight:   50,
		Every:    phase / 4,
		Most:     1, // a second upgrade could be a downgrade
		Target:   fault.Target{Group: machines.Servers, Pick: fault.All},
		Amount:   fault.Span{Min: c.times.takeover / 8, Max: c.times.takeover},
		Profiles: versions,
	})
	add(len(c.roster.spares) > 0, fault.Rule{Kind: fault.Join, Weight: 70, Every: phase / 3, Target: fault.Target{Group: machines.Spares}})
	return append(rules, c.interruptingRules()...)
}

// hasFaults reports whether the rules or the script have a kind of fault.
func (c *cluster) hasFaults(kind fault.Kind) bool {
	return c.parts.Plan.IsScripted(kind) || c.hasRule(func(r fault.Rule) bool { return r.Kind == kind })
}

func (c *cluster) hasRule(matches func(fault.Rule) bool) bool {
	return slices.ContainsFunc(c.parts.Plan.Rules(), matches)
}

// mayLose reports whether a correct system survives if these servers lose their data. No client can see when a server has
// all of its data again, so the limit holds for the whole run. A change of the members would change the majority.
func (c *cluster) mayLose(servers []*kernel.Node) bool {
	if c.roster.hasChanged || c.lessons.topology.hasSoleOwners {
		return false
	}
	left := len(servers)
	for i, pool := range c.pools {
		most := min(c.toleratedOf(pool), (len(pool)-1)/2)
		if isPair := i == 0 && len(pool) == 2; isPair {
			most = 1
		}
		left -= min(most, len(pool)-len(except(pool, servers)))
	}
	return left == 0
}

// mayPanic reports whether a panic is how a server refuses to go on with a bad disk.
func (c *cluster) mayPanic(server *kernel.Node, message string) bool {
	return c.isDamaged(server) || slices.Contains(c.hungDisks(), server.Name()) && !strings.Contains(message, "runtime error")
}

// isDamaged reports whether [DamagedFiles] lets a server refuse to work.
func (c *cluster) isDamaged(server *kernel.Node) bool {
	return c.opt.survives(DamagedFiles) && slices.Contains(c.injector().Destroyed(), server) && c.hasSuffered(server, fault.Corrupt)
}

// hasSuffered reports whether a fault of one of some kinds has had an effect on a server.
func (c *cluster) hasSuffered(server *kernel.Node, kinds ...fault.Kind) bool {
	return slices.ContainsFunc(c.injector().Faults(), func(f fault.Fault) bool {
		return f.Outcome == fault.Fired && slices.Contains(kinds, f.Kind) && slices.Contains(f.Nodes, server.Name())
	})
}

// hungDisks returns the servers whose disks are in a hang that outlasts the usual faults.
func (c *cluster) hungDisks() (servers []string) {
	for _, f := range c.injector().Active() {
		if f.Kind == fault.StallDisk && (f.For == 0 || f.For > shortestFaultPhase) {
			servers = append(servers, f.Nodes...)
		}
	}
	return servers
}

// mustReplaceHungServer reports whether the test promises [HungDisk], or has written such a fault itself.
func (c *cluster) mustReplaceHungServer() bool {
	isOwnHang := func(r fault.Rule) bool {
		return r.Kind == fault.StallDisk && r.Every > 0 && r.For.Max > shortestFaultPhase
	}
	return c.opt.survives(HungDisk) || c.parts.Plan.IsScripted(fault.StallDisk) || c.hasRule(isOwnHang)
}

// untried returns a line that names the operations which the test does not have, each with what turns it on. It may be empty.
func (c *cluster) untried() string {
	var names []string
	add := func(isMissing bool, name, word string) {
		if isMissing {
			names = append(names, fmt.Sprintf("%s (%s)", name, word))
		}
	}
	isCluster := len(c.parts.Machines.Group(machines.Servers)) > 1
	killsAll := func(r fault.Rule) bool { return r.Kind == fault.Kill && r.Target.Pick == fault.All }
	hangs := func(r fault.Rule) bool { return r.Kind == fault.StallDisk && r.For.Max > shortestFaultPhase }
	add(!c.hasRule(hangs), "a hung disk", "fault.Operations")
	add(isCluster && !c.hasRule(killsAll), "a kill of all servers", "fault.Operations")
	add(isCluster && !c.hasFaults(fault.WipeDisk), "an empty disk", "Survives: EmptyDisk")
	add(isCluster && !c.hasFaults(fault.Corrupt), "damaged files", "Survives: DamagedFiles")
	add(isCluster && !c.hasCallbacks && !c.hasFaults(fault.NewAddress), "a new address", "Survives: NewAddress")
	add(!c.hasFaults(fault.Upgrade), "a rolling upgrade", "Version")
	add(isCluster && c.roster.api == nil, "new and removed members", "workload.Members")
	if len(names) == 0 || c.testsServices {
		return ""
	}
	return "not tried: " + strings.Join(names, ", ") + "; see docs/operations.md"
}

// except returns a list without the elements of another list.
func except[T comparable](list, others []T) []T {
	return slices.DeleteFunc(slices.Clone(list), func(x T) bool { return slices.Contains(others, x) })
}
