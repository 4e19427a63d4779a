package engine

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// Claim says what the search has tried, and what the comparison leaves out.
func (s *strategy) Claim(c *search.Claim) {
	if s.model.trials == nil {
		return
	}
	s.begin()
	c.Trials = report.Trials{Notes: s.model.limits(s.impossible), Warnings: s.model.warnings()}
	for _, ofPairs := range []bool{true, false} {
		for _, k := range kinds {
			if k.isPair == ofPairs {
				s.countKind(&c.Trials, k)
			}
		}
	}
	for _, r := range s.queue {
		s.leave(c, r)
	}
	c.Trials.Warnings = append(c.Trials.Warnings, s.model.old.warnings(c.Trials.Runs > 0)...)
}

// tally counts what the search has done for one kind of run.
type tally struct {
	trials, runs   int
	likely, others int // the runs that those trials have listed, without their first runs

	firstWork time.Duration // of the first runs, with their references
	laterWork time.Duration
	laterRuns int
}

// countKind adds the trials and the runs of a kind to a claim.
func (s *strategy) countKind(sum *report.Trials, k *kind) {
	count := s.tallies[k]
	sum.Runs += count.runs
	trials := artifact.Tried{Kind: k.noun.many, All: count.trials, Begun: count.trials}
	for _, r := range s.queue {
		if r.trial.kind != k {
			continue
		}
		if sum.Left++; r.index == 0 {
			trials.All++
		}
	}
	if trials.All == 1 {
		trials.Kind = k.noun.one
	}
	if k.isPair || trials.Kind != "" && trials.All > 0 {
		sum.Tried = append(sum.Tried, trials)
	}
}

// leave adds a run that is left to a claim. A trial that has not begun is expected to be like those that have.
func (s *strategy) leave(c *search.Claim, r queuedRun) {
	like := s.sampleFor(r.trial.kind)
	perRun := s.model.workOfRun
	if like.laterRuns > 0 {
		perRun = like.laterWork / time.Duration(like.laterRuns)
	}
	if r.index > 0 {
		c.Leave(r.round <= firstRound, perRun)
		if r.OpensList { // The second side has about as many runs as the first side.
			c.Leave(r.round <= firstRound, perRun*time.Duration(like.likely/like.trials+1))
			c.Leave(false, perRun*time.Duration(like.others/like.trials))
		}
		return
	}
	trials := time.Duration(like.trials)
	c.Leave(r.round <= firstRound, max(like.firstWork/trials, r.trial.kind.mostWork))
	c.Leave(!r.trial.isUnlikely, perRun*time.Duration(like.likely)/trials)
	c.Leave(false, perRun*time.Duration(like.others)/trials)
}

// sampleFor returns the tally of a kind, or of a typical race if no trial of that kind has begun.
func (s *strategy) sampleFor(k *kind) *tally {
	if count := s.tallies[k]; count.trials > 0 {
		return count
	}
	const firstRuns = 3 // a reference, a survey and the run itself
	return &tally{trials: 1, likely: 5, others: 30, firstWork: firstRuns * s.model.workOfRun}
}

const notCompared = "not compared, because they vary without faults"

// limits says what a pass does not cover.
func (m *model) limits(impossible []string) []string {
	times, others := m.mask.Comparing(m.spec.Dated).Varying()
	ids := slices.DeleteFunc(slices.Clone(others), func(f state.Field) bool { return !m.mask.IsID(f) })
	_, constant := m.idleReads()
	lines := nonEmpty(
		listOf(notCompared, namesOf(slices.DeleteFunc(others, m.mask.IsID))),
		listOf("not compared except for duplicates, because they count as IDs", namesOf(ids)),
		listOf("not compared after a long wait, because they keep changing", m.aging),
		listOf("not tried, because the steps before them fail", impossible),
		listOf("not compared, as the test asks", m.scenario.ignored),
		listOf("compared as times, to within a few minutes", namesOf(times)),
		listOf("no step changes these reads", constant),
		listOf("Allow names fields that no run without faults has", m.unknownFields),
		listOf("SIGTERM counts as a kill for these programs, because they do not handle it", m.serversWithoutHandler()),
	)
	lines = append(lines, m.limitsOfStreams()...)
	if len(m.rules) > 0 {
		lines = append(lines, "not tried: a race during a fault, and a step while the service reconnects after a failed call")
	}
	if !hasRaceDetector {
		lines = append(lines, "data races were not checked; run the test with -race for that")
	}
	if !m.pollsTooOften() {
		lines = append(lines, nonEmpty(m.unseenJobs())...)
	}
	return append(lines, m.old.limits()...)
}

// unseenJobs says that a watch has ended early. It returns "" if none has.
func (m *model) unseenJobs() string {
	if m.watchedFor == 0 {
		return ""
	}
	return fmt.Sprintf("a job that takes more than %v may go unseen, because %s", m.watchedFor, artifact.Visible(m.watchCut))
}

// warnings says what the user should change. Everything else belongs to [model.limits].
func (m *model) warnings() []string {
	blind, _ := m.idleReads()
	return nonEmpty(
		m.pollingWarning(),
		m.shutdownWarning(),
		listOf("a step changes these fields on only one replica; if they are no statistics, the other replica is stale",
			slices.Compact(slices.Sorted(slices.Values(namesOf(m.spec.Local))))),
		listOf("the service ends these streams by itself, so their events are not compared; "+
			"if that is intended, list them with Read", m.endingStreams()),
		listOf("no read can see these steps, so add a Read that shows them", m.unseenSteps()),
		listOf("these reads show nothing that can be compared, so let them return plain data that a step changes", blind),
		listOf("steps change these numbers and a clean restart resets them, so store them if they must be durable; "+
			"they count as statistics and are not compared", namesOf(m.statistics)),
	)
}

// pollsTooOften reports whether a watch has ended early in a service that has background work. The
// upkeep of a connection pool can end a watch too, but the user has nothing to slow down then.
func (m *model) pollsTooOften() bool {
	return m.watchCut == neverIdle && (m.hasTimers || m.worksAtRest)
}

// pollingWarning names all that a busy service keeps the search from seeing, or returns "".
func (m *model) pollingWarning() string {
	var cause string
	switch {
	case m.pollsTooOften():
		cause = fmt.Sprintf("%s; slow down %s in the test, or raise Options.MaxEvents", m.unseenJobs(), m.poller)
	case len(m.unraced) > 0:
		cause = "the service polls too often to wait for its long timers; slow down its polling in the test"
	}
	return strings.Join(nonEmpty(cause, listOf("these timers did not race with the steps", m.unraced)), "; ")
}

// unseenSteps returns the names of the steps that change nothing that is compared.
func (m *model) unseenSteps() (names []string) {
	for i, step := range m.scenario.steps {
		if !step.prepares && !step.isRefused && step.stream == nil && len(m.spec.Steps[i].Effects) == 0 {
			names = append(names, step.name+redirectOf(m.steps[i].answer))
		}
	}
	return names
}

// idleReads returns the reads that no step changes. A constant read still has values, which a fault must not change.
func (m *model) idleReads() (blind, constant []string) {
	for _, read := range m.scenario.reads {
		switch {
		case read.replica > 0:
		case slices.ContainsFunc(m.spec.Steps, func(s judge.Step) bool { return s.Changes(state.Field{Read: read.name}) }):
		case m.scenario.hasFake(read.name): // a fake that gets only GET requests has nothing to show
			constant = append(constant, read.name)
		case slices.ContainsFunc(m.states, func(s *state.State) bool { return m.mask.ComparedValues(s, read.name) > 0 }):
			constant = append(constant, read.name)
		default:
			blind = append(blind, read.name)
		}
	}
	return blind, constant
}

// listOf returns a line with some names, or "" if there are none.
func listOf(label string, names []string) string {
	const most = 20
	if len(names) == 0 {
		return ""
	}
	return label + ": " + artifact.Visible(human.List(names, most))
}

func nonEmpty(lines ...string) []string {
	return slices.DeleteFunc(lines, func(line string) bool { return line == "" })
}

func namesOf(fields []state.Field) (names []string) {
	for _, f := range fields {
		names = append(names, f.String())
	}
	return names
}
