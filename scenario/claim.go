package scenario

import (
	"cmp"
	"fmt"
	"slices"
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
	c.Scenario = &report.Scenario{Limits: s.model.limits(s.impossible), Warnings: s.model.warnings()}
	for _, k := range kinds {
		s.claimKind(c.Scenario, k)
	}
}

func (s *strategy) claimKind(claim *report.Scenario, k *kind) {
	count, left, unseen := s.tallies[k], 0, 0
	for _, r := range slices.Concat(s.queue, s.later) {
		if r.trial.kind == k {
			left++
			if r.index == 0 {
				unseen++
			}
		}
	}
	if k.isPair {
		claim.Pairs, claim.Raced = count.trials+unseen, count.trials
	}
	claim.Runs += count.runs
	claim.Failed += count.failed
	claim.Left += left
	if count.trials > 0 {
		perRun := cmp.Or(count.laterWork, count.firstWork) / time.Duration(max(count.runs-count.trials, 1))
		ofSeenTrials := count.firstWork + count.laterWork + perRun*time.Duration(left)
		claim.Work += ofSeenTrials / time.Duration(count.trials) * time.Duration(count.trials+unseen)
	}
}

const notCompared = "not compared, because they vary without faults"

// limits says what a pass does not cover.
func (m *model) limits(impossible []string) []string {
	times, others := m.mask.Varying()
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
	)
	if m.watchedFor > 0 {
		cut := artifact.Visible(m.watchCut)
		lines = append(lines, fmt.Sprintf("a job that takes more than %v may go unseen, because %s", m.watchedFor, cut))
	}
	return lines
}

func (m *model) warnings() []string {
	blind, _ := m.idleReads()
	return nonEmpty(
		listOf("no read can see these steps, so add a Read that shows them", m.unseenSteps()),
		listOf("these reads show nothing that can be compared, so let them return plain data that a step changes", blind),
		listOf("steps change these numbers and a clean restart resets them, so they count as statistics and are not compared",
			namesOf(m.statistics)),
	)
}

// unseenSteps returns the names of the steps that change nothing that is compared.
func (m *model) unseenSteps() (names []string) {
	for i, step := range m.scenario.steps {
		if !step.prepares && !step.isRefused && len(m.spec.Steps[i].Effects) == 0 {
			names = append(names, step.name+redirectOf(m.steps[i].answer))
		}
	}
	return names
}

// idleReads returns the reads that no step changes. A constant read still has values, which a fault must not change.
func (m *model) idleReads() (blind, constant []string) {
	for _, read := range m.scenario.reads {
		switch {
		case slices.ContainsFunc(m.spec.Steps, func(s judge.Step) bool { return s.Changes(state.Field{Read: read.name}) }):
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
