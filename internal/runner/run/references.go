package run

import (
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// References is what a run owes to reference runs, which an executor can make beside the runs that it is asked for.
// Workers send it as JSON.
type References struct {
	// SharedWork has the work of the reference runs that the run relies on, by name. The first process that needs
	// those runs makes them, and the search pays for each name once.
	SharedWork map[string]time.Duration
	// Suspicions names the failures that the run had before its full wait. One confirmation of such a failure stands
	// for all later runs of its process.
	Suspicions []string `json:",omitempty"`
	// StartCPU is the CPU time in which this process has prepared for its first run. Only the watchdog reads it.
	StartCPU time.Duration `json:",omitempty"`
	// DataRace is the first data race in any reference run of this process. It may be nil.
	DataRace *kernel.Failure `json:",omitempty"`
}

// Cache has the results of the reference runs of one test.
type Cache interface {
	// Share keeps them in a directory that all processes of the test use.
	Share(dir string)
	// HasConfirmed reports whether this process has confirmed one of [References.Suspicions].
	HasConfirmed(suspicion string) bool
}
