package story

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/timeline/internal/draw"
	"github.com/hmdsefi/faultline/timeline/internal/mention"
)

// unanswered returns the requests and statements for which a running node has long waited at the end of
// the run, the oldest first.
func (rn *run) unanswered() []*entry {
	list := slices.DeleteFunc(slices.Clone(rn.pending), func(e *entry) bool { return e.response != nil || !e.arrived })
	for session := range maps.Values(rn.sessions) {
		if session.running() {
			list = append(list, session.last)
		}
	}
	list = slices.DeleteFunc(list, func(e *entry) bool {
		givenUp := rn.node(e.Node).client && e.flow != nil && e.flow.operation && e.flow.answered
		mayHaveHungUp := e.connection.Dialer == "" // its connection is not known
		hasCrashed := rn.node(e.Node).crashed > e.order
		return e.Lost || givenUp || mayHaveHungUp || hasCrashed || time.Duration(rn.end()-e.Time) < draw.LateAfter
	})
	slices.SortFunc(list, func(a, b *entry) int { return a.order - b.order })
	return list
}

// addWaits adds a step for each node that waits for another when a check fails at the end of a run. A
// request that also waits in the passing run, such as a long poll, is no news. A request whose connection has
// ended is shown only if no request like it still waits.
func (cp *comparison) addWaits() {
	if f := cp.a.Report.Failure; f == nil || !mention.IsLate(f) || cp.isCut() {
		return
	}
	keyOf := func(e *entry) messageKey { return messageKey{route{e.Node, e.To}, e.shape()} }
	told := map[messageKey]bool{}
	if cp.passing != nil {
		for _, e := range cp.passing.unanswered() {
			told[keyOf(e)] = true
		}
	}
	unanswered, stillWaits := cp.unanswered(), map[messageKey]bool{}
	for _, e := range unanswered {
		stillWaits[keyOf(e)] = stillWaits[keyOf(e)] || !cp.closed.get(e.connection)
	}
	waiting := map[string]bool{} // by node
	for _, e := range unanswered {
		if told[keyOf(e)] || stillWaits[keyOf(e)] && cp.closed.get(e.connection) {
			continue
		}
		told[keyOf(e)] = true
		waiting[e.Node] = waiting[e.Node] || !cp.closed.get(e.connection)
		format := "still waits for %s, since %v: %s"
		if cp.closed.get(e.connection) {
			format = "no longer waits for %s, which never responded to this request from %v: %s"
		}
		text := fmt.Sprintf(format, e.To, rounded(time.Duration(e.Time)), e.Text)
		wait := &entry{Step: artifact.Step{Kind: artifact.StepAction, Time: cp.end(), Node: e.Node, Text: text}, role: attached, atTheEnd: true}
		wait.with = []*entry{e}
		for _, holder := range e.holders {
			wait.note(cp.describeHolder(holder))
			wait.with = append(wait.with, holder.locking...)
		}
		cp.insert(wait)
	}
	cp.addSilences(waiting)
}

// addSilences adds a step for each running server that has ceased to look for work, although it goes on
// looking in the passing run, and is not known to wait for an answer.
func (cp *comparison) addSilences(waiting map[string]bool) {
	if cp.passing == nil {
		return
	}
	isRequest := func(e *entry) bool { return e.Kind == artifact.StepRequest && e.background && !e.segment }
	last, later := map[string]*entry{}, map[string]int{}
	for _, e := range cp.where(isRequest) {
		last[e.Node] = e
	}
	for _, e := range cp.passing.where(isRequest) {
		if own := last[e.Node]; own != nil && own.isLongBefore(e) && e.counterpart == nil && e.began <= cp.end() && e.foundNothing {
			later[e.Node]++
		}
	}
	for _, node := range slices.Sorted(maps.Keys(later)) {
		if e := last[node]; later[node] >= minPolls && !e.poll && !waiting[node] && cp.node(node).down == nil {
			text := fmt.Sprintf("still runs, but has sent no request of its own since %v", rounded(time.Duration(e.Time)))
			cp.insert(&entry{Step: artifact.Step{Kind: artifact.StepAction, Time: cp.end(), Node: node, Text: text}, role: attached, atTheEnd: true})
		}
	}
}

// describeHolder says who has the lock that a statement waits for, and why it is not released.
func (cp *comparison) describeHolder(holder *session) string {
	last := holder.last
	who := "a session"
	if t := last.transaction; t.explicit && t.end == nil || holder.running() {
		who = t.label
	}
	does := "has the lock"
	if holder.waits() { // it may only be ahead in the lock's queue
		does = "blocks it while waiting for " + last.lock
	}
	who = fmt.Sprintf("%s of %s %s", who, last.Node, does)
	switch {
	case cp.node(last.Node).crashed > holder.first:
		return fmt.Sprintf("%s; that process has crashed, and %s has not noticed", who, last.To)
	case holder.waits():
		return who
	case holder.running():
		return who + ", and still runs a statement"
	}
	return fmt.Sprintf("%s, and has been idle since %v", who, rounded(time.Duration(last.Time)))
}

// waitsAtTheEnd offers who waits for whom at the end, with the statements that have taken the locks.
func (cp *comparison) waitsAtTheEnd() []*entry {
	return cp.where(func(e *entry) bool { return e.atTheEnd })
}
