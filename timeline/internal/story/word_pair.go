package story

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// pairNarrator turns the chosen entries of a race into steps.
type pairNarrator struct {
	*pair
	labels map[party]string
	legend []artifact.Step // says what the jobs are
}

// steps returns the story of the race, given the results of [pair.choose].
func (p *pairNarrator) steps(chosen []*entry, otherCalls, otherHolds int) []artifact.Step {
	p.label(chosen)
	p.noteStaleReads(chosen)
	dropLoneLabels(chosen)
	numberExchanges(chosen)

	steps := p.legend
	for _, e := range chosen {
		steps = append(steps, p.stepOf(e))
	}
	count := func(n int, what string) {
		if n > 0 {
			steps = append(steps, artifact.Step{Kind: artifact.StepSummary, Text: "left out: " + human.Plural(n, what)})
		}
	}
	count(otherCalls, "other call")
	count(otherHolds, "scheduling decision")
	verdict := verdictOf(p.run)
	if !verdict.Repeats && p.isSide(p.failing) { // such as a panic in its handler
		verdict.For = p.labels[party{side: p.failing}]
	}
	return append(steps, verdict)
}

// dropLoneLabels removes the label of a transaction that no other step refers to.
func dropLoneLabels(chosen []*entry) {
	for _, e := range chosen {
		t := e.transaction
		refers := func(other *entry) bool { return other != e && other.head().transaction == t }
		if t != nil && !t.mentioned && !slices.ContainsFunc(chosen, refers) {
			e.Text = e.topic
		}
	}
}

// label names the sides by the first words of their steps, such as PUT and DELETE, and numbers what is named alike.
func (p *pairNarrator) label(chosen []*entry) {
	const longest = 12
	parties := slices.Compact([]party{{side: p.sides[0].flow}, {side: p.sides[1].flow}})
	for _, e := range chosen {
		if who := p.partyOf(e); !slices.Contains(parties, who) {
			parties = append(parties, who)
		}
	}
	nameOf := func(who party) string {
		if who.side == nil {
			return "job"
		}
		word, _, _ := strings.Cut(phrase.Shown(who.side.function), " ")
		return human.Shorten(word, longest)
	}
	p.labels = map[party]string{}
	for _, who := range parties {
		label := nameOf(who)
		alike := slices.DeleteFunc(slices.Clone(parties), func(other party) bool { return nameOf(other) != label })
		if len(alike) > 1 {
			label = fmt.Sprint(label, " ", slices.Index(alike, who)+1)
		}
		if p.labels[who] = label; who.goroutine.Number != 0 {
			text := fmt.Sprintf("%s is goroutine %s of %s", label, goroutineName(who.goroutine), who.node)
			p.legend = append(p.legend, artifact.Step{Kind: artifact.StepSummary, Text: text})
		}
	}
}

// stepOf returns a step with the label of its party, and without what that label makes needless.
func (p *pairNarrator) stepOf(e *entry) artifact.Step {
	who := p.partyOf(e)
	if e.Kind != artifact.StepResponse && !p.frames(e) {
		e.showCallers()
	}
	if e.request != nil {
		e.withdraw(responseNote(e.request))
	}
	if e.by != nil {
		e.withdraw(heldNote(e, e.by))
	}
	step := e.Step
	step.For, step.Goroutine, step.ToGoroutine = p.labels[who], "", ""
	step.Flow = slices.Index([]*flow{p.sides[0].flow, p.sides[1].flow}, who.side) + 1
	if place := p.placeOf(e); len(place.Lines) > 0 {
		step.Kind, step.Node, step.Note = artifact.StepSwitch, phrase.Shown(place.Node), ""
		place.Peer = p.nameOf(place.Peer)
		step.Text = "is held up before " + phrase.Shown(place.Call())
		if place.After {
			step.Text = "is held up after " + phrase.Shown(place.Call())
		}
	}
	if step.Kind == artifact.StepSwitch {
		step.To = ""
	}
	return step
}

func (p *pairNarrator) noteStaleReads(chosen []*entry) {
	for _, stale := range p.staleReads() {
		if slices.Contains(chosen, stale.change) && slices.Contains(chosen, stale.use) {
			stale.read.note("stale after the change by " + p.labels[p.partyOf(stale.change)])
		}
	}
}
