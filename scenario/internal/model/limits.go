package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/run"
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
	lines = slices.Concat(lines, m.limitsOfMarks(), m.limitsOfRealTime(), m.limitsOfStreams(), m.limitsOfReplicas())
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

// limitsOfMarks says how a pass has told an error with status 200 from a success.
func (m *Model) limitsOfMarks() []string {
	var marked, unmarked []string
	for i, step := range m.Scenario.Steps {
		switch known := &m.Steps[i]; {
		case len(known.Marks) > 0:
			marked = append(marked, fmt.Sprintf("%s %q", step.Name, known.Marks.Names()))
		case len(step.Saves) == 0 && len(state.ScalarsOf(known.Answer.Body)) > 0:
			unmarked = append(unmarked, step.Name)
		}
	}
	return NonEmpty(
		ListOf("a step counts as failed if its response has other values for these fields", marked),
		ListOf("an error in the body counts as a success for these steps, because no field shows a success", unmarked),
	)
}

// limitsOfRealTime names the steps that a later step may overtake.
func (m *Model) limitsOfRealTime() []string {
	var names []string
	for i, step := range m.Scenario.Steps {
		if step.Stream == nil && !step.Prepares && (m.Steps[i].WorksLater() || m.Spec.Steps[i].HasReplicas) {
			names = append(names, step.Name)
		}
	}
	return NonEmpty(ListOf("not checked: that these steps are complete when they respond, "+
		"because they have background work or may go to another replica", names))
}

// unseenJobs says that a watch has ended early. It returns "" if none has.
func (m *Model) unseenJobs() string {
	if m.WatchedFor == 0 {
		return ""
	}
	return fmt.Sprintf("a job that takes more than %v may go unseen, because %s", m.WatchedFor, artifact.Visible(m.WatchCut))
}

// Warnings says what the user should change. Everything else belongs to [Model.Limits].
func (m *Model) Warnings() []run.Remark {
	blind, _ := m.idleReads()
	about := func(label string, requests []string) []run.Remark {
		return WarningAt(m.Scenario.PlaceOf(cmp.Or(requests...)), ListOf(label, requests))
	}
	aboutFields := func(label string, fields []state.Field) []run.Remark {
		names := slices.Compact(slices.Sorted(slices.Values(state.NamesOf(fields))))
		return WarningAt(m.Scenario.PlaceOf(cmp.Or(fields...).Read), ListOf(label, names))
	}
	return slices.Concat(
		WarningAt("", m.pollingWarning()),
		WarningAt(m.signalHandler(), m.shutdownWarning()),
		WarningAt("", ListOf("these programs handle SIGINT but not SIGTERM, so a deployment kills them; add syscall.SIGTERM",
			m.serversWithOnlyInterrupt())),
		aboutFields("a step changes these fields on only one replica; if they are no statistics, the other replica is stale", m.Spec.Local),
		about("the service ends these streams by itself, so they show no later step; "+
			"if that is intended, list them with Read", m.endingStreams()),
		m.warnOfUnseenSteps(),
		about("these reads show nothing that can be compared, so let them return plain data that a step changes", blind),
		aboutFields("steps change these numbers and a clean restart resets them, so store them if they must be durable; "+
			"they count as statistics and are not compared", m.Statistics),
	)
}

// WarningAt returns a warning, or nothing if its text is empty. The place may be empty if the text names a line, or if
// no line is to blame.
func WarningAt(place, text string) []run.Remark {
	if text == "" {
		return nil
	}
	return []run.Remark{{Text: text, Example: run.Example{Place: place}}}
}

// signalHandler returns the first line that asks for SIGTERM, or "".
func (m *Model) signalHandler() (line string) {
	for _, s := range m.Servers {
		line = cmp.Or(line, s.Handler)
	}
	return line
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

// warnOfUnseenSteps names the steps that change nothing that is compared.
func (m *Model) warnOfUnseenSteps() []run.Remark {
	var names []string
	var place string
	for i, step := range m.Scenario.Steps {
		if !step.Prepares && !step.IsRefused && step.Stream == nil && len(m.Spec.Steps[i].Effects) == 0 {
			names, place = append(names, step.Name+script.RedirectOf(m.Steps[i].Answer)), cmp.Or(place, step.Place)
		}
	}
	return WarningAt(place, ListOf("no read can see these steps, so add a Read that shows them", names))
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
