package scenario

import (
	"context"

	"github.com/hmdsefi/faultline/scenario/internal/script"
)

// Func is a step or a read as Go code. It runs on the client's node, and may run twice at the same time.
//
// A string or a []byte that it returns is taken as the body of a response. Other values are taken as their JSON.
// An error of a step means that the step may or may not have happened. The gRPC status of the error,
// or else the last HTTP status that the function has got, tells a refusal from a server error.
type Func func(c *Call) (any, error)

func (f Func) impl() script.Func {
	if f == nil {
		return nil
	}
	return func(c *script.Call) (any, error) {
		return f(callOf(c))
	}
}

// Call is one call of a [Func].
type Call struct {
	// Context ends when the client gives up waiting.
	Context context.Context
	// Replica is 1 for the second of two steps that run at once, and for the second copy of a read.
	// It is also 1 for the new release during a rolling upgrade.
	// Otherwise it is 0. If the service has replicas, send the call to the replica with this index.
	Replica int

	impl *script.Call
}

func callOf(c *script.Call) *Call { return &Call{Context: c.Context, Replica: c.Replica, impl: c} }

// Value returns a value that an earlier step has saved. If there is none, such as after a lost response, Value ends the
// call as [runtime.Goexit] does. So call it first, and from the function's own goroutine.
func (c *Call) Value(name string) string {
	return c.impl.Value(name)
}
