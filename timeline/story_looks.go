package timeline

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
)

// customer is the node that sends the steps and the reads of a scenario.
const customer = "customer"

func (s *story) isScenario() bool { return len(s.looks) > 0 || s.blamesSteps }

func (s *story) failsOnCustomer() bool {
	f := s.a.Report.Failure
	return f != nil && f.Node == customer && f.Kind == "user"
}

// namesStep reports whether the name of a check has the name of an operation.
func namesStep(check string, operation *flow) bool {
	return strings.Contains(" "+check, " "+operation.function+" ")
}

// needsRestart reports whether the customer has seen the failure only after it has restarted the servers.
func (s *story) needsRestart() bool {
	mayNeed := !s.failsOnCustomer() || strings.Contains(s.a.Report.Failure.Message, "restarted with SIGTERM")
	return len(s.probes) > 0 && (s.needsProbes || mayNeed)
}

// dropProbes removes the clean restarts with which the customer checks that a state lasts, unless the failure needs them.
func (s *story) dropProbes() {
	for _, e := range s.entries {
		if s.needsProbes && slices.Contains(s.probes, e.order) {
			e.role = required
			e.note("a clean restart, which the failure needs")
		}
	}
	if s.needsRestart() {
		return
	}
	inProbe := false
	s.entries = slices.DeleteFunc(s.entries, func(e *entry) bool {
		if e.invokes || e.role == required || e.flow != nil && e.flow.look != "" {
			inProbe = false
		} else if slices.Contains(s.probes, e.order) {
			inProbe = true
		}
		return inProbe
	})
}

// readLook begins the flow of a look: a read with which the customer of a scenario checks the state.
func (s *story) readLook(r *kernel.Record) {
	s.now = thread{flow: &flow{served: true, look: get(r, "read"), began: artifact.Duration(r.Time)}}
	s.looks = append(s.looks, s.now.flow)
}

// dropLooks removes the steps of looks, because a look shows a wrong state and does not cause it. The story keeps the
// request that has shown the failure. It keeps the server's work for that request only if the server has failed.
func (s *story) dropLooks() {
	if len(s.looks) == 0 {
		return
	}
	isKeptWhole := true
	if f := s.a.Report.Failure; f != nil && s.node(f.Node).client {
		s.failing = s.witness(f.Message)
		s.markSteps(f.Check)
		s.markEarlierLook()
		isKeptWhole = slices.ContainsFunc(s.entries, func(e *entry) bool {
			isRequest := e.flow == s.failing && e.Kind == artifact.StepRequest && e.role == primary && s.node(e.Node).client
			return isRequest && (e.response == nil || strings.HasPrefix(e.response.Text, "5"))
		})
	}
	s.entries = slices.DeleteFunc(s.entries, func(e *entry) bool {
		if e.flow == nil || e.flow.look == "" || e.flow.about || e.role == required || e.standsAlone() || e.final {
			return false
		}
		return e.flow != s.failing || !isKeptWhole && !s.node(e.head().Node).client
	})
}

// markSteps marks the steps of a scenario that a check names, each with its first retry.
func (s *story) markSteps(check string) {
	const toldTries = 2
	tries := map[string]int{}
	for _, e := range s.where(func(e *entry) bool { return e.invokes }) {
		f := e.flow
		tries[f.function]++
		f.failsAgain = tries[f.function] > toldTries && f.failed
		f.about = !f.failsAgain && namesStep(check, f)
		if f.about && s.preparedAt == 0 {
			s.preparedAt = e.Time
		}
	}
	for _, e := range s.where(func(e *entry) bool { return e.transaction != nil && e.access.Changes && e.flow.about }) {
		s.blamedTables = append(s.blamedTables, e.subject())
	}
	if len(s.fired) > 0 {
		s.preparedAt = min(s.preparedAt, s.fired[0].Time)
	}
}

// markEarlierLook marks the last look at the wrong read before the blamed step, if neither a fault nor a restart can
// explain the failure. That look may have filled a cache.
func (s *story) markEarlierLook() {
	if s.failing == nil || len(s.fired) > 0 || s.needsRestart() {
		return
	}
	for _, f := range slices.Backward(s.looks) {
		if f.look == s.failing.look && f.began <= s.preparedAt {
			f.about = true
			return
		}
	}
}

// isAside reports whether a step of a scenario is no news. Such a step comes before the faults and before the steps that
// the check names, or it is part of yet another retry that fails.
func (s *story) isAside(e *entry) bool {
	if e.flow == nil || e.flow.about && e.flow.look != "" || e.hit || e.Lost || e.undoneBy != nil {
		return false
	}
	return e.Time < s.preparedAt || e.flow.failsAgain || s.blamesSteps && e.isHousekeeping() && !s.concernsBlamedData(e)
}

// concernsBlamedData reports whether a statement changes a table that a blamed step has changed, or finds nothing there.
func (s *story) concernsBlamedData(e *entry) bool {
	return e.transaction != nil && (e.access.Changes || e.foundNothing) && slices.Contains(s.blamedTables, e.subject())
}

// isHousekeeping reports whether a step is a statement that a server runs by itself, and that is no news: a part of
// each start, or a look for work that finds none.
func (e *entry) isHousekeeping() bool {
	if e.transaction == nil || !e.background || e.hasFailed() || e.lock != "" || e.atTheEnd {
		return false
	}
	findsLess := e.Differs && e.counterpart != nil
	return e.repeatsBoot || !e.access.Changes && !findsLess && (e.flow.boot > 0 || e.foundNothing)
}

// witness returns the last look of the read that the failure's message names first, or nil.
func (s *story) witness(message string) (found *flow) {
	first := len(message)
	for _, f := range s.looks {
		if i := strings.Index(message, f.look+" "); i >= 0 && i <= first {
			found, first = f, i
		}
	}
	return found
}

// comparableUntil returns up to when a step of the passing run can be missing. The customer of a scenario stops after
// a fault. What follows from its later steps in the passing run is no loss. Neither is the clean restart
// that follows its first look there.
func (s *story) comparableUntil() artifact.Duration {
	if len(s.looks) == 0 {
		return s.end()
	}
	called := map[string]bool{}
	for _, e := range s.where(func(e *entry) bool { return e.invokes }) {
		called[e.topic] = true
	}
	if later := s.passing.where(func(e *entry) bool { return e.invokes && !called[e.topic] }); len(later) > 0 {
		return min(later[0].began-1, s.end())
	}
	if len(s.passing.looks) > 0 {
		return min(s.passing.looks[0].began, s.end())
	}
	return s.end()
}
