package workload

import (
	"context"
	"errors"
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
	// Client is the client that calls. With callback nodes, use its methods Send and Await.
	Client *faultline.Client

	web *webClient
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
// other clients stay with their server.
func Redirect(node string) error {
	return &refusal{err: errors.New("redirected to " + node), redirect: node}
}

type refusal struct {
	err      error
	redirect string // may be empty
}

func (r *refusal) Error() string { return r.err.Error() }

func (r *refusal) Unwrap() error { return r.err }
