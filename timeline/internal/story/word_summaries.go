package story

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/timeline/internal/draw"
)

// comparisonSummaries returns the summaries that explain the marks of a story, and count what it leaves out.
func (nr *narrator) comparisonSummaries() []artifact.Step {
	if nr.passing == nil {
		return nil
	}
	text := "it passes without " + nr.without
	if slices.ContainsFunc(nr.entries, func(e *entry) bool { return e.chosen && draw.Mark(e.Step) != "" }) {
		text += "; + marks differences, - what is missing"
	}
	var parts []string
	count := func(format string, fits func(*entry) bool) {
		if n := len(nr.where(func(e *entry) bool { return !e.chosen && fits(e) })); n > 0 {
			parts = append(parts, fmt.Sprintf(format, human.Plural(n, "event")))
		}
	}
	count("%s that both runs have", (*entry).isCommon)
	count("%s with a difference", func(e *entry) bool { return draw.Mark(e.Step) != "" && !e.repeatsBoot })
	summaries := []artifact.Step{{Kind: artifact.StepSummary, Text: text}}
	if len(parts) > 0 {
		summaries = append(summaries, artifact.Step{Kind: artifact.StepSummary, Text: "left out: " + strings.Join(parts, ", and ")})
	}
	return summaries
}

// omissions returns summaries of the faults and decisions that the story leaves out.
func (nr *narrator) omissions() (summaries []artifact.Step) {
	add := func(text string) {
		summaries = append(summaries, artifact.Step{Kind: artifact.StepSummary, Text: text})
	}
	switch {
	case !slices.ContainsFunc(nr.fired, func(f *firing) bool { return !f.chosen }):
	case nr.shrunk:
		add(fmt.Sprintf("%d faults fired; the first ones are left out", len(nr.fired)))
	case len(nr.kept) > 0:
		const format = "%d faults fired; the story has those of the shrunk run, and those that hit its events"
		add(fmt.Sprintf(format, len(nr.fired)))
	default:
		const format = "%d faults fired; the story has those that hit its events. Shrinking tests which matter."
		add(fmt.Sprintf(format, len(nr.fired)))
	}
	if nr.shrunk && (len(nr.switches) > maxSwitches || len(nr.strays) > maxDecisions) {
		add("the run has many stalls or lost messages, which only " + artifact.MinimalFile + " lists")
	}
	return summaries
}

// pollSummaries returns the summaries that stand for the most frequent polls. needed is the
// result of [selection.dropPolls].
func (nr *narrator) pollSummaries(needed map[string]bool) (summaries []artifact.Step) {
	byTopic := map[string][]*entry{}
	for _, e := range nr.entries {
		if e.poll && !e.segment && e.role != attached && !e.duplicate {
			topic := stableOf(e.topic)
			byTopic[topic] = append(byTopic[topic], e)
		}
	}
	maps.DeleteFunc(byTopic, func(_ string, list []*entry) bool { return len(list) < minPolls || list[0].callback && !list[0].first })
	topics := slices.SortedFunc(maps.Keys(byTopic), func(a, b string) int { return cmp.Or(len(byTopic[b])-len(byTopic[a]), cmp.Compare(a, b)) })
	for _, topic := range topics[:min(len(topics), maxPolls)] {
		first := byTopic[topic][0]
		text := describePolls(byTopic[topic])
		if needed[topic] {
			text += ", and the failure needs the loss or delay of some"
		}
		text += ": " + human.Shorten(first.topic, maxPollText)
		summaries = append(summaries, artifact.Step{Kind: artifact.StepSummary, Text: text, Note: nr.pollResult(first)})
	}
	return summaries
}

// pollResult returns the result of a poll that finds nothing. Of another poll it counts the repeats that had
// other results.
func (nr *narrator) pollResult(poll *entry) string {
	if poll.foundNothing {
		return poll.outcome()
	}
	others := nr.where(func(e *entry) bool { return e.timed && !e.poll && !e.callback && e.topic == poll.topic })
	if len(others) == 0 {
		return ""
	}
	return fmt.Sprintf("and %d more with another result", len(others))
}

// describePolls is like "checkout polls bank, stock every 50ms, 412 times".
func describePolls(list []*entry) string {
	senders, receivers := map[string]bool{}, map[string]bool{}
	for _, e := range list {
		senders[e.Node], receivers[e.To] = true, true
	}
	names := func(set map[string]bool) string {
		return human.List(slices.SortedFunc(maps.Keys(set), human.Natural), maxNames)
	}
	verb := "polls"
	if len(senders) > 1 {
		verb = "poll"
	}
	whom := names(receivers)
	if maps.Equal(senders, receivers) {
		whom = "each other"
	}
	gap := interval(list)
	if gap > 10*time.Millisecond {
		gap = gap.Round(time.Millisecond)
	}
	return fmt.Sprintf("%s %s %s every %v, %d times", names(senders), verb, whom, rounded(gap), len(list))
}
