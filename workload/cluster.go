package workload

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/world"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
)

// defaultBudget is the budget of a test that sets none.
const defaultBudget = 2 * time.Minute

// Add adds the clients and the checks of some workloads to a world. Call it once, in the setup of [faultline.Run], after the
// servers were added. A mistake in the arguments is a setup error.
//
// Add also changes the faults and two defaults:
//
//   - The faults are [fault.Default], [fault.LongOutages] and [fault.Operations], unless the setup calls [faultline.World.Faults].
//     While [Progress] is promised, the kinds of outage among the faults also outlast its bound. [Options.Survives], [Members]
//     and a second version of the servers add their own faults.
//   - The length of a run follows from the takeover, unless [faultline.Options] has a Duration or a QuietFor. In any case
//     the run goes on until the replicas have been compared.
//   - The budget is two minutes, unless FAULTLINE_BUDGET or the number of seeds is set.
func Add(w *faultline.World, opt Options, workloads ...Workload) {
	c := &cluster{
		world:      w,
		parts:      world.PartsOf(w),
		opt:        opt,
		standings:  map[string]standing{},
		idleErrors: map[*history.Operation]string{},
		calm:       calmReads{usual: habits{}},
		retries:    retries{windows: map[object]time.Duration{}},
		largeBytes: map[sizable]int{},
	}
	if err := c.configure(workloads); err != nil {
		w.Sim().Misuse(fmt.Errorf("workload: %w", err))
		return
	}
	if len(c.sizables()) > 0 {
		c.outline += " with large values"
	}
	first, isRehearsal := c.parts.Rehearsal(c.outline)
	c.traffic = watchTraffic(c.parts.Machines.Net, slices.Concat(c.servers, c.roster.spares))
	c.lessons, _ = first.Lessons.(*lessons)
	if c.lessons == nil { // the first run comes next, or this is it
		c.lessons = newLessons()
	}
	if isRehearsal {
		c.addRehearsal(first)
		return
	}
	c.times = timesOf(opt, c.lessons, c.lease)
	c.pools = c.findPools()
	c.enlist(c.roster.spares...)
	c.setDefaults()
	c.addMishaps()
	c.parts.Promises = opt.demands(c.lease)
	c.outages = watchOutages(c)
	c.addClients()
	c.addOperators()
	c.addAudit()
	if opt.promises(Progress) {
		c.checkProgress()
	}
}

// cluster is the system under test in one run, with what its clients know. Clients in ordinary Go use the fields
// that change only within [cluster.simulator].
type cluster struct {
	world *faultline.World
	parts *world.World
	opt   Options

	servers       []*kernel.Node
	names         []string         // of the servers
	pools         [][]*kernel.Node // see [cluster.findPools]
	hasCallbacks  bool             // the servers are callback nodes, and so are the clients
	testsServices bool             // the world has no servers but ready-made services
	lessons       *lessons
	times         times

	objects []object
	outline string        // says which functions and requests the objects have
	lock    *lock         // one of the objects; may be nil
	lease   time.Duration // of the lock
	admins  []Admin
	clients int // how many have been added

	traffic    *traffic
	outages    *outages
	records    []record                      // of the operations on objects
	running    int                           // calls that have not returned
	confirmer  string                        // the server that has last confirmed a write; may be empty
	freshest   *operation                    // the read that shows the latest confirmed write; may be nil
	standings  map[string]standing           // by the name of the server
	idleErrors map[*history.Operation]string // the kind of each, see [cluster.noteIdleError]
	calm       calmReads
	members    membership
	retries    retries
	largeBytes map[sizable]int // of the large values that were written
	roster     roster
	unexpected verdict   // see [cluster.checkError]
	progress   *progress // nil unless the run checks it

	isUndecided bool // a search for an order has reached its limit
}

// record is an operation of the history, with what it has worked on.
type record struct {
	*history.Operation
	object  object
	isWrite bool
}

// configure checks the arguments of [Add], and takes them.
func (c *cluster) configure(workloads []Workload) error {
	switch {
	case len(c.parts.Plan.Writes) > 0:
		return errors.New("Add is called twice; pass all workloads to one call")
	case !c.parts.Plan.IsDefault && c.parts.Plan.Quiet == 0:
		return errors.New("the replicas are compared in the quiet phase, and faultline.Options.QuietFor says that there is none; remove it")
	}
	if err := errors.Join(c.opt.validate(), c.findServers()); err != nil {
		return err
	}
	for i, w := range workloads {
		if value := reflect.ValueOf(w); w == nil || value.Kind() == reflect.Pointer && value.IsNil() {
			return fmt.Errorf("workload number %d is nil", i+1)
		}
		if err := w.addTo(c); err != nil {
			return err
		}
	}
	if len(c.objects) == 0 {
		return errors.New("nothing is written; pass Keys or another workload to Add")
	}
	if q := c.opt.Quorum; q < 0 || q > len(c.servers) {
		return fmt.Errorf("Options.Quorum is %d; it must be from 0 to the %d servers that clients call", q, len(c.servers))
	}
	c.roster.founders, c.roster.current = slices.Clone(c.servers), slices.Clone(c.servers)
	return cmp.Or(c.checkMishaps(), c.checkMembers())
}

func (c *cluster) findServers() error {
	all := c.parts.Machines
	services := c.parts.Services.Names() // they all speak TCP
	if c.testsServices = len(all.Group(machines.Servers)) == 0; c.testsServices {
		for _, name := range services {
			all.Join(machines.Servers, all.Of(all.Sim.Node(name)))
		}
	}
	servers := all.Group(machines.Servers)
	if c.opt.Servers != nil {
		servers = nil
	}
	for i, n := range c.opt.Servers {
		if n == nil || n.Sim() != all.Sim {
			return fmt.Errorf("Options.Servers[%d] is not a node of this world; pass the nodes that this call of the setup has added", i)
		}
		if slices.Contains(c.opt.Servers[:i], n) {
			return fmt.Errorf("Options.Servers lists %s twice; list each server once", n.Name())
		}
		servers = append(servers, all.Of(n.Node))
	}
	if len(servers) == 0 {
		return errors.New("there are no servers; add them before the workload")
	}
	isCallback := func(m *machines.Machine) bool {
		return m.Kind == machines.Callback && !slices.Contains(services, m.Name())
	}
	c.hasCallbacks = isCallback(servers[0])
	for _, m := range servers {
		if isCallback(m) != c.hasCallbacks {
			return fmt.Errorf("only one of %s and %s is a callback node, and a client cannot call both; set Options.Servers", servers[0].Name(), m.Name())
		}
		c.servers, c.names = append(c.servers, m.Node), append(c.names, m.Name())
	}
	return nil
}

// addObject adds the object of a workload. outline says what its first run depends on, and writes are its functions that
// change the state.
func (c *cluster) addObject(o object, outline string, writes ...function) error {
	if slices.ContainsFunc(c.objects, func(other object) bool { return other.name() == o.name() }) {
		return fmt.Errorf("%s is passed twice; a test has at most one workload of each type", o.name())
	}
	c.objects, c.outline = append(c.objects, o), c.outline+o.name()+outline
	for _, f := range writes {
		c.parts.Plan.Writes = append(c.parts.Plan.Writes, f.name)
	}
	return nil
}

func (c *cluster) setDefaults() {
	c.parts.Budget, c.parts.Plan.MayStall = defaultBudget, !c.opt.promises(Progress)
	rules := slices.Concat(fault.Default(), fault.LongOutages(), fault.Operations())
	if c.testsServices { // their data is not on a simulated disk
		rules = slices.DeleteFunc(rules, func(r fault.Rule) bool {
			kind, _ := r.Kind.Info()
			return kind.Area == fault.AreaDisk
		})
	}
	c.parts.Plan.SetDefaultRules(rules)
	c.parts.Plan.Kinds = func() [][]*kernel.Node { return c.pools }
	c.parts.Plan.ShardTakeover, c.parts.Plan.ClientPause = c.lessons.topology.shardTakeover, fullSpeed*c.times.tick
	c.parts.Plan.HasStalled = c.lessons.topology.hasStalled
	if c.parts.Plan.IsDefault {
		c.parts.Plan.SetOwnLengths(c.times.faultPhase, c.times.takeover)
		c.parts.Plan.FirstWrite = c.lessons.start
	}
}

// simulator calls f within the simulator, where no other goroutine runs.
func (c *cluster) simulator(f func()) { c.parts.Programs.Call(f) }

// suspendStalls stops the stalls of goroutines, or lets them go on. See [times.stallsWithin].
func (c *cluster) suspendStalls(suspend bool) {
	if !c.hasCallbacks {
		c.parts.Programs.Runtime.SuspendStalls(suspend)
	}
}

func (c *cluster) now() time.Duration { return c.parts.Sim.Now().Sub(0) }

// quiet returns when the faults end. That time is known once the clients have started.
func (c *cluster) quiet() time.Duration { return c.parts.Plan.Quiet }

// accepting returns the server that is most likely to accept a write.
func (c *cluster) accepting() string {
	if c.confirmer == "" || c.isRemoved(c.confirmer) {
		return c.called()[0]
	}
	return c.confirmer
}

// after returns the server that follows a server, or the first server if node is none.
func (c *cluster) after(node string) string {
	names := c.called()
	return names[(slices.Index(names, node)+1)%len(names)]
}

// showsProgress reports whether an operation is a confirmed write that has needed a working cluster. The search of
// failovers measures a takeover by the same rule.
func (c *cluster) showsProgress(op *history.Operation) bool {
	return c.parts.Plan.Writes.ShowsProgress(op)
}

// operationsOf returns the history of an object.
func (c *cluster) operationsOf(o object) (ops []*history.Operation) {
	for _, r := range c.records {
		if r.object == o {
			ops = append(ops, r.Operation)
		}
	}
	return ops
}
