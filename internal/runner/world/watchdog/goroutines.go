package watchdog

import (
	"fmt"
	"runtime"
	"runtime/metrics"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// errGoroutine says that a callback or proc has started a goroutine. Then parts of the system run
// beside the simulation, and a run may pass because nothing of them is tested. by is who started it,
// and place is the go statement with its file and line.
func errGoroutine(by, place string) error {
	return fmt.Errorf(`%s starts a goroutine, and what that does is not simulated
  started in %s
run ordinary Go with World.GoServer or World.GoClient; in callbacks and procs use timers and Node.Go;
if a library needs the goroutine and no node waits for it, set Options.AllowGoroutines`, by, place)
}

// Goroutines looks for goroutines that the simulated code starts. Those that end within their
// event do no harm.
type Goroutines struct {
	sim        *kernel.Sim
	simulating map[string]bool // the goroutine that simulates, and procs that may have started one and ended
	ofSetup    map[string]bool // goroutines that the setup has started for itself
	procs      int             // number of procs that have begun and not ended
	others     int             // number of other goroutines after the last event
	created    int             // number of other goroutines that were created before the first event
	brief      int             // after how many events there was one that ended soon
	found      error           // the first goroutine that was found
	stacks     []byte          // holds the stacks of all goroutines
}

// WatchGoroutines returns a watch that stops the run at the first goroutine that its nodes leave
// behind. It is to be called by the goroutine that simulates, after the setup.
func WatchGoroutines(s *kernel.Sim) *Goroutines {
	g := &Goroutines{
		sim:        s,
		simulating: map[string]bool{ownID(): true},
		ofSetup:    map[string]bool{},
		others:     runtime.NumGoroutine(),
		created:    createdGoroutines(),
	}
	for _, started := range g.started() {
		g.ofSetup[started.id] = true
	}
	s.OnProc(func() { g.procs++; g.created++ }, func() {
		g.procs--
		if g.more() {
			g.simulating[ownID()] = true
		}
	})
	s.AfterEvents(g.afterEvent)
	return g
}

// afterEvent looks for new goroutines when there are more than after the last event.
func (g *Goroutines) afterEvent(n *kernel.Node) {
	before := g.others
	if g.others = runtime.NumGoroutine() - g.procs; g.others <= before {
		return
	}
	by := "an event of the world"
	if n != nil {
		by = "node " + n.Name()
	}
	g.look(by)
	g.others = runtime.NumGoroutine() - g.procs // some have ended while it looked
}

// End looks once more after the last event, and returns what was found. A nil watch finds nothing.
func (g *Goroutines) End() error {
	if g == nil {
		return nil
	}
	if g.more() {
		g.look("an event")
	}
	return g.found
}

// more reports whether anything but the simulator has created goroutines since the first event.
// Asking is much cheaper than looking at stacks.
func (g *Goroutines) more() bool { return createdGoroutines() > g.created }

// look stops the run if the simulated code has left a goroutine behind. by is who has just run.
func (g *Goroutines) look(by string) {
	for _, started := range g.started() {
		if g.found == nil && !g.ofSetup[started.id] && g.outlives(started) {
			g.found = errGoroutine(by, started.place)
			g.sim.Stop()
		}
	}
}

// outlives reports whether an event has not waited for a goroutine that is there after it. One that
// the event has waited for may be about to end, but that is rare.
func (g *Goroutines) outlives(started startedGoroutine) bool {
	if !started.begun {
		return true
	}
	time.Sleep(time.Millisecond)
	if slices.ContainsFunc(g.started(), func(s startedGoroutine) bool { return s.id == started.id }) {
		return true
	}
	g.brief++
	return g.brief >= 5 && g.brief > (createdGoroutines()-g.created)/2
}

// createdGoroutines returns how many goroutines the process has created.
func createdGoroutines() int {
	sample := []metrics.Sample{{Name: "/sched/goroutines-created:goroutines"}}
	metrics.Read(sample)
	return int(sample[0].Value.Uint64())
}

// startedGoroutine is one that the simulated code has started.
type startedGoroutine struct {
	id, place string
	begun     bool // it has run
}

// started returns the goroutines that the simulating ones have started, except for procs.
func (g *Goroutines) started() []startedGoroutine {
	stacks := strings.Split(allStacks(&g.stacks), "\n\n")
	for _, stack := range stacks {
		if strings.Contains(stack, "\ngithub.com/hmdsefi/faultline/kernel.(*Proc).run(") {
			g.simulating[goroutineID(stack)] = true
		}
	}
	var out []startedGoroutine
	for _, stack := range stacks {
		calls, creation, found := strings.Cut(stack, "\ncreated by ")
		function, rest, _ := strings.Cut(creation, " in goroutine ")
		parent, place, _ := strings.Cut(rest, "\n")
		if !found || !g.simulating[parent] || strings.HasPrefix(function, "iter.Pull") || strings.HasPrefix(function, "github.com/hmdsefi/faultline/kernel.") {
			continue
		}
		place, _, _ = strings.Cut(strings.TrimSpace(place), " +0x")
		begun := strings.Contains(calls, " +0x") // how far it is in a function
		out = append(out, startedGoroutine{goroutineID(stack), function + " at " + place, begun})
	}
	return out
}

// goroutineID returns the number at the top of a stack.
func goroutineID(stack string) string {
	id, _, _ := strings.Cut(strings.TrimPrefix(strings.TrimSpace(stack), "goroutine "), " ")
	return id
}

// ownID returns the number of the calling goroutine.
func ownID() string {
	buf := make([]byte, 64)
	return goroutineID(string(buf[:runtime.Stack(buf, false)]))
}

// allStacks returns the stacks of all goroutines, as far as they fit in 4 MB. It enlarges the buffer
// as needed; with one that is large enough, it shows the goroutines of the moment of the call.
func allStacks(buf *[]byte) string {
	for {
		n := runtime.Stack(*buf, true)
		if n < len(*buf) || n >= 4<<20 {
			return string((*buf)[:n])
		}
		*buf = make([]byte, max(32<<10, 2*len(*buf)))
	}
}
