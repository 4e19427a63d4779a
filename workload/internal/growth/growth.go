// Package growth is the last stage of a soak run. It repeats one outage, and counts the goroutines, connections and files that
// each line of the servers has made.
//
// No number of them is too large. A line is a suspect for as long as its count keeps pace with the outages, and the run doubles
// its length for as long as it has a suspect. So a pool that fills up passes, and so does whatever a timeout cleans up.
package growth

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/world/holdings"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/workload/internal/anomaly"
	"github.com/hmdsefi/faultline/workload/internal/client"
	"github.com/hmdsefi/faultline/workload/internal/cluster"
	"github.com/hmdsefi/faultline/workload/internal/liveness"
	"github.com/hmdsefi/faultline/workload/internal/spec"
)

// Stage returns the stage of a soak run, and nil for any other run. Call it in the setup.
func Stage(c *cluster.Cluster, workloads []liveness.Workload, mute []string) func(*liveness.Patient) *anomaly.Anomaly {
	number := int(c.Parts.Sim.ChoicePoint(choice.Soak).Settle(0, int64(c.Parts.Plan.Conditions.Soak)))
	if number <= 0 || !c.Parts.Programs.Any() {
		return nil
	}
	s := &soak{workloads: workloads, counter: holdings.Watch(c.Parts.Machines, c.Parts.Programs.Runtime), boots: map[*kernel.Node]int{}}
	return func(p *liveness.Patient) *anomaly.Anomaly {
		var all []outage
		if p.Simulator(func() { all = outagesOf(c, mute) }); number > len(all) {
			return nil
		}
		s.Patient, s.outage = p, all[number-1]
		p.Simulator(s.begin)
		return s.run()
	}
}

// soak is that stage.
type soak struct {
	*liveness.Patient
	outage
	workloads []liveness.Workload
	counter   *holdings.Counter
	injector  *fault.Injector // its own, because the schedule has only the choice of the outage

	boots   map[*kernel.Node]int // of the servers at the beginning
	hit     *kernel.Node         // by the latest outage
	repeats int
	faults  int
	stall   *anomaly.Anomaly // ends the stage

	counts   census
	suspects map[place]*suspect
}

// place is a line that makes resources of one kind, on any server. A leader's leak moves with that role.
type place struct {
	resource simgo.Resource
	line     kernel.Frame
	isUsers  bool
}

type census map[place]int

// suspect is a place whose count has grown so far.
type suspect struct {
	gain   int      // in the latest step
	course []string // its counts, for the message

	needsNoFault bool // it grows with the writes alone
}

func (s *soak) begin() {
	m := s.Parts.Machines
	s.injector = fault.NewInjector(fault.System{Sim: m.Sim, Net: m.Net, Disks: m.Disks, Streams: m.Streams})
	s.injector.Group(machines.Servers, s.All()...)
	for _, server := range s.All() {
		s.boots[server] = server.Boot()
	}
}

// controlAfter is the step after which the run makes as many writes without outages.
const controlAfter = 8

func (s *soak) run() *anomaly.Anomaly {
	s.repeat(1) // the first outage of its kind may start something that stays
	first := s.count()
	s.repeat(2)
	s.suspects = map[place]*suspect{}
	for at, count := range s.count() { //faultline:allow map-range it fills another map
		if count > first[at] {
			s.suspects[at] = new(suspect)
		}
	}
	if !s.goesOn() {
		return s.stall
	}
	s.skipAhead()
	s.counts = s.count()
	for outages := 4; s.goesOn() && s.repeats < spec.SoakOutages; outages *= 2 {
		s.repeat(outages)
		s.skipAhead()
		s.keep(func(one *suspect, gain int) bool { return gain >= max(one.gain, 1) })
		if outages == controlAfter && s.goesOn() {
			s.control(outages)
		}
	}
	if !s.goesOn() {
		return s.stall
	}
	s.repeat(spec.SoakOutages / 8) // a pool may have filled up in the last step
	s.rest()
	if s.keep(func(_ *suspect, gain int) bool { return gain > 0 }); !s.goesOn() {
		return s.stall
	}
	s.Simulator(func() { s.Verdict.Note(nil) }) // the verdict has not been overdue
	return s.leak()
}

func (s *soak) goesOn() bool { return s.stall == nil && len(s.suspects) > 0 }

// count leaves out each server that has restarted, because a start may rightly leave a file.
func (s *soak) count() census {
	counts := census{}
	s.Simulator(func() {
		for h, n := range s.counter.Count() { //faultline:allow map-range it only adds numbers
			if boot, isServer := s.boots[h.Node]; isServer && boot == h.Node.Boot() {
				counts[place{h.Resource, h.Line, h.IsUsers}] += n
			}
		}
	})
	return counts
}

// keep counts again, and drops the suspects whose gain does not keep them suspect.
func (s *soak) keep(isSuspect func(one *suspect, gain int) bool) {
	now := s.count()
	maps.DeleteFunc(s.suspects, func(at place, one *suspect) bool {
		gain := now[at] - s.counts[at]
		isKept := isSuspect(one, gain)
		one.gain, one.course = gain, append(one.course, fmt.Sprintf("%d after %d", now[at], s.repeats))
		return !isKept
	})
	s.counts = now
}

// control drops the files that hold the data, such as a file for each entry. Those grow as fast without outages.
// Goroutines and connections hold no data, so for them it only corrects the message.
func (s *soak) control(rounds int) {
	for range rounds {
		s.write(s.Pace.Takeover)
		s.recover()
	}
	s.skipAhead()
	now := s.count()
	maps.DeleteFunc(s.suspects, func(at place, one *suspect) bool {
		one.needsNoFault = 2*(now[at]-s.counts[at]) >= one.gain
		return one.needsNoFault && at.resource == holdings.Files
	})
	s.counts = now
}

// slowFor outlasts the usual timeouts of a call to a peer.
const slowFor = 12 * time.Second

// repeat makes the outage some more times, and lets the system recover from each.
func (s *soak) repeat(times int) {
	lasts := max(2*s.Pace.Takeover, s.Pace.Timeout) * 5 / 4
	if !s.hitsLeader && s.way.Rule.Kind != fault.Kill {
		lasts = max(lasts, slowFor)
	}
	for i := 0; i < times && s.stall == nil; i++ {
		s.repeats++
		liveness.Strike(s.Client, func() {
			s.hit = s.victim(s.hit, s.History.Confirmer)
			s.takeOut(s.way, s.hit)
		})
		s.write(lasts)
		liveness.Strike(s.Client, s.injector.EndCoreStep)
		s.recover()
	}
}

func (s *soak) takeOut(way fault.Allowance, server *kernel.Node) {
	s.faults++
	s.injector.LeaveOut(fmt.Sprintf("soak/%s#%d", way.Rule.Kind, s.faults), way, server)
}

// write spreads some writes over the servers, and over some time.
func (s *soak) write(lasts time.Duration) {
	const writes = 6
	for i := range writes {
		s.Sleep(lasts / (writes + 1))
		var node string
		s.Simulator(func() { node = client.BeginningWith(s.Accepting(), s.Called())[i%len(s.Called())] })
		op := s.Make(s.workloads[(s.repeats+i)%len(s.workloads)].Touch)
		s.Start(func() { s.Call(0, op, node) })
	}
	s.Sleep(lasts / (writes + 1))
}

// recover waits until the calls have returned, the servers have had the time to catch up, and one of them confirms a write.
func (s *soak) recover() {
	s.Simulator(s.Parts.RenewEvents)
	s.Sleep(s.Pace.Takeover)
	if s.Wait(); s.stall != nil {
		return
	}
	w := s.workloads[0]
	if s.stall = s.Reach(w.Name(), liveness.Write(w.Touch)); s.stall != nil {
		s.stall.Err = fmt.Errorf("%w\nthis soak run has had %d %s", s.stall.Err, s.repeats, s.describe(s.hit))
	}
	s.Sleep(s.Pace.Tick)
}

// skipAhead lets the timeouts of all servers expire. Minutes of heartbeats would cost too much, so it pauses the servers.
// Without it a run only needs longer to clear a suspect.
func (s *soak) skipAhead() {
	pause := fault.Allowance{Rule: fault.Rule{Kind: fault.Pause}}
	var mayPause bool
	liveness.Strike(s.Client, func() {
		isSpared := func(server *kernel.Node) bool {
			return !slices.ContainsFunc(s.WaysFor(server), func(way fault.Allowance) bool { return way.Rule.Kind == fault.Pause })
		}
		if mayPause = s.stall == nil && !slices.ContainsFunc(s.All(), isSpared); mayPause {
			for _, server := range s.All() {
				s.takeOut(pause, server)
			}
		}
	})
	if mayPause {
		s.Sleep(spec.DefaultDeadline)
		liveness.Strike(s.Client, s.injector.EndCoreStep)
		s.recover()
	}
}

// rest gives the servers the whole deadline to clean up.
func (s *soak) rest() {
	for end := s.Now() + max(s.Spec.Deadline(), spec.DefaultDeadline); s.Now() < end; s.Sleep(s.Pace.Takeover) {
		s.Simulator(s.Parts.RenewEvents)
	}
}

// ranked returns the suspects. The user's own lines come first.
func (s *soak) ranked() []place {
	rank := func(at place) int {
		if at.isUsers {
			return 0
		}
		return 1
	}
	return slices.SortedFunc(maps.Keys(s.suspects), func(a, b place) int {
		return cmp.Or(rank(a)-rank(b), cmp.Compare(a.resource, b.resource), cmp.Compare(a.line.File, b.line.File), a.line.Line-b.line.Line)
	})
}

// leak returns the anomaly of the suspects that are left.
func (s *soak) leak() *anomaly.Anomaly {
	const mostPlaces, mostCounts = 4, 4
	all := s.ranked()
	when := "with " + s.describe(s.hit)
	if s.suspects[all[0]].needsNoFault {
		when = "also without faults"
	}
	lines := []string{fmt.Sprintf("%s pile up at %v, %s", all[0].resource, all[0].line, when)}
	for _, at := range all[:min(len(all), mostPlaces)] {
		course := s.suspects[at].course
		lines = append(lines, fmt.Sprintf("  %s of %v in %s: %s outages", at.resource, at.line, at.line.Function,
			strings.Join(course[max(len(course)-mostCounts, 0):], ", ")))
	}
	lines = append(lines, fmt.Sprintf("the last count follows %v without faults", max(s.Spec.Deadline(), spec.DefaultDeadline)))
	return &anomaly.Anomaly{
		Check: anomaly.Cleanup,
		Harm:  fmt.Sprintf("%s pile up in %s", all[0].resource, all[0].line.Function),
		Err:   anomaly.Advised{Err: errors.New(strings.Join(lines, "\n")), Advice: "add workload.Cleanup to Options.Without"},
	}
}
