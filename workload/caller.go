package workload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/world/clients"
)

// caller is the program of a client. It calls the user's functions, and records their outcomes.
type caller struct {
	*cluster
	client  *faultline.Client
	process *clients.Process
	number  int
	timeout time.Duration
	web     *webClient

	started    sync.WaitGroup     // the goroutines of [caller.start]
	waitingFor *history.Operation // the latest call; may be nil
}

// result is how a call has ended.
type result struct {
	*history.Operation
	err      error
	redirect string // the server that a refusal has named; may be empty
}

// addClient adds a client of the kind that can call the servers.
func (c *cluster) addClient(name string, main func(*caller)) {
	number := c.clients
	c.clients++
	program := func(client *faultline.Client) {
		me := &caller{cluster: c, client: client, number: number, timeout: c.times.timeout, web: new(webClient)}
		c.simulator(func() { me.process = c.parts.Clients.NewProcess(client.Node(), client.Proc) })
		main(me)
	}
	if c.hasCallbacks {
		c.world.Client(name, program)
	} else {
		c.world.GoClient(name, program)
	}
}

// id returns the text that makes the values of a round unique.
func (c *caller) id(round int) string { return fmt.Sprintf("c%d-%d", c.number, round) }

// call makes an operation at a server. round is the round of the client's loop, or 0 outside of a loop.
func (c *caller) call(round int, op operation, node string) (r result) {
	in := op.input
	in.Node = node
	var recorded clients.Op
	var sent int
	c.simulator(func() {
		recorded, sent = c.process.InvokeFor(round, op.function.name, in), c.traffic.sent[c.client.Node()]
		r.Operation = recorded.Record()
		c.waitingFor = r.Operation
		c.running++
		if op.object != nil {
			c.records = append(c.records, record{r.Operation, op.object, op.function.isWrite})
		}
	})
	output, err := c.callFunction(op, node)
	refused, isRefused := errors.AsType[*refusal](err)
	r.err = err
	c.simulator(func() {
		switch {
		case err == nil && output == "":
			recorded.OK(nothing)
		case err == nil:
			recorded.OK(output)
		case isRefused:
			r.redirect = refused.redirect
			recorded.Fail(err.Error())
		case isDialError(err) && sent == c.traffic.sent[c.client.Node()]:
			recorded.Fail(err.Error())
		default:
			recorded.Unknown(err.Error())
		}
		c.learn(op, r)
	})
	return r
}

func (c *caller) callFunction(op operation, node string) (output any, err error) {
	ctx := context.Background()
	if !c.hasCallbacks {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, c.timeout)
		defer cancel()
	}
	return op.call(Call{Context: ctx, Node: node, Timeout: c.timeout, Client: c.client, web: c.web})
}

// learn notes that a call has returned.
func (c *cluster) learn(op operation, r result) {
	c.running--
	if op.object != nil {
		op.object.learn(r.Operation)
	}
	if op.function.changesMembers && r.Status == history.Unknown {
		c.members.isUnsure = true
	}
	if !op.function.isWrite {
		return
	}
	if r.err == nil {
		c.accepting, c.freshest = inputOf(r.Operation).Node, cmp.Or(op.readBack, c.freshest)
	}
	c.outages.noteWrite(r.Operation)
}

// callAny calls the servers in turn until a server accepts. It begins with the server that has last confirmed a write.
// It returns the last result.
func (c *caller) callAny(round int, op operation) (r result) {
	var node string
	c.simulator(func() { node = c.accepting })
	for range c.names {
		if r = c.call(round, op, node); r.err != nil && r.redirect != "" {
			r = c.call(round, op, r.redirect)
		}
		if r.err == nil {
			break
		}
		node = c.after(node)
	}
	return r
}

func isDialError(err error) bool {
	failed, ok := errors.AsType[*net.OpError](err)
	return ok && failed.Op == "dial"
}
