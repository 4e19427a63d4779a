package workload

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/hmdsefi/faultline/history"
)

// callbackLanes is how many nodes make up each client of callback servers. Such a node waits for one response at a time.
const callbackLanes = 3

// mostPerTick is how many operations a client in ordinary Go begins at once.
const mostPerTick = 64

// task is the work of one round of a client. It makes calls.
type task func(c *caller, round int)

// role is what a client does. Its functions run within the simulator.
type role struct {
	// demand returns how many more rounds the client should begin. It is asked once for each tick.
	demand func() int
	// plan returns the work of a round. Only the timing of a round may depend on the faults. So shrinking can
	// remove a fault and keep the rounds.
	plan func(r *rand.Rand, id string) task
}

// addClients adds the clients that work during the faults.
func (c *cluster) addClients() {
	for i, node := range c.names {
		c.addRole("client-"+node, c.whileCalled(i, c.stayingRole(i)))
	}
	c.addRole("client-roaming", c.roamingRole())
	for i, node := range c.names {
		c.addRole("burst-"+node, c.whileCalled(i, c.burstRole(i)))
		c.addRole("probe-"+node, c.whileCalled(i, c.probeRole(i)))
	}
	for _, o := range c.objects {
		if p, ok := o.(provoker); ok {
			p.addClients()
		}
	}
	c.addLargeWriter()
	c.addRepeater()
	c.addLastDeleter()
}

// whileCalled lets the client of one server rest before that server joins, and after its removal.
func (c *cluster) whileCalled(server int, does role) role {
	demand := does.demand
	does.demand = func() int {
		if rounds := demand(); c.isCalled(c.servers[server]) {
			return rounds
		}
		return 0
	}
	return does
}

// stayingRole reads and writes at one server, even while that server is cut off or paused.
func (c *cluster) stayingRole(server int) role {
	pace := c.outages.newPace(c.names[server])
	return role{
		demand: func() int { return pace.roundsSlowedBy(c.outages.slowdownAt(server)) },
		plan: func(r *rand.Rand, id string) task {
			op := c.objects[r.IntN(len(c.objects))].random(r, id)
			if r.IntN(4) == 3 && c.freshest != nil {
				op = *c.freshest
			}
			op = c.carefully(op, c.names[server])
			return func(me *caller, round int) { me.call(round, op, c.names[server]) }
		},
	}
}

// roamingRole looks for a server that accepts writes, and stays there until a write fails. It reads half of its writes back
// at one server after the other, during the write or right after it. So it sees a value that appears and then vanishes.
func (c *cluster) roamingRole() role {
	pace := c.outages.newPace("roaming")
	node, redirect, isLost := c.names[0], "", false
	return role{
		demand: func() int {
			if isLost || !c.outages.hasWritten || c.outages.isWriteOverdue() {
				return pace.roundsAtFullSpeed()
			}
			return pace.rounds()
		},
		plan: func(r *rand.Rand, id string) task {
			op := c.objects[r.IntN(len(c.objects))].write(r, id, false)
			when, reader := r.IntN(4), c.drawServer(r)
			readsDuring, readsAfter := when == 3 && !c.hasCallbacks, when == 2 || when == 3 && c.hasCallbacks
			if isLost || c.isRemoved(node) {
				node = cmp.Or(take(&redirect), c.after(node))
			}
			isLost = true // until the write has succeeded
			target := node
			if !c.isAnyServerDefinite() {
				op = c.carefully(op, target)
			}
			return func(me *caller, round int) {
				if readsDuring {
					me.start(func() { me.readBack(round, op, reader) })
				}
				written := me.call(round, op, target)
				c.simulator(func() {
					if redirect = written.redirect; written.err == nil {
						node, isLost = target, false
					}
				})
				if readsAfter && written.Status != history.Fail {
					me.readBack(round, op, reader)
				}
			}
		},
	}
}

// readBack reads the effect of a write at each server in turn, beginning with node. It leaves out the idle followers, and
// ends after [busiestCluster] reads.
func (c *caller) readBack(round int, write operation, node string) {
	for i, reads := 0, 0; i < len(c.called()) && reads < busiestCluster && write.readBack != nil && c.now() < c.quiet(); i++ {
		var isIdle bool
		if c.simulator(func() { isIdle = c.outages.isIdleFollower(slices.Index(c.names, node)) }); !isIdle {
			c.call(round, *write.readBack, node)
			reads++
		}
		node = c.after(node)
	}
}

// burstRole sends many writes at once to one server.
func (c *cluster) burstRole(server int) role {
	return role{
		demand: func() int { return take(&c.outages.bursts[server]) },
		plan: func(r *rand.Rand, id string) task {
			op := c.objects[r.IntN(len(c.objects))].write(r, id, true)
			return func(me *caller, round int) { me.call(round, op, c.names[server]) }
		},
	}
}

// addRole adds the nodes of a client.
func (c *cluster) addRole(name string, does role) {
	owed, askedAt := 0, c.now()
	due := func(most int) (count int, goesOn bool) {
		c.simulator(func() {
			if now := c.now(); now != askedAt {
				c.outages.look()
				if demand := does.demand(); demand > 0 {
					owed = demand // what the lanes have not managed is dropped
				}
				askedAt = now
			}
			if c.progress.isProbingLock() {
				owed = 0
			}
			count, goesOn = min(owed, most), c.now() < c.quiet()
			owed -= count
		})
		return count, goesOn
	}
	if !c.hasCallbacks {
		c.addClient(name, func(me *caller) { me.work(does, func() (int, bool) { return due(mostPerTick) }) })
		return
	}
	for lane := range callbackLanes {
		c.addClient(fmt.Sprint(name, "-", lane+1), func(me *caller) { me.work(does, func() (int, bool) { return due(1) }) })
	}
}

// work makes the rounds of a client until the faults end. It then waits for its calls, which would end with its process.
func (c *caller) work(does role, due func() (count int, goesOn bool)) {
	for round := range c.process.OperationsAtTicks(c.times.tick, due) {
		var do task
		c.simulator(func() { do = does.plan(c.process.Rand, c.id(round)) })
		c.start(func() { do(c, round) })
	}
	c.started.Wait()
}

// start calls f. In ordinary Go it does not wait for f.
func (c *caller) start(f func()) {
	if c.hasCallbacks {
		f()
	} else {
		c.started.Go(f)
	}
}

// take returns the value of a variable, and resets the variable.
func take[T any](variable *T) (value T) {
	value, *variable = *variable, value
	return value
}
