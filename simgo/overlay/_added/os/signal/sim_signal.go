package signal

import (
	"os"
	_ "unsafe" // for linkname
)

//go:linkname runtime_simulated runtime.simulated
func runtime_simulated() bool

// simHandlers returns the signal handlers of the simulated process that calls it. Package simgo
// sets it.
//
//go:linkname simHandlers
var simHandlers func() interface {
	Notify(c chan<- os.Signal, signals []os.Signal)
	Stop(c chan<- os.Signal)
	Reset(signals []os.Signal)
	Ignore(signals []os.Signal)
	Ignored(signal os.Signal) bool
}
