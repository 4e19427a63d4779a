package timeline

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
)

const (
	minPolls    = 6  // repeats from which on a request can be a poll
	maxPollText = 60 // characters of its request in a summary
	maxPolls    = 2  // lines about polls
)

// poll identifies a request that timers send again and again until the end of a run, and that gets the
// same answer, like a health check. Work that a timer starts is no poll: it changes data, differs, or ends.
type poll struct {
	route         // zero for the messages of callback nodes, whose sender changes with the leader
	topic, answer string
	changes       string // the object that it changes each time, as a heartbeat does
}

// pollOf returns the poll that an entry would be.
func pollOf(e *entry) poll {
	if e.callback {
		return poll{topic: e.topic}
	}
	p := poll{route: route{e.Node, e.To}, topic: stableOf(e.topic), answer: stableOf(e.outcome())}
	if e.access.Changes {
		p.changes = e.subject()
	}
	return p
}

// canPoll reports whether an entry is a request that may be routine.
func (e *entry) canPoll() bool {
	return e.Kind == artifact.StepRequest && !e.named && (e.transaction == nil || !e.transaction.changes)
}

// findPolls returns the polls of a run up to its end.
func (s *story) findPolls(end artifact.Duration) map[poll]bool {
	repeats, others := map[poll][]*entry{}, map[poll]int{}
	for _, e := range s.entries {
		switch {
		case !e.canPoll() || e.Time > end || e.Lost || e.duplicate:
		case e.timed:
			repeats[pollOf(e)] = append(repeats[pollOf(e)], e)
		case !e.callback:
			others[pollOf(e)]++
		}
	}
	polls := map[poll]bool{}
	for p, list := range repeats {
		if len(list) >= max(minPolls, others[p]) && s.goesOn(list, end) {
			polls[p] = true
		}
	}
	return polls
}

// goesOn reports whether repeated requests go on until the end. A sender that is down cannot go on, and
// one that has just started has not had the time.
func (s *story) goesOn(list []*entry, end artifact.Duration) bool {
	const missed = 4 // intervals without a request
	last := list[len(list)-1]
	since, sender := last.Time, s.node(last.Node)
	if sender.boot != nil && sender.boot.Time <= end {
		since = max(since, sender.boot.Time)
	}
	isDown := sender.down != nil && sender.down.Time <= end && !sender.succeeded
	return last.callback || isDown || time.Duration(end-since) <= missed*interval(list)+lateAfter
}

// markPolls marks the entries that are one of the polls, or the same request without an answer.
func (s *story) markPolls(polls map[poll]bool) {
	for p := range maps.Clone(polls) {
		p.answer = ""
		polls[p] = true
	}
	for _, e := range s.entries {
		e.poll = e.canPoll() && (e.timed || !e.callback) && polls[pollOf(e)]
	}
}

// pollSummaries returns the summaries that stand for the most frequent polls. The story does without a
// health check even if the failure needs its loss, because that only moves other steps in time.
func (s *story) pollSummaries() (summaries []artifact.Step) {
	byTopic, needed := map[string][]*entry{}, map[string]string{}
	for _, e := range s.entries {
		h := e.head()
		if !h.poll {
			continue
		}
		topic := stableOf(h.topic)
		if e.role == required && s.spoken[route{e.Node, e.To}] {
			e.role, needed[topic] = attached, ", and the failure needs the loss or delay of some"
		}
		if e == h && !e.segment && e.role != attached && !e.duplicate {
			byTopic[topic] = append(byTopic[topic], e)
		}
	}
	maps.DeleteFunc(byTopic, func(_ string, list []*entry) bool { return len(list) < minPolls || list[0].callback && !list[0].first })
	topics := slices.SortedFunc(maps.Keys(byTopic), func(a, b string) int { return cmp.Or(len(byTopic[b])-len(byTopic[a]), cmp.Compare(a, b)) })
	for _, topic := range topics[:min(len(topics), maxPolls)] {
		first := byTopic[topic][0]
		text := describePolls(byTopic[topic]) + needed[topic] + ": " + human.Shorten(first.topic, maxPollText)
		summaries = append(summaries, artifact.Step{Kind: artifact.StepSummary, Text: text, Note: s.pollResult(first)})
	}
	return summaries
}

// pollResult returns the result of a poll that finds nothing. Of another poll it counts the repeats that had
// other results.
func (s *story) pollResult(poll *entry) string {
	if poll.foundNothing {
		return poll.outcome()
	}
	others := s.where(func(e *entry) bool { return e.timed && !e.poll && !e.callback && e.topic == poll.topic })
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

// interval returns the median time between requests on the same link. Requests of one instant are one.
func interval(list []*entry) time.Duration {
	last := map[route]artifact.Duration{}
	var gaps []time.Duration
	for _, e := range list {
		l := route{e.Node, e.To}
		if before, ok := last[l]; ok && e.Time > before {
			gaps = append(gaps, time.Duration(e.Time-before))
		}
		last[l] = e.Time
	}
	if len(gaps) == 0 {
		return 0
	}
	slices.Sort(gaps)
	return gaps[len(gaps)/2]
}
