package tracediff

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"
	"unicode"

	"github.com/hmdsefi/faultline/kernel"
)

// Difference is the first record in which two runs differ.
type Difference struct {
	Index  uint64
	Sides  [2]Side
	Attr   string   // attribute that differs; empty if more than that does
	Fields []string // names in the record that stand before what differs, innermost first
}

// Side is one of the two records.
type Side struct {
	Record kernel.Record
	Ended  bool     // there is no such record
	Causes []string // records of the events that led to it, latest first
}

// First returns the first difference of two traces, or nil if they are equal.
func First(a, b iter.Seq[kernel.Record]) *Difference {
	nextA, stopA := iter.Pull(a)
	defer stopA()
	nextB, stopB := iter.Pull(b)
	defer stopB()
	var events []step
	first := Skip([2]func() (kernel.Record, bool){nextA, nextB}, func(r *kernel.Record) {
		if n := len(events); n == 0 || events[n-1].event != r.Event {
			events = append(events, step{r.Event, r.Cause})
		}
	})
	if first[0] == nil && first[1] == nil {
		return nil
	}
	d := &Difference{}
	for i, r := range first {
		if d.Sides[i].Ended = r == nil; r != nil {
			d.Sides[i].Record, d.Sides[i].Causes = *r, causes(a, events, *r)
		}
	}
	d.Index = d.Sides[d.Odd()].Record.Index
	d.compare()
	return d
}

func clone(r kernel.Record) kernel.Record {
	r.Attrs = slices.Clone(r.Attrs)
	return r
}

// Odd returns the side on which something happens that does not on the other one: the
// earlier record.
func (d *Difference) Odd() int {
	a, b := d.Sides[0], d.Sides[1]
	earlier := b.Record.Time < a.Record.Time || b.Record.Time == a.Record.Time && b.Record.Event < a.Record.Event
	if a.Ended || !b.Ended && earlier {
		return 1
	}
	return 0
}

// compare finds the attribute that differs, if the records differ in one. In the content of
// a message, which its digest follows, it finds the names of the fields around it.
func (d *Difference) compare() {
	a, b := d.Sides[0].Record, d.Sides[1].Record
	attrs, others := Hashed(&a), Hashed(&b)
	if d.Sides[0].Ended || d.Sides[1].Ended || a.Kind != b.Kind || a.Node != b.Node || len(attrs) != len(others) {
		return
	}
	var differ []string // beside the digest of a message
	for i, at := range attrs {
		other := others[i]
		switch {
		case at == other:
		case at.Key != other.Key:
			return
		default:
			d.Attr = at.Key
			if at.Key != "digest" {
				differ = append(differ, at.Key)
			}
		}
	}
	if content, ok := a.Get("content"); ok && d.Attr == "digest" {
		if other, ok := b.Get("content"); ok && other != content {
			d.Attr, d.Fields = "content", namesBefore(content.Text, other.Text)
		}
	}
	if len(differ) > 0 { // it is another message
		d.Attr, d.Fields = "", nil
	}
	if len(differ) == 1 {
		d.Attr = differ[0]
	}
}

// namesBefore returns the names of the fields around the first difference of two texts that
// package fmt has written with %+v, innermost first.
func namesBefore(a, b string) []string {
	n := 0
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	var names []string
	depth, limit := 0, 0
	for i := n - 1; i >= 0; i-- {
		switch a[i] {
		case '}', ']':
			depth++
		case '{', '[':
			depth--
		case ':':
			start := strings.LastIndexFunc(a[:i], func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '_' }) + 1
			if depth <= limit && start < i && !unicode.IsDigit(rune(a[start])) {
				names = append(names, a[start:i])
				limit = depth - 1 // not its siblings
			}
			i = start
		}
	}
	return names
}

// step is an event and what caused it.
type step struct{ event, cause uint64 }

// maxCauses is how many events before a difference are told.
const maxCauses = 3

// causes returns the first record of each event that led to a record.
func causes(trace iter.Seq[kernel.Record], events []step, r kernel.Record) []string {
	at := map[uint64]int{}
	for cause := r.Cause; cause > 0 && len(at) < maxCauses; {
		i, ok := slices.BinarySearchFunc(events, cause, func(s step, event uint64) int { return cmp.Compare(s.event, event) })
		at[cause] = len(at)
		if !ok {
			break // it left no record
		}
		cause = events[i].cause
	}
	out := make([]string, len(at))
	for other := range trace {
		if i, ok := at[other.Event]; ok && out[i] == "" {
			out[i] = FormatRecord(other, true)
		}
		if other.Index >= r.Index {
			break
		}
	}
	return slices.DeleteFunc(out, func(s string) bool { return s == "" })
}

// What names the attribute that differs, as the end of a phrase; empty if more than one does.
func (d *Difference) What() string {
	if d.Attr == "" {
		return ""
	}
	text := ", in its attribute " + d.Attr
	if len(d.Fields) > 0 {
		path := slices.Clone(d.Fields)
		slices.Reverse(path)
		text += ", field " + strings.Join(path, ".")
	}
	return text
}

func tellCauses(b *strings.Builder, causes []string) {
	for _, c := range causes {
		fmt.Fprintf(b, "\t  because of %s\n", c)
	}
}

// Text tells the difference in lines. names are what to call the two runs.
func (d *Difference) Text(names [2]string) string {
	var b strings.Builder
	width := max(len(names[0]), len(names[1])) + 1
	shared := slices.Equal(d.Sides[0].Causes, d.Sides[1].Causes)
	for i, s := range d.Sides {
		fmt.Fprintf(&b, "\t%-*s %s\n", width, names[i]+":", FormatRecord(s.Record, !s.Ended))
		if !shared {
			tellCauses(&b, s.Causes)
		}
	}
	if shared {
		tellCauses(&b, d.Sides[0].Causes)
	}
	return b.String()
}
