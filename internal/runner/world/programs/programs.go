// Package programs runs the ordinary Go programs of a world, and says what a user should know about them.
package programs

import (
	"errors"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/logs"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/unit"
	"github.com/hmdsefi/faultline/internal/runner/world/image"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/internal/runner/world/supervisor"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/gofs"
	"github.com/hmdsefi/faultline/simgo/gonet"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// Config says how the programs of a run are judged.
type Config struct {
	ExpectDeadlock bool // the replayed schedule ends in a deadlock
	FailOnLeaks    bool
	Backoff        *supervisor.Backoff
	StepLimit      time.Duration     // real time in which a goroutine must reach its next step
	OnAssertion    func(line []byte) // gets what programs write through the Antithesis SDK
	OnFirst        func()            // is called before the first program is added; may be nil
}

// Set holds the ordinary Go programs of a run.
type Set struct {
	Runtime *simgo.Runtime // nil in a binary that cannot run programs
	Files   *gofs.FS       // nil until the first program is added
	Net     *gonet.Net     // likewise
	Test    *unit.Test     // the only program, which judges its own exit; nil in a cluster
	Logs    logs.Recorder

	// HasWorkload says that checks judge all that the clients see.
	HasWorkload bool
	// HasServers says that the programs serve clients of the library, so their work includes the counters of work.go.
	HasServers bool

	cfg      Config
	sim      *kernel.Sim
	machines *machines.Set
	failStop func(n *kernel.Node, message string) bool // nil: every panic fails the run
	refused  bool                                      // a setup error already says why there is no runtime
	tried    atomic.Pointer[string]                    // see [Set.Tried]

	nextOffset time.Duration // of the next server's wall clock

	env      []string            // see [Set.AddEnv]
	servers  []string            // nodes whose programs should not end
	jobs     []*machines.Machine // whose programs end in the start-up phase
	commands []*Command
	unbuilt  []string // packages of commands that have a setup error
	roles    []*loggedRole

	operators []*Operator
	results   image.Results // of their steps

	remarks []run.Remark
	timers  []simgo.Timer      // that are longer than the run
	stacks  []simgo.StackGroup // at the failure
}

// New returns a set without programs. rt is nil if programs cannot run. In a binary that has the simulated runtime,
// the caller has then reported why.
func New(m *machines.Set, rt *simgo.Runtime, cfg Config) *Set {
	refused := rt == nil && simgo.Available()
	return &Set{Runtime: rt, cfg: cfg, sim: m.Sim, machines: m, refused: refused}
}

// Any reports whether the run has ordinary Go programs.
func (p *Set) Any() bool { return p.Files != nil }

// AddEnv gives environment variables to all programs.
func (p *Set) AddEnv(variables []string) {
	p.env = append(p.env, variables...)
	if p.Runtime != nil {
		p.Runtime.Env = p.env
	}
}

// Try calls a callback of the test, and returns its error. It returns [simgo.ErrLocked] if the callback needs a mutex that
// a program holds now. name is that of its check, role or state. It is a pointer, so that a call allocates nothing.
func (p *Set) Try(name *string, callback func() error) error {
	if !p.Any() {
		return callback()
	}
	defer p.tried.Store(p.tried.Swap(name))
	return p.Runtime.Try(callback)
}

// Tried returns the name of the callback that [Set.Try] is calling, or nil. Any goroutine may ask.
func (p *Set) Tried() *string { return p.tried.Load() }

// Holds is [Set.Try] for a predicate, which does not hold while it needs such a mutex.
func (p *Set) Holds(name *string, predicate func() bool) (holds bool) {
	err := p.Try(name, func() error {
		holds = predicate()
		return nil
	})
	return holds && err == nil
}

// errNoRuntime is a setup error that Run never shows: it continues in another binary.
var errNoRuntime = errors.New("faultline: this binary cannot run ordinary Go programs; call faultline.ContinueSimulated at the start of the test")

// Enable prepares the run for its first program. It reports whether programs can run. If not, the setup has an error.
func (p *Set) Enable() bool {
	if p.Any() {
		return true
	}
	if p.cfg.OnFirst != nil {
		p.cfg.OnFirst()
	}
	if p.Runtime == nil {
		if !p.refused {
			p.refused = true
			p.sim.Misuse(errNoRuntime)
		}
		return false
	}
	p.installSystemCalls()
	p.Runtime.Supervise = func(n *kernel.Node) func() bool { return supervisor.AfterExit(n, p.machines.Injector) }
	p.Runtime.BackOff = p.cfg.Backoff.AfterExit
	p.Runtime.FailStop = p.failStop
	p.Runtime.JudgesHandlers, p.Runtime.ExcusesHandler = p.judgesHandlers, p.excusesHandler
	p.Runtime.MustFinish = func(n *kernel.Node) bool { return p.machines.Of(n).Kind == machines.GoClient }
	p.Runtime.ExpectDeadlock = p.cfg.ExpectDeadlock
	p.Runtime.FailOnLeaks = p.cfg.FailOnLeaks
	p.Runtime.StepLimit = p.cfg.StepLimit
	return p.Any()
}

// installSystemCalls leads the sockets and files of programs to the network and the disks.
func (p *Set) installSystemCalls() {
	m := p.machines
	if m.Streams == nil && m.InSetup("Streams") {
		m.AddStreams(stream.Config{})
	}
	var err error
	if p.Net, err = gonet.Install(p.sim, m.Streams); err != nil {
		p.sim.Misuse(err)
	}
	if p.Files, err = gofs.Install(p.sim, m.Disks); err != nil {
		p.sim.Misuse(err)
	} else {
		p.Files.OnAssertion = p.cfg.OnAssertion
	}
	m.Injector.SetFileLimiter(p.Files)
	m.Injector.SetResolver(p.Net)
}

// Main returns the program of one machine, whose processes run main. It returns nil for nil, which is a setup error.
func (p *Set) Main(main func(*kernel.Node)) kernel.Factory {
	if !p.Enable() {
		return machines.Idle
	}
	if main == nil {
		return nil
	}
	var node *kernel.Node
	start := p.Runtime.Main(func() { main(node) })
	return func(n *kernel.Node) kernel.Handler {
		node = n
		return start(n)
	}
}

// AddServer notes that the program of a machine should not end.
//
// The wall clock of each server is a nanosecond ahead of the previous server's clock. Real machines never start at
// the same instant, and many replicas rely on that: they seed their election timeouts from the clock.
func (p *Set) AddServer(m *machines.Machine) {
	m.SetClockOffset(p.nextOffset)
	p.nextOffset += time.Nanosecond
	p.servers = append(p.servers, m.Name())
}

// Jobs returns the machines whose programs end in the start-up phase.
func (p *Set) Jobs() []*machines.Machine { return p.jobs }

// FailStop says which panics of programs are deliberate.
func (p *Set) FailStop(deliberate func(n *kernel.Node, message string) bool) {
	p.failStop = deliberate
	if p.Any() {
		p.Runtime.FailStop = deliberate
	}
}

// ExitCodes returns the codes with which the program of a node has ended by itself, each code once.
func (p *Set) ExitCodes(node string) (codes []int) {
	defer Leave(p.Enter())
	if !p.Any() {
		return nil
	}
	for _, e := range p.Exits() {
		if e.Node == node && !slices.Contains(codes, e.Code) {
			codes = append(codes, e.Code)
		}
	}
	return codes
}

// Configure applies what the configuration of a run says about scheduling and output.
func (p *Set) Configure(c run.Config, maxDelay time.Duration) {
	if p.Runtime == nil {
		return
	}
	p.Runtime.Silent = c.Silent
	p.Runtime.LimitStalls(maxDelay)
	if c.InOrder {
		p.Runtime.KeepOrder()
	}
	if c.StopClocks {
		p.Runtime.StopClocksInStalls(c.Replay.Choices)
	}
	if c.Census {
		p.Runtime.CountTimers()
	}
	if c.ListsVisits {
		p.Runtime.AllowVisits()
	}
	if v := c.Visits; v != nil {
		p.Runtime.KeepVisits(v.Stall, func(list []simgo.Visit) { v.List = list })
		p.sim.Observe(func(*kernel.Node) {
			if p.sim.Now() >= v.From {
				p.Runtime.BeginVisits()
			}
		})
	}
	if c.Alternatives != nil {
		p.Runtime.ListAlternatives(c.Alternatives)
	}
	p.Logs = logs.Recorder{Keep: c.Level == kernel.LevelFull || len(c.Follow) > 0, Display: c.Display}
	p.Runtime.OnOutput = func(n *kernel.Node, stream int, b []byte) []byte {
		c.Debugger.Output(n, stream, b)
		for _, role := range p.roles {
			role.hear(n, stream, b)
		}
		return p.Logs.Write(n, stream, b)
	}
}

// Refusal returns the error of a callback that has tried to use the real network, or nil.
func (p *Set) Refusal() error {
	if p.Runtime == nil {
		return nil
	}
	return p.Runtime.Refusal()
}

// FlushOutput prints the last lines of programs, which have no line break.
func (p *Set) FlushOutput() {
	if rest := p.Logs.Unfinished(); len(rest) > 0 && !p.Runtime.Silent {
		_, _ = os.Stderr.Write(rest)
	}
}

// Abandon ends a run that hangs, as far as that is possible. Call it on another goroutine than [Set.Run].
func (p *Set) Abandon() {
	if p.Runtime != nil {
		p.Runtime.Abandon()
	}
}

// Run calls f, which is the whole run, where programs can run.
func (p *Set) Run(f func()) {
	if p.Runtime == nil {
		f()
		return
	}
	defer p.explainFailure()
	p.Runtime.Run(f)
	for _, pkg := range p.Runtime.CPackages() {
		p.AddRemark(run.Remark{Text: "C code of " + pkg + " ran; its clock, its random numbers and the files that it reads are real, " +
			"and its data in memory outlives kills and runs"})
	}
}

// Enter begins a call into the simulation by the program of a node. It does nothing for callbacks and procs, which
// are in the simulation.
func (p *Set) Enter() *simgo.Process {
	if !p.Any() {
		return nil
	}
	process := simgo.Current()
	if process != nil {
		process.Enter()
	}
	return process
}

// Call calls f as [Set.Enter] would let it run. Packages that the race detector instruments must use it.
func (p *Set) Call(f func()) {
	if p.Any() && simgo.Current() != nil {
		simgo.Current().Call(f)
		return
	}
	f()
}

// Leave ends the call that [Set.Enter] has begun.
func Leave(p *simgo.Process) {
	if p != nil {
		p.Leave()
	}
}
