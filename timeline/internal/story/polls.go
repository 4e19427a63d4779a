package story

import (
	"maps"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/timeline/internal/draw"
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
func (rn *run) findPolls(end artifact.Duration) map[poll]bool {
	repeats, others := map[poll][]*entry{}, map[poll]int{}
	for _, e := range rn.entries {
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
		if len(list) >= max(minPolls, others[p]) && rn.goesOn(list, end) {
			polls[p] = true
		}
	}
	return polls
}

// goesOn reports whether repeated requests go on until the end. A sender that is down cannot go on, and
// one that has just started has not had the time.
func (rn *run) goesOn(list []*entry, end artifact.Duration) bool {
	const missed = 4 // intervals without a request
	last := list[len(list)-1]
	since, sender := last.Time, rn.node(last.Node)
	if sender.boot != nil && sender.boot.Time <= end {
		since = max(since, sender.boot.Time)
	}
	isDown := sender.down != nil && sender.down.Time <= end && !sender.succeeded
	return last.callback || isDown || time.Duration(end-since) <= missed*interval(list)+draw.LateAfter
}

// markPolls marks the entries that are one of the polls, or the same request without an answer.
func (rn *run) markPolls(polls map[poll]bool) {
	for p := range maps.Clone(polls) {
		p.answer = ""
		polls[p] = true
	}
	for _, e := range rn.entries {
		e.poll = e.canPoll() && (e.timed || !e.callback) && polls[pollOf(e)]
	}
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

// dropPolls lets the story do without a health check even if the failure needs its loss,
// because that only moves other steps in time. It returns the topics of such polls.
func (s *selection) dropPolls() (needed map[string]bool) {
	needed = map[string]bool{}
	for _, e := range s.entries {
		if e.head().poll && e.role == required && s.spoken[route{e.Node, e.To}] {
			e.role, needed[stableOf(e.head().topic)] = attached, true
		}
	}
	return needed
}
