package clients

import (
	"cmp"
	"fmt"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/world/programs"
)

// Op is an operation of a client that is running.
type Op struct {
	client *Process
	op     *history.Op // nil if it began when the client's process had ended
}

// Invoke begins an operation, and records it in the history and the trace.
func (c *Process) Invoke(function string, input any) Op { return c.InvokeFor(0, function, input) }

// InvokeFor is like [Process.Invoke] for a client whose rounds overlap. round is a number that the client's loop has
// yielded. 0 stands for the latest round.
func (c *Process) InvokeFor(round int, function string, input any) Op {
	defer programs.Leave(c.set.programs.Enter())
	if c.over() {
		return Op{client: c}
	}
	op := Op{client: c, op: c.set.History.Invoke(c.name, function, input)}
	c.set.describeOperation(c.node.Name(), uint64(round), op.op.Record())
	y := &c.set.syms
	c.set.sim.Emit(y.invoke).On(c.node).Int(y.op, int64(op.op.Record().ID)).Str(y.function, function).Str(y.input, fmt.Sprint(input)).Done()
	return op
}

// Record returns the operation as the history has it. It is nil if the client's process had ended before the operation.
func (o *Op) Record() *history.Operation {
	if o.op == nil {
		return nil
	}
	return o.op.Record()
}

// Attempt records one try of the operation at a server.
func (o *Op) Attempt(target string) history.Try {
	s := o.client.set
	defer programs.Leave(s.programs.Enter())
	if o.client.over() {
		return history.Try{}
	}
	s.sim.Emit(s.syms.attempt).On(o.client.node).Int(s.syms.op, int64(o.op.Record().ID)).Str(s.syms.target, target).Done()
	return o.op.Attempt(target)
}

// Read records that the transaction saw a value under a key.
func (o *Op) Read(key string, value any) {
	defer programs.Leave(o.client.set.programs.Enter())
	if !o.client.over() {
		o.op.Read(key, value)
	}
}

// Write notes that the transaction set a key to a value.
func (o *Op) Write(key string, value any) {
	defer programs.Leave(o.client.set.programs.Enter())
	if !o.client.over() {
		o.op.Write(key, value)
	}
}

// Append notes that the transaction added a value to the list under a key.
func (o *Op) Append(key string, value any) {
	defer programs.Leave(o.client.set.programs.Enter())
	if !o.client.over() {
		o.op.Append(key, value)
	}
}

// OK ends the operation: it took effect, and this is what the client saw.
func (o *Op) OK(output any) { o.end("ok", output, func() { o.op.OK(output) }) }

// Fail ends the operation: it certainly did not take effect.
func (o *Op) Fail(reason string) { o.end("fail", reason, func() { o.op.Fail(reason) }) }

// Unknown ends the operation: it may have taken effect, or may still. A
// timeout is always unknown.
func (o *Op) Unknown(reason string) { o.end("unknown", reason, func() { o.op.Unknown(reason) }) }

func (o *Op) end(status string, output any, end func()) {
	s := o.client.set
	defer programs.Leave(s.programs.Enter())
	if o.client.over() {
		return
	}
	end()
	s.sim.Emit(s.syms.ret).On(o.client.node).Int(s.syms.op, int64(o.op.Record().ID)).Str(s.syms.status, status).Str(s.syms.output, fmt.Sprint(output)).Done()
}

// describeOperation remembers what an operation was about, for people.
func (s *Set) describeOperation(client string, round uint64, call *history.Operation) {
	if k := s.clientOps[client]; k != nil && s.recording {
		const most = 200 // characters of a round that records several operations
		text := call.Function
		if call.Input != nil {
			text += " " + fmt.Sprint(call.Input)
		}
		o := choice.Operation{Client: client, N: cmp.Or(round, k.n)}
		if s.rounds[call.ID] = o; s.operationTexts[o] == "" {
			s.operationTexts[o] = text
		} else if len(s.operationTexts[o]) < most {
			s.operationTexts[o] += "; " + text
		}
	}
}
