package timeline

import (
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// keyLoss is a crash of Redis that has lost keys.
type keyLoss struct {
	fact.KeyLoss
	boot *entry // after the crash
}

// readLostKeys adds to a crash of Redis which keys it has lost. They are known when the node is back.
func (s *story) readLostKeys(r *kernel.Record) {
	boot := s.node(r.Node).boot
	if boot == nil || boot.by == nil {
		s.add(r, artifact.StepAction, required, predicate(r))
		return
	}
	boot.by.note(Sentence(r))
	loss, _ := fact.LostKeys.Of(r)
	s.losses = append(s.losses, keyLoss{loss, boot})
	lost := map[string]bool{}
	for _, key := range slices.Concat(loss.Named, loss.Others) {
		lost[key] = true
	}
	isLost := func(key fact.Object) bool { return lost[key.Name] }
	for _, e := range slices.Backward(s.entries) {
		if e.Kind == artifact.StepBoot && e.Node == boot.Node && e != boot {
			break
		}
		e.forgotten = e.forgotten || e.To == boot.Node && slices.ContainsFunc(e.access.Objects, isLost)
	}
}

// lostKeys offers the commands that have used the keys which a crash of Redis has lost. It prefers those
// for clients, because a library also keeps keys of its own.
func (s *story) lostKeys() []*entry {
	list := s.latestFirst(func(e *entry) bool { return e.forgotten && e.isStep() && !e.foundNothing })
	if served := slices.DeleteFunc(slices.Clone(list), func(e *entry) bool { return e.background }); len(served) > 0 {
		return served
	}
	return list
}

// nameLostKeys adds to each crash that has lost many keys those which the story's steps use. The keys of
// steps with a difference come first.
func (s *story) nameLostKeys(chosen []*entry) {
	steps := slices.DeleteFunc(slices.Clone(chosen), func(e *entry) bool { return mark(e.Step) == "" })
	steps = append(steps, chosen...)
	for _, loss := range s.losses {
		var used []string
		for _, e := range steps {
			if e.To != loss.boot.Node && e.Kind != artifact.StepMissing {
				continue
			}
			for _, key := range e.access.Objects {
				if slices.Contains(loss.Others, key.Name) && !slices.Contains(used, key.Name) {
					used = append(used, key.Name)
				}
			}
		}
		if len(used) > 0 {
			loss.boot.by.note("among them " + shown(human.List(used, maxNames)))
		}
	}
}
