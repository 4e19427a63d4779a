package workload

import (
	"fmt"
	"iter"
	"math/rand/v2"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/takeover"
)

// Workload is [Keys], [Counter], [Log], [Queue], [Lock], [Set], [Stream], [Transactions], [Admin] or [Members].
type Workload interface {
	// addTo checks the workload, and adds it to a run.
	addTo(c *cluster) error
}

// object is what a workload other than [Admin] works on in one run. Its methods run within the simulator, apart from
// rehearse and finish, which make calls.
type object interface {
	// name is that of the exported type, such as "Keys".
	name() string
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
	finish(a *audit) verdict

	// checks returns the names of the checks that only some workloads have, from the weakest to the strongest.
	checks() []string
	// judge returns the weakest promise that the object's history breaks.
	judge(h hearing) verdict
}

// provoker is an object with clients of its own.
type provoker interface {
	addClients()
}

// operations are a part of the history, in the order of invocation.
type operations = iter.Seq[*history.Operation]

// operation is a call of one of the user's functions, for any server.
type operation struct {
	object   object // nil for an administrative operation, and for Options.State
	function function
	args     arguments // may be nil
	call     func(Call) (output any, err error)
	readBack *operation // shows the effect of a write; may be nil

	// worth says whether the success of a write shows progress, and so a takeover.
	worth takeover.Worth
	// substitute takes the place of an anonymous write. Its outcome shows later, or it changes nothing.
	substitute *operation
	// accesses returns what a transaction has read and written. It is nil for other operations.
	accesses func(output any, hasCommitted bool) []history.Access
	// then returns the operation that follows a success at the same server, or nil. It may be nil itself.
	then func(done *history.Operation) *operation
	// repeats is the earlier call of the same request, see [Deduplicated]. It is nil otherwise.
	repeats *history.Operation
	// isRight says which output the first run expects, as [valuesOf] writes it. It is nil otherwise.
	isRight func(values []string) bool
}

// value returns the unique value that the operation writes.
func (op operation) value() string { return op.args.values()[0] }

// function is one of the user's functions.
type function struct {
	name    string // in the history
	field   string // in the user's test, such as "Keys.Put"
	isWrite bool   // its success can show that the system makes progress

	isRepeatable   bool // its output does not depend on the state, see [Deduplicated]
	isContended    bool // a healthy server may refuse it because of other clients
	isAnonymous    bool // it writes no value of its own, see unknown.go
	changesMembers bool
}

// arguments are what an operation passes to its function. Each workload has its own types.
type arguments interface {
	fmt.Stringer
	valued
}

// valued is an input or an output that has unique values.
type valued interface {
	values() []string
}

// input is the input of an operation in the history.
type input struct {
	Node string
	Args arguments `json:",omitempty"`

	worth takeover.Worth
}

// Worth is for [takeover.Writes].
func (in input) Worth() takeover.Worth { return in.worth }

// String is like "k0 = k0-c2-17z at n1".
func (in input) String() string {
	if in.Args == nil {
		return "at " + in.Node
	}
	return fmt.Sprintf("%v at %s", in.Args, in.Node)
}

func inputOf(op *history.Operation) input {
	in, _ := op.Input.(input)
	return in
}

// argumentsOf returns the arguments of an operation, or the zero value if they have another type.
func argumentsOf[T arguments](op *history.Operation) T {
	args, _ := inputOf(op).Args.(T)
	return args
}

// valuesIn returns the unique values that an operation has sent.
func valuesIn(op *history.Operation) []string {
	if args := inputOf(op).Args; args != nil {
		return args.values()
	}
	return nil
}

// unique returns a value that no other operation writes. Its last letter keeps it from being the beginning of another value.
func unique(prefix, id string) string { return prefix + "-" + id + valueEnd }

const valueEnd = "z"

// element is a unique value that is the only argument of a function, such as an entry of a log.
type element string

func (e element) String() string { return string(e) }

func (e element) values() []string { return []string{string(e)} }

// elementOf returns the [element] that an operation has sent, or "".
func elementOf(op *history.Operation) string { return string(argumentsOf[element](op)) }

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
	case valued:
		return o.values()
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

// contradiction is the error of a check that two operations fail together.
type contradiction struct {
	claim          string
	value          string // that it is about; may be empty
	earlier, later *history.Operation
}

func (c contradiction) Error() string {
	if c.earlier == nil {
		return fmt.Sprintf("%s\n  %v", c.claim, c.later)
	}
	return fmt.Sprintf("%s\n  %v\n  %v", c.claim, c.earlier, c.later)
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
