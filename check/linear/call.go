package linear

import (
	"fmt"

	"github.com/hmdsefi/faultline/check/internal/value"
)

// Call is an operation of a built-in model. Make it with one of the functions below; the zero value
// leaves the operation out.
//
// Values are compared with == where possible. Otherwise they are compared by their elements or
// fields, including unexported fields. Values of different types are never equal, and nil differs
// from an empty slice. Pointers are compared by address, so pass their targets. A value with a
// function in it cannot be compared; it ends the check with an error.
//
// The result in a call (what was read, whether a swap happened) counts only if the operation is OK,
// so it is always safe to pass.
type Call struct {
	kind   kind
	key    string
	value  any   // written, added, inserted, …
	old    any   // expected by a swap
	result any   // seen
	list   []any // seen, of lists and sets
	open   bool  // the outcome is unknown, and any result is right
}

type kind uint8

const (
	none kind = iota
	read
	write
	swap
	add
	insert
	remove
	contains
	members
	enqueue
	dequeue
	acquire
	release
	appendTo
	readList
)

// Read describes a read of key that returned seen; nil means that the key had no value.
func Read(key string, seen any) Call { return Call{kind: read, key: key, result: comparable(seen)} }

// Write describes a write of value to key; nil deletes the key.
func Write(key string, value any) Call { return Call{kind: write, key: key, value: comparable(value)} }

// CompareAndSwap describes an operation that sets key to new if its value is
// old. swapped says whether the swap happened.
func CompareAndSwap(key string, old, new any, swapped bool) Call {
	return Call{kind: swap, key: key, value: comparable(new), old: comparable(old), result: swapped}
}

// Add describes adding delta to a counter.
func Add(key string, delta int64) Call { return Call{kind: add, key: key, value: delta} }

// AddAndGet describes adding delta to a counter and reading the resulting sum.
func AddAndGet(key string, delta, sum int64) Call {
	return Call{kind: add, key: key, value: delta, result: sum}
}

// Count describes a read of a counter that returned seen.
func Count(key string, seen int64) Call { return Call{kind: read, key: key, result: seen} }

// Insert describes adding an element to a set. isNew says whether the
// element was new. Pass [Whatever] as isNew if the client does not know.
func Insert(key string, element, isNew any) Call {
	return Call{kind: insert, key: key, value: comparable(element), result: isNew}
}

// Remove describes removing an element from a set. The argument was says
// whether the element was present. Pass [Whatever] if the client does not know.
func Remove(key string, element, was any) Call {
	return Call{kind: remove, key: key, value: comparable(element), result: was}
}

// Contains describes a test of whether an element is in a set. The last argument is the test's result.
func Contains(key string, element any, is bool) Call {
	return Call{kind: contains, key: key, value: comparable(element), result: is}
}

// Members describes a read of all elements of a set, in any order. Such a set
// takes longer to check, because its elements cannot be checked separately.
func Members[E any](key string, seen []E) Call {
	return Call{kind: members, key: key, list: comparables(seen)}
}

// Enqueue describes adding a value to the end of a queue.
func Enqueue(key string, value any) Call {
	return Call{kind: enqueue, key: key, value: comparable(value)}
}

// Dequeue describes removing the first value of a queue; nil means that the queue was empty.
func Dequeue(key string, seen any) Call {
	return Call{kind: dequeue, key: key, result: comparable(seen)}
}

// Acquire describes an owner's attempt to take a lock. got says whether the attempt succeeded.
func Acquire(key string, owner any, got bool) Call {
	return Call{kind: acquire, key: key, value: comparable(owner), result: got}
}

// Release describes releasing a lock that the owner held.
func Release(key string, owner any) Call {
	return Call{kind: release, key: key, value: comparable(owner)}
}

// Append describes adding a value to the end of a log. place is the value's
// index, from 0. Pass [Whatever] as place if the client does not know.
func Append(key string, value, place any) Call {
	return Call{kind: appendTo, key: key, value: comparable(value), result: place}
}

// List describes a read of a whole log.
func List[E any](key string, seen []E) Call {
	return Call{kind: readList, key: key, list: comparables(seen)}
}

// Whatever stands for a result that the client did not learn.
const Whatever whatever = 0

type whatever int

// free reports that the result of a call does not matter.
func (c *Call) free() bool { return c.open || c.result == Whatever }

// comparable makes a value that == can be used on.
func comparable(v any) any {
	k, err := value.Key(v)
	if err != nil {
		return incomparable{err}
	}
	return k
}

// incomparable stands for a value that cannot be compared.
type incomparable struct{ err error }

func comparables[E any](list []E) []any {
	out := make([]any, len(list))
	for i, e := range list {
		out[i] = comparable(e)
	}
	return out
}

// check returns an error if the call holds a value that cannot be compared.
func (c *Call) check() error {
	for _, v := range [...]any{c.value, c.old, c.result} {
		if bad, is := v.(incomparable); is {
			return fmt.Errorf("linear: key %q: %w", c.key, bad.err)
		}
	}
	for _, v := range c.list {
		if bad, is := v.(incomparable); is {
			return fmt.Errorf("linear: key %q: %w", c.key, bad.err)
		}
	}
	return nil
}
