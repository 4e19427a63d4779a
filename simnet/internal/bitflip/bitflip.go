// Package bitflip flips bits in a copy of a Go value, as a bad cable does to a
// message.
package bitflip

import (
	"reflect"

	"github.com/hmdsefi/faultline/simnet/internal/digest"
)

// Flip returns a deep copy of a value with n flipped bits, which may include the
// same bit twice. It calls below once for each, for a number from 0 to bound-1.
// The bits are those of numbers, booleans, strings and bytes, as far as fields,
// pointers, slices, arrays and interfaces lead to them; not of what is in maps,
// nor of fields that [digest.Skipped] names. It reports false when there are none.
func Flip(value any, n int, below func(bound uint64) uint64) (flipped any, ok bool) {
	if value == nil {
		return nil, false
	}
	c := copier{done: map[pointer]reflect.Value{}}
	twin := c.copy(reflect.ValueOf(value))
	if len(c.leaves) == 0 {
		return nil, false
	}
	for range n {
		c.flip(below(c.bits))
	}
	for _, b := range c.boxes { // the inner ones come first
		b.where.Set(b.content)
	}
	return twin.Interface(), true
}

// copier makes a deep copy of a value and lists what can be flipped in it.
type copier struct {
	done   map[pointer]reflect.Value // copies of what pointers point to
	leaves []leaf
	bits   uint64 // of all leaves
	boxes  []box
}

type pointer struct {
	addr uintptr
	typ  reflect.Type
}

// box is an interface in the copy and the value that it is to hold.
type box struct{ where, content reflect.Value }

// leaf is a value in the copy, and the number of bits before it.
type leaf struct {
	value reflect.Value
	first uint64
}

// copy returns a copy of v that can be set.
func (c *copier) copy(v reflect.Value) reflect.Value {
	out := reflect.New(v.Type()).Elem()
	c.into(out, v)
	return out
}

// into sets out to a deep copy of v.
func (c *copier) into(out, v reflect.Value) {
	out.Set(v)
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Type().Field(i); !digest.Skipped(v.Type(), f) {
				c.into(settable(out.Field(i)), settable(out.Field(i)))
			}
		}
	case reflect.Array:
		for i := range v.Len() {
			c.into(out.Index(i), out.Index(i))
		}
	case reflect.Slice:
		c.slice(out, v)
	case reflect.Pointer:
		c.pointer(out, v)
	case reflect.Interface:
		if !v.IsNil() { // what it holds cannot be set in place
			c.boxes = append(c.boxes, box{out, c.copy(v.Elem())})
		}
	case reflect.Map, reflect.Func, reflect.Chan, reflect.UnsafePointer: // they stay shared
	default:
		c.leaf(out)
	}
}

func (c *copier) slice(out, v reflect.Value) {
	if v.IsNil() {
		return
	}
	made := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
	for i := range v.Len() {
		c.into(made.Index(i), v.Index(i))
	}
	out.Set(made)
}

func (c *copier) pointer(out, v reflect.Value) {
	if v.IsNil() {
		return
	}
	at := pointer{uintptr(v.UnsafePointer()), v.Type()} //faultline:allow address it is only looked up
	if twin, ok := c.done[at]; ok {
		out.Set(twin)
		return
	}
	twin := reflect.New(v.Type().Elem())
	c.done[at] = twin
	c.into(twin.Elem(), v.Elem())
	out.Set(twin)
}

// leaf lists a number, a boolean or a string.
func (c *copier) leaf(v reflect.Value) {
	n := uint64(v.Type().Size()) * 8
	switch v.Kind() {
	case reflect.Bool:
		n = 1
	case reflect.String:
		n = uint64(v.Len()) * 8
	}
	if n > 0 {
		c.leaves = append(c.leaves, leaf{v, c.bits})
		c.bits += n
	}
}

// flip flips bit n of all leaves, counted from the lowest bit of each.
func (c *copier) flip(n uint64) {
	i := len(c.leaves) - 1
	for c.leaves[i].first > n {
		i--
	}
	v, bit := c.leaves[i].value, n-c.leaves[i].first
	switch v.Kind() {
	case reflect.Bool:
		v.SetBool(!v.Bool())
	case reflect.String:
		b := []byte(v.String())
		b[bit/8] ^= 1 << (bit % 8)
		v.SetString(string(b))
	default:
		flipNumber(v, bit)
	}
}
