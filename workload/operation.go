package workload

import (
	"fmt"
	"iter"
	"math/rand/v2"
	"strings"

	"github.com/hmdsefi/faultline/history"
)

// Workload is [Keys], [Counter], [Log], [Queue], [Lock] or [Admin].
type Workload interface {
	// addTo checks the workload, and adds it to a run.
	addTo(c *cluster) error
}

// object is what a workload other than [Admin] works on in one run. Its methods run within the simulator, apart from
// rehearse and finish, which make calls.
type object interface {
	// random returns any operation. id differs for each operation of a run, and is like "c2-17".
	random(r *rand.Rand, id string) operation
	// write returns an operation that changes the state. isBulk says that it is one of many at once.
	write(r *rand.Rand, id string, isBulk bool) operation
	// learn is told of each of its operations that has ended.
	learn(op *history.Operation)

	// rehearse tries each function, and returns an error if a function is wrong.
	rehearse(r *rehearsal) error
	// parts returns what the servers must agree on at the end.
	parts() []part
	// finish shows that each part can still be changed. It makes the last writes of a run.
	finish(a *audit) error

	// checkWritten checks that reads return only what was written.
	checkWritten(ops operations) error
	// checkLasting checks that the final reads have every write that must last.
	checkLasting(ops operations, end ending) error
	// checkOrder checks that the operations are linearizable.
	checkOrder(ops operations, linearize linearizer) error
}

// operations are a part of the history, in the order of invocation.
type operations = iter.Seq[*history.Operation]

// operation is a call of one of the user's functions, for any server.
type operation struct {
	object   object // nil for an administrative operation, and for Options.State
	function function
	input    input
	call     func(Call) (output any, err error)
	readBack *operation // shows the effect of a write; may be nil

	// substitute takes the place of an anonymous write. Its outcome shows later, or it changes nothing.
	substitute *operation
	// isRight says which output the first run expects, as [valuesOf] writes it. It is nil otherwise.
	isRight func(values []string) bool
}

// function is one of the user's functions.
type function struct {
	name    string // in the history
	field   string // in the user's test, such as "Keys.Put"
	isWrite bool   // its success shows that the system makes progress

	isAnonymous    bool // it writes no value of its own, see unknown.go
	changesMembers bool
}

// input is the input of an operation in the history.
type input struct {
	Node  string
	Key   string `json:",omitempty"`
	Value string `json:",omitempty"`
	Old   string `json:",omitempty"`
}

// String is like "k0 = k0-c2-17 at n1".
func (in input) String() string {
	switch {
	case in.Old != "":
		return fmt.Sprintf("%s = %s if it is %s, at %s", in.Key, in.Value, in.Old, in.Node)
	case in.Key != "" && in.Value != "":
		return fmt.Sprintf("%s = %s at %s", in.Key, in.Value, in.Node)
	case in.Key != "" || in.Value != "":
		return fmt.Sprintf("%s at %s", in.Key+in.Value, in.Node)
	}
	return "at " + in.Node
}

func inputOf(op *history.Operation) input {
	in, _ := op.Input.(input)
	return in
}

// outputOf returns the output of an operation. It is the zero value unless the operation has succeeded.
func outputOf[T any](op *history.Operation) T {
	output, _ := op.Output.(T)
	return output
}

// valuesOf returns the values in the output of a call.
func valuesOf(output any) []string {
	switch o := output.(type) {
	case nil, empty:
		return nil
	case entries:
		return o
	case hold:
		return strings.Fields(o.Owner)
	}
	return []string{fmt.Sprint(output)}
}

// empty is the type of nothing.
type empty string

// nothing takes the place of the output "" in the history, where that would look like no output at all.
const nothing empty = ""

func (empty) String() string { return "nothing" }

// withoutOutput adapts a function that returns only an error.
func withoutOutput(f func(Call) error) func(Call) (any, error) {
	return func(c Call) (any, error) { return nil, f(c) }
}

// orNil returns nil for the empty string, as the models of package linear want it.
func orNil(value string) any {
	if value == "" {
		return nil
	}
	return value
}

// required returns an error for the first function that is nil.
func required(first, second function, hasFirst, hasSecond bool) error {
	switch {
	case !hasFirst:
		return fmt.Errorf("%s is nil; it is required", first.field)
	case !hasSecond:
		return fmt.Errorf("%s is nil; it is required", second.field)
	}
	return nil
}
