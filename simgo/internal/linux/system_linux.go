//go:build amd64 || arm64

package linux

import (
	"net/netip"
	"os"
	"syscall"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// The patched standard library has no other way to the run than these variables.
var (
	//go:linkname syscallHook syscall.simSyscallHook
	syscallHook func(trap, a1, a2, a3, a4, a5, a6, low, high uintptr) (uintptr, syscall.Errno) //faultline:allow package-var see above

	//go:linkname refusalHook syscall.simRefusalHook
	refusalHook func(syscall.Errno) string //faultline:allow package-var see above

	//go:linkname refuseHook runtime.simRefuseHook
	refuseHook func(what, advice string) //faultline:allow package-var see above

	//go:linkname fillRandom runtime.simFillForProgram
	fillRandom func(b []byte)

	//go:linkname pollHook internal/poll.simPollHook
	pollHook func(fd int) (p netpoller, simulated bool) //faultline:allow package-var see above

	current *System //faultline:allow package-var there is one run with programs at a time
)

// System is the kernel of all nodes of one run.
type System struct {
	// Files is set by package gofs. Without it, calls about files and unknown calls reach the real machine.
	Files FileSystem
	// Network is set by package gonet, and is its state.
	Network any
	// Address returns the IP address of a node. It is nil without a network.
	Address func(*kernel.Node) netip.Addr

	sim       *kernel.Sim
	processes map[*simgo.Process]*Process
	recent    []*Process // that made a call, by the index of the node; faster than the map
	idle      []*Call
	refused   []Refusal
	limits    []*fileLimit
}

// FileSystem is the files of a run.
type FileSystem interface {
	// Start is called for each new process.
	Start(p *Process)
	// MakeSocket creates the file of a socket and returns its inode number.
	MakeSocket(c *Call, path string) (uint64, syscall.Errno)
	// FindSocket returns the inode number of the file that a path leads to.
	FindSocket(c *Call, path string) (uint64, syscall.Errno)
}

// For returns the kernel of a run, and makes it answer the system calls of programs. It takes the
// place of an earlier run's kernel.
func For(sim *kernel.Sim) *System {
	if current == nil || current.sim != sim {
		current = &System{sim: sim, processes: map[*simgo.Process]*Process{}}
		syscallHook, refusalHook, refuseHook, pollHook = dispatch, explain, refuseFeature, openPoller
	}
	return current
}

// Process is what the kernel keeps for one process.
type Process struct {
	System *System
	Node   *kernel.Node
	ID     int
	// Started is when it started, by the monotonic clock of its node.
	Started time.Duration
	// Files and Network are the state that packages gofs and gonet keep for the process.
	Files, Network any

	of      *simgo.Process
	boot    int
	table   descriptors
	limits  map[int]syscall.Rlimit // that the program has set
	user    credentials
	inodes  uint64 // given to descriptors without a file
	reasons map[syscall.Errno]string
	pace    pace

	listTimeouts func() []time.Duration // the method timeouts, so that a call allocates no closure
}

// Enter begins a call of the calling program into the kernel. [Process.Leave] ends it.
func Enter() *Process {
	caller := simgo.Enter()
	s := For(caller.Node().Sim())
	i := caller.Node().Index()
	for len(s.recent) <= i {
		s.recent = append(s.recent, nil)
	}
	if p := s.recent[i]; p != nil && p.of == caller {
		return p
	}
	p := s.processes[caller]
	if p == nil {
		p = s.start(caller)
	}
	s.recent[i] = p
	return p
}

// Known returns the process of a program that has made a system call, or else nil. Unlike [Enter] it hashes no
// pointer, which would change the order of later maps. So it suits a hook that only some runs of a seed call.
func Known(program *simgo.Process) *Process {
	s, i := For(program.Node().Sim()), program.Node().Index()
	if i < len(s.recent) && s.recent[i] != nil && s.recent[i].of == program {
		return s.recent[i]
	}
	return nil
}

// Leave ends what [Enter] has begun.
func (p *Process) Leave() { p.of.Leave() }

// OnEnd calls f when the process has ended, in whatever way.
func (p *Process) OnEnd(f func()) { p.of.OnEnd(f) }

// Running reports whether the node has not crashed since the process started.
func (p *Process) Running() bool { return p.Node.Alive() && p.Node.Boot() == p.boot }

// Later calls f in an event of the process, so not while its node is paused.
func (p *Process) Later(f func()) {
	if p.Running() {
		p.System.sim.Schedule(p.System.sim.Now(), p.Node, kernel.ThisBoot, kernel.Func(f))
	}
}

func (s *System) start(of *simgo.Process) *Process {
	p := &Process{System: s, Node: of.Node(), ID: os.Getpid(), Started: of.Node().Monotonic(), of: of, boot: of.Node().Boot()}
	p.openStandardStreams()
	s.processes[of] = p
	if s.Files != nil {
		s.Files.Start(p)
	}
	of.OnEnd(p.end)
	return p
}

// end closes what a process that has exited left open. After a crash, the disk and the transport
// have done that.
func (p *Process) end() {
	delete(p.System.processes, p.of)
	p.System.recent[p.Node.Index()] = nil
	if len(p.table.slots) > standardStreams {
		p.Later(p.closeAll)
	}
}
