package workload

import (
	"math/rand/v2"
	"slices"
)

// A delete leaves no value behind. So a system that rebuilds its state from its newest value goes wrong only if a delete is its
// last change, and a snapshot, a compaction or a restart follows. Other clients would soon write again, and hide that.

// deleter is an object that may have deletes.
type deleter interface {
	// canDelete reports whether the test has that function.
	canDelete() bool
	// deletion returns a delete, which is likely to find a value.
	deletion(r *rand.Rand, id string) operation
}

// addLastDeleter adds the client that makes the last change before a rest of all clients. An administrative operation follows it.
// Rests lower the load, so only a quarter of the runs have them.
func (c *cluster) addLastDeleter() {
	var objects []deleter
	for _, o := range c.objects {
		if d, ok := o.(deleter); ok && d.canDelete() {
			objects = append(objects, d)
		}
	}
	if len(objects) == 0 || c.parts.Sim.Stream("workload/rests").Below(0, 4) != 0 {
		return
	}
	admins := slices.DeleteFunc(slices.Clone(c.admins), func(a Admin) bool { return a.Undo != nil })
	c.addRole("client-deleting", role{
		demand: c.outages.newPace("deleting").rests,
		plan: func(r *rand.Rand, id string) task {
			node := c.accepting()
			op := c.carefully(objects[r.IntN(len(objects))].deletion(r, id), node)
			follow := func(*caller, int) {}
			if len(admins) > 0 {
				a, target, moment := admins[r.IntN(len(admins))], c.drawServer(r), c.drawInterruption(r)
				follow = func(me *caller, round int) { me.beginAdmin(round, a, target, moment) }
			}
			return func(me *caller, round int) {
				me.client.Sleep(fullSpeed * c.times.tick) // for the writes that have begun
				if me.now() < me.quiet() && me.call(round, op, node).err == nil {
					follow(me, round)
				}
			}
		},
	})
}

// rests silences the clients now and then while writes succeed. It returns 1 if such a rest begins at this tick.
func (p pace) rests() int {
	const takeovers = 2 // for a rest, and on average between two rests
	// Each rest restarts the bound on progress. Rests during an outage of minutes would therefore hide a stall.
	isEarly := p.now() < p.parts.Plan.Ready+p.times.faultPhase
	if !isEarly || p.isSilent || !p.hasWritten || p.isFailing || p.oneIn(takeovers*ticksPerTakeover) == 0 {
		return 0
	}
	p.isSilent, p.restEnds = true, p.now()+takeovers*p.times.takeover
	return 1
}
