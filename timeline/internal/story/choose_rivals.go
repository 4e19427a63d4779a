package story

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// object is something that several flows can use: a file, the path of an HTTP request, a key of Redis, or the rows
// of a table that have some value. The part of a file is an offset.
type object struct {
	node string
	fact.Object
}

// use is a flow's access to an object.
type use struct {
	object
	by   fact.Goroutine
	step *entry // nil for a read of a file
}

const (
	maxRivals  = 4
	maxUses    = 64 // files that are noted of one flow
	fewChanges = 4  // if an object has more, only the changes during the failed work are news
)

// uses returns what a step uses. A request that is lost uses nothing.
func (e *entry) uses() (list []use) {
	for _, o := range e.access.Objects {
		if !e.Lost || e.To == "" {
			list = append(list, use{object{cmp.Or(e.To, e.Node), o}, e.goroutine, e})
		}
	}
	return list
}

// subject returns the name of the first object that a step asks for, or "".
func (e *entry) subject() string {
	if len(e.access.Objects) == 0 {
		return ""
	}
	return e.access.Objects[0].Name
}

// failedFlows returns the steps of the flows that the failure is about, the latest flow first.
func (s *selection) failedFlows() (flows [][]*entry) {
	steps := map[*flow][]*entry{}
	for _, e := range s.entries {
		steps[e.flow] = append(steps[e.flow], e)
	}
	for _, e := range slices.Backward(s.entries) {
		if f := e.flow; f != nil && f.served && steps[f] != nil && (f == s.failing || f.about || e.named) {
			flows, steps[f] = append(flows, steps[f]), nil
		}
	}
	return flows
}

// usesOf returns what the steps of a flow use, and the files that the flow has read. Who uses a part of an object also
// uses the whole object.
func usesOf(steps []*entry) (list []use) {
	for _, e := range steps {
		list = append(list, e.uses()...)
	}
	list = append(list, steps[0].flow.read...)
	for _, u := range list {
		u.Part = ""
		list = append(list, u)
	}
	return list
}

// findRivals notes the steps with which others change what the failed work uses. Changes during that work come first.
func (s *selection) findRivals() {
	changes := map[object][]*entry{}
	for _, e := range s.entries {
		if e.access.Changes && !e.foundNothing && e.role != attached {
			for _, u := range e.uses() {
				changes[u.object] = append(changes[u.object], e)
			}
		}
	}
	s.findBases()
	flows, failed := s.failedFlows(), map[*flow]bool{}
	for _, steps := range flows {
		failed[steps[0].flow] = true
	}
	for _, onlyDuring := range []bool{true, false} {
		for _, steps := range flows {
			first, last := steps[0], steps[len(steps)-1]
			for _, u := range usesOf(steps) {
				for _, e := range changes[u.object] {
					isDuring := cmp.Or(e.response, e).order > first.order && cmp.Or(e.basis, e).order < last.order
					isNews := len(changes[u.object]) <= fewChanges && !e.isCommon() && !failed[e.flow]
					isOwn := e.flow == first.flow && e.goroutine == u.by
					if !isOwn && (isDuring || isNews && !onlyDuring) {
						s.addRival(e, u.step)
					}
				}
			}
		}
	}
}

// findBases sets the basis of each change. A change that follows a read of the same key,
// path or table for the same client begins with that read, because it may write back what it has read.
func (s *selection) findBases() {
	type reading struct {
		flow          *flow
		node, subject string
	}
	reads := map[reading]*entry{}
	for _, e := range s.entries {
		r := reading{e.flow, cmp.Or(e.To, e.Node), e.subject()}
		switch {
		case e.access.Changes:
			e.basis = reads[r]
			delete(reads, r)
		case r.subject != "" && e.flow != nil && e.flow.served:
			reads[r] = e
		}
	}
}

// addRival notes a change. own is the step of the failed work that uses the same object, or nil.
func (s *selection) addRival(e, own *entry) {
	repeats := func(other *entry) bool { return other.isRival && other.Node == e.Node && other.topic == e.topic }
	if len(s.rivals) >= 2*maxRivals || slices.ContainsFunc(s.rivals, repeats) {
		return
	}
	e.isRival, s.rivals = true, append(s.rivals, e)
	if e.basis != nil && own != nil && own.order < e.order {
		e.basis.isOutdated, e.with = true, append(e.with, e.basis)
	}
	switch {
	case s.node(e.Node).client, s.isScenario(): // see narrator.nameOwners
	case len(e.lines) > 0 && e.Source == nil && e.transaction == nil:
		e.note("from " + phrase.Shown(strings.Join(e.lines[:min(len(e.lines), maxNames)], " ← ")))
	case e.goroutine.Number != 0 && !e.byHandler: // no request explains it
		e.note("by goroutine " + goroutineName(e.goroutine))
	}
	if own != nil {
		s.rivals = append(s.rivals, own)
	}
}

// rivalSteps offers the changes that findRivals has noted, each with the step of the failed work that it meets.
func (s *selection) rivalSteps() []*entry { return s.rivals }

// concurrentRequests offers the requests of other clients that a server has had in progress together with a request of
// the failed work. They may have met in the server's memory, which the trace does not show. A fault is the likelier
// cause, so a run with faults gets none.
func (s *selection) concurrentRequests() (list []*entry) {
	if len(s.fired) > 0 {
		return nil
	}
	requests := s.latestFirst(func(e *entry) bool {
		return e.Kind == artifact.StepRequest && e.isStep() && !e.Lost && s.node(e.Node).client
	})
	endsAfter := func(e, other *entry) bool { return e.response != nil && e.response.order > other.order }
	for _, own := range requests {
		if own.chosen && (own.flow == s.failing || own.flow.about) {
			for _, e := range requests {
				if e.To == own.To && e.flow != own.flow && endsAfter(e, own) && endsAfter(own, e) {
					list = append(list, e)
				}
			}
		}
	}
	return list
}

// lostKeys offers the commands that have used the keys which a crash of Redis has lost. It prefers those
// for clients, because a library also keeps keys of its own.
func (s *selection) lostKeys() []*entry {
	list := s.latestFirst(func(e *entry) bool { return e.forgotten && e.isStep() && !e.foundNothing })
	if served := slices.DeleteFunc(slices.Clone(list), func(e *entry) bool { return e.background }); len(served) > 0 {
		return served
	}
	return list
}
