package model

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/state"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// NotCompared labels the fields that a mask hides.
const NotCompared = "not compared, because they vary without faults"

// NeverIdle is why a watch ends at its limit on events.
const NeverIdle = "the service is never idle"

// Limits says what a pass does not cover.
func (m *Model) Limits(impossible []string) []string {
	times, others := m.Mask.Comparing(m.Spec.Dated).Varying()
	ids := slices.DeleteFunc(slices.Clone(others), func(f state.Field) bool { return !m.Mask.IsID(f) })
	_, constant := m.idleReads()
	lines := NonEmpty(
		ListOf(NotCompared, state.NamesOf(slices.DeleteFunc(others, m.Mask.IsID))),
		ListOf("not compared except for duplicates, because they count as IDs", state.NamesOf(ids)),
		ListOf("not compared after a long wait, because they keep changing", m.Aging),
		ListOf("not tried, because the steps before them fail", impossible),
		ListOf("not compared, as the test asks", m.Scenario.Ignored),
		ListOf("compared as times, to within a few minutes", state.NamesOf(times)),
		ListOf("no step changes these reads", constant),
		ListOf("Allow names fields that no run without faults has", m.UnknownFields),
		ListOf("SIGTERM counts as a kill for these programs, because they do not handle it", m.serversWithoutHandler()),
	)
	lines = slices.Concat(lines, m.limitsOfStreams(), m.limitsOfReplicas())
	if m.FailedRestart != nil {
		lines = append(lines, "not tried: shutdowns beside steps and jobs, and clean restarts, because a restart without faults fails")
	}
	if len(m.Rules) > 0 {
		lines = append(lines, "not tried: a race during a fault, and a step while the service reconnects after a failed call")
	}
	if !system.HasRaceDetector {
		lines = append(lines, "data races were not checked; run the test with -race for that")
	}
	if !m.pollsTooOften() {
		lines = append(lines, NonEmpty(m.unseenJobs())...)
	}
	return lines
}

// unseenJobs says that a watch has ended early. It returns "" if none has.
func (m *Model) unseenJobs() string {
	if m.WatchedFor == 0 {
		return ""
	}
	return fmt.Sprintf("a job that takes more than %v may go unseen, because %s", m.WatchedFor, artifact.Visible(m.WatchCut))
}

// Warnings says what the user should change. Everything else belongs to [Model.Limits].
func (m *Model) Warnings() []string {
	blind, _ := m.idleReads()
	return NonEmpty(
		m.pollingWarning(),
		m.shutdownWarning(),
		ListOf("these programs handle SIGINT but not SIGTERM, so a deployment kills them; add syscall.SIGTERM", m.serversWithOnlyInterrupt()),
		ListOf("a step changes these fields on only one replica; if they are no statistics, the other replica is stale",
			slices.Compact(slices.Sorted(slices.Values(state.NamesOf(m.Spec.Local))))),
		ListOf("the service ends these streams by itself, so they show no later step; "+
			"if that is intended, list them with Read", m.endingStreams()),
		ListOf("no read can see these steps, so add a Read that shows them", m.unseenSteps()),
		ListOf("these reads show nothing that can be compared, so let them return plain data that a step changes", blind),
		ListOf("steps change these numbers and a clean restart resets them, so store them if they must be durable; "+
			"they count as statistics and are not compared", state.NamesOf(m.Statistics)),
	)
}

// pollsTooOften reports whether a watch has ended early in a service that has background work. The
// upkeep of a connection pool can end a watch too, but the user has nothing to slow down then.
func (m *Model) pollsTooOften() bool {
	return m.WatchCut == NeverIdle && (m.HasTimers || m.WorksAtRest)
}

// pollingWarning names all that a busy service keeps the search from seeing, or returns "".
func (m *Model) pollingWarning() string {
	var cause string
	switch {
	case m.pollsTooOften():
		cause = fmt.Sprintf("%s; slow down %s in the test, or raise Options.MaxEvents", m.unseenJobs(), m.Poller)
	case len(m.Unraced) > 0:
		cause = "the service polls too often to wait for its long timers; slow down its polling in the test"
	}
	return strings.Join(NonEmpty(cause, ListOf("these timers did not race with the steps", m.Unraced)), "; ")
}

// unseenSteps returns the names of the steps that change nothing that is compared.
func (m *Model) unseenSteps() (names []string) {
	for i, step := range m.Scenario.Steps {
		if !step.Prepares && !step.IsRefused && step.Stream == nil && len(m.Spec.Steps[i].Effects) == 0 {
			names = append(names, step.Name+script.RedirectOf(m.Steps[i].Answer))
		}
	}
	return names
}

// idleReads returns the reads that no step changes. A constant read still has values, which a fault must not change.
func (m *Model) idleReads() (blind, constant []string) {
	for _, read := range m.Scenario.Reads {
		switch {
		case read.Replica > 0:
		case slices.ContainsFunc(m.Spec.Steps, func(s judge.Step) bool { return s.Changes(state.Field{Read: read.Name}) }):
		case m.Scenario.HasFake(read.Name): // a fake that gets only GET requests has nothing to show
			constant = append(constant, read.Name)
		case slices.ContainsFunc(m.States, func(s *state.State) bool { return m.Mask.ComparedValues(s, read.Name) > 0 }):
			constant = append(constant, read.Name)
		default:
			blind = append(blind, read.Name)
		}
	}
	return blind, constant
}

func (m *Model) serversWithoutHandler() (names []string) {
	for _, s := range m.Servers {
		if s.Handler == "" {
			names = append(names, s.Name)
		}
	}
	return names
}

func (m *Model) serversWithOnlyInterrupt() (names []string) {
	for _, s := range m.Servers {
		if s.Handler == "" && s.InterruptHandler != "" {
			names = append(names, s.Name+" at "+s.InterruptHandler)
		}
	}
	return names
}

// ListOf returns a line with some names, or "" if there are none.
func ListOf(label string, names []string) string {
	const most = 20
	if len(names) == 0 {
		return ""
	}
	return label + ": " + artifact.Visible(human.List(names, most))
}

// NonEmpty returns the lines that are not empty.
func NonEmpty(lines ...string) []string {
	return slices.DeleteFunc(lines, func(line string) bool { return line == "" })
}
