package artifact

import (
	"math"
	"slices"
	"strconv"

	"github.com/hmdsefi/faultline/kernel"
)

// requiredFields are the fields that every record has.
var requiredFields = []string{"index", "time", "event", "cause", "kind"}

// parseRecord reads a line of trace.jsonl into r, whose Attrs are reused.
// Unsigned attributes that fit become signed ones: JSON does not tell them
// apart.
func parseRecord(line []byte, r *kernel.Record) error {
	c := cursor{b: line}
	*r = kernel.Record{Attrs: r.Attrs[:0]}
	seen := make([]string, 0, 10) // room for all fields
	c.object(func(key string) {
		c.path = key
		if slices.Contains(seen, key) {
			c.fail("it is there twice; keep one")
			return
		}
		seen = append(seen, key)
		c.field(key, r)
	})
	c.end()
	for _, key := range requiredFields {
		if !slices.Contains(seen, key) {
			c.path = key
			c.fail("it is missing; add it")
		}
	}
	if slices.Contains(seen, "node") && !slices.Contains(seen, "boot") {
		c.path = "boot"
		c.fail("it is missing, but there is a node; add it")
	}
	return c.err
}

// field reads the value of a field into r.
func (c *cursor) field(name string, r *kernel.Record) {
	switch name {
	case "index":
		r.Index = c.unsigned()
	case "time":
		r.Time = kernel.Time(c.natural(int64(kernel.MaxTime)))
	case "event":
		r.Event = c.unsigned()
	case "cause":
		r.Cause = c.unsigned()
	case "node":
		r.Node = c.text()
	case "boot":
		r.Boot = int(c.natural(math.MaxInt32))
	case "kind":
		r.Kind = c.text()
	case "goroutine":
		c.unsigned()
	case "sched":
		c.hash()
	case "attrs":
		c.object(func(key string) {
			c.path = "attrs." + key
			r.Attrs = append(r.Attrs, c.attr(key))
		})
	default:
		c.fail("it is not part of the format; correct or remove it")
	}
}

func (c *cursor) attr(key string) kernel.Attr {
	a := kernel.Attr{Key: key}
	switch ch := c.peek(); {
	case ch == '"':
		a.Type, a.Text = kernel.AttrString, c.text()
	case ch == 't' || ch == 'f':
		a.Type = kernel.AttrBool
		if c.boolean() {
			a.Num = 1
		}
	case ch == '{':
		c.special(&a)
	case ch == '-' || ch >= '0' && ch <= '9':
		v, unsigned := c.number()
		if a.Num = v; unsigned {
			a.Type = kernel.AttrUint
		}
	default:
		c.fail("want text, an integer, true or false, or an object with ns or hash; found %s", c.found())
	}
	return a
}

// special reads the values that JSON has no form of its own for.
func (c *cursor) special(a *kernel.Attr) {
	n := 0
	c.object(func(form string) {
		n++
		switch form {
		case "ns":
			a.Type, a.Num = kernel.AttrDur, c.signed()
		case "hash":
			a.Type, a.Num = kernel.AttrHash, int64(c.hash())
		default:
			c.fail("%q is no form of a value; use ns or hash", form)
		}
	})
	if n != 1 {
		c.fail("want an object with either ns or hash")
	}
}

func (c *cursor) hash() uint64 {
	s := c.text()
	v, err := strconv.ParseUint(s, 16, 64)
	if c.err == nil && (err != nil || len(s) != 16) {
		c.fail("%q is not 16 hexadecimal digits", s)
	}
	return v
}
