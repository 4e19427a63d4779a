package workload

import (
	"time"

	"github.com/hmdsefi/faultline/workload/internal/layout"
)

// lessons are what the first run has learned about the system. The other runs only read them.
type lessons struct {
	start    time.Duration // how long clients wait for the first successful write of the slowest piece
	latency  time.Duration // of a write, on average
	slowest  time.Duration // of all kinds of call, once the cluster has settled
	takeover time.Duration // the longest one, while one server is paused
	lockWait time.Duration // how long an acquire may wait at a server; 0 if it does not wait, or ends with its call

	readers   map[readerName]*layout.Reader
	conflicts map[functionSays]bool // see [Call.hasSeenConflict]

	idleErrors map[string]idleError // by the kind of the error

	reads, writes manners
	topology      topology

	capacities           map[string]capacity // by the name of the object
	placeOfChanges       string              // where the new value stands in a change of [HTTP.Stream]; may be empty
	readsOnlyValues      bool                // the stream has the Subscribe of [HTTP.Stream]
	subscribesEverywhere bool                // each server delivers the changes of the stream

	// isComplete is false if a check has ended the first run early. The other runs can then be judged only by that check.
	isComplete bool
}

func newLessons() *lessons {
	return &lessons{
		readers:    map[readerName]*layout.Reader{},
		conflicts:  map[functionSays]bool{},
		idleErrors: map[string]idleError{},
		capacities: map[string]capacity{},
		topology:   topology{hasResponded: map[string]bool{}},
		reads:      manners{usual: habits{}},
		writes:     manners{usual: habits{}},
	}
}
