package workload

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/check/revision"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/workload/internal/anomaly"
	"github.com/hmdsefi/faultline/workload/internal/check"
	"github.com/hmdsefi/faultline/workload/internal/ops"
)

// This file judges the history of a [Stream].

// feed is the history of a stream, sorted for its checks.
type feed struct {
	*stream
	writes    []*history.Operation          // also deletes
	writers   map[string]*history.Operation // by value
	receipts  map[string]*history.Operation // the first one of each value
	chains    []*chain
	latest    map[string]*chain // by the name of the subscriber
	receiving []*history.Operation

	areOriginals map[*history.Operation]bool // the first receipts whose chains begin at position 1
}

// chain is a series of subscriptions, each of which resumes the one before it. So it must have no gap.
type chain struct {
	first, last *history.Operation // subscriptions
	previous    *history.Operation // the subscriber's subscription before them; may be nil
	changes     []*history.Operation
}

func (c *chain) from() int64 { return ops.ArgumentsOf[subscription](c.first).From }

func (s *stream) feedOf(all []*history.Operation) *feed {
	f := &feed{stream: s, writers: map[string]*history.Operation{}, receipts: map[string]*history.Operation{}, latest: map[string]*chain{}}
	f.areOriginals = map[*history.Operation]bool{}
	for _, op := range all {
		c := f.latest[op.Process]
		switch change, isChange := receivedBy(op); {
		case subscribeFunction.Is(op):
			if c == nil || ops.ArgumentsOf[subscription](c.first).chain != ops.ArgumentsOf[subscription](op).chain {
				next := &chain{first: op}
				if c != nil {
					next.previous = c.last
				}
				c = next
				f.chains, f.latest[op.Process] = append(f.chains, c), c
			}
			c.last = op
		case isChange:
			c.changes, f.receiving = append(c.changes, op), append(f.receiving, op)
			if f.receipts[change.Value] == nil {
				f.receipts[change.Value], f.areOriginals[op] = op, c.from() == 1
			}
		case !receiveFunction.Is(op):
			f.writes, f.writers[valueOf(op)] = append(f.writes, op), op
		}
	}
	delete(f.writers, "")
	delete(f.receipts, "")
	return f
}

func valueOf(write *history.Operation) string { return ops.ArgumentsOf[ops.Keyed](write).Value }

// positionOf returns the position of a confirmed write, from its response or else from a subscriber. It returns 0 if neither has told it.
func (f *feed) positionOf(write *history.Operation) int64 {
	at := int64(ops.OutputOf[position](write))
	if receipt := f.receipts[valueOf(write)]; at == 0 && receipt != nil && write.Status == history.OK {
		change, _ := receivedBy(receipt)
		return change.Position
	}
	return at
}

// mayBeCopy reports whether the position of a write may be that of a later copy, because only a subscriber that has
// missed the beginning of the stream has told it.
func (f *feed) mayBeCopy(write *history.Operation) bool {
	return f.AtLeastOnce && ops.OutputOf[position](write) == 0 && !f.areOriginals[f.receipts[valueOf(write)]]
}

func (s *stream) Judge(in check.Input) *anomaly.Anomaly { return s.feedOf(in.Ops).judge(in) }

// judge is for a feed with the whole history.
func (f *feed) judge(in check.Input) *anomaly.Anomaly {
	if found := cmp.Or(f.judgeValues(), f.judgeCompactions(in)); found != nil {
		return found
	}
	if in.OrderEnd() != nil {
		return f.feedOf(in.Ordered()).judgeOrder()
	}
	if found := f.judgeOrder(); found != nil || in.Readings == nil {
		return found
	}
	for _, c := range f.current() {
		if write := f.awaited(c); write != nil {
			return f.silence(c, write)
		}
	}
	return nil
}

// judgeEnd demands that each subscriber has got a write that has begun since some operation. Unless isHealed, one subscriber is enough.
func (s *stream) judgeEnd(since int, isHealed bool) *anomaly.Anomaly {
	in := s.test.checker.InputOf(s, nil)
	f := s.feedOf(in.Ops)
	if found := f.judge(in); found != nil {
		return found
	}
	isNew := func(receipt *history.Operation) bool {
		change, _ := receivedBy(receipt)
		return f.writers[change.Value] != nil && f.writers[change.Value].ID >= since
	}
	if !isHealed && slices.ContainsFunc(f.receiving, isNew) {
		return nil
	}
	isStarting := false
	for _, sub := range s.subscribers {
		c := f.latest[sub.name]
		sub.isDone = isHealed && !sub.isStarting && c != nil && slices.ContainsFunc(c.changes, isNew)
		isStarting = isStarting || sub.isStarting
	}
	for _, c := range f.current() {
		if isStarting || !slices.ContainsFunc(c.changes, isNew) {
			return f.silence(c, f.writes[len(f.writes)-1])
		}
		if write := f.lostSinceRestart(c); write != nil {
			return disorderOfChanges(missedChange, anomaly.Contradicts(c.last.Process+" has not got this write", valueOf(write), write, c.changes[len(c.changes)-1]))
		}
	}
	return nil
}

// lostSinceRestart is for a run whose order is not checked to its end. It returns a write that must last, and that a chain
// with the whole stream has passed over. It may return nil.
func (f *feed) lostSinceRestart(c *chain) *history.Operation {
	if f.test.checker.OrderEnd() == nil || c.from() != 1 {
		return nil
	}
	has := map[string]bool{"": true} // a delete has no value
	for _, op := range c.changes {
		has[f.changeOf(op).Value] = true
	}
	for _, write := range f.writes {
		if write.Status == history.OK && f.test.checker.MustLast(write) && !has[valueOf(write)] && f.isBefore(write, c.changes[len(c.changes)-1]) {
			return write
		}
	}
	return nil
}

// Without leaves out the change of a value, or else all deletes.
func (s *stream) Without(all []*history.Operation, blamed *history.Operation) []*history.Operation {
	f := s.feedOf(all)
	return slices.DeleteFunc(slices.Clone(all), func(op *history.Operation) bool {
		return !subscribeFunction.Is(op) && f.changeOf(op).Value == f.changeOf(blamed).Value
	})
}

// current returns the latest chain of each subscriber.
func (f *feed) current() []*chain {
	return slices.DeleteFunc(slices.Clone(f.chains), func(c *chain) bool { return f.latest[c.first.Process] != c })
}

// judgeValues demands that each change was written, and has one position.
func (f *feed) judgeValues() *anomaly.Anomaly {
	for _, op := range f.receiving {
		change, _ := receivedBy(op)
		isDelete := func(write *history.Operation) bool {
			return retractFunction.Is(write) && ops.KeyOf(write) == change.Key && write.Status != history.Fail
		}
		write := f.writers[change.Value]
		switch {
		case change.Value == "" && slices.ContainsFunc(f.writes, isDelete):
			continue
		case write == nil || ops.KeyOf(write) != change.Key:
			return check.Unwritten(anomaly.Contradicts("a subscriber has got a change that no client has made", change.Value, nil, op))
		case write.Status == history.Fail:
			return check.RefusedButDone(anomaly.Contradicts("a subscriber has got "+change.Value, change.Value, write, op))
		}
		first := f.receipts[change.Value]
		if other, _ := receivedBy(first); other.Position != change.Position && !f.AtLeastOnce {
			return disorderOfChanges(takenTwice, anomaly.Contradicts(change.Value+" has two positions", change.Value, first, op))
		}
	}
	return nil
}

func disorderOfChanges(harm string, err error) *anomaly.Anomaly {
	return &anomaly.Anomaly{Check: anomaly.InOrder, Harm: harm, Err: fmt.Errorf("%s\n%w", harm, err)}
}

// judgeOrder shows the history to the checker of revisions.
func (f *feed) judgeOrder() *anomaly.Anomaly {
	var first firstBreach
	checker := revision.New(&first)
	f.replayWrites(checker, &first)
	for _, c := range f.chains {
		f.replayChain(checker, &first, c)
	}
	if first.check != "" {
		harm := map[string]string{
			revision.Monotonic: "a write gets an old position",
			revision.Agree:     "two changes have one position",
			revision.Complete:  "a subscriber gets a change again, or out of order",
		}[first.check]
		change := f.changeOf(first.op)
		return disorderOfChanges(harm, anomaly.Contradicts(first.text, change.Value, cmp.Or(first.previous, f.rivalOf(first.op, change.Position)), first.op))
	}
	err := checker.CheckWatches()
	if gap, isGap := errors.AsType[*revision.Gap](err); isGap {
		return f.judgeGap(f.chains[gap.Watch], gap.Revision)
	} else if err != nil {
		return disorderOfChanges("two changes have one position", err)
	}
	for _, c := range f.chains {
		if write := f.unplaced(c); write != nil && f.isBefore(write, c.changes[len(c.changes)-1]) {
			return disorderOfChanges(missedChange, anomaly.Contradicts("no subscriber has got "+valueOf(write), valueOf(write), write, c.changes[len(c.changes)-1]))
		}
	}
	return nil
}

// firstBreach is a [revision.Reporter] that keeps the first failure, with the operation that has shown it.
type firstBreach struct {
	check, text string
	op          *history.Operation
	previous    *history.Operation // the change that the subscriber had got before, if it has not got the next one
	current     *history.Operation // that the checker is being told of
}

// Fail implements [revision.Reporter].
func (b *firstBreach) Fail(check, format string, args ...any) {
	if b.check == "" {
		b.check, b.text, b.op = check, fmt.Sprintf(format, args...), b.current
	}
}

// replayWrites tells the checker of the calls and the returns of the confirmed writes, in their order.
func (f *feed) replayWrites(checker *revision.Checker, breach *firstBreach) {
	placed := slices.DeleteFunc(slices.Clone(f.writes), func(op *history.Operation) bool { return f.positionOf(op) == 0 || f.mayBeCopy(op) })
	returns := slices.SortedStableFunc(slices.Values(placed), func(a, b *history.Operation) int { return cmp.Compare(a.Return.Event, b.Return.Event) })
	requests := map[*history.Operation]*revision.Request{}
	for _, op := range returns {
		for ; len(placed) > 0 && placed[0].Invoke.Event <= op.Return.Event; placed = placed[1:] {
			requests[placed[0]] = checker.Begin(ops.NodeOf(placed[0]))
		}
		breach.current = op
		requests[op].Wrote(f.positionOf(op), ops.KeyOf(op), valueOf(op))
	}
}

// replayChain tells the checker of the changes of a chain, as one watch.
func (f *feed) replayChain(checker *revision.Checker, breach *firstBreach, c *chain) {
	watch, next := checker.Watch(c.first.Process, streamKeyPrefix, c.from()), c.from()
	for i, op := range c.changes {
		change, _ := receivedBy(op)
		if breach.current = op; change.Position < next && f.AtLeastOnce {
			checker.Value(c.first.Process, change.Position, change.Key, change.Value)
			continue
		}
		watch.Delivered(change.Position, change.Key, change.Value)
		if next = change.Position + 1; breach.op == op && breach.check == revision.Complete && i > 0 {
			breach.previous = c.changes[i-1]
		}
	}
}

// changeOf returns the change that an operation has made or received.
func (f *feed) changeOf(op *history.Operation) Change {
	if change, ok := receivedBy(op); ok {
		return change
	}
	return Change{f.positionOf(op), ops.KeyOf(op), valueOf(op)}
}

// rivalOf returns another operation that shows a position, or else the first that shows a later one. It may return nil.
func (f *feed) rivalOf(op *history.Operation, at int64) (later *history.Operation) {
	for _, other := range slices.Concat(f.writes, f.receiving) {
		switch shown := f.changeOf(other).Position; {
		case other == op:
		case shown == at:
			return other
		case shown > at && later == nil:
			later = other
		}
	}
	return later
}

const (
	missedChange = string(finding.SkippedChange)
	takenTwice   = "a write has taken effect twice"
)

// judgeGap names the change at a position, and the change with which a chain has passed it. Stores keep their deletes
// differently, so a delete that is missed has a harm of its own.
func (f *feed) judgeGap(c *chain, at int64) *anomaly.Anomaly {
	skipped := f.rivalOf(nil, at)
	passed := c.changes[slices.IndexFunc(c.changes, func(op *history.Operation) bool { return f.changeOf(op).Position > at })]
	change, harm := f.changeOf(skipped), missedChange
	if change.Value == "" {
		harm = "a subscriber misses a delete"
	}
	return disorderOfChanges(harm, anomaly.Contradicts(fmt.Sprintf("%s has skipped %v", passed.Process, received(change)), change.Value, skipped, passed))
}

// isBefore reports whether a write had returned before the write of a received change began.
func (f *feed) isBefore(write, receipt *history.Operation) bool {
	later := f.writers[f.changeOf(receipt).Value]
	return later != nil && write.Return.Event < later.Invoke.Event
}

// unplaced returns the first confirmed write that a chain must get, although nothing has told its position. It may return nil.
func (f *feed) unplaced(c *chain) *history.Operation {
	if len(c.changes) == 0 {
		return nil
	}
	first := f.writers[f.changeOf(c.changes[0]).Value] // the chain has each write that begins after it
	if f.AtLeastOnce {                                 // the chain may begin with a late copy
		first = c.changes[0]
	}
	for _, write := range f.writes {
		isCovered := c.from() == 1 || first != nil && first.Status == history.OK && first.Return.Event < write.Invoke.Event
		if publishFunction.Is(write) && write.Status == history.OK && f.positionOf(write) == 0 && isCovered {
			return write
		}
	}
	return nil
}

// awaited returns a confirmed write that a chain has still to get, or nil.
func (f *feed) awaited(c *chain) *history.Operation {
	next := c.from()
	for _, op := range c.changes {
		next = max(next, f.changeOf(op).Position+1)
	}
	if i := slices.IndexFunc(f.writes, func(write *history.Operation) bool { return f.positionOf(write) >= next }); i >= 0 && next > 0 {
		return f.writes[i]
	}
	return f.unplaced(c)
}

// silence returns the verdict for a chain that has not got a write so far.
func (f *feed) silence(c *chain, write *history.Operation) *anomaly.Anomaly {
	const harm = string(finding.SilentSubscriber)
	waited := (f.test.Now() - f.test.Quiet()).Round(time.Second)
	err := anomaly.Contradicts(fmt.Sprintf("%s has not got this write", c.last.Process), valueOf(write), write, c.last)
	return &anomaly.Anomaly{Check: anomaly.CatchUp, Harm: harm, Err: fmt.Errorf("%s %v after the faults\n%w", harm, waited, err), Outlook: anomaly.Open}
}
