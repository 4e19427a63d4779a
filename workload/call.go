package workload

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/faultline"
)

// Call tells a function of a workload which server to call. It is also the context for that call.
//
// The function sends one request, and does not repeat it. A client in ordinary Go makes several calls at once.
type Call struct {
	// Context ends after Timeout. For callback nodes it never ends.
	context.Context
	// Node is the name of the server, which is also its host name.
	Node string
	// Timeout is how long the function may wait for its response.
	Timeout time.Duration
	// RequestID identifies the request, see [Deduplicated]. It consists of letters, digits and hyphens.
	RequestID string
	// Client is the client that calls. With callback nodes, use its methods Send and Await.
	Client *faultline.Client

	caller *caller // nil in a Call that a workload has not made
	op     *operation
}

// Connection returns the calling client's connection to c.Node. The first call opens it, and it lasts as long as the client.
// If open fails, the next call tries again. A client keeps one connection of each type for each server.
//
// The client's calls use the value at once, and faults break connections. So it must be safe for concurrent use, and must
// reconnect by itself, as an http.Client or a gRPC connection does. A bare net.Conn is neither. Do not close it.
//
// Do not keep connections in a variable of a test file, because all clients and all runs would share it.
func Connection[T any](c Call, open func() (T, error)) (T, error) {
	if c.caller == nil {
		return open()
	}
	kept, _ := c.caller.connections.LoadOrStore(route[T]{c.Node}, new(connection[T]))
	return kept.(*connection[T]).get(open)
}

// route is the key of a connection.
type route[T any] struct{ node string }

type connection[T any] struct {
	mu     sync.Mutex
	isOpen bool
	value  T
}

func (c *connection[T]) get(open func() (T, error)) (value T, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.isOpen {
		c.value, err = open()
		c.isOpen = err == nil
	}
	return c.value, err
}

// Refused marks an error as a refusal: the operation has had no effect, and never will. Every other error is an unknown
// outcome, unless the client could not connect and has sent nothing. Refused returns nil for nil.
func Refused(err error) error {
	if err == nil {
		return nil
	}
	return &refusal{err: err}
}

// Redirect returns a refusal that names the server to call, such as the leader. Some clients follow it, and the
// other clients stay with their server. node is "" if the server knows no leader.
func Redirect(node string) error {
	if node == "" {
		return Refused(errors.New("turned away"))
	}
	return &refusal{err: errors.New(redirectedTo + node), redirect: node}
}

// redirectedTo begins the reason of a call that was redirected.
const redirectedTo = "redirected to "

type refusal struct {
	err      error
	redirect string // may be empty
}

func (r *refusal) Error() string { return r.err.Error() }

func (r *refusal) Unwrap() error { return r.err }
