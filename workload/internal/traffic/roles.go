package traffic

import (
	"cmp"
	"slices"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/workload/internal/client"
	"github.com/hmdsefi/faultline/workload/internal/ops"
)

// whileCalled lets the client of one server rest before that server joins, and after its removal.
func (t *Traffic) whileCalled(server int, does Role) Role {
	demand := does.Demand
	does.Demand = func() int {
		if rounds := demand(); t.IsCalled(t.Servers[server]) {
			return rounds
		}
		return 0
	}
	return does
}

// stayingRole reads and writes at one server, even while that server is cut off or paused.
func (t *Traffic) stayingRole(server int) Role {
	node := t.Names[server]
	ticks := t.NewTicker(node)
	return Role{
		Demand: func() int {
			if t.isResting() && !t.away[server] {
				return 0
			}
			return ticks.roundsSlowedBy(t.slowdownAt(server))
		},
		Plan: func(r Round) Task {
			op := t.drawWorkload(r).Random(r)
			if r.IntN(4) == 3 && t.freshest != nil {
				op = *t.freshest
			}
			return CallAt(t.carefully(op, node), node)
		},
	}
}

// roamingRole looks for a server that accepts writes, and stays there until a write fails. It reads half of its writes back
// at one server after the other, during the write or right after it. So it sees a value that appears and then vanishes.
func (t *Traffic) roamingRole() Role {
	ticks := t.NewTicker("roaming")
	node, redirect, isLost := client.BeginningWith(t.FirstConfirmer, t.Names)[0], "", false
	return Role{
		Demand: func() int {
			if isLost || !t.hasWritten {
				return ticks.OneIn(FullSpeed)
			}
			if t.isResting() { // a chain waits for writes
				return ticks.Every(restingTicks)
			}
			return ticks.Rounds()
		},
		Plan: func(r Round) Task {
			op := t.drawWorkload(r).Write(r)
			when, reader := r.IntN(4), t.DrawServer(r.Rand)
			readsDuring, readsAfter := when == 3 && !t.HasCallbacks, when == 2 || when == 3 && t.HasCallbacks
			if isLost || t.IsRemoved(node) {
				node = cmp.Or(take(&redirect), t.After(node))
			}
			isLost = true // until the write has succeeded
			target := node
			if !t.mayTry(target) {
				op = t.carefully(op, target)
			}
			return func(me *client.Client, round int) {
				if readsDuring {
					me.Start(func() { t.readBack(me, round, op, reader) })
				}
				got := me.Call(round, op, target)
				t.Simulator(func() {
					if redirect = got.Redirect; got.Err == nil && (op.Function.IsWrite || t.mayTry(target) || t.accepts(target)) {
						node, isLost = target, false
					}
				})
				if readsAfter && got.Status != history.Fail {
					t.readBack(me, round, op, reader)
				}
			}
		},
	}
}

// readBack reads the effect of a write at each server in turn, beginning with node. It leaves out the idle followers, and
// ends after [BusiestCluster] reads.
func (t *Traffic) readBack(me *client.Client, round int, write ops.Operation, node string) {
	for i, reads := 0, 0; i < len(t.Called()) && reads < BusiestCluster && write.ReadBack != nil && t.Now() < t.Quiet(); i++ {
		var isIdle bool
		if t.Simulator(func() { isIdle = t.isIdleFollower(slices.Index(t.Names, node)) }); !isIdle {
			me.Call(round, *write.ReadBack, node)
			reads++
		}
		node = t.After(node)
	}
}

// burstRole sends many writes at once to one server.
func (t *Traffic) burstRole(server int) Role {
	node := t.Names[server]
	return Role{
		Demand: func() int { return take(&t.bursts[server]) },
		Plan: func(r Round) Task {
			r.IsBulk = true
			return CallAt(t.carefully(t.drawWorkload(r).Write(r), node), node)
		},
	}
}

// Overwriter is a workload whose writes replace earlier ones, and so hide their loss.
type Overwriter interface {
	// WriteOnce returns a write that nothing ever replaces, with its read.
	WriteOnce(id string) ops.Operation
}

// mostWrittenOnce limits those writes, because each server is asked for each of them in the end.
const mostWrittenOnce, mostWrittenOnceInChain = 16, 48

// addOnceWriter adds the client that makes such writes. It does so at first, and on each side of an outage when that begins.
func (t *Traffic) addOnceWriter() {
	i := slices.IndexFunc(t.Workloads, func(w Workload) bool { _, is := w.(Overwriter); return is })
	if i < 0 {
		return
	}
	t.AddRole("client-once", Role{
		Demand: func() int {
			if t.isChained {
				return min(len(t.onceAt), mostWrittenOnceInChain-len(t.writtenOnce)) + t.rereadsOwed
			}
			return min(len(t.onceAt), mostWrittenOnce-len(t.writtenOnce))
		},
		Plan: func(r Round) Task {
			if take(&t.rereadsOwed) > 0 {
				return t.reread()
			}
			node := t.Accepting()
			if len(t.onceAt) > 0 {
				node, t.onceAt = t.onceAt[0], t.onceAt[1:]
			}
			op := t.Workloads[i].(Overwriter).WriteOnce(r.ID)
			t.writtenOnce = append(t.writtenOnce, op)
			return CallAt(op, node)
		},
	})
}

// noteSent takes a call that has ended. A write that has got no further than an idle server needs no early repeat.
func (t *Traffic) noteSent(r client.Result) {
	if sent := t.History.Sent; len(sent) > 0 && sent[len(sent)-1].First == r.Operation && r.Status == history.Unknown && !r.IsIdle {
		t.unsure = append(t.unsure, sent[len(sent)-1])
	}
}

// addRepeater adds the client that repeats writes. It takes turns between the latest unknown outcome and any earlier write.
func (t *Traffic) addRepeater() {
	if len(t.Spec.Windows) == 0 {
		return
	}
	t.AddRole("client-repeating", Role{
		Demand: t.NewTicker("repeating").Rounds,
		Plan: func(r Round) Task {
			var w *ops.Sent
			if last := len(t.unsure) - 1; r.IntN(2) == 0 && last >= 0 {
				w, t.unsure = t.unsure[last], t.unsure[:last]
			} else if sent := t.History.Sent; len(sent) > 0 {
				w = sent[r.IntN(len(sent))]
			}
			node := t.DrawServer(r.Rand)
			if w == nil || !t.MayRepeat(w) {
				return func(*client.Client, int) {}
			}
			return func(me *client.Client, round int) { me.Repeat(round, w, node) }
		},
	})
}

// A delete leaves no value behind. So a system that rebuilds its state from its newest value goes wrong only if a delete is its
// last change, and a snapshot, a compaction or a restart follows. Other clients would soon write again, and hide that.

// Deleter is a workload that may have deletes.
type Deleter interface {
	// CanDelete reports whether the test has that function.
	CanDelete() bool
	// Deletion returns a delete, which is likely to find a value.
	Deletion(Round) ops.Operation
}

// addLastDeleter adds the client that makes the last change before a rest of all clients. An administrative operation follows it.
// Rests lower the load, so only a quarter of the runs have them.
func (t *Traffic) addLastDeleter() {
	var deleters []Deleter
	for _, w := range t.Workloads {
		if d, ok := w.(Deleter); ok && d.CanDelete() {
			deleters = append(deleters, d)
		}
	}
	if len(deleters) == 0 || t.Parts.Sim.Stream("workload/rests").Below(0, 4) != 0 {
		return
	}
	admins := slices.DeleteFunc(slices.Clone(t.Admins), func(a ops.Admin) bool { return a.Undo != nil })
	t.AddRole("client-deleting", Role{
		Demand: t.NewTicker("deleting").rests,
		Plan: func(r Round) Task {
			node := t.Accepting()
			op := t.carefully(deleters[r.IntN(len(deleters))].Deletion(r), node)
			follow := func(*client.Client, int) {}
			if len(admins) > 0 {
				a, target, moment := admins[r.IntN(len(admins))], t.DrawTarget(r.Rand), t.drawInterruption(r.Rand)
				follow = func(me *client.Client, round int) { t.beginAdmin(me, round, a, target, moment) }
			}
			return func(me *client.Client, round int) {
				me.Sleep(FullSpeed * t.Pace.Tick) // for the writes that have begun
				if t.Now() < t.Quiet() && me.Call(round, op, node).Err == nil {
					follow(me, round)
				}
			}
		},
	})
}
