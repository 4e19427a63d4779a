// Package traffic is the first stage of a workload. Its clients provoke the system while the faults last, and record a history.
// They watch the faults and the responses to choose their calls. Nothing that they learn reaches a verdict.
package traffic

import (
	"fmt"
	"math/rand/v2"

	"github.com/hmdsefi/faultline/workload/internal/client"
	"github.com/hmdsefi/faultline/workload/internal/ops"
)

// Workload makes the operations of one workload. Its methods run within the simulator.
type Workload interface {
	Name() string
	// Random returns any operation.
	Random(Round) ops.Operation
	// Write returns an operation that changes the state.
	Write(Round) ops.Operation
}

// Provoker is a workload with clients of its own.
type Provoker interface {
	AddClients(*Traffic)
}

// Config is what the stage gets.
type Config struct {
	Workloads []Workload
	Admins    []ops.Admin

	// These fields are what the baseline has seen.
	Capacities     map[string]ops.Capacity // of the workloads that get large values
	FirstConfirmer string                  // of a write
	Mute           []string                // the servers that never respond to a client
	HasOpenWrites  bool                    // some server leaves the outcome of each write unknown
	MayShrink      bool                    // the cluster lets a member go without a replacement
}

// Traffic is the clients of one run. Its fields change only within the simulator.
type Traffic struct {
	*client.Set
	Config
	periods
	standings
	chained

	freshest    *ops.Operation  // the read that shows the latest confirmed write; may be nil
	writtenOnce []ops.Operation // the writes that nothing replaces
	unsure      []*ops.Sent     // the writes that wait for their first repeat after an unknown outcome
	largeBytes  map[string]int  // of the large values that were written, by workload
	isChanged   bool            // an administrative change of the members has not been undone
}

// Add adds the clients to a run.
func Add(clients *client.Set, cfg Config) *Traffic {
	t := &Traffic{Set: clients, Config: cfg, largeBytes: map[string]int{}}
	t.watchPeriods()
	t.drawCare()
	clients.OnReturn(t.learn)

	for i, node := range t.Names {
		t.AddRole("client-"+node, t.whileCalled(i, t.stayingRole(i)))
	}
	t.AddRole("client-roaming", t.roamingRole())
	for i, node := range t.Names {
		t.AddRole("burst-"+node, t.whileCalled(i, t.burstRole(i)))
		t.AddRole("probe-"+node, t.whileCalled(i, t.probeRole(i)))
	}
	for _, w := range t.Workloads {
		if p, ok := w.(Provoker); ok {
			p.AddClients(t)
		}
	}
	t.addOnceWriter()
	t.addLargeWriter()
	t.addRepeater()
	t.addLastDeleter()
	t.addOperators()
	return t
}

// learn takes a call that has ended.
func (t *Traffic) learn(op ops.Operation, r client.Result) {
	if op.Function.Workload == "" || op.Repeats != nil || op.Call == nil || t.Now() >= t.Quiet() {
		return
	}
	t.noteStanding(op, r)
	t.noteSent(r)
	if !op.Function.IsWrite {
		t.noteRead(r)
		return
	}
	if r.Err == nil && op.ReadBack != nil {
		t.freshest = op.ReadBack
	}
	t.noteWrite(op, r)
}

// Round is what a workload gets to make one operation.
type Round struct {
	*rand.Rand
	// ID differs for each operation of a run, and is like "c2-17".
	ID string
	// IsBulk says that the operation is one of many at once.
	IsBulk bool

	traffic *Traffic
}

// Nth returns the round for one of several operations.
func (r Round) Nth(n int) Round {
	r.ID = fmt.Sprint(r.ID, "-", n+1)
	return r
}

// Holds reports whether an owner keeps its lock for now, so that its hold outlasts a failover or a restart.
func (r Round) Holds() bool { return r.traffic.keepsLock() }

func (t *Traffic) drawWorkload(r Round) Workload { return t.Workloads[r.IntN(len(t.Workloads))] }

// callbackLanes is how many nodes make up each client of callback servers. Such a node waits for one response at a time.
const callbackLanes = 3

// mostPerTick is how many operations a client in ordinary Go begins at once.
const mostPerTick = 64

// Task is the work of one round of a client. It makes calls.
type Task func(me *client.Client, round int)

// Role is what a client does. Its functions run within the simulator.
type Role struct {
	// Demand returns how many more rounds the client should begin. It is asked once for each tick.
	Demand func() int
	// Plan returns the work of a round. Only the timing of a round may depend on the faults. So shrinking can
	// remove a fault and keep the rounds.
	Plan func(Round) Task
}

// AddRole adds the nodes of a client.
func (t *Traffic) AddRole(name string, does Role) {
	owed, askedAt := 0, t.Now()
	due := func(most int) (count int, goesOn bool) {
		t.Simulator(func() {
			if now := t.Now(); now != askedAt {
				t.look()
				if demand := does.Demand(); demand > 0 {
					owed = demand // what the lanes have not managed is dropped
				}
				askedAt = now
			}
			count, goesOn = min(owed, most), t.Now() < t.Quiet()
			owed -= count
		})
		return count, goesOn
	}
	if !t.HasCallbacks {
		t.Add(name, func(me *client.Client) { t.work(me, does, func() (int, bool) { return due(mostPerTick) }) })
		return
	}
	for lane := range callbackLanes {
		t.Add(fmt.Sprint(name, "-", lane+1), func(me *client.Client) { t.work(me, does, func() (int, bool) { return due(1) }) })
	}
}

// work makes the rounds of a client until the faults end. It then waits for its calls, which would end with its process.
func (t *Traffic) work(me *client.Client, does Role, due func() (count int, goesOn bool)) {
	for round := range me.Process.OperationsAtTicks(t.Pace.Tick, due) {
		var do Task
		t.Simulator(func() { do = does.Plan(Round{Rand: me.Process.Rand, ID: me.ID(round), traffic: t}) })
		me.Start(func() { do(me, round) })
	}
	me.Wait()
}

// addPacedClient adds a client that makes one round at a time until the faults end. rounds runs within the simulator, and returns 1
// if a round begins at the current tick.
func (t *Traffic) addPacedClient(name string, rounds func() int, do Task) {
	due := func() (count int, goesOn bool) {
		t.Simulator(func() {
			t.look()
			count, goesOn = rounds(), t.Now() < t.Quiet()
		})
		return count, goesOn
	}
	t.Add(name, func(me *client.Client) {
		for round := range me.Process.OperationsAtTicks(t.Pace.Tick, due) {
			do(me, round)
		}
	})
}

// CallAt returns the task that makes one call.
func CallAt(op ops.Operation, node string) Task {
	return func(me *client.Client, round int) { me.Call(round, op, node) }
}

// take returns the value of a variable, and resets the variable.
func take[T any](variable *T) (value T) {
	value, *variable = *variable, value
	return value
}
