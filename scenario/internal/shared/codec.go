package shared

import (
	"encoding/binary"
	"fmt"
	"math"
	"reflect"
	"slices"
	"unsafe"
)

// encoding/gob and encoding/json drop unexported fields, and copy a value for each pointer to it.
// This codec keeps both. It leaves out the fields with the tag `shared:"-"`.

// pointer identifies the target of a pointer. A struct and its first field have the same address.
type pointer struct {
	address uintptr
	to      reflect.Type
}

// fieldsOf returns the shared fields of an addressable struct, as if they were exported.
func fieldsOf(v reflect.Value) (fields []reflect.Value) {
	for i := range v.NumField() {
		if f := v.Field(i); v.Type().Field(i).Tag != `shared:"-"` {
			fields = append(fields, reflect.NewAt(f.Type(), unsafe.Pointer(f.UnsafeAddr())).Elem())
		}
	}
	return fields
}

type encoder struct {
	types []reflect.Type
	seen  map[pointer]int // numbers the targets from 1
	data  []byte
}

func (e *encoder) number(n int64) { e.data = binary.AppendVarint(e.data, n) }

func (e *encoder) text(s string) {
	e.number(int64(len(s)))
	e.data = append(e.data, s...)
}

// encode writes 0 for a zero value. Otherwise it writes 1 and the content. It panics for a value
// such as a function, whose field needs the tag.
func (e *encoder) encode(v reflect.Value) {
	if v.IsZero() {
		e.number(0)
		return
	}
	e.number(1)
	switch kind := v.Kind(); {
	case kind == reflect.Bool:
	case v.CanInt():
		e.number(v.Int())
	case v.CanUint():
		e.number(int64(v.Uint()))
	case v.CanFloat():
		e.number(int64(math.Float64bits(v.Float())))
	case kind == reflect.String:
		e.text(v.String())
	case kind == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		e.text(string(v.Bytes()))
	default:
		e.encodeComposite(v)
	}
}

func (e *encoder) encodeComposite(v reflect.Value) {
	switch kind := v.Kind(); {
	case kind == reflect.Slice, kind == reflect.Array:
		e.number(int64(v.Len()))
		for i := range v.Len() {
			e.encode(v.Index(i))
		}
	case kind == reflect.Map:
		e.number(int64(v.Len()))
		for key, value := range v.Seq2() {
			e.encode(key)
			e.encode(value)
		}
	case kind == reflect.Struct:
		addressable := reflect.New(v.Type()).Elem()
		addressable.Set(v)
		for _, f := range fieldsOf(addressable) {
			e.encode(f)
		}
	case kind == reflect.Pointer:
		target := pointer{v.Pointer(), v.Type()}
		if e.number(int64(e.seen[target])); e.seen[target] == 0 {
			e.seen[target] = len(e.seen) + 1
			e.encode(v.Elem())
		}
	case kind == reflect.Interface && slices.Contains(e.types, v.Elem().Type()):
		e.number(int64(slices.Index(e.types, v.Elem().Type())))
		e.encode(v.Elem())
	default:
		panic(fmt.Sprintf("shared: cannot encode a value of type %T", v.Interface()))
	}
}

type decoder struct {
	types []reflect.Type
	seen  []reflect.Value // has the pointers, in the order of their numbers
	data  []byte
}

func (d *decoder) number() int64 {
	n, size := binary.Varint(d.data)
	d.data = d.data[size:]
	return n
}

func (d *decoder) text() string {
	length := d.number()
	text := string(d.data[:length])
	d.data = d.data[length:]
	return text
}

// decode fills a zero value.
func (d *decoder) decode(v reflect.Value) {
	switch kind := v.Kind(); {
	case d.number() == 0:
	case kind == reflect.Bool:
		v.SetBool(true)
	case v.CanInt():
		v.SetInt(d.number())
	case v.CanUint():
		v.SetUint(uint64(d.number()))
	case v.CanFloat():
		v.SetFloat(math.Float64frombits(uint64(d.number())))
	case kind == reflect.String:
		v.SetString(d.text())
	case kind == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		v.SetBytes([]byte(d.text()))
	default:
		d.decodeComposite(v)
	}
}

func (d *decoder) decodeComposite(v reflect.Value) {
	switch v.Kind() {
	case reflect.Slice, reflect.Array:
		length := int(d.number())
		if v.Kind() == reflect.Slice {
			v.Set(reflect.MakeSlice(v.Type(), length, length))
		}
		for i := range length {
			d.decode(v.Index(i))
		}
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		for range d.number() {
			v.SetMapIndex(d.decodeNew(v.Type().Key()), d.decodeNew(v.Type().Elem()))
		}
	case reflect.Struct:
		for _, f := range fieldsOf(v) {
			d.decode(f)
		}
	case reflect.Pointer:
		if known := d.number(); known > 0 {
			v.Set(d.seen[known-1])
			return
		}
		target := reflect.New(v.Type().Elem())
		d.seen = append(d.seen, target)
		v.Set(target)
		d.decode(target.Elem())
	default:
		v.Set(d.decodeNew(d.types[d.number()]))
	}
}

func (d *decoder) decodeNew(of reflect.Type) reflect.Value {
	v := reflect.New(of).Elem()
	d.decode(v)
	return v
}
