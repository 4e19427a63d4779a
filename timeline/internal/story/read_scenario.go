package story

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// dropProbes removes the clean restarts with which the client checks that a state lasts, unless the failure needs them.
func (rd *clientReader) dropProbes() {
	for _, e := range rd.entries {
		if rd.needsProbes && slices.Contains(rd.probes, e.order) {
			e.role = required
			e.note("a clean restart, which the failure needs")
		}
	}
	if rd.needsRestart() {
		return
	}
	inProbe := false
	rd.entries = slices.DeleteFunc(rd.entries, func(e *entry) bool {
		if e.invokes || e.role == required || e.flow != nil && e.flow.look != "" {
			inProbe = false
		} else if slices.Contains(rd.probes, e.order) {
			inProbe = true
		}
		return inProbe
	})
}

// readLook begins the flow of a look: a read with which the client of a scenario checks the state.
func (rd *clientReader) readLook(r *kernel.Record) {
	rd.now = thread{flow: &flow{served: true, look: phrase.Attr(r, "read"), began: artifact.Duration(r.Time)}}
	rd.now.flow.replica, _ = fact.Replica.Of(r)
	rd.looks = append(rd.looks, rd.now.flow)
}

// dropLooks removes the steps of looks, because a look shows a wrong state and does not cause it. The story keeps the
// request that has shown the failure. It keeps the server's work for that request only if the server has failed.
func (rd *clientReader) dropLooks() {
	if len(rd.looks) == 0 {
		return
	}
	isKeptWhole := true
	if f := rd.a.Report.Failure; f != nil && rd.node(f.Node).client {
		rd.failing = rd.witness(f.Message)
		rd.markSteps(f.Check)
		rd.markEarlierLook()
		isKeptWhole = rd.isUnanswered(rd.failing)
	}
	rd.entries = slices.DeleteFunc(rd.entries, func(e *entry) bool {
		if e.flow == nil || e.flow.look == "" || e.flow.about || e.role == required || e.standsAlone() || e.final {
			return false
		}
		return e.flow != rd.failing || !isKeptWhole && !rd.node(e.head().Node).client
	})
}

// markSteps marks the steps of a scenario that a check names, each with its first retry.
func (rd *clientReader) markSteps(check string) {
	const toldTries = 2
	tries := map[string]int{}
	for _, e := range rd.where(func(e *entry) bool { return e.invokes }) {
		f := e.flow
		tries[f.function]++
		f.failsAgain = tries[f.function] > toldTries && f.failed
		f.about = !f.failsAgain && namesStep(check, f)
		if f.about && rd.preparedAt == 0 {
			rd.preparedAt = e.Time
		}
	}
	for _, e := range rd.where(func(e *entry) bool { return e.transaction != nil && e.access.Changes && e.flow.about }) {
		rd.blamedTables = append(rd.blamedTables, e.subject())
	}
	if len(rd.fired) > 0 {
		rd.preparedAt = min(rd.preparedAt, rd.fired[0].Time)
	}
}

// markEarlierLook marks the last look at the wrong read before the blamed step, if neither a fault nor a restart can
// explain the failure. That look may have filled a cache.
func (rd *clientReader) markEarlierLook() {
	if rd.failing == nil || len(rd.fired) > 0 || rd.needsRestart() {
		return
	}
	for _, f := range slices.Backward(rd.looks) {
		if f.look == rd.failing.look && f.replica == rd.failing.replica && f.began <= rd.preparedAt {
			f.about = true
			return
		}
	}
}

// witness returns the last look of the read that the failure's message names first, or nil. Among the replicas that the
// read asks, it picks the one that the message names first. A message names every replica but the first.
func (rd *clientReader) witness(message string) *flow {
	last := firstNamed(rd.looks, message, func(f *flow) string { return f.look + " " })
	if last == nil {
		return nil
	}
	looks := slices.DeleteFunc(slices.Clone(rd.looks), func(f *flow) bool { return f.look != last.look })
	if named := firstNamed(looks, message, func(f *flow) string { return "on " + f.replica + ", " }); named != nil {
		return named
	}
	if rd.isUnanswered(last) {
		return last
	}
	for _, f := range slices.Backward(looks) {
		if f.replica == "" {
			return f
		}
	}
	return last
}

// firstNamed returns the last look among those whose name comes first in a message, or nil.
func firstNamed(looks []*flow, message string, nameOf func(*flow) string) (found *flow) {
	first := len(message)
	for _, f := range looks {
		if i := strings.Index(message, nameOf(f)); i >= 0 && i <= first {
			found, first = f, i
		}
	}
	return found
}

// isUnanswered reports whether a request of a look has got no response, or a server error.
func (rd *clientReader) isUnanswered(look *flow) bool {
	return slices.ContainsFunc(rd.entries, func(e *entry) bool {
		isRequest := e.flow == look && e.Kind == artifact.StepRequest && e.role == primary && rd.node(e.Node).client
		return isRequest && (e.response == nil || strings.HasPrefix(e.response.Text, "5"))
	})
}
