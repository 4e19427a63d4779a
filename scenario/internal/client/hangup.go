package client

import (
	"context"

	"github.com/hmdsefi/faultline/scenario/internal/script"
)

// Pending returns how many steps and reads wait for their responses.
func (c *Client) Pending() int { return c.calls }

// InterruptNextCall returns a function that hangs up on the next request, and on no other request.
func (c *Client) InterruptNextCall() (hangUp func()) {
	c.interrupts, hangUp = context.WithCancel(context.Background())
	return hangUp
}

// interruptible applies [Client.InterruptNextCall] to the function that performs a request.
func (c *Client) interruptible(do func(*script.Call) *script.Answer) func(*script.Call) *script.Answer {
	interrupts := c.interrupts
	if interrupts == nil {
		return do
	}
	c.interrupts = nil
	return func(call *script.Call) *script.Answer {
		ctx, cancel := context.WithCancel(call.Context)
		defer cancel()
		defer context.AfterFunc(interrupts, cancel)()
		call.Context = ctx
		return do(call)
	}
}
