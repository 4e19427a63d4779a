package script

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

	Session  Session
	Needs    Needs
	hasBegun atomic.Bool // the header of the answer has arrived

	record *transcribed // may be nil
}

// Needs says what a call has taken from its session.
type Needs struct {
	Used        []string // the names of values and cookies
	Credentials []string // those in headers, the cookies, and the tokens of forms
	Lacks       string   // a value that nobody has; then the request was not sent
}

// Value implements scenario.Call.Value.
func (c *Call) Value(name string) string {
	saved, ok := c.Session.Values[name]
	if !ok {
		c.Needs.Lacks = name
		runtime.Goexit()
	}
	c.Needs.Used = append(c.Needs.Used, name)
	if saved.IsFormToken {
		c.Needs.Credentials = append(c.Needs.Credentials, name)
	}
	return saved.text
}

// CallWith lets do perform the action, and waits for its answer up to a timeout.
func (a *Action) CallWith(do func(*Call) *Answer, s Session, replica int, timeout time.Duration) *Answer {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	began, done := time.Now(), make(chan *Answer, 1)
	c := &Call{Context: ctx, Replica: replica, Session: s, record: a.transcript.begin(a, s, replica)}
	go func() {
		got := Failed("not sent", "") // if the function ends its goroutine
		defer func() {
			got.Needs, got.Took = c.Needs, time.Since(began)
			done <- got
		}()
		got = do(c)
	}()
	var got *Answer
	select {
	case got = <-done:
	case <-ctx.Done():
	}
	if got == nil || !got.OK() && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		got = Failed(judge.NoAnswer, fmt.Sprint("within ", timeout)).as(TimedOut)
		if c.hasBegun.Load() {
			got.Mistake = fmt.Sprintf("is a stream: its response begins, and has not ended after %v; list it with API.Stream", timeout)
		}
	}
	got.Request = a.Name
	c.record.end(got)
	return got
}
