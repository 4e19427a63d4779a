package shrinker

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// maxLater is up to how many operations it is tried to move some.
const maxLater = 16

// atOtherTimes returns variants of rest, the items that are left without those gone, in which some
// happen at another time, because those gone were there only to make them meet.
func (s *Shrinker) atOtherTimes(before *fault.Schedule, gone, rest []item) [][]item {
	lists := slices.Concat(s.beginAsBefore(before, gone, rest), s.callTogether(before, gone, rest))
	var long [][]item // what meets a stall may come a little earlier or later now
	if countOperations(gone) > 0 && countOperations(rest) <= maxLater && slices.ContainsFunc(rest, item.isAnyStall) {
		long = append(long, longStalls(rest))
		for _, list := range lists {
			long = append(long, longStalls(list))
		}
	}
	return slices.Concat(beginLater(gone, rest), lists, long, s.hitCalls(before, gone, rest))
}

// beginLater returns variants of rest, the items that are left without the stalls gone, in which an
// operation begins later by the time that these took. Often a stall only makes a request meet
// another one.
func beginLater(gone, rest []item) (out [][]item) {
	by := time.Duration(0)
	for _, e := range gone {
		if e.choice == nil || !simgo.IsStall(*e.choice) {
			return nil
		}
		by += simgo.StallTime(*e.choice)
	}
	if len(gone) == 0 || countOperations(rest) > maxLater {
		return nil
	}
	for i, e := range rest {
		if e.isOperation() {
			out = append(out, moveItem(rest, i, by))
		}
	}
	return out
}

// moved returns a fault or an operation that begins later by that much.
func (e item) moved(by time.Duration) item {
	if e.fault != nil {
		e.fault = new(*e.fault)
		e.fault.At += by
		return e
	}
	e.choice = new(*e.choice)
	e.choice.Value, e.choice.Time = e.choice.Value+int64(by), e.choice.Time.Add(by)
	return e
}

// moveItem returns the items with the one at that position begun later.
func moveItem(entries []item, i int, by time.Duration) []item {
	out := slices.Clone(entries)
	out[i] = out[i].moved(by)
	return out
}

// beginAsBefore returns rest, the items that are left without those gone, with the operations begun
// when they did with them. A schedule lists an operation for the time when the client began it in
// another run. If its last one takes longer now, it begins late, and that may be why the run fails.
func (s *Shrinker) beginAsBefore(before *fault.Schedule, gone, rest []item) [][]item {
	if n := countOperations(rest); n == 0 || n > maxLater || countOperations(gone) == 0 {
		return nil
	}
	began, late := s.timesOf(before, gone, rest).began, false
	out := slices.Clone(rest)
	for i, e := range rest {
		if at, did := began[e.operation()]; did && at > kernel.Time(e.choice.Value) {
			out, late = moveItem(out, i, at.Sub(kernel.Time(e.choice.Value))), true
		}
	}
	if !late {
		return nil
	}
	return [][]item{out}
}

// maxAimed is up to how many faults and operations it is tried to move one to the call of another.
const maxAimed = 4

// shortly are the times that a request or its answer may be on its way for.
var shortly = [...]time.Duration{time.Millisecond, 2 * time.Millisecond, 4 * time.Millisecond, 8 * time.Millisecond}

// callTogether returns variants of rest, the items that are left without those gone, in which one
// operation calls at the same time as another one, or shortly before: one of them stalls.
func (s *Shrinker) callTogether(before *fault.Schedule, gone, rest []item) (out [][]item) {
	if len(gone) == 0 || countOperations(rest) > maxAimed || !slices.ContainsFunc(rest, item.isAnyStall) {
		return nil
	}
	called := s.timesOf(before, gone, rest).called
	for i, e := range rest {
		for k, other := range rest {
			from, calls := called[e.operation()]
			to, meets := called[other.operation()]
			if !calls || !meets || i == k {
				continue
			}
			for _, sooner := range append([]time.Duration{0}, shortly[:]...) {
				if by := to - from - sooner; e.choice.Value+int64(by) > 0 {
					out = append(out, moveItem(rest, i, by))
				}
			}
		}
	}
	return out
}

// hitCalls returns variants of rest, the items that are left without those gone, in which a fault
// begins shortly after a client has called: when the request or its answer is on its way. A fault
// that comes at another time often needs operations before it, so that something is left to hit.
func (s *Shrinker) hitCalls(before *fault.Schedule, gone, rest []item) (out [][]item) {
	var faults []int
	for i, e := range rest {
		if e.fault != nil && e.fault.When == (fault.Trigger{}) {
			faults = append(faults, i)
		}
	}
	if len(gone) == 0 || len(faults) == 0 || len(faults)+countOperations(rest) > maxAimed {
		return nil
	}
	for _, i := range faults {
		for _, call := range s.timesOf(before, gone, rest).calls {
			for _, after := range shortly {
				out = append(out, moveItem(rest, i, call+after-rest[i].fault.At))
			}
		}
	}
	return out
}

// times says when clients did something in a run.
type times struct {
	of     string // the schedule
	began  map[choice.Operation]kernel.Time
	called map[choice.Operation]time.Duration // first
	calls  []time.Duration                    // of all clients
}

// timesOf returns the times of the run with all of these items. It remembers the last answer.
func (s *Shrinker) timesOf(before *fault.Schedule, gone, rest []item) *times {
	schedule := scheduleOf(before, slices.Concat(gone, rest))
	of := string(schedule.Encode())
	if s.times.of == of {
		return &s.times
	}
	t := times{of: of, began: map[choice.Operation]kernel.Time{}, called: map[choice.Operation]time.Duration{}}
	if x := s.execute(schedule, RunOptions{Full: true}); x.System != nil {
		for _, c := range x.System.Schedule().Choices {
			if client, is := choice.IsOperation(c); is {
				t.began[choice.Operation{Client: client, N: c.N}] = c.Time
			}
		}
		for _, call := range x.System.History.Operations() {
			t.calls = append(t.calls, call.Invoke.Time)
			if op, ok := t.lastBegun(call.Process, call.Invoke.Time); ok && t.called[op] == 0 {
				t.called[op] = call.Invoke.Time
			}
		}
		t.calls = slices.Compact(t.calls)
	}
	s.times = t
	return &s.times
}

// lastBegun returns the operation that a client was in at some time. A client can also call outside of its
// operations, such as to sign in.
func (t *times) lastBegun(client string, at time.Duration) (last choice.Operation, ok bool) {
	for op, began := range t.began {
		if op.Client == client && op.N > last.N && began.Sub(0) <= at {
			last, ok = op, true
		}
	}
	return last, ok
}

// operation returns which operation an item is, the zero value for none.
func (e item) operation() choice.Operation {
	client, is := e.operationOf()
	if !is {
		return choice.Operation{}
	}
	return choice.Operation{Client: client, N: e.choice.N}
}

func countOperations(entries []item) (n int) {
	for _, e := range entries {
		if e.isOperation() {
			n++
		}
	}
	return n
}
