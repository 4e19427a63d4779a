package simgo

import (
	"os"
	"runtime"
	"slices"
	"syscall"
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/kernel"
)

// signalHook is how package os/signal finds the handlers of the calling process.
//
//go:linkname signalHook os/signal.simHandlers
var signalHook func() signalHandlers //faultline:allow package-var the standard library has no other way to the run

// signalHandlers has the functions of package os/signal.
type signalHandlers = interface {
	Notify(c chan<- os.Signal, signals []os.Signal)
	Stop(c chan<- os.Signal)
	Reset(signals []os.Signal)
	Ignore(signals []os.Signal)
	Ignored(signal os.Signal) bool
}

// signalSet has a bit for each of the signals 1 to 64.
type signalSet uint64

// setOf returns the set of the signals. An empty list means all, as in package os/signal.
func setOf(signals ...os.Signal) (set signalSet) {
	if len(signals) == 0 {
		return ^set
	}
	for _, s := range signals {
		if n, ok := s.(syscall.Signal); ok && n >= 1 && n <= 64 {
			set |= 1 << (n - 1)
		}
	}
	return set
}

// signals is what a process does about signals.
type signals struct {
	process   *Process
	listeners []listener  // in the order of their first Notify
	notified  kernel.Time // of the last Notify
	ignored   signalSet
	signaled  bool // a signal has come from outside
	stopping  bool // whoever has asked the process to stop starts its node again
}

type listener struct {
	channel chan<- os.Signal
	wants   signalSet
	stack   [16]uintptr // has called Notify
}

func currentSignals() signalHandlers {
	p := Enter()
	defer p.Leave()
	p.signals.process = p
	return &p.signals
}

func (s *signals) Notify(c chan<- os.Signal, list []os.Signal) {
	s.process.Enter()
	defer s.process.Leave()
	i := slices.IndexFunc(s.listeners, func(l listener) bool { return l.channel == c })
	if i < 0 {
		i, s.listeners = len(s.listeners), append(s.listeners, listener{channel: c})
	}
	runtime.Callers(0, s.listeners[i].stack[:])
	s.notified = s.process.runtime.sim.Now()
	s.listeners[i].wants |= setOf(list...)
	s.ignored &^= setOf(list...)
}

func (s *signals) Stop(c chan<- os.Signal) {
	s.process.Enter()
	defer s.process.Leave()
	s.listeners = slices.DeleteFunc(s.listeners, func(l listener) bool { return l.channel == c })
}

// Reset does not undo Ignore. Neither does it in a real process.
func (s *signals) Reset(list []os.Signal) {
	s.process.Enter()
	defer s.process.Leave()
	for i := range s.listeners {
		s.listeners[i].wants &^= setOf(list...)
	}
}

func (s *signals) Ignore(list []os.Signal) {
	s.process.Enter()
	defer s.process.Leave()
	s.Reset(list)
	s.ignored |= setOf(list...)
}

func (s *signals) Ignored(signal os.Signal) bool {
	s.process.Enter()
	defer s.process.Leave()
	return s.ignored&setOf(signal) != 0
}

// The numbers of signals on Linux. Package syscall does not have all of them on every system.
const (
	sigHUP, sigINT, sigQUIT, sigILL, sigTRAP, sigABRT, sigBUS, sigFPE = 1, 2, 3, 4, 5, 6, 7, 8
	sigKILL, sigSEGV, sigTERM, sigSTKFLT, sigSYS                      = 9, 11, 15, 16, 31
)

// deliver hands a signal to the channels that want it. It returns the exit code if the signal ends
// the process, as a shell reports it, and otherwise 0.
func (p *Process) deliver(signal syscall.Signal) (code int) {
	set := setOf(signal)
	handled := p.signals.ignored&set != 0
	for _, l := range p.signals.listeners {
		if l.wants&set != 0 && signal != sigKILL {
			handled = true
			select {
			case l.channel <- signal:
			default:
			}
		}
	}
	s := p.runtime.sim
	s.Emit(s.Sym("go/signal")).On(p.node).Str(s.Sym("signal"), signal.String()).Done()
	if handled && signal != sigKILL {
		return 0
	}
	switch signal {
	case sigHUP, sigINT, sigTERM, sigKILL:
		return 128 + int(signal)
	case sigQUIT, sigILL, sigTRAP, sigABRT, sigBUS, sigFPE, sigSEGV, sigSTKFLT, sigSYS:
		return 2 // Go's runtime prints the stacks and exits
	}
	return 0 // Go's runtime catches the others and does nothing
}

// Raise sends a signal from a goroutine of the process to the process itself. It does not return
// if the signal ends the process.
func (p *Process) Raise(signal syscall.Signal) {
	p.Enter()
	defer p.Leave()
	if code := p.deliver(signal); code != 0 {
		p.runtime.exited(code)
	}
}

// Signal sends a signal to the process from outside. A paused process gets it when it resumes. If
// the process ends afterward, even with code 0, it starts again after [Runtime.RestartDelay].
func (p *Process) Signal(number int) {
	s := p.runtime.sim
	s.Schedule(s.Now(), p.node, kernel.ThisBoot, kernel.Func(func() {
		p.signals.signaled = true
		if !p.over && p.deliver(syscall.Signal(number)) != 0 || p.over && p.signals.stopping {
			p.takeDown()
		}
	}))
}

// Terminate sends SIGTERM. When the process ends, its node goes down and stays down: the caller
// starts it again.
func (p *Process) Terminate() {
	p.signals.stopping = true
	p.Signal(sigTERM)
}

// takeDown ends the process of the node, and lets the supervisor start the next one.
func (p *Process) takeDown() {
	p.node.Kill()
	if !p.signals.stopping {
		p.runtime.machines[p.node.Index()].restartLater(p.runtime.RestartDelay, p.exit)
	}
}
