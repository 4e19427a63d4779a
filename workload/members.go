package workload

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
)

// Members changes the members of the cluster for good. Spare servers start and join, and the first servers are removed. No
// removed server is ever added again. [faultline.Command.Spare], [faultline.World.GoSpare] and [faultline.World.Spare] add spares.
//
// An operator makes one change at a time, alongside the faults. It repeats a call at each server until it succeeds, so both
// functions must also succeed if their change has already been made. Each change must end once the faults are over.
type Members struct {
	// Add asks c.Node to add a spare, which has been started. A success says that the spare is a full member. It is required
	// if the test has spares.
	Add func(c Call, server string) error
	// Remove asks c.Node to remove a server, which may be away. A success says that the cluster no longer needs that server or
	// its data. The server is killed a while later. If Remove is nil, the cluster only grows.
	Remove func(c Call, server string) error

	source
}

// Members returns the changes of the members. In the requests, {server} is the name of the server. "" leaves a request out.
func (h HTTP) Members(add, remove string) Members {
	p := h.parser("HTTP.Members")
	sender := func(text string) func(Call, string) error {
		if text == "" {
			return nil
		}
		request := p.write(text, "server")
		return func(c Call, server string) error { return request.send(c, "server", server).failure() }
	}
	m := Members{Add: sender(add), Remove: sender(remove)}
	m.source = p.source
	return m
}

var (
	addMemberFunction    = function{name: "add-member", field: "Members.Add"}
	removeMemberFunction = function{name: "remove-member", field: "Members.Remove"}
)

func (m Members) addTo(c *cluster) error {
	spares := c.parts.Machines.Spares()
	switch {
	case m.mistake != nil:
		return m.mistake
	case c.roster.api != nil:
		return errors.New("Members is passed twice; pass it once")
	case m.Add == nil && len(spares) > 0:
		return fmt.Errorf("Members.Add is nil; it is required for the spare %s", spares[0].Name())
	case m.Add != nil && len(spares) == 0:
		return errors.New("Members.Add has no server to add; add spares before the workload, as with Command.Spare")
	case m.Add == nil && m.Remove == nil:
		return errors.New("Members has no function; set Add, Remove or both")
	}
	for _, spare := range spares {
		if slices.Contains(c.servers, spare.Node) {
			return fmt.Errorf("Options.Servers lists the spare %s; list only the first members, because Members adds the spares", spare.Name())
		}
		if isCallback := spare.Kind == machines.Callback; isCallback != c.hasCallbacks {
			return fmt.Errorf("only one of %s and the spare %s is a callback node, and a client cannot call both", c.names[0], spare.Name())
		}
	}
	c.roster.api, c.roster.spares = &m, machines.Nodes(spares)
	c.outline += fmt.Sprint("Members", m.requests, len(spares), m.Remove != nil)
	return nil
}

// roster says who is a member. Without [Members], all servers are.
type roster struct {
	api      *Members // may be nil
	founders []*kernel.Node
	spares   []*kernel.Node

	current    []*kernel.Node // as far as changes have been confirmed
	waiting    []*kernel.Node // spares that have started, and whose change has not begun
	addsFrom   time.Duration  // when the operator turns to those spares
	pending    *change        // has been tried, and not confirmed; may be nil
	hasChanged bool           // a spare has started, or a removal has been tried
}

// fewestMembers returns the smallest size that the cluster can have had so far. A majority of the members may be no majority of all servers.
func (c *cluster) fewestMembers() int {
	fewest := len(c.roster.founders)
	if c.roster.hasChanged && c.roster.api.Remove != nil {
		return fewest - 1
	}
	return fewest
}

// change adds or removes one server.
type change struct {
	server  *kernel.Node
	removes bool
}

func (r *roster) operation(ch change) operation {
	f, call := addMemberFunction, r.api.Add
	if ch.removes {
		f, call = removeMemberFunction, r.api.Remove
	}
	name := ch.server.Name()
	return operation{function: f, args: serverName(name), call: withoutOutput(func(c Call) error { return call(c, name) })}
}

// applyTo returns a list of members after the change. ch may be nil.
func (ch *change) applyTo(members []*kernel.Node) []*kernel.Node {
	switch {
	case ch == nil:
		return members
	case ch.removes:
		return except(members, []*kernel.Node{ch.server})
	}
	return append(slices.Clone(members), ch.server)
}

// checkMembers demands that only one operator changes the members.
func (c *cluster) checkMembers() error {
	i := slices.IndexFunc(c.admins, func(a Admin) bool { return a.Undo != nil })
	if c.roster.api != nil && i >= 0 {
		return fmt.Errorf("both Members and the Undo of Admin %q change the members; pass only one of them", c.admins[i].Name)
	}
	return nil
}

// enlist lets the clients know some spares.
func (c *cluster) enlist(spares ...*kernel.Node) {
	for _, spare := range spares {
		c.servers, c.names = append(c.servers, spare), append(c.names, spare.Name())
	}
}

// noteStart takes a server that has started.
func (c *cluster) noteStart(server *kernel.Node) {
	if r := &c.roster; server.Boot() == 1 && slices.Contains(r.spares, server) {
		r.waiting, r.hasChanged = append(r.waiting, server), true
		c.injector().Admit(server)
		r.addsFrom = c.now() + c.drawWaitOf(server)
	}
}

// drawWaitOf returns how long a spare runs alone. Half of the spares wait for long enough to hold an election of their own.
func (c *cluster) drawWaitOf(spare *kernel.Node) time.Duration {
	draws := kernel.Seq{Stream: c.parts.Sim.Stream("workload/spares").Derive(spare.Name())}
	if draws.Below(2) == 0 {
		return 0
	}
	return time.Duration(draws.Between(int64(c.times.takeover/2), int64(2*c.times.takeover)))
}

// isCalled reports whether clients call a server now. A linearizable system must be right even at a server that is
// not a member yet, or no longer.
func (c *cluster) isCalled(server *kernel.Node) bool {
	switch r := &c.roster; {
	case r.api == nil:
		return true
	case c.opt.Level == Linearizable:
		return server.Boot() > 0 && !c.injector().IsRetired(server)
	default:
		return slices.Contains(r.current, server) && slices.Contains(r.pending.applyTo(r.current), server)
	}
}

// called returns the names of the servers that clients call now.
func (c *cluster) called() (names []string) {
	if c.roster.api == nil {
		return c.names
	}
	c.simulator(func() {
		for _, server := range c.servers {
			if c.isCalled(server) {
				names = append(names, server.Name())
			}
		}
	})
	return names
}

// isRemoved reports whether a name is that of a server which clients must not call now.
func (c *cluster) isRemoved(node string) bool {
	return slices.Contains(c.names, node) && !slices.Contains(c.called(), node)
}

// drawServer returns one of the servers that clients call now.
func (c *cluster) drawServer(r *rand.Rand) string {
	names := c.called()
	return names[r.IntN(len(names))]
}

// addMembersOperator adds the client that changes the members. It hurries while a change is due.
func (c *cluster) addMembersOperator() {
	const name = "operator-members"
	r, pace := &c.roster, c.outages.newPace(name)
	c.addPacedClient(name, func() int {
		switch {
		case r.pending == nil && c.now() < r.addsFrom:
			return 0
		case r.pending != nil || len(r.waiting) > 0:
			return pace.oneIn(max(fullSpeed, pace.ticksSinceChange()/4))
		case len(c.removable()) == 0:
			return 0
		case len(r.current) > len(r.founders): // it completes a replacement
			return pace.oneIn(ticksPerTakeover / 2)
		case c.outages.firstFault == 0 || c.parts.Sim.Again(pace.ticks.Derive("shrinks")).Below(0, 3) > 0:
			return 0 // most runs keep their size, because a smaller cluster stalls at each fault
		}
		return pace.adminRounds()
	}, (*caller).changeMembers)
}

// removable returns the servers of which one may be removed now. Only founders are, because a late request could add a
// spare again. A server that has lost data goes first, or else the others might be no majority.
func (c *cluster) removable() []*kernel.Node {
	r, least := &c.roster, len(c.roster.founders)
	if c.lessons.topology.mayShrink {
		least--
	}
	if r.api.Remove == nil || len(r.current) <= least {
		return nil
	}
	candidates := c.withoutCoordinators(except(r.current, r.spares))
	if sound := except(candidates, c.injector().Destroyed()); len(sound) < len(candidates) {
		return except(candidates, sound)
	}
	return candidates
}

// withoutCoordinators leaves out the servers that never respond to a client, because no spare replaces those.
func (c *cluster) withoutCoordinators(servers []*kernel.Node) []*kernel.Node {
	return except(servers, slices.Concat(c.pools[1:]...))
}

// changeMembers is one round of the operator. Half of its removals take a server that is away, if there is one.
func (c *caller) changeMembers(round int) {
	random := c.process.Rand
	pick, prefersAway, lingers := random.Int(), random.IntN(2) == 0, time.Duration(random.Int64N(int64(2*c.times.takeover)))
	c.simulator(func() {
		candidates := c.removable()
		if c.roster.hasUnfinishedChange() || len(candidates) == 0 {
			return
		}
		isPresent := func(server *kernel.Node) bool { return !c.outages.away[slices.Index(c.servers, server)] }
		if away := slices.DeleteFunc(slices.Clone(candidates), isPresent); prefersAway && len(away) > 0 {
			candidates = away
		}
		c.roster.pending, c.roster.hasChanged = &change{server: candidates[pick%len(candidates)], removes: true}, true
	})
	_ = c.continueChange(round, min(lingers, c.quiet()-c.now())) // a later round tries again
}

// hasUnfinishedChange reports whether a change is pending. The first spare that waits begins one.
func (r *roster) hasUnfinishedChange() bool {
	if r.pending == nil && len(r.waiting) > 0 {
		r.pending, r.waiting = &change{server: r.waiting[0]}, r.waiting[1:]
	}
	return r.pending != nil
}

// continueChange asks the servers for the pending change, if there is one. A removed server still runs for the time lingers.
func (c *caller) continueChange(round int, lingers time.Duration) error {
	var ch *change
	c.simulator(func() { ch = c.roster.pending })
	if ch == nil {
		return nil
	}
	got := c.callAny(round, c.roster.operation(*ch))
	if got.Status != history.OK {
		return blame(errors.New(got.String()), got.Operation)
	}
	c.simulator(func() {
		if c.roster.pending != ch { // the audit and the operator have both made it
			return
		}
		c.roster.current, c.roster.pending, c.members.settledAt = ch.applyTo(c.roster.current), nil, c.now()
		if ch.removes {
			c.parts.Sim.After(max(lingers, 0), func() { c.injector().Retire(ch.server) })
		}
	})
	return nil
}

// finishChanges makes the changes that have begun. It returns the error of the first change that still fails.
func (c *caller) finishChanges() (err error) {
	for isUnfinished := true; isUnfinished && err == nil; {
		c.simulator(func() { isUnfinished = c.roster.hasUnfinishedChange() })
		err = c.continueChange(0, 0)
	}
	return err
}

// tryMembers demands that a spare can replace a server. It also finds out whether the cluster can have fewer servers than at first.
func (r *rehearsal) tryMembers() error {
	roster := &r.roster
	if roster.api == nil {
		return nil
	}
	try := func(ch change) error {
		r.simulator(func() { roster.pending = &ch })
		return r.await(func(waited time.Duration) error {
			if err := r.finishChanges(); err != nil {
				return fmt.Errorf("%s fails at every server; this is its last call after %v:\n\t%w", roster.operation(ch).function.field, waited, err)
			}
			return nil
		})
	}
	if len(roster.spares) > 0 {
		r.enlist(roster.spares[0])
		r.strike(roster.spares[0].Start)
		if err := try(change{server: roster.spares[0]}); err != nil {
			return err
		}
	}
	if roster.api.Remove == nil {
		return nil
	}
	r.simulator(func() { r.pools = r.findPools() })
	founders := r.withoutCoordinators(roster.founders)
	if len(founders) == 0 { // only other hosts have responded
		return nil
	}
	if err := try(change{server: founders[len(founders)-1], removes: true}); err != nil {
		return err
	}
	r.lessons.topology.mayShrink = len(roster.spares) == 0 || r.canShrink(founders)
	return nil
}

// canShrink reports whether a cluster that has its first size lets another server go, and still works. A system with a
// fixed number of copies may refuse.
func (r *rehearsal) canShrink(founders []*kernel.Node) bool {
	if len(founders) < 3 || r.opt.Quorum > 0 {
		return false
	}
	r.simulator(func() { r.roster.pending = &change{server: founders[0], removes: true} })
	for began := r.now(); r.finishChanges() != nil; r.client.Sleep(time.Second) {
		if r.now()-began > r.stallLimit() {
			return false
		}
	}
	return len(r.awaitWrites(nil, r.stallLimit()).stalled) == 0
}
