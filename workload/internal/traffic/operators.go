package traffic

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload/internal/client"
	"github.com/hmdsefi/faultline/workload/internal/cluster"
	"github.com/hmdsefi/faultline/workload/internal/ops"
)

// addOperators adds a client for each administrative operation, and one that changes the members.
func (t *Traffic) addOperators() {
	for i, a := range t.Admins {
		name := fmt.Sprint("operator-", i+1)
		t.addPacedClient(name, t.NewTicker(name).adminRounds, func(me *client.Client, round int) { t.administer(me, round, a) })
	}
	if t.Members.MayChange() {
		const name = "operator-members"
		t.addPacedClient(name, t.NewTicker(name).memberRounds, t.changeMembers)
	}
}

// adminRounds is like [Ticker.Rounds] for an operator. An operator rests in half of the periods, and hurries while a server is away.
func (k Ticker) adminRounds() int {
	switch t := k.t; {
	case t.Parts.Sim.Again(k.draws.Derive("periods")).Below(t.period, 2) == 0:
		return 0
	case slices.Contains(t.away, true):
		return k.OneIn(max(client.TicksPerTakeover/4, k.sinceChange()/4))
	}
	return k.OneIn(2 * client.TicksPerTakeover)
}

// administer is one round of an operator.
func (t *Traffic) administer(me *client.Client, round int, a ops.Admin) {
	r := me.Process.Rand
	target, lasts := t.DrawTarget(r), time.Duration(r.Int64N(int64(2*t.Pace.Takeover)))
	if a.Undo == nil {
		t.beginAdmin(me, round, a, target, t.drawInterruption(r))
		return
	}
	undo := a.Undo(target)
	if !t.beginChange(undo) {
		return
	}
	t.beginAdmin(me, round, a, target, t.drawInterruption(r))
	me.Sleep(max(min(lasts, t.Quiet()-t.Now()), 0))
	for t.Now() < t.Quiet() {
		if me.CallAny(round, undo).IsOK() {
			t.Simulator(func() { t.isChanged = false })
			return
		}
		me.Sleep(t.Pace.Takeover / 2)
	}
}

// beginChange reports whether an operator may change the members now. undo reverses that change.
func (t *Traffic) beginChange(undo ops.Operation) (mayBegin bool) {
	t.Simulator(func() {
		mayBegin, t.isChanged = !t.isChanged, true
		isKnown := func(other ops.Operation) bool {
			return other.Function.Name == undo.Function.Name && other.Args == undo.Args
		}
		if mayBegin && !slices.ContainsFunc(t.Members.Undos, isKnown) {
			t.Members.Undos = append(t.Members.Undos, undo)
		}
	})
	return mayBegin
}

// memberRounds is like [Ticker.Rounds] for the operator that changes the members. It hurries while a change is due.
func (k Ticker) memberRounds() int {
	t := k.t
	switch m := &t.Members; {
	case m.Pending == nil && len(m.Waiting) > 0 && t.Now() < m.StartedAt+t.waitOf(m.Waiting[len(m.Waiting)-1]):
		return 0
	case m.Pending != nil || len(m.Waiting) > 0:
		return k.OneIn(max(FullSpeed, k.sinceChange()/4))
	case len(t.removable()) == 0:
		return 0
	case len(m.Current) > len(m.Founders): // it completes a replacement
		return k.OneIn(client.TicksPerTakeover / 2)
	case !t.hasHadFault || t.Parts.Sim.Again(k.draws.Derive("shrinks")).Below(0, 3) > 0:
		return 0 // most runs keep their size, because a smaller cluster stalls at each fault
	}
	return k.adminRounds()
}

// waitOf returns how long a spare runs alone. Half of the spares wait for long enough to hold an election of their own.
func (t *Traffic) waitOf(spare *kernel.Node) time.Duration {
	draws := kernel.Seq{Stream: t.Parts.Sim.Stream("workload/spares").Derive(spare.Name())}
	if draws.Below(2) == 0 {
		return 0
	}
	return time.Duration(draws.Between(int64(t.Pace.Takeover/2), int64(2*t.Pace.Takeover)))
}

// removable returns the servers of which one may be removed now. No spare replaces a server that never responds to a client.
// A server that has lost data goes first, or else the others might be no majority.
func (t *Traffic) removable() []*kernel.Node {
	m, least := &t.Members, len(t.Members.Founders)
	if t.MayShrink {
		least--
	}
	if m.Remove == nil || len(m.Current) <= least {
		return nil
	}
	candidates := t.Removable(t.Mute)
	if sound := cluster.Except(candidates, t.Injector().Destroyed()); len(sound) < len(candidates) {
		return cluster.Except(candidates, sound)
	}
	return candidates
}

// changeMembers is one round of that operator. Half of its removals take a server that is away, if there is one.
// A later round repeats a change that fails.
func (t *Traffic) changeMembers(me *client.Client, round int) {
	random := me.Process.Rand
	pick, prefersAway, lingers := random.Int(), random.IntN(2) == 0, time.Duration(random.Int64N(int64(2*t.Pace.Takeover)))
	var change *cluster.Change
	t.Simulator(func() {
		if candidates := t.removable(); t.Members.Unfinished() == nil && len(candidates) > 0 {
			isPresent := func(server *kernel.Node) bool { return !t.away[slices.Index(t.Servers, server)] }
			if away := slices.DeleteFunc(slices.Clone(candidates), isPresent); prefersAway && len(away) > 0 {
				candidates = away
			}
			t.Members.Begin(cluster.Change{Server: candidates[pick%len(candidates)], Removes: true})
		}
		change = t.Members.Pending
	})
	if change != nil && me.CallAny(round, t.Members.OperationOf(change)).IsOK() {
		t.Simulator(func() { t.Confirm(change, min(lingers, t.Quiet()-t.Now())) })
	}
}
