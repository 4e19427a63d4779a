package workload

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/kernel"
)

// Admin is an administrative operation, such as a snapshot, a compaction, a leadership transfer or the removal of a
// member for a while. An operator calls it alongside the faults, and repeats it while a server is away. An error of Do fails no run,
// unless it is [Unexpected]. If the test has kills or power losses, some of them aim at the operation.
// [Members] changes the members for good.
type Admin struct {
	// Name is what the history calls the operation, such as "transfer". Required.
	Name string
	// Do asks c.Node to do it. target is any server, also a server that is away. If Do returns an error, the operator
	// tries the other servers as c.Node. Required.
	Do func(c Call, target string) error
	// Undo reverses a membership change. It may be nil. The operator calls it a while after Do, until it succeeds,
	// and again before the replicas are compared. It must also succeed if there is nothing to undo. Only one
	// such change is made at a time, and progress is not checked meanwhile. After a Do with an unknown outcome, progress is
	// not checked until the faults end.
	Undo func(c Call, target string) error
}

func (a Admin) addTo(c *cluster) error {
	switch err := kernel.CheckName(a.Name); {
	case a.Name == "":
		return errors.New("Admin.Name is empty; name the operation, such as \"snapshot\"")
	case err != nil:
		return fmt.Errorf("Admin.Name cannot be %q: %w", a.Name, err)
	case slices.ContainsFunc(c.admins, func(other Admin) bool { return other.Name == a.Name }):
		return fmt.Errorf("two values of Admin are called %q; names must be unique", a.Name)
	case a.Do == nil:
		return fmt.Errorf("Admin.Do of %q is nil; it is required", a.Name)
	}
	c.admins = append(c.admins, a)
	return nil
}

// serverName is the target of an administrative operation.
type serverName string

func (s serverName) String() string { return string(s) }

func (serverName) values() []string { return nil }

func (a Admin) do(target string) operation {
	return operation{
		function: function{name: a.Name, field: fmt.Sprintf("Admin.Do of %q", a.Name), changesMembers: a.Undo != nil},
		args:     serverName(target),
		call:     withoutOutput(func(c Call) error { return a.Do(c, target) }),
	}
}

func (a Admin) undo(target string) operation {
	return operation{
		function: function{name: "undo-" + a.Name, field: fmt.Sprintf("Admin.Undo of %q", a.Name)},
		args:     serverName(target),
		call:     withoutOutput(func(c Call) error { return a.Undo(c, target) }),
	}
}

// membership is what the operators have done to the cluster with operations that need an Undo.
type membership struct {
	isChanged bool          // a change has not been undone
	isUnsure  bool          // a change with an unknown outcome may still take effect
	settledAt time.Duration // when the last change was undone
	undos     []operation   // one for each change that was tried
}

// addOperators adds a client for each administrative operation.
func (c *cluster) addOperators() {
	for i, a := range c.admins {
		name := fmt.Sprint("operator-", i+1)
		c.addPacedClient(name, c.outages.newPace(name).adminRounds, func(me *caller, round int) { me.administer(round, a) })
	}
	if c.roster.api != nil {
		c.addMembersOperator()
	}
}

// addPacedClient adds a client that makes one round at a time until the faults end. rounds runs within the simulator, and returns 1
// if a round begins at the current tick.
func (c *cluster) addPacedClient(name string, rounds func() int, do task) {
	due := func() (count int, goesOn bool) {
		c.simulator(func() {
			c.outages.look()
			count, goesOn = rounds(), c.now() < c.quiet()
		})
		return count, goesOn
	}
	c.addClient(name, func(me *caller) {
		for round := range me.process.OperationsAtTicks(c.times.tick, due) {
			do(me, round)
		}
	})
}

// adminRounds is like [pace.rounds] for an operator. An operator rests in half of the periods, and hurries while a server is away.
func (p pace) adminRounds() int {
	switch {
	case p.parts.Sim.Again(p.ticks.Derive("periods")).Below(p.period, 2) == 0:
		return 0
	case slices.Contains(p.away, true):
		return p.oneIn(max(ticksPerTakeover/4, p.ticksSinceChange()/4))
	}
	return p.oneIn(2 * ticksPerTakeover)
}

// administer is one round of an operator.
func (c *caller) administer(round int, a Admin) {
	r := c.process.Rand
	target, lasts := c.drawServer(r), time.Duration(r.Int64N(int64(2*c.times.takeover)))
	if a.Undo == nil {
		c.beginAdmin(round, a, target, c.drawInterruption(r))
		return
	}
	undo := a.undo(target)
	if !c.beginChange(undo) {
		return
	}
	c.beginAdmin(round, a, target, c.drawInterruption(r))
	c.client.Sleep(max(min(lasts, c.quiet()-c.now()), 0))
	for c.now() < c.quiet() {
		if c.callAny(round, undo).Status == history.OK {
			c.simulator(func() { c.members.isChanged, c.members.settledAt = false, c.now() })
			return
		}
		c.client.Sleep(c.times.takeover / 2)
	}
}

// beginChange reports whether an operator may change the membership now. undo reverses that change.
func (c *caller) beginChange(undo operation) (mayBegin bool) {
	c.simulator(func() {
		m := &c.members
		mayBegin, m.isChanged = !m.isChanged, true
		isKnown := func(other operation) bool { return other.function == undo.function && other.args == undo.args }
		if mayBegin && !slices.ContainsFunc(m.undos, isKnown) {
			m.undos = append(m.undos, undo)
		}
	})
	return mayBegin
}
