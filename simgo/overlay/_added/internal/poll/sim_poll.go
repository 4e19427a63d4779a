package poll

import (
	"syscall"
	_ "unsafe" // for linkname
)

// simPoller is how to wait for a simulated descriptor. What it returns is what the
// runtime's poller would.
type simPoller = interface {
	Prepare(mode int) int
	Wait(mode int) int
	SetDeadline(d int64, mode int)
	Evict()
	Close()
}

// simPollHook reports whether a descriptor is simulated, and returns how to wait for it. That is nil
// for a regular file.
//
//go:linkname simPollHook
var simPollHook func(fd int) (p simPoller, simulated bool)

//go:linkname simInProgram runtime.simAsksSystem
func simInProgram() bool

//go:linkname simRefusesCallback runtime.simRefusesCallback
func simRefusesCallback(what string) bool

// simInit is init for a simulated descriptor.
func (pd *pollDesc) simInit(fd int) (simulated bool, err error) {
	if simPollHook == nil || !simInProgram() {
		return false, nil
	}
	if pd.sim, simulated = simPollHook(fd); pd.sim == nil {
		err = syscall.EPERM // as from epoll
	}
	return simulated, err
}
