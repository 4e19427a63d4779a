// Package failover has the table of the search of failovers: which server is taken away, how, when, for how long, and
// what follows. It makes no run. Package search proposes the runs, and a world's plan arms their faults.
//
// The search observes its lengths. A run without faults shows when clients work. A probe then keeps a server away, and
// shows how long the others need to take over. The other runs repeat the seed up to their first fault, so the same
// server leads then. From there on they draw from a seed of their own.
package failover

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

// Run has the faults of one run of the search. Its name holds all of it, so the name alone replays the run.
type Run struct {
	// Phase is how long the fault phase lasts, in whole milliseconds. 0 keeps the length that the test has.
	Phase time.Duration
	// Order is the seed from which the run draws, from just before its first fault on.
	Order uint64
	// AimsAtHeal makes goroutines stall often from the end of the first fault on.
	AimsAtHeal bool
	Outages    []Outage
}

// Outage is one fault of a run.
type Outage struct {
	Takedown string        // the name of a fault.Takedown
	Victim   int           // the position among [Servers]
	At       time.Duration // in whole microseconds
	For      time.Duration // in whole milliseconds
	Trigger  Trigger       // what the fault waits for from At on
}

// faultID returns the ID of the fault, which has position n in its run.
func (s Outage) faultID(n int) string { return fmt.Sprintf("failover/%s#%d", s.Takedown, n+1) }

// Trigger is an action of the victim at which a fault begins. The empty trigger waits for nothing.
type Trigger string

// The triggers. They are a part of a run's name.
const (
	afterSend  Trigger = "send"
	beforeSync Trigger = "sync"
)

const (
	namePrefix = "failover."
	aimSuffix  = ".stalls" // follows the order
)

// Name returns what follows the seed in the name of the run, such as "failover.7200.14_cut.0.3100000.2200".
func (r Run) Name() string {
	name := fmt.Sprintf("%s%d.%d", namePrefix, r.Phase.Milliseconds(), r.Order)
	if r.AimsAtHeal {
		name += aimSuffix
	}
	for _, s := range r.Outages {
		name += fmt.Sprintf("_%s.%d.%d.%d", s.Takedown, s.Victim, s.At.Microseconds(), s.For.Milliseconds())
		if s.Trigger != "" {
			name += "." + string(s.Trigger)
		}
	}
	return name
}

// Parse reads a name that [artifact.ParseRun] has accepted. It returns nil for the name of another kind of run.
func Parse(name string) *Run {
	rest, ok := strings.CutPrefix(name, namePrefix)
	if !ok {
		return nil
	}
	number := func(text string) int64 {
		n, _ := strconv.ParseInt(text, 10, 64) // ParseRun has checked the digits
		return n
	}
	parts := strings.Split(rest, "_")
	head, aimsAtHeal := strings.CutSuffix(parts[0], aimSuffix)
	phase, order, _ := strings.Cut(head, ".")
	r := &Run{Phase: time.Duration(number(phase)) * time.Millisecond, Order: uint64(number(order)), AimsAtHeal: aimsAtHeal}
	for _, part := range parts[1:] {
		var fields [5]string
		copy(fields[:], strings.Split(part, "."))
		r.Outages = append(r.Outages, Outage{
			Takedown: fields[0],
			Victim:   int(number(fields[1])),
			At:       time.Duration(number(fields[2])) * time.Microsecond,
			For:      time.Duration(number(fields[3])) * time.Millisecond,
			Trigger:  Trigger(fields[4]),
		})
	}
	return r
}

// Servers returns the victims of some takedowns, each once.
func Servers(takedowns []fault.Takedown) (names []string) {
	for _, t := range takedowns {
		names = append(names, t.Victim)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Faults returns the faults of the run in a system that allows these takedowns.
func (r Run) Faults(allowed []fault.Takedown) (faults []fault.Fault, err error) {
	servers := Servers(allowed)
	for n, s := range r.Outages {
		i := slices.IndexFunc(allowed, func(t fault.Takedown) bool {
			return s.Victim < len(servers) && t.Victim == servers[s.Victim] && t.Name == s.Takedown
		})
		if i < 0 {
			return nil, fmt.Errorf("faultline: the run %s needs the fault %q on the server with the index %d, and the test's rules allow no such fault any more; "+
				"replay the schedule.json of its artifact", r.Name(), s.Takedown, s.Victim)
		}
		f := allowed[i].Fault
		f.ID, f.At, f.For = s.faultID(n), s.At, s.For
		switch s.Trigger {
		case afterSend:
			f.When = fault.Trigger{Op: "send", After: true, Node: allowed[i].Victim}
		case beforeSync:
			f.When = fault.Trigger{Op: "sync", Node: allowed[i].Victim}
		}
		faults = append(faults, f)
	}
	return faults, nil
}

// Branches says when the run begins to draw from its own seed. A run without faults never does.
func (r Run) Branches() []kernel.Branch {
	if len(r.Outages) == 0 {
		return nil
	}
	return []kernel.Branch{{At: kernel.Time(max(r.Outages[0].At-time.Microsecond, 1)), Seed: r.Order}}
}

// StallsFrom returns the moment at which the run aims the stalls of goroutines. ok is false if it aims none.
func (r Run) StallsFrom() (at kernel.Time, ok bool) {
	if !r.AimsAtHeal || len(r.Outages) == 0 {
		return 0, false
	}
	return kernel.Time(r.Outages[0].At + r.Outages[0].For), true
}
