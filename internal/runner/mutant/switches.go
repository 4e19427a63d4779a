// Package mutant is the part of faultline mutate that runs in the test: the switches that the command puts into the code
// under test, and the measures by which two runs are compared.
//
// The switches live here because each process of a node has its own copy of the package variables of the code under test.
package mutant

import (
	"os"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/hmdsefi/faultline/internal/protocol"
)

// The marks that a switch gets.
const (
	visited = 1 << iota
	mattered
)

// switches has no initializer, because the initializers of the code under test can run before those of this package.
// Only one goroutine of a simulation runs at a time. A lock would be an interleaving point, and would change the run.
var switches struct { //faultline:allow package-var all nodes share it, and only a switch that is on changes a run
	isLoaded  bool
	on        protocol.Switches
	isForRun  bool // they are on for one run, and not for what it builds on
	highest   int  // of those that have had a mark
	marks     [protocol.MostSwitches]uint8
	shared    protocol.Reach
	preparing atomic.Bool
}

func init() { load() } // a node would see its own environment

func load() {
	switches.on = nil
	for word := range strings.FieldsSeq(os.Getenv(protocol.SwitchVariable)) {
		if n, err := strconv.Atoi(word); err == nil && n > 0 && n < protocol.MostSwitches {
			switches.on.Add(n)
		}
	}
	switches.isLoaded = true
}

// At notes that the code under test has come by a switch, and reports whether the mutant applies. matters says
// whether the mutant would do anything else than the original. Mutated packages reach this function by go:linkname.
//
//go:norace
func At(n int, matters bool) bool {
	if !switches.isLoaded {
		load()
	}
	switches.highest = max(switches.highest, n)
	if !matters {
		switches.marks[n] |= visited
		return false
	}
	switches.marks[n] = visited | mattered
	return switches.on.Has(n)
}

// SwitchForRun turns on just these switches. The runs on whose results other runs build keep all switches off, so
// the process can go on with other switches.
func SwitchForRun(on protocol.Switches) { switches.on, switches.isForRun = on, true }

// MattersIn reports whether a switch that is on has mattered in some code.
func MattersIn(r protocol.Reach) bool { return r.Mattered.Overlaps(switches.on) }

// TakeReach returns the switches that were reached since the last call.
func TakeReach() (r protocol.Reach) {
	moveMarks(&r)
	return r
}

// Share takes the switches that were reached since the last call of [TakeReach] for code on whose results all runs build.
// It returns all such switches so far.
func Share() protocol.Reach {
	moveMarks(&switches.shared)
	return switches.shared
}

// Prepare marks the beginning of a run without faults on whose results the other runs build. Call done at its end.
func Prepare() (done func()) {
	was, on := switches.preparing.Swap(true), switches.on
	if switches.isForRun {
		switches.on = nil
	}
	return func() {
		switches.preparing.Store(was)
		switches.on = on
		Share()
	}
}

//go:norace
func moveMarks(to *protocol.Reach) {
	for n, mark := range switches.marks[:switches.highest+1] {
		if mark&visited != 0 {
			to.Visited.Add(n)
		}
		if mark&mattered != 0 {
			to.Mattered.Add(n)
		}
		switches.marks[n] = 0
	}
}
