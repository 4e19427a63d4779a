package timeline

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
)

// keySteps collects the records of a run that say most about a failure.
type keySteps struct {
	said     sayings
	matter   map[string]bool // nodes that it has to do with
	within   span            // what is looked at
	most     int             // steps that are told
	list     []keyStep
	taken    map[uint64]bool // records in list, by index
	exits    map[uint64]bool // events in which programs exited by themselves
	signaled map[string]bool // nodes whose programs have got a signal
}

type keyStep struct {
	record kernel.Record
	weight int
}

// add takes a record of the trace, if it says much.
func (k *keySteps) add(r *kernel.Record) {
	switch r.Kind {
	case "go/exit":
		k.exits[r.Event] = true
	case "go/signal":
		k.signaled[r.Node] = true
	}
	if weight(r) >= tellsMuch && !isFault(r) || k.endsShutdown(r) {
		k.take(r)
	}
}

// endsShutdown reports whether a record is the exit of a program that has got a signal.
func (k *keySteps) endsShutdown(r *kernel.Record) bool {
	return r.Kind == "go/exit" && k.signaled[r.Node]
}

func (k *keySteps) take(r *kernel.Record) {
	startsUp := r.Time == 0 && weight(r) < tellsMuch
	if k.taken[r.Index] || r.Event == 0 || startsUp || !k.within.has(r.Event) {
		return
	}
	if r.Kind == "node/kill" && k.exits[r.Cause] { // the exit is told
		return
	}
	k.taken[r.Index] = true
	keep := *r
	keep.Attrs = slices.Clone(r.Attrs)
	k.list = append(k.list, keyStep{keep, k.weight(r)})
	if len(k.list) >= 100*maxKeySteps {
		k.prune()
	}
}

// weight says how much a record tells about this failure: more if it is of a
// node that matters, and if the failure's message has words of it.
func (k *keySteps) weight(r *kernel.Record) int {
	n := 2 * weight(r)
	if k.endsShutdown(r) {
		n = 2 * tellsMuch
	}
	if changesState(r) {
		n++
	}
	if k.matter[r.Node] {
		n += 4
	}
	if k.said.of(r) {
		n += 4
	}
	return n
}

// changesState reports whether a record is the arrival of an HTTP request, or a change to a file by a program.
func changesState(r *kernel.Record) bool {
	if http := get(r, "http"); r.Kind == "net/deliver" && http != "" {
		return http[0] < '0' || http[0] > '9' // a response begins with its status
	}
	return (r.Kind == "disk/write" || r.Kind == "disk/sync" || r.Kind == "disk/rename") && get(r, "by") != ""
}

// prune keeps those that weigh most, the later ones of equals.
func (k *keySteps) prune() {
	slices.SortFunc(k.list, func(a, b keyStep) int {
		return cmp.Or(cmp.Compare(b.weight, a.weight), cmp.Compare(b.record.Index, a.record.Index))
	})
	k.list = k.list[:min(len(k.list), k.most)]
	clear(k.taken)
	for i := range k.list {
		k.taken[k.list[i].record.Index] = true
	}
}

// best returns those that say most, also of a causal slice, in order of time, without
// those that are told elsewhere.
func (k *keySteps) best(c *Causes, elsewhere func(*kernel.Record) bool) []kernel.Record {
	for i := range c.Steps {
		if r := keyRecord(&c.Steps[i]); r != nil {
			k.take(r)
		}
	}
	k.list = slices.DeleteFunc(k.list, func(s keyStep) bool { return elsewhere(&s.record) })
	k.prune()
	var out []kernel.Record
	for i := range k.list {
		out = append(out, k.list[i].record)
	}
	slices.SortFunc(out, func(a, b kernel.Record) int { return cmp.Compare(a.Index, b.Index) })
	return out
}

// keyRecord returns the record of an event that says most, or nil. Faults are
// told in a line of their own.
func keyRecord(s *Step) *kernel.Record {
	var best *kernel.Record
	for i := range s.Records {
		if r := &s.Records[i]; weight(r) > 0 && !isFault(r) && (best == nil || weight(r) > weight(best)) {
			best = r
		}
	}
	return best
}

// tellsMuch is the weight from which on a record is told without being in the
// causal slice.
const tellsMuch = 4

func isFault(r *kernel.Record) bool { return strings.HasPrefix(r.Kind, "fault/") }

// belowApplication reports whether a record is about TCP or timers, of which a program knows nothing.
// A segment counts as the request or response that begins in it.
func belowApplication(r *kernel.Record) bool {
	segment := get(r, "type") == "*stream.segment"
	return segment && get(r, "http") == "" || r.Kind == "stream/reset" || r.Kind == "stream/short" || r.Kind == "clock/timers"
}

// weight says how much a record tells.
func weight(r *kernel.Record) int {
	module, _, ok := strings.Cut(r.Kind, "/")
	switch {
	case Minor(r), belowApplication(r), r.Kind == "fail", r.Kind == "fault/skip":
		return 0
	case r.Kind == "fault/end", r.Kind == "fault/quiet":
		return 2
	case module == "fault":
		return 6
	case r.Kind == "node/boot" && r.Boot <= 1:
		return 1
	case module == "node", r.Kind == "point", r.Kind == "go/signal", r.Kind == "go/grace-expired", module == "dns", r.Kind == "go/exit" && count(r, "code") != 0:
		return 4
	case !ok: // the user's own
		return 5
	case module == "clock", r.Kind == "net/drop", r.Kind == "disk/crash", endsBadly(r.Kind):
		return 3
	case r.Kind == "net/deliver", module == "disk", module == "op":
		return 2
	}
	return 1
}
