package check

import (
	"iter"

	"github.com/hmdsefi/faultline/history"
)

// Set checks sets that are read whole, and to which each element is added once. A read must contain
// every element whose addition ended before it began, and no element that nobody had added yet.
type Set struct {
	// Add returns the element that an operation adds, and false for others.
	// Required.
	Add func(op *history.Operation) (element any, ok bool)
	// Read returns the elements that a successful operation read, and false for
	// other operations. The checker does not keep the slice. Required.
	Read func(op *history.Operation) (elements []any, ok bool)
	// Excuse, if not nil, returns a reason why a missing element is not held
	// against the system, such as a failed sync of its range, or "".
	Excuse func(element any, op *history.Operation) (reason string)
	// Report, if not nil, gets each element that is excused, with the reason.
	Report func(element any, reason string)
	// LastOnly judges only the last read, for sets that may lag behind.
	LastOnly bool
}

// Check returns nil if every read is right.
func (c Set) Check(ops iter.Seq[*history.Operation]) error {
	if err := missing(need{"Set.Add", c.Add != nil}, need{"Set.Read", c.Read != nil}); err != nil {
		return err
	}
	var p problems
	added, _ := index(ops, c.Add, &p)
	r := newSetReader(c, &p, added)
	var last *history.Operation
	for op := range ops {
		if op.Status != history.OK {
			continue
		}
		switch elements, isRead := c.Read(op); {
		case isRead && c.LastOnly:
			last = op
		case isRead:
			r.read(op, elements)
		}
	}
	if last != nil {
		elements, _ := c.Read(last)
		r.read(last, elements)
	}
	return p.err()
}

// setReader judges one read after the other. Thousands of reads can have thousands of elements each, so a read allocates nothing.
type setReader struct {
	Set
	*problems
	added   []*setElement
	byKey   map[any]*setElement // also those that nobody has added
	earlier []*setElement       // of the earlier reads, by their position
}

// setElement is an element with what the reads have shown of it. Its op is nil if nobody has added it.
type setElement struct {
	mapped
	readBy *history.Operation // the latest read that has it
	isLost bool               // and that was reported
}

func newSetReader(c Set, p *problems, added []mapped) *setReader {
	r := &setReader{Set: c, problems: p, byKey: make(map[any]*setElement, len(added))}
	for _, a := range added {
		e := &setElement{mapped: a}
		r.added, r.byKey[a.key] = append(r.added, e), e
	}
	return r
}

// find returns the element at a position of a read. Most reads begin like the earlier ones, which saves the lookup.
func (r *setReader) find(position int, element any) *setElement {
	key := r.key(element)
	if position < len(r.earlier) && r.earlier[position].key == key {
		return r.earlier[position]
	}
	e := r.byKey[key]
	if e == nil {
		e = &setElement{mapped: mapped{element: element, key: key}}
		r.byKey[key] = e
	}
	r.earlier = append(r.earlier[:position], e)
	return e
}

func (r *setReader) read(op *history.Operation, elements []any) {
	for i, element := range elements {
		e := r.find(i, element)
		switch {
		case e.readBy == op:
			r.add("%v has %s twice", op, history.Text(element))
		case e.op == nil:
			r.add("%v has %s, which nobody added", op, history.Text(element))
		case !possible(e.op):
			r.add("%v has %s, whose addition failed: %v", op, history.Text(element), e.op)
		case before(op.Return, e.op.Invoke):
			r.add("%v has %s, which was added only later: %v", op, history.Text(element), e.op)
		}
		e.readBy = op
	}
	for _, e := range r.added {
		if e.readBy == op || e.isLost || !over(e.op, op) {
			continue
		}
		e.isLost = true
		if !excused(e.mapped, r.Excuse, r.Report) {
			r.add("%v lacks %s, which had been added: %v", op, history.Text(e.element), e.op)
		}
	}
}

// excused reports whether the loss of an element is excused, and tells report why. Both functions may be nil.
func excused(a mapped, excuse func(any, *history.Operation) string, report func(any, string)) bool {
	if excuse == nil {
		return false
	}
	reason := excuse(a.element, a.op)
	if reason != "" && report != nil {
		report(a.element, reason)
	}
	return reason != ""
}
