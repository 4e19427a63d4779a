package sync

import (
	"internal/race"
	"unsafe"
)

//go:linkname runtime_simDeterministic runtime.simDeterministic
func runtime_simDeterministic() bool

//go:linkname runtime_simPoolPut runtime.simPoolPut
func runtime_simPoolPut(pool unsafe.Pointer, x any)

//go:linkname runtime_simPoolGet runtime.simPoolGet
func runtime_simPoolGet(pool unsafe.Pointer) any

//go:linkname runtime_simCallsSimulator runtime.simCallsSimulator
func runtime_simCallsSimulator() bool

// simRaceAddr returns the address through which an object's Put happens before its Get. A real pool hashes the address,
// which would order unrelated goroutines by chance.
func simRaceAddr(x any) unsafe.Pointer { return (*[2]unsafe.Pointer)(unsafe.Pointer(&x))[1] }

// simPut is Put in a simulation.
func (p *Pool) simPut(x any) {
	_ = p.New // panics without a pool
	if race.Enabled && !runtime_simCallsSimulator() {
		race.ReleaseMerge(simRaceAddr(x))
	}
	runtime_simPoolPut(unsafe.Pointer(p), x)
}

// simGet is Get in a simulation.
func (p *Pool) simGet() any {
	x := runtime_simPoolGet(unsafe.Pointer(p))
	if race.Enabled && x != nil {
		race.Acquire(simRaceAddr(x))
	}
	if x == nil && p.New != nil {
		x = p.New()
	}
	return x
}
