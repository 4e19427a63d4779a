package simgo

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"runtime/debug"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// Process is one incarnation of a node whose program is ordinary Go.
type Process struct {
	kernel.Idle
	runtime  *Runtime
	node     *kernel.Node
	main     func()
	number   uint32 // in the runtime
	timer    *kernel.Timer
	due      int64 // when the first timer of the program is, by the runtime's count
	wakeUps  int   // by its timers
	spins    int   // very short waits in a row, see throttle
	started  kernel.Time
	fired    int64 // the monotonic clock shows at least this, see fire
	forked   bool  // see Runtime.Fork
	over     bool  // it has crashed or exited
	returned bool  // its main function has returned
	exit     Exit  // zero unless it has ended by itself
	onEnd    []func()
	signals  signals
	command  *linkedCommand // nil for a process of Runtime.Main
	launch   Launch
	guest    *Guest // nil for the program of the node
}

// Main makes the program of a node from a function like main: it runs on a goroutine
// of its own each time that the node starts, and the process exits when it returns.
func (r *Runtime) Main(main func()) kernel.Factory {
	return func(n *kernel.Node) kernel.Handler {
		r.bind(n.Sim())
		return &Process{runtime: r, node: n, main: main}
	}
}

// Fork is like [Runtime.Main], but each process begins with a copy of the test's package variables,
// and initializes no package. What those variables point at on the heap is shared.
func (r *Runtime) Fork(main func()) kernel.Factory {
	return func(n *kernel.Node) kernel.Handler {
		p := r.Main(main)(n).(*Process)
		p.forked = true
		return p
	}
}

// Node returns the node that the process runs on.
func (p *Process) Node() *kernel.Node { return p.node }

// OnEnd calls f when the process has ended, in whatever way, and has no goroutines any more. Use it
// to release the process's operating system resources.
func (p *Process) OnEnd(f func()) { p.onEnd = append(p.onEnd, f) }

// Start starts the process. The simulator calls it.
func (p *Process) Start() {
	r, n := p.runtime, p.node
	if r != running {
		n.Sim().Misuse(fmt.Errorf("simgo: the program of node %s cannot start outside of Runtime.Run", n.Name()))
		return
	}
	m := r.machine(n)
	if m.number > maxNodes {
		n.Sim().Misuse(fmt.Errorf("simgo: node %s cannot start: at most %d nodes of a run can run programs; use fewer nodes, or callbacks for some of them", n.Name(), maxNodes))
		return
	}
	silentTest = r.Silent
	r.followCallers()
	p.number, p.started = door.newProcess(m.stalls), n.Sim().Now()
	if p.isTest() {
		// Tests have short timeouts, so repeated stalls at one place become rarer. Tests that were
		// written for a real clock also expect it to move between two readings.
		door.markTest(p.number, !p.forked)
	}
	if p.forked {
		door.copyVariables(p.number)
	}
	p.timer = n.NewTimerFunc(p.fire)
	r.processes, r.nodes = append(r.processes, p), append(r.nodes, n)
	r.live = append(r.live, p)
	identity := m.newIdentity(p)
	go func() {
		door.enterProcess(p.number, identity)
		defer func() {
			if p.returned {
				return
			}
			if v := recover(); v != nil {
				r.panicked(v)
			}
			p.failed(kernel.KindFatal, "the main function called t.FailNow, t.Fatal or runtime.Goexit")
		}()
		p.initialize()
		door.beginMain()
		p.main()
		p.returned = true
		r.exited(0)
	}()
}

// isTest reports whether the process runs an ordinary test, and not the program of a node.
func (p *Process) isTest() bool { return p.forked || isolateTests }

// initialize does what a process does before main: it initializes the packages of the
// program. Their variables are as the linker has made them.
func (p *Process) initialize() {
	os.Args = []string{p.node.Name()}
	p.Enter()
	setEnvironment(p.environment())
	p.Leave()
	p.initializeLibrary()
	if p.command != nil {
		p.initializeCommand()
		return
	}
	if p.forked {
		return
	}
	for _, i := range p.runtime.packages {
		door.initPackage(i)
	}
	door.initDone()
	_ = flag.CommandLine.Parse(nil) // testing.Short and the like want it
}

// end takes away what is left of the process.
func (p *Process) end() {
	p.over = true
	door.killProcess(p.number)
	p.runtime.processes[p.number] = nil
	for _, f := range p.onEnd {
		f()
	}
}

// panicked is called for a panic that nothing has recovered, on its goroutine. It does
// not return, unless the runtime is to crash.
func (r *Runtime) panicked(v any) {
	if _, ok := v.(interface{ IsOfEarlierRun() }); ok {
		r.refuseLeftover()
		return
	}
	message := text(v)
	p := Current()
	if r.givesUp(v) || r.FailStop != nil && r.FailStop(p.node, message) {
		r.exited(2)
	}
	if e, ok := v.(bubbleDeadlock); ok {
		p.Enter()
		f := r.describeBubble(e)
		f.Node = p.node.Name()
		r.sim.Fail(f)
		select {}
	}
	p.failed(kernel.KindPanic, message+BubbleNote())
}

// refuseLeftover ends a run that uses a channel or a timer of an earlier run. It returns only for a test that was not written for a
// simulation, whose process crashes instead.
func (r *Runtime) refuseLeftover() {
	if isolateTests {
		return
	}
	p, at := Current(), Caller()
	p.Enter()
	err := fmt.Errorf("simgo: %s uses a connection, a channel or a timer of an earlier run at %s; "+
		"all nodes and all runs share the variables of test files, and captured variables, "+
		"so create it in the node's own function, or keep it with workload.Connection", p.node.Name(), at)
	r.refusal.CompareAndSwap(nil, &err) // a failure would not replay
	r.sim.Misuse(err)
	select {}
}

// text returns what the runtime would print of the value of a panic.
func text(v any) (s string) {
	defer func() {
		if r := recover(); r != nil {
			s = fmt.Sprintf("%T, whose text panics: %v", v, r)
		}
	}()
	return fmt.Sprint(v)
}

// failed makes the state of the calling goroutine the failure of the run. It does not
// return.
func (p *Process) failed(kind, message string) {
	p.Enter()
	p.runtime.sim.Fail(kernel.Failure{Kind: kind, Check: kind, Message: message, Stack: string(debug.Stack()), Node: p.node.Name()})
	select {}
}

// exited ends the process of the calling goroutine. It does not return.
func (r *Runtime) exited(code int) {
	if r.BeforeExit != nil {
		r.BeforeExit(code)
	}
	p := Current()
	p.Enter()
	if p.guest != nil {
		p.exitAsGuest(code)
	}
	if code == 0 {
		r.inspectEarly(p)
	}
	door.killProcess(p.number) // the other goroutines, which must not run any more
	r.sim.Emit(r.records.exit).On(p.node).Int(r.records.code, int64(code)).Done()
	if code != 0 || !p.signals.signaled { // otherwise it was asked to stop
		r.noteExit(p, code)
	}
	if code == 0 || p.signals.signaled {
		p.over, r.ended = true, true
	}
	if code != 0 || p.signals.signaled {
		r.sim.Schedule(r.sim.Now(), p.node, kernel.ThisBoot, kernel.Func(p.takeDown))
	}
	select {}
}

// machine is a node that runs programs, with its supervisor.
type machine struct {
	runtime *Runtime
	node    *kernel.Node
	number  int     // from 1, in the order in which machines first start
	changes int     // of the node's state
	guests  int     // that have started
	stalls  []stall // of a replay, that are found by their place
}

// machine returns the machine of a node.
func (r *Runtime) machine(n *kernel.Node) *machine {
	for len(r.machines) <= n.Index() {
		r.machines = append(r.machines, nil)
	}
	m := r.machines[n.Index()]
	if m == nil {
		r.machineCount++
		m = &machine{runtime: r, node: n, number: r.machineCount, stalls: r.choices.stalls[n.Name()]}
		r.machines[n.Index()] = m
		n.Watch(m)
	}
	return m
}

// NodeChanged ends the goroutines of a process that has crashed.
func (m *machine) NodeChanged(n *kernel.Node, c kernel.Change) {
	m.changes++
	if c != kernel.Killed && c != kernel.PowerLost {
		return
	}
	for _, p := range m.runtime.live {
		if p.node == n && !p.over {
			p.over, m.runtime.changed, m.runtime.ended = true, true, true
			door.killProcess(p.number)
		}
	}
}

// restartLater starts the node again after a while, unless something else happens to it
// until then: who cuts the power decides when it comes back.
func (m *machine) restartLater(delay time.Duration, exit Exit) {
	if delay < 0 {
		return
	}
	if delay == 0 {
		delay = time.Second
	}
	mayStart := func() bool { return true }
	if m.runtime.Supervise != nil {
		mayStart = m.runtime.Supervise(m.node)
	}
	mustWait := func() bool { return false }
	if m.runtime.BackOff != nil && exit.Code != 0 {
		mustWait = m.runtime.BackOff(exit)
	}
	s, changes := m.node.Sim(), m.changes
	var restart kernel.Func
	restart = func() {
		switch {
		case m.changes != changes || m.node.State() != kernel.Down || !mayStart():
		case mustWait():
			s.Schedule(s.Now().Add(delay), m.node, kernel.Device, restart)
		default:
			m.node.Start()
		}
	}
	s.Schedule(s.Now().Add(delay), m.node, kernel.Device, restart)
}

// Current returns the process that the calling goroutine belongs to. It is nil for the
// test and the simulator.
func Current() *Process {
	if door == nil || running == nil {
		return nil
	}
	return running.processes[door.currentProcess()]
}

// errOutside is what Enter says to a goroutine that is not simulated.
var errOutside = errors.New("simgo: Enter was called by a goroutine that belongs to no simulated program")

// Enter begins a call from a program into the simulation, and returns the process of
// the calling goroutine. [Process.Leave] ends the call:
//
//	p := simgo.Enter()
//	defer p.Leave()
//
// A package that the race detector instruments must use [Process.Call] instead. Its deferred call would begin on
// the detector's stack for the simulator and end on the goroutine's stack, which corrupts both.
//
// In between the goroutine may use the simulator, as the code of its node. It does not stall there,
// and the race detector does not look. Calls may nest. A goroutine may wait on a channel within a
// call, for a callback of the simulator that closes it.
func Enter() *Process {
	p := Current()
	if p == nil {
		panic(errOutside)
	}
	p.Enter()
	return p
}

// Enter is like the function [Enter], for a goroutine of this process.
func (p *Process) Enter() {
	if p.over {
		select {} // until it is gone
	}
	door.enterSimulator()
}

// Call calls f between [Process.Enter] and [Process.Leave].
func (p *Process) Call(f func()) {
	p.Enter()
	defer p.Leave()
	f()
}

// Leave ends what Enter has begun. It does not return when the process has crashed
// meanwhile.
func (p *Process) Leave() {
	p.runtime.noteNextEvent()
	door.leaveSimulator()
	if p.over {
		select {}
	}
}
