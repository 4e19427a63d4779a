//go:build amd64 || arm64

package sqlite

import (
	"slices"
	"unsafe"

	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

// process is the SQLite of a simulated process.
type process struct {
	*simgo.Process
	inC     uintptr                     // its struct process
	waiters map[uintptr][]*linux.Waiter // by the address of their mutex
}

// processes has the live processes that have called SQLite.
var processes []*process //faultline:allow package-var there is one run with programs at a time

// currentProcess returns the SQLite of the calling goroutine.
func currentProcess() *process {
	current := simgo.Current()
	for _, p := range processes {
		if p.Process == current {
			return p
		}
	}
	current.Enter()
	defer current.Leave()
	p := &process{Process: current, waiters: map[uintptr][]*linux.Waiter{}}
	processes = append(processes, p)
	current.OnEnd(p.end)
	current.AddWork(processWork)
	return p
}

// end frees the C memory of the process. The node's kernel closes its files and maps.
func (p *process) end() {
	processes = slices.DeleteFunc(processes, func(other *process) bool { return other == p })
	if p.inC != 0 {
		runC(entries.endProcess, unsafe.Pointer(&message{process: p.inC}))
	}
}

// wait returns when a mutex has been unlocked.
func (p *process) wait(mutex uintptr) {
	p.Enter()
	defer p.Leave()
	w := new(linux.Waiter)
	p.waiters[mutex] = append(p.waiters[mutex], w)
	w.Wait()
}

// wake wakes all goroutines that wait for a mutex, so that the scheduler decides which of them gets it.
func (p *process) wake(mutex uintptr) {
	p.Enter()
	defer p.Leave()
	for _, w := range p.waiters[mutex] {
		w.Wake()
	}
	delete(p.waiters, mutex)
}
