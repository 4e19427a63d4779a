package cluster

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload/internal/spec"
)

// AllowFaults sets the default faults, and the limits within which a correct cluster survives them.
func (c *Cluster) AllowFaults() {
	rules := slices.Concat(fault.Default(), fault.LongOutages(), fault.Operations())
	if c.TestsServices { // their data is not on a simulated disk
		rules = slices.DeleteFunc(rules, func(r fault.Rule) bool {
			kind, _ := r.Kind.Info()
			return kind.Area == fault.AreaDisk
		})
	}
	c.Parts.Plan.SetDefaultRules(rules)

	var redundancy fault.Redundancy
	if c.Spec.Progress {
		redundancy.Tolerated = c.leastTolerated()
	}
	if c.Spec.EmptyDisk || c.Spec.DamagedFiles {
		redundancy.MayLose = c.mayLose
	}
	c.Injector().SetRedundancy(redundancy)
	c.Parts.AddFailStop(func(server *kernel.Node, _ string) bool { return c.IsDamaged(server) })
}

// request is a fault that a test asks for with a promise, a version or a spare.
type request struct {
	isMade bool
	what   string // as a pass names it
	how    string // what the test writes to ask for it
	// rules are the ways to cause it. A seed draws one of them, so that they hit only one server.
	rules fault.Rules
}

func (r request) kind() fault.Kind { return r.rules[0].Kind }

// requests returns all such faults, for a run whose faults last for some time.
func (c *Cluster) requests(phase, takeover time.Duration) []request {
	servers, versions := fault.Target{Group: machines.Servers}, c.Injector().Versions()
	return []request{
		{c.Spec.EmptyDisk, "an empty disk", "Survives: EmptyDisk", fault.Rules{{
			Kind:   fault.WipeDisk,
			Weight: 40,
			Every:  phase / 2,
			For:    fault.Span{Min: 20 * time.Millisecond, Max: 2 * time.Second},
			Target: servers,
		}}},
		{c.Spec.DamagedFiles, "damaged files", "Survives: DamagedFiles", fault.Rules{{
			Kind:     fault.Corrupt,
			Weight:   50,
			Every:    phase / 4,
			Target:   servers,
			Count:    fault.Range{Min: 1, Max: 2},
			Profiles: []string{"flip", "cut", "zero"},
		}}},
		{c.Spec.NewAddress, "a new address", "Survives: NewAddress", fault.NewAddresses().Only(fault.NewAddress)[:1]},
		{c.Spec.WrongClocks, "wrong clocks", "Survives: WrongClocks", c.wrongClockRules(phase)},
		{c.Spec.SmallDisk, "a small disk", "Survives: SmallDisk", smallDiskRules(phase)},
		{len(versions) > 0, "a rolling upgrade", "Version", fault.Rules{{
			Kind:     fault.Upgrade,
			Weight:   50,
			Every:    phase / 4,
			Most:     1, // a second upgrade could be a downgrade
			Target:   fault.Target{Group: machines.Servers, Pick: fault.All},
			Amount:   fault.Span{Min: takeover / 8, Max: takeover},
			Profiles: versions,
		}}},
		{len(c.Members.Spares) > 0, "new and removed members", "workload.Members", fault.Rules{{
			Kind:   fault.Join,
			Weight: 70,
			Every:  phase / 3,
			Target: fault.Target{Group: machines.Spares},
		}}},
	}
}

// lastingRule returns a rule that hits one server early in half of the runs, and lasts for much of the run.
func lastingRule(name string, kind fault.Kind, phase time.Duration) fault.Rule {
	return fault.Rule{
		Name:   name,
		Kind:   kind,
		Weight: 50,
		Every:  phase / 8,
		Most:   1,
		For:    fault.Span{Min: phase / 4, Max: phase},
		Target: fault.Target{Group: machines.Servers},
	}
}

// isTried reports whether the test's faults include those of a request.
func (c *Cluster) isTried(r request) bool {
	if r.kind() == fault.ClockOffset { // the default faults move clocks too, but only by seconds
		return c.hasWrongClocks()
	}
	return c.HasFaults(r.kind())
}

// RequestedRules returns the rules for the faults that the test has asked for. A test that has its own faults of such a kind
// keeps only those.
func (c *Cluster) RequestedRules(phase, takeover time.Duration) (rules fault.Rules) {
	for _, r := range c.requests(phase, takeover) {
		switch {
		case !r.isMade || c.isTried(r) || c.whyNotAdded(r.kind()) != "":
		case c.Parts.Plan.Experiment != nil: // its search chooses
			rules = append(rules, r.rules...)
		default:
			rules = append(rules, r.rules[c.Parts.Sim.Stream("workload/requests").Derive(r.what).Below(0, uint64(len(r.rules)))])
		}
	}
	return rules
}

// whyNotAdded says why the test gets no rule for a kind of fault. It returns "" if the test can get one.
func (c *Cluster) whyNotAdded(kind fault.Kind) string {
	destroysData := func(f fault.Fault) bool { return f.Kind.DestroysData() }
	switch plan := c.Parts.Plan; {
	case len(plan.Rules()) == 0:
		return "the test has no random faults"
	case kind.DestroysData() && slices.ContainsFunc(plan.Script(), destroysData):
		return "the test's script destroys data, and a second server must not lose its own"
	}
	return ""
}

// CheckServers returns an error if the servers cannot have a mishap that the test promises to survive.
func (c *Cluster) CheckServers() error {
	switch hasCopies := slices.ContainsFunc(c.All(), func(n *kernel.Node) bool { return c.mayLose([]*kernel.Node{n}) }); {
	case c.Spec.NewAddress && c.HasCallbacks:
		return errors.New("Options.Survives has NewAddress, but callback nodes have no addresses; remove it")
	case c.TestsServices && (c.Spec.WrongClocks || c.Spec.SmallDisk || c.Spec.StaysUp):
		return errors.New("Options.Survives has WrongClocks, SmallDisk or StaysUp, but a ready-made service has no simulated clock, disk or process; remove them")
	case (c.Spec.EmptyDisk || c.Spec.DamagedFiles) && !hasCopies:
		return errors.New("Options.Survives lets a server lose its data, and no other server has a copy; add servers, or remove EmptyDisk and DamagedFiles")
	}
	return nil
}

// CheckFaults returns an error if no fault can test a promise that the test has made. Call it after the setup.
func (c *Cluster) CheckFaults() error {
	for _, r := range c.requests(0, 0) {
		if why := c.whyNotAdded(r.kind()); r.isMade && !c.isTried(r) && why != "" {
			return fmt.Errorf("workload: no run can test %s, because %s; add a fault of the kind %s, or remove %s", r.what, why, r.kind(), r.how)
		}
	}
	isHang := func(way fault.Allowance) bool { return way.Rule.Kind == fault.StallDisk }
	switch {
	case c.Spec.HungDisk && !slices.ContainsFunc(c.CoreWays(), isHang):
		return errors.New("workload: no run can test a hung disk, because the test's faults stall no disk; add fault.Operations, or remove Survives: HungDisk")
	case c.Spec.HungDisk && !c.toleratesAny():
		return errors.New("workload: no run can test a hung disk, because a write needs every server; add servers, or remove Survives: HungDisk")
	}
	return nil
}

// toleratesAny reports whether some workload must do without some server.
func (c *Cluster) toleratesAny() bool {
	return slices.ContainsFunc(c.All(), func(n *kernel.Node) bool { return len(c.Served([]*kernel.Node{n})) > 0 })
}

// HasFaults reports whether the rules or the script have a kind of fault.
func (c *Cluster) HasFaults(kind fault.Kind) bool {
	return c.Parts.Plan.IsScripted(kind) || c.hasRule(func(r fault.Rule) bool { return r.Kind == kind })
}

func (c *Cluster) hasRule(matches func(fault.Rule) bool) bool {
	return slices.ContainsFunc(c.Parts.Plan.Rules(), matches)
}

// Untried returns a line that names the operations which the test does not have, each with what turns it on. It may be empty.
func (c *Cluster) Untried() string {
	var names []string
	add := func(isMissing bool, what, how string) {
		if isMissing {
			names = append(names, fmt.Sprintf("%s (%s)", what, how))
		}
	}
	isCluster := len(c.Parts.Machines.Group(machines.Servers)) > 1
	killsAll := func(r fault.Rule) bool { return r.Kind == fault.Kill && r.Target.Pick == fault.All }
	hangs := func(r fault.Rule) bool { return r.Kind == fault.StallDisk && r.For.Max > spec.LongestDiskStall }
	add(c.toleratesAny() && len(c.CoreWays()) == 0, "a failover", "fault.Default")
	add(!c.hasRule(hangs), "a hung disk", "fault.Operations")
	add(c.hasRule(hangs) && c.toleratesAny() && !c.mustReplaceHungServer(), "writes while a disk hangs", "Survives: HungDisk")
	add(isCluster && !c.hasRule(killsAll), "a kill of all servers", "fault.Operations")
	for _, r := range c.requests(0, 0) {
		switch kind := r.kind(); kind {
		case fault.Upgrade, fault.ClockOffset, fault.FullDisk:
			add(!c.isTried(r), r.what, r.how)
		case fault.Join:
			add(isCluster && !c.Members.MayChange(), r.what, r.how)
		default:
			add(isCluster && !c.HasFaults(kind) && (kind != fault.NewAddress || !c.HasCallbacks), r.what, r.how)
		}
	}
	add(!c.Spec.StaysUp, "that no server exits", "Survives: StaysUp")
	if len(names) == 0 || c.TestsServices {
		return ""
	}
	return "not tried: " + strings.Join(names, ", ") + "; see docs/operations.md"
}
