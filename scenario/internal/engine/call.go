package engine

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// Call is one call of a [Func].
type Call struct {
	// Context ends when the customer gives up waiting.
	Context context.Context
	// Replica is 1 for the second of two steps that run at once, and otherwise 0. If the service has replicas, send
	// the call to the replica with this index.
	Replica int

	session  session
	needs    needs
	hasBegun atomic.Bool // the header of the answer has arrived

	record *transcribed // may be nil
}

// needs says what a call has taken from its session.
type needs struct {
	used        []string // the names of values and cookies
	credentials []string // those in headers, the cookies, and the tokens of forms
	lacks       string   // a value that nobody has; then the request was not sent
}

// Value implements scenario.Call.Value.
func (c *Call) Value(name string) string {
	saved, ok := c.session.values[name]
	if !ok {
		c.needs.lacks = name
		runtime.Goexit()
	}
	c.needs.used = append(c.needs.used, name)
	if saved.isFormToken {
		c.needs.credentials = append(c.needs.credentials, name)
	}
	return saved.text
}

// call calls an action, and waits for its answer up to a timeout.
func (a *action) call(s session, replica int, timeout time.Duration) *answer {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	began, done := time.Now(), make(chan *answer, 1)
	c := &Call{Context: ctx, Replica: replica, session: s, record: a.transcript.begin(a)}
	go func() {
		got := failed("not sent", "") // if the function ends its goroutine
		defer func() {
			got.needs, got.Took = c.needs, time.Since(began)
			done <- got
		}()
		got = a.do(c)
	}()
	var got *answer
	select {
	case got = <-done:
	case <-ctx.Done():
	}
	if got == nil || !got.OK() && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		got = failed(judge.NoAnswer, fmt.Sprint("within ", timeout)).as(timedOut)
		if c.hasBegun.Load() {
			got.mistake = fmt.Sprintf("is a stream: its response begins, and has not ended after %v; list it with API.Stream", timeout)
		}
	}
	got.Request = a.name
	c.record.end(got)
	return got
}
