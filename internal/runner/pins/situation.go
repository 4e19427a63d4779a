package pins

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/takeover"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
)

// A schedule has names and times, but a cluster's bug needs a situation, such as "the leader is away until another server
// has taken over". After an edit, another server leads, and elections take another time. A few runs observe both, and the
// recorded faults are then fitted to what those runs have shown.

const (
	mostVictims   = 5  // servers that are taken away in turn, to see how long clients miss them
	mostSituated  = 96 // runs with the fitted faults
	mostStretched = 3  // of the last faults, which each get timings of their own
)

// situation is a recorded schedule in today's system.
type situation struct {
	Recorded
	faults  []fault.Fault // that have fired, in order
	atStart []fault.Fault // those of the start-up phase, which stay as they are
	cluster run.Cluster
	servers []string        // the server that clients miss for longest comes first
	writes  []time.Duration // when writes are confirmed in a run without faults

	takeover time.Duration // the longest that was observed; 0 if there was none
	failed   []Nearby      // the observing runs that have failed
}

// InSameSituation returns runs with the recorded faults, on the servers and at the times that fit today's system. It makes a
// few runs to observe that system. It returns nil unless the faults hit the servers of a cluster while it works.
func (r Recorded) InSameSituation() []Nearby {
	s := &situation{Recorded: r}
	for _, f := range r.Schedule.Faults {
		switch {
		case f.Outcome != fault.Fired:
		case run.IsOfStartUp(f):
			s.atStart = append(s.atStart, f)
		default:
			s.faults = append(s.faults, f)
		}
	}
	if len(s.faults) == 0 || slices.ContainsFunc(s.faults, isAtSite) {
		return nil
	}
	slices.SortStableFunc(s.faults, func(a, b fault.Fault) int { return cmp.Compare(a.At, b.At) })
	if !s.observeCalm() {
		return s.failed
	}
	s.observeTakeovers()
	list, timings := s.failed, s.timings()
	for n := range mostSituated {
		round := n / len(timings)
		list = append(list, s.fitted(timings[n%len(timings)], round, uint64(n)))
	}
	return list
}

// run returns a run with these faults, in which clients work as they like, and the faults end at quiet.
func (s *situation) run(faults []fault.Fault, quiet time.Duration, how string) Nearby {
	schedule := *s.Whole
	schedule.Faults, schedule.Branches = slices.Concat(s.atStart, faults), nil
	schedule.Choices = slices.DeleteFunc(slices.Clone(schedule.Choices), func(c kernel.Choice) bool { return !choice.OfSetup(c) })
	if schedule.Quiet > 0 {
		if len(s.cluster.Writes) == 0 { // only the checks of a workload hold at any length
			quiet = max(quiet, schedule.Quiet)
		} else {
			schedule.Duration = schedule.Quiet + s.Schedule.Duration - s.Schedule.Quiet
		}
		schedule.Duration += quiet - schedule.Quiet
		schedule.Quiet = quiet
	}
	return Nearby{Schedule: &schedule, FaultsOnly: len(schedule.Choices) == 0, How: how}
}

// observe makes a run. It returns nil if the run shows nothing.
func (s *situation) observe(n Nearby) *run.System {
	x := s.Try(n)
	if x.Failure != nil {
		s.failed = append(s.failed, n)
	}
	if x.SetupErr != nil {
		return nil
	}
	return x.System
}

// observeCalm finds out when clients are served. It reports whether the system is a cluster that serves them.
func (s *situation) observeCalm() bool {
	system := s.observe(s.run(nil, s.Whole.Quiet, "without its faults"))
	if system == nil {
		return false
	}
	s.cluster = system.Cluster()
	for _, g := range system.Evidence.Groups {
		if g.Name == machines.Servers {
			s.servers = slices.Clone(g.Nodes)
		}
	}
	shift := s.cluster.Ready - s.Schedule.Ready // a replay adds it to the times of its faults
	for op := range system.History.All() {
		if s.cluster.Writes.ShowsProgress(op) && op.Return.Time < cmp.Or(s.cluster.Quiet, op.Return.Time+1) {
			s.writes = append(s.writes, op.Return.Time-shift)
		}
	}
	slices.Sort(s.writes)
	return len(s.writes) > 0 && len(s.servers) > 1 && len(s.victims(s.faults)) > 0
}

// victims returns the servers that some faults hit, each once, and the latest first.
func (s *situation) victims(faults []fault.Fault) (nodes []string) {
	for _, f := range slices.Backward(faults) {
		for _, node := range f.Nodes {
			if slices.Contains(s.servers, node) && !slices.Contains(nodes, node) {
				nodes = append(nodes, node)
			}
		}
	}
	return nodes
}

// observeTakeovers lets the last fault on a server last on each server in turn, and orders the servers by how long clients miss them.
func (s *situation) observeTakeovers() {
	took, last := map[string]time.Duration{}, s.faults
	for len(s.victims(last[len(last)-1:])) == 0 {
		last = last[:len(last)-1]
	}
	last = last[len(last)-1:]
	for _, server := range s.servers[:min(len(s.servers), mostVictims)] {
		probe := swapped(last, s.victims(last)[0], server)
		probe[0].At, probe[0].For = s.start(0), 0
		quiet := probe[0].At + max(s.Whole.Quiet-s.Schedule.Ready, last[0].For)/2
		system := s.observe(s.run(probe, quiet, "with a long outage of "+server))
		if system == nil {
			continue
		}
		c := system.Cluster()
		outage := takeover.Outage{Start: probe[0].At + c.Ready - s.Schedule.Ready, End: cmp.Or(c.Quiet, s.Whole.Duration)}
		length, isStalled := takeover.Measure(system.History.All(), outage, c.Writes)
		if s.takeover, took[server] = max(s.takeover, length), length; isStalled {
			took[server] = outage.End
		}
	}
	slices.SortStableFunc(s.servers, func(a, b string) int { return cmp.Compare(took[b], took[a]) })
}

// start returns the nth moment for the first fault. It is right after a confirmed write, from the recorded time on.
func (s *situation) start(n int) time.Duration {
	const nearest = 8
	first, _ := slices.BinarySearch(s.writes, s.faults[0].At)
	later := s.writes[min(first, max(len(s.writes)-nearest, 0)):]
	return later[n%min(len(later), nearest)] + time.Microsecond
}

// swapped returns faults in which a server and a recorded victim have changed places.
func swapped(faults []fault.Fault, victim, server string) []fault.Fault {
	swap := func(node string) string { return cmp.Or(map[string]string{victim: server, server: victim}[node], node) }
	swapAll := func(nodes []string) (others []string) {
		for _, node := range nodes {
			others = append(others, swap(node))
		}
		return others
	}
	faults = slices.Clone(faults)
	for i := range faults {
		f := &faults[i]
		f.Nodes, f.Peers, f.Target.Nodes, f.When.Node = swapAll(f.Nodes), swapAll(f.Peers), swapAll(f.Target.Nodes), swap(f.When.Node)
		f.Aim = ""
	}
	return faults
}

// timing changes the lengths of faults and of the pauses between them. The first fault keeps its time.
type timing struct {
	apply func(faults []fault.Fault)
	how   string
}

// timings returns the recorded timing, then those that follow from today's takeover, and then two that need no observation.
func (s *situation) timings() []timing {
	list := []timing{{func([]fault.Fault) {}, "with its recorded lengths"}}
	enough := s.takeover + s.takeover/4
	for i := max(len(s.faults)-mostStretched, 0); i < len(s.faults) && enough > 0; i++ {
		how := fmt.Sprintf("today's takeover of %v", s.takeover.Round(time.Millisecond))
		if f := s.faults[i]; f.For > 0 && f.For < 2*enough {
			list = append(list, timing{func(faults []fault.Fault) {
				postpone(faults[i+1:], f.At+f.For, enough)
				faults[i].For += enough
			}, "with a fault that outlasts " + how})
		}
		if i > 0 {
			list = append(list, timing{func(faults []fault.Fault) {
				postpone(faults[i:], 0, faults[i-1].At+s.takeover-faults[i].At)
			}, "with faults that are apart by " + how})
		}
	}
	return append(list, timing{scaled(2, 1), "with twice its lengths"}, timing{scaled(1, 2), "with half its lengths"})
}

// postpone moves the faults that begin from some time on.
func postpone(faults []fault.Fault, from, by time.Duration) {
	for i := range faults {
		if faults[i].At >= from {
			faults[i].At += by
		}
	}
}

func scaled(times, part time.Duration) func([]fault.Fault) {
	return func(faults []fault.Fault) {
		start := faults[0].At
		for i, f := range faults {
			faults[i].At, faults[i].For = start+(f.At-start)*times/part, f.For*times/part
		}
	}
}

// fitted returns the nth run of the situation. Three rounds in four give a victim's part to the server that clients miss for
// longest. The run repeats the observed runs up to its first fault, so the same server leads then.
func (s *situation) fitted(t timing, round int, n uint64) Nearby {
	server := s.servers[0]
	if round%4 == 1 {
		server = s.servers[1+round/4%(len(s.servers)-1)]
	}
	victims := s.victims(s.faults)
	faults := swapped(s.faults, victims[round/2%len(victims)], server)
	for i, f := range faults {
		if info, _ := f.Kind.Info(); !info.Instant && s.Schedule.Quiet > f.At && (f.For == 0 || f.At+f.For > s.Schedule.Quiet) {
			faults[i].For = s.Schedule.Quiet - f.At
		}
	}
	t.apply(faults)
	start := s.start(round)
	postpone(faults, 0, start-faults[0].At)
	var end time.Duration
	for _, f := range faults {
		end = max(end, f.At+f.For)
	}
	near := s.run(faults, end+max(2*s.takeover, s.Schedule.Quiet-s.faults[len(s.faults)-1].At), "on "+server+" and "+t.how)
	shift := s.cluster.Ready - s.Schedule.Ready
	near.Schedule.Branches = []kernel.Branch{{At: kernel.Time(start + shift), Seed: kernel.NewStream(s.Schedule.Seed, "situation").At(n)}}
	return near
}
