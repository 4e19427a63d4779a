// Package client calls the user's functions, and records their outcomes in the history. It never guesses an outcome.
package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/world/clients"
	"github.com/hmdsefi/faultline/workload/internal/cluster"
	"github.com/hmdsefi/faultline/workload/internal/ops"
	"github.com/hmdsefi/faultline/workload/internal/spec"
)

// Set has the clients of one run.
type Set struct {
	*cluster.Cluster
	History *ops.History
	Pace    Pace
	// Running is how many calls have not returned.
	Running int
	// IsReserved says that the patient client waits for a call to succeed. Other clients then begin no calls, because those
	// could use up a rate limit.
	IsReserved bool

	network  *network
	count    int
	watchers []func(ops.Operation, Result)
}

// NewSet returns a set without clients.
func NewSet(c *cluster.Cluster, pace Pace) *Set {
	s := &Set{Cluster: c, History: &ops.History{Redirects: map[int]string{}}, Pace: pace, network: watchNetwork(c)}
	c.Watch(s.History)
	return s
}

// OnReturn calls f within the simulator for each call that has ended.
func (s *Set) OnReturn(f func(ops.Operation, Result)) { s.watchers = append(s.watchers, f) }

// Add adds a client of the kind that can call the servers. It gets a suffix if its name is taken, which the name of a server can cause.
func (s *Set) Add(name string, main func(*Client)) {
	for s.Parts.Sim.Node(name) != nil {
		name += "-2"
	}
	number := s.count
	s.count++
	s.network.clients[name] = true
	program := func(node *faultline.Client) {
		me := &Client{Set: s, Node: node, Timeout: s.Pace.Timeout, number: number}
		s.Simulator(func() { me.Process = s.Parts.Clients.NewProcess(node.Node(), node.Proc) })
		main(me)
	}
	if s.HasCallbacks {
		s.World.Client(name, program)
	} else {
		s.World.GoClient(name, program)
	}
}

// Len returns how many clients have been added.
func (s *Set) Len() int { return s.count }

// Accepting returns the server that is most likely to accept a write.
func (s *Set) Accepting() string {
	if s.History.Confirmer == "" || s.IsRemoved(s.History.Confirmer) {
		return s.Called()[0]
	}
	return s.History.Confirmer
}

// Client is the program of one client.
type Client struct {
	*Set
	Node    *faultline.Client
	Process *clients.Process
	Timeout time.Duration
	// RetriesFor is how long the client repeats a call that continues a chain, such as a later page. A rate limit would
	// otherwise start each listing again.
	RetriesFor time.Duration

	number      int
	rounds      int
	connections sync.Map
	started     sync.WaitGroup
	waitingFor  *history.Operation // the latest call; may be nil
	hangsAt     time.Duration      // when that call has ignored its timeout
}

// Result is how a call has ended.
type Result struct {
	*history.Operation
	Err      error
	Redirect string       // the server that a refusal has named; may be empty
	Exchange fmt.Stringer // the request and the response; may be nil
	// Earlier has the calls of the same chain that have come before.
	Earlier []*history.Operation

	IsAnswered bool // it has failed because of a response, and not for the lack of one
	IsIdle     bool // the server has also sent nothing to other servers meanwhile, and has written nothing
}

// IsOK reports whether the history has the call as a success.
func (r Result) IsOK() bool { return r.Status == history.OK }

// Took returns how long the call has lasted.
func (r Result) Took() time.Duration { return r.Return.Time - r.Invoke.Time }

// Sleep waits for some virtual time.
func (c *Client) Sleep(d time.Duration) { c.Node.Sleep(d) }

// ID returns the text that makes the values of a round unique.
func (c *Client) ID(round int) string { return fmt.Sprintf("c%d-%d", c.number, round) }

// NextID is like [Client.ID] for a client without a loop.
func (c *Client) NextID() string {
	c.rounds++
	return c.ID(c.rounds)
}

// Make returns a new operation of a function that must run within the simulator.
func (c *Client) Make(next func(id string) ops.Operation) (op ops.Operation) {
	c.Simulator(func() { op = next(c.NextID()) })
	return op
}

// Call makes an operation at a server. round is the round of the client's loop, or 0 outside of a loop.
// If other operations follow it, as pages do, the result is that of the last one.
func (c *Client) Call(round int, op ops.Operation, node string) Result {
	r := c.callOnce(round, op, node)
	var earlier []*history.Operation
	for r.Err == nil && op.Then != nil {
		then, previous := op.Then, r.Operation
		for began := c.Now(); ; c.Sleep(max(ShortestTick, c.Now()-began)) {
			var next *ops.Operation
			if c.Simulator(func() { next = then(previous) }); next == nil {
				op.Then = nil
				break
			}
			next.IsRight = op.IsRight
			op, earlier = *next, append(earlier, r.Operation)
			if r = c.callOnce(round, op, node); r.IsOK() || c.Now()-began >= c.RetriesFor {
				break
			}
		}
	}
	r.Earlier = earlier
	return r
}

func (c *Client) callOnce(round int, op ops.Operation, node string) (r Result) {
	var recorded clients.Op
	var before activity
	c.Simulator(func() {
		recorded, before = c.Begin(round, op, node), c.activityWith(node)
		r.Operation = recorded.Record()
		c.waitingFor, c.hangsAt = r.Operation, c.Now()+spec.TimeoutsPerHang*c.Timeout
		c.Running++
	})
	var output any
	output, r.Exchange, r.Err = c.callFunction(&op, node, cmp.Or(op.Repeats, r.Operation))
	c.Simulator(func() {
		c.Running--
		after := c.activityWith(node)
		isInTime := c.Now()-r.Invoke.Time < c.Timeout
		r.IsAnswered = r.Err != nil && !ops.IsDialError(r.Err) && isInTime && after.client.received > before.client.received
		r.IsIdle = r.IsAnswered && after.server == before.server
		hasSent := after.client.passedOn > before.client.passedOn // a library may have tried another connection before a failed dial
		r.Redirect = record(recorded, op, output, r.Err, hasSent)
		c.End(op, r)
	})
	return r
}

// Begin adds an operation to the history. Call it within the simulator.
func (c *Client) Begin(round int, op ops.Operation, node string) clients.Op {
	recorded := c.Process.InvokeFor(round, op.Function.Name, op.InputAt(node))
	switch h := c.History; {
	case op.Repeats != nil:
	case op.Function.Workload != "":
		h.All = append(h.All, recorded.Record())
	default:
		h.Admin = append(h.Admin, recorded.Record())
	}
	return recorded
}

// record writes the outcome of a call, and returns the server that a refusal has named.
func record(recorded clients.Op, op ops.Operation, output any, err error, hasSent bool) (redirect string) {
	if op.Accesses != nil {
		recordAccesses(recorded, op.Accesses(output, err == nil))
	}
	refused, isRefused := errors.AsType[*ops.Refusal](err)
	garbled, isGarbled := errors.AsType[ops.Unreadable](err)
	switch isSample := op.IsRight != nil; {
	case err == nil && output == "":
		recorded.OK(ops.Nothing)
	case err == nil:
		recorded.OK(output)
	case isGarbled && !isSample: // nothing is known yet of the responses to a sample
		recorded.OK(garbled)
	case isRefused:
		recorded.Fail(err.Error())
		return refused.Redirect
	case ops.IsDialError(err) && !hasSent:
		recorded.Fail(err.Error())
	default:
		recorded.Unknown(err.Error())
	}
	return ""
}

func recordAccesses(op clients.Op, all []history.Access) {
	for _, a := range all {
		switch a.Type {
		case history.AccessRead:
			op.Read(a.Key, a.Value)
		case history.AccessWrite:
			op.Write(a.Key, a.Value)
		case history.AccessAppend:
			op.Append(a.Key, a.Value)
		}
	}
}

// End takes an operation whose outcome is recorded. Call it within the simulator.
func (s *Set) End(op ops.Operation, r Result) {
	h := s.History
	if r.Redirect != "" {
		h.Redirects[r.ID] = r.Redirect
	}
	if op.Function.IsWrite && r.Err == nil {
		h.Confirmer = ops.NodeOf(r.Operation)
	}
	if _, deduplicates := s.Spec.Windows[op.Function.Workload]; deduplicates && op.Function.IsRepeatable && r.Status != history.Fail {
		h.Sent = append(h.Sent, &ops.Sent{Operation: op, First: r.Operation})
	}
	for _, watch := range s.watchers {
		watch(op, r)
	}
}

// callFunction calls the function of an operation. first is the first call of its request.
func (c *Client) callFunction(op *ops.Operation, node string, first *history.Operation) (output any, exchange fmt.Stringer, err error) {
	ctx := context.Background()
	if !c.HasCallbacks {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, c.Timeout)
		defer cancel()
	}
	request := c.NewRequest(ctx, op, node)
	request.ID, request.Exchange = RequestID(first), &exchange
	output, err = op.Call(request)
	return output, exchange, err
}

// RequestID returns the ID of the request that an operation has sent first.
func RequestID(first *history.Operation) string { return "request-" + strconv.Itoa(first.ID) }

// NewRequest returns what the function of an operation gets.
func (c *Client) NewRequest(ctx context.Context, op *ops.Operation, node string) ops.Request {
	return ops.Request{Context: ctx, Node: node, Timeout: c.Timeout, Client: c.Node, Op: op, Connections: &c.connections}
}

// CallAny calls the servers in turn until a server accepts. It begins with the server that has last confirmed a write.
// It returns the last result. The operation must be a read, or must do no harm if it takes effect twice.
func (c *Client) CallAny(round int, op ops.Operation) Result {
	return c.CallInTurn(round, func() ops.Operation { return op })
}

// CallInTurn is like [Client.CallAny], but each call gets its own operation.
func (c *Client) CallInTurn(round int, next func() ops.Operation) (r Result) {
	var node string
	c.Simulator(func() { node = c.Accepting() })
	for range c.Called() {
		if r = c.Call(round, next(), node); r.Redirect != "" {
			r = c.Call(round, next(), r.Redirect)
		}
		if r.Err == nil {
			break
		}
		node = c.After(node)
	}
	return r
}

// Start calls f. In ordinary Go it does not wait for f.
func (c *Client) Start(f func()) {
	if c.HasCallbacks {
		f()
	} else {
		c.started.Go(f)
	}
}

// Wait waits for the functions of [Client.Start].
func (c *Client) Wait() { c.started.Wait() }

// Hang returns an error if the latest call has ignored its timeout, and has not returned.
func (c *Client) Hang() error {
	if c.waitingFor == nil || c.waitingFor.Done() || c.Now() <= c.hangsAt {
		return nil
	}
	return fmt.Errorf("a call has not returned; let its function end when the Call does\n%v", c.waitingFor)
}

// BeginningWith returns a list of servers, rotated so that one of them comes first if it is there.
func BeginningWith(first string, servers []string) []string {
	i := max(slices.Index(servers, first), 0)
	return slices.Concat(servers[i:], servers[:i])
}
