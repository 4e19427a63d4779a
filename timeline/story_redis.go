package timeline

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/kernel"
)

// keyLoss is a crash of Redis that has lost more keys than its step names.
type keyLoss struct {
	fault   *entry
	node    string
	unnamed []string
}

// readLostKeys adds to a crash of Redis which keys it has lost. They are known when the node is back.
func (s *story) readLostKeys(r *kernel.Record) {
	boot := s.node(r.Node).boot
	if boot == nil || boot.by == nil {
		s.add(r, artifact.StepAction, required, predicate(r))
		return
	}
	boot.by.note(Sentence(r))
	others, _ := r.Get("others")
	var unnamed []string
	for key := range strings.Lines(others.Text) {
		unnamed = append(unnamed, shown(strings.TrimSuffix(key, "\n")))
	}
	if len(unnamed) > 0 {
		s.losses = append(s.losses, keyLoss{boot.by, boot.Node, unnamed})
	}
	words := map[string]bool{} // of all lost keys
	for word := range strings.FieldsSeq(strings.ReplaceAll(get(r, "keys")+" "+get(r, "older"), ", ", " ") + " " + strings.Join(unnamed, " ")) {
		words[word] = true
	}
	for _, e := range slices.Backward(s.entries) {
		if e.Kind == artifact.StepBoot && e.Node == boot.Node && e != boot {
			break
		}
		if e.command && e.To == boot.Node && slices.ContainsFunc(strings.Fields(e.topic), func(word string) bool { return words[word] }) {
			e.forgotten = true
		}
	}
}

// lostKeys offers the commands that have used the keys which a crash of Redis has lost. It prefers those
// for clients, because a library also keeps keys of its own.
func (s *story) lostKeys() []*entry {
	list := s.latestFirst(func(e *entry) bool { return e.forgotten && e.isStep() && !e.foundNothing() })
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
			if e.Kind != artifact.StepMissing && (!e.command || e.To != loss.node) {
				continue
			}
			for _, key := range loss.unnamed {
				if strings.Contains(e.topic+" ", " "+key+" ") && !slices.Contains(used, key) {
					used = append(used, key)
				}
			}
		}
		if len(used) > 0 {
			loss.fault.note("among them " + human.List(used, maxNames))
		}
	}
}
