package failovers

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// Run is a [run.Experiment] whose only faults take servers away. Its name holds all of it, so the name alone replays the run.
type Run struct {
	// Phase is how long the fault phase lasts, in whole milliseconds. 0 keeps the length that the test has.
	Phase time.Duration
	// Order is the seed from which the run draws, from just before its first fault on.
	Order uint64
	// AimsAtHeal makes goroutines stall often from the end of the first fault on.
	AimsAtHeal bool
	Outages    []Outage
}

// Outage is a takedown with its time.
type Outage struct {
	Takedown string        // the name of a [Takedown], which has the whole faults
	Victim   int           // the position among [serversOf]
	At       time.Duration // in whole microseconds; 0 stands for the victim's first start, from an empty disk
	For      time.Duration // in whole milliseconds; 0 if the victim stays outside of the core
	Trigger  Trigger       // what the fault waits for from At on
}

func (s Outage) isInFirstStart() bool { return s.At == 0 }

// faultID returns the ID of the first fault of the outage, which has position n in its run.
func (s Outage) faultID(n int) string { return fmt.Sprintf("failover/%s#%d", s.Takedown, n+1) }

// Trigger is an action of the victim at which a fault begins. The empty trigger waits for nothing.
type Trigger string

// The triggers. They are a part of a run's name.
const (
	afterSend  Trigger = "send"
	beforeSync Trigger = "sync"
)

// on returns the trigger for the faults of a victim.
func (t Trigger) on(victim string) fault.Trigger {
	switch t {
	case afterSend:
		return fault.Trigger{Op: "send", After: true, Node: victim}
	case beforeSync:
		return fault.Trigger{Op: "sync", Node: victim}
	}
	return fault.Trigger{}
}

const (
	namePrefix = "failover."
	aimSuffix  = ".stalls" // follows the order
)

// Name implements [run.Experiment]. It is like "failover.7200.14_cut.0.3100000.2200".
func (r *Run) Name() string {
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

var validName = sync.OnceValue(func() *regexp.Regexp {
	const head, outage = `failover\.\d{1,12}\.\d{1,12}(\.stalls)?`, `_[a-z0-9-]+\.\d{1,4}\.\d{1,15}\.\d{1,12}(\.send|\.sync)?`
	return regexp.MustCompile(`^` + head + `(` + outage + `)*$`)
})

// parse returns the run that has a name, or nil.
func parse(name string) run.Experiment {
	if !validName().MatchString(name) {
		return parseChain(name)
	}
	parts := strings.Split(strings.TrimPrefix(name, namePrefix), "_")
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

// Conditions implements [run.Experiment].
func (r *Run) Conditions() run.Conditions {
	full := *r
	full.Phase = 0
	c := run.Conditions{SparesStopped: true, FaultPhase: r.Phase, AtFullLength: &full}
	if len(r.Outages) == 0 {
		c.EndsHalfway = true // see [moments]
		return c
	}
	first := r.Outages[0]
	c.IsCold, c.DrawsCore = first.isInFirstStart(), true
	c.Branches = []kernel.Branch{{At: kernel.Time(max(first.At-time.Microsecond, 1)), Seed: r.Order}}
	if r.AimsAtHeal {
		c.StallsFrom = kernel.Time(first.At + first.For)
	}
	return c
}

// Aim implements [run.Experiment]. An outage strikes no call.
func (*Run) Aim() run.Aim { return run.Aim{Complexity: 1} }

// Arm implements [run.Experiment].
func (r *Run) Arm(stage run.Stage) (armed run.Armed, err error) {
	cluster, phase := stage.Cluster(), run.WorkPhase
	if hasStartUp := stage.Phase == run.StartUpPhase || cluster.Ready > 0; hasStartUp && r.Conditions().IsCold {
		phase = run.StartUpPhase
	}
	if stage.Phase != phase {
		return armed, nil
	}
	armed.Faults, err = r.faults(takedownsIn(cluster.Allowed, ways))
	if phase == run.StartUpPhase {
		for i, f := range armed.Faults {
			armed.Faults[i] = run.InStartUp(f)
		}
	}
	return armed, err
}

// faults returns the faults of the run in a system that allows these takedowns.
func (r *Run) faults(allowed []Takedown) (faults []fault.Fault, err error) {
	servers := serversOf(allowed)
	for n, s := range r.Outages {
		i := -1
		if s.Victim < len(servers) {
			i = indexOf(allowed, s.Takedown, servers[s.Victim])
		}
		if i < 0 {
			return nil, fmt.Errorf("faultline: the run %s needs the fault %q on the server with the index %d, and the test's rules allow no such fault any more; "+
				"replay the schedule.json of its artifact", r.Name(), s.Takedown, s.Victim)
		}
		for k, f := range allowed[i].Faults {
			if f.ID = s.faultID(n); !f.IsOutsideCore() {
				f.At, f.For, f.When = s.At, min(f.For, s.For), s.Trigger.on(servers[s.Victim])
			}
			if k > 0 {
				f.ID += "/" + string(f.Kind)
			}
			faults = append(faults, f)
		}
	}
	return faults, nil
}
