package workload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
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
	rounds  int // for [caller.nextID]

	web         webClient
	connections sync.Map // see [Connection]

	started    sync.WaitGroup     // the goroutines of [caller.start]
	waitingFor *history.Operation // the latest call; may be nil
}

// result is how a call has ended.
type result struct {
	*history.Operation
	err      error
	redirect string // the server that a refusal has named; may be empty

	isAnswered bool // it has failed because of a response, and not for the lack of one
	isIdle     bool // the server has also sent nothing to other servers meanwhile, and has written nothing
}

// addClient adds a client of the kind that can call the servers.
func (c *cluster) addClient(name string, main func(*caller)) {
	number := c.clients
	c.clients++
	c.traffic.clients[name] = true
	program := func(client *faultline.Client) {
		me := &caller{cluster: c, client: client, number: number, timeout: c.times.timeout}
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

// nextID is like [caller.id] for a client without a loop.
func (c *caller) nextID() string {
	c.rounds++
	return c.id(c.rounds)
}

// call makes an operation at a server. round is the round of the client's loop, or 0 outside of a loop.
// If other operations follow it, as pages do, the result is that of the last one.
func (c *caller) call(round int, op operation, node string) result {
	r := c.callOnce(round, op, node)
	for r.err == nil && op.then != nil {
		var next *operation
		if c.simulator(func() { next = op.then(r.Operation) }); next == nil {
			break
		}
		next.isRight = op.isRight
		op = *next
		c.retry(func() bool { // the first run must get to the end, also at a rate limit
			r = c.callOnce(round, op, node)
			return r.err == nil || op.isRight == nil
		})
	}
	return r
}

func (c *caller) callOnce(round int, op operation, node string) (r result) {
	in := input{Node: node, Args: op.args, worth: op.worth}
	var recorded clients.Op
	var before activity
	c.simulator(func() {
		recorded, before = c.process.InvokeFor(round, op.function.name, in), c.activityWith(node)
		r.Operation = recorded.Record()
		c.waitingFor = r.Operation
		c.running++
		if op.object != nil && op.repeats == nil {
			c.records = append(c.records, record{r.Operation, op.object, op.function.isWrite})
		}
	})
	output, err := c.callFunction(&op, node, cmp.Or(op.repeats, r.Operation))
	refused, isRefused := errors.AsType[*refusal](err)
	garbled, isGarbled := errors.AsType[unreadable](err)
	r.err = err
	c.simulator(func() {
		after := c.activityWith(node)
		isInTime := c.now()-r.Invoke.Time < c.timeout
		r.isAnswered = err != nil && !isDialError(err) && isInTime && after.client.received > before.client.received
		r.isIdle = r.isAnswered && after.server == before.server
		if op.accesses != nil {
			recordAccesses(recorded, op.accesses(output, err == nil))
		}
		switch {
		case err == nil && output == "":
			recorded.OK(nothing)
		case err == nil:
			recorded.OK(output)
		case isGarbled:
			recorded.OK(garbled)
		case isRefused:
			r.redirect = refused.redirect
			recorded.Fail(err.Error())
		case isDialError(err) && after.client.passedOn == before.client.passedOn: // a library may have tried another connection
			recorded.Fail(err.Error())
		case op.function.isAnonymous && c.isHarmless(r):
			recorded.Fail(err.Error())
		default:
			recorded.Unknown(err.Error())
		}
		c.learn(op, r)
	})
	return r
}

// callFunction calls the function of an operation. first is the first call of its request.
func (c *caller) callFunction(op *operation, node string, first *history.Operation) (output any, err error) {
	ctx := context.Background()
	if !c.hasCallbacks {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, c.timeout)
		defer cancel()
	}
	call := c.newCall(ctx, op, node)
	call.RequestID = "request-" + strconv.Itoa(first.ID)
	return op.call(call)
}

func (c *caller) newCall(ctx context.Context, op *operation, node string) Call {
	return Call{Context: ctx, Node: node, Timeout: c.timeout, Client: c.client, caller: c, op: op}
}

// learn notes that a call has returned.
func (c *cluster) learn(op operation, r result) {
	c.running--
	c.checkError(op.object, r.Operation, r.err)
	if op.object != nil && c.outages == nil {
		c.lessons.topology.noteResponder(r)
	}
	if op.object != nil && op.repeats == nil {
		op.object.learn(r.Operation)
		c.noteSent(op, r)
		c.noteStanding(op, r)
		c.noteHabit(op, r)
		c.noteIdleError(r)
	}
	if op.object != nil && !op.function.isWrite {
		c.outages.noteRead(r)
	}
	if op.function.changesMembers && r.Status == history.Unknown {
		c.members.isUnsure = true
	}
	if !op.function.isWrite {
		return
	}
	if r.err == nil {
		c.confirmer, c.freshest = inputOf(r.Operation).Node, cmp.Or(op.readBack, c.freshest)
	}
	c.outages.noteWrite(op, r)
	c.progress.noteWrite(op, r)
}

// callAny calls the servers in turn until a server accepts. It begins with the server that has last confirmed a write.
// It returns the last result.
func (c *caller) callAny(round int, op operation) result {
	return c.callInTurn(round, func() operation { return op })
}

// callInTurn is like [caller.callAny], but each call gets its own operation.
func (c *caller) callInTurn(round int, next func() operation) (r result) {
	var node string
	c.simulator(func() { node = c.accepting() })
	for range c.called() {
		if r = c.call(round, next(), node); r.err != nil && r.redirect != "" {
			r = c.call(round, next(), r.redirect)
		}
		if r.err == nil {
			break
		}
		node = c.after(node)
	}
	return r
}

// isHung reports whether the latest call has ignored its timeout, and has lasted longer than a limit.
func (c *caller) isHung(limit time.Duration) bool {
	return c.waitingFor != nil && !c.waitingFor.Done() && c.now() > c.waitingFor.Invoke.Time+limit
}

func (c *caller) describeHang() error {
	return fmt.Errorf("a call has not returned; let its function end when the Call does\n%v", c.waitingFor)
}

func isDialError(err error) bool {
	failed, ok := errors.AsType[*net.OpError](err)
	return ok && failed.Op == "dial"
}
