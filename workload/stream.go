package workload

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/history"
)

// Stream is a stream of messages, or a watch on the keys of a store. Its keys begin with "w", and nothing has been written to
// them at first. Keys and values consist of letters, digits and hyphens, and no value is written twice.
//
// Each change has a position of its own, such as a revision or a sequence number. Positions are positive and grow, but need not be
// consecutive. A subscriber must get each change in that order, without a gap, and must not fall silent. So the level [Eventual]
// does not apply.
type Stream struct {
	// Write publishes a value, or sets a key to it. A stream without keys ignores the key. It returns the position of the
	// change, or 0 if the response has none. Required.
	Write func(c Call, key, value string) (position int64, err error)
	// Subscribe calls deliver for each change at the position from or later. It may block in deliver, which then stands for a
	// subscriber that reads slowly. Required.
	//
	// c ends when the subscriber leaves, and not after c.Timeout. Subscribe may also return at any time, as a poll does,
	// and is then called again with the next position. After an error, that call goes to another server.
	// With callback nodes it must return within c.Timeout.
	Subscribe func(c Call, from int64, deliver func(Change)) error
	// Delete removes a key, and returns the position of that change. It returns 0 if the key had no value. It may be nil.
	Delete func(c Call, key string) (position int64, err error)

	// AtLeastOnce lets a subscriber get a change again, and lets a value have more than one position.
	AtLeastOnce bool
	// FromNow says that Subscribe cannot begin at a position. It begins at the present, and from is 0. Set it for a client
	// library that resumes by itself, and do not return from Subscribe while that library goes on.
	FromNow bool

	source
}

// Change is what a subscriber of a [Stream] gets.
type Change struct {
	Position int64
	// Key may be empty if there is a Value. A change whose key does not begin with "w" is ignored.
	Key string
	// Value is empty for a delete.
	Value string `json:",omitempty"`
}

// Compacted returns the error of [Stream.Subscribe] for a system that has discarded the changes before the position oldest.
// The subscriber goes on from there, and that gap is allowed.
func Compacted(oldest int64) error { return compaction(oldest) }

type compaction int64

func (oldest compaction) Error() string {
	return fmt.Sprintf("the changes before position %d are compacted", int64(oldest))
}

var (
	publishFunction   = function{name: "publish", field: "Stream.Write", isWrite: true, isRepeatable: true}
	retractFunction   = function{name: "retract", field: "Stream.Delete"}
	subscribeFunction = function{name: "subscribe", field: "Stream.Subscribe"}
	receiveFunction   = function{name: "receive", field: "Stream.Subscribe"}
)

const (
	streamKeyPrefix = "w"
	streamKeys      = 4
)

func (s Stream) addTo(c *cluster) error {
	switch err := cmp.Or(s.mistake, required(publishFunction, subscribeFunction, s.Write != nil, s.Subscribe != nil)); {
	case err != nil:
		return err
	case c.opt.Level == Eventual:
		return errors.New("a stream cannot have the level Eventual, because its changes have one order; use StaleReads")
	case s.FromNow && c.hasCallbacks:
		return errors.New("Stream.FromNow needs a subscription that lasts, and with callback nodes Subscribe must return; let it begin at a position")
	}
	c.parts.LastingCalls = append(c.parts.LastingCalls, subscribeFunction.name)
	return c.addObject(&stream{Stream: s, cluster: c}, fmt.Sprint(s.requests, s.Delete != nil, s.FromNow), publishFunction)
}

type stream struct {
	Stream
	cluster     *cluster
	subscribers []*subscriber
	flood       flood
	lastKey     string // that was confirmed to have a value
}

func (*stream) name() string { return "Stream" }

// position is the output of a write.
type position int64

func (p position) String() string {
	if p == 0 {
		return "no position"
	}
	return fmt.Sprint("position ", int64(p))
}

func (position) values() []string { return nil }

func (s *stream) publish(key, id string) operation {
	value := unique(key, id)
	return operation{object: s, function: publishFunction, args: keyArguments{Key: key, Value: value}, call: func(c Call) (any, error) {
		at, err := s.Write(c, key, whole(value))
		return position(at), err
	}}
}

func (s *stream) retract(key string) operation {
	return operation{object: s, function: retractFunction, args: keyArguments{Key: key}, call: func(c Call) (any, error) {
		at, err := s.Delete(c, key)
		return position(at), err
	}}
}

func drawStreamKey(r *rand.Rand) string { return fmt.Sprint(streamKeyPrefix, r.IntN(streamKeys)) }

func (s *stream) random(r *rand.Rand, id string) operation {
	if r.IntN(3) == 2 && s.Delete != nil && s.lastKey != "" {
		return s.retract(s.lastKey)
	}
	return s.publish(drawStreamKey(r), id)
}

func (s *stream) write(r *rand.Rand, id string, isBulk bool) operation {
	if isBulk {
		id = s.cluster.bulkID(s, id)
	}
	return s.publish(drawStreamKey(r), id)
}

func (s *stream) canDelete() bool { return s.Delete != nil }

func (s *stream) deletion(r *rand.Rand, _ string) operation {
	return s.retract(cmp.Or(s.lastKey, drawStreamKey(r)))
}

func (s *stream) writeLarge(id string) operation { return s.publish(streamKeyPrefix+"0", id) }

func (s *stream) learn(op *history.Operation) {
	if op.Function == publishFunction.name && op.Status == history.OK {
		s.lastKey = keyOf(op)
	}
}

// parts has none, because the subscribers read the stream.
func (*stream) parts() []part { return nil }

// finish lets each subscriber start again from the first position at its own server, and waits until each has got a new write.
func (s *stream) finish(a *audit) (found verdict) {
	var from int // the first of the new operations
	a.simulator(func() {
		from = a.world.History().Len()
		for _, sub := range s.subscribers {
			sub.startOver()
		}
	})
	a.repeat(func() bool {
		if found = s.publishOnce(a); found.err == nil {
			a.client.Sleep(a.times.tick)
			a.simulator(func() { found = s.judgeEnd(hearing{cluster: a.cluster, ops: a.operationsOf(s)}, from) })
		}
		a.simulator(func() { a.verdict = found })
		return found.ahead == decided
	})
	return found
}

// publishOnce sends a new value to one server after the other, until one of them confirms.
func (s *stream) publishOnce(a *audit) verdict {
	var got result
	for _, node := range a.survivors() {
		if got = a.call(0, s.publish(streamKeyPrefix+"0", a.nextID()), node); got.redirect != "" {
			got = a.call(0, s.publish(streamKeyPrefix+"0", a.nextID()), got.redirect)
		}
		if got.err == nil {
			return verdict{}
		}
	}
	return a.unwritable(errors.New(got.String()))
}

func (s *stream) rehearse(r *rehearsal) error {
	want := []Change{s.sample(r, 0), s.sample(r, 1), s.sample(r, 0)}
	if r.mistake != nil {
		return r.mistake
	}
	served, err := s.tryEachServer(r, want)
	r.lessons.subscribesEverywhere = len(served) == len(r.names)
	if err != nil || s.Delete == nil {
		return err
	}
	if r.lessons.readsOnlyValues {
		return errors.New("Stream.Delete is set, and the Subscribe of HTTP.Stream cannot tell a delete from other lines; write Subscribe yourself, or leave Delete out")
	}
	r.succeed(s.retract(want[0].Key))
	r.succeed(s.retract(want[0].Key))
	return r.mistake
}

// sample writes the key with some number in the first run, and returns that change.
func (s *stream) sample(r *rehearsal, key int) Change {
	op := s.publish(fmt.Sprint(streamKeyPrefix, key), r.nextID())
	at, _ := r.expect(op, "", nil).(position)
	return Change{int64(at), op.args.(keyArguments).Key, op.value()}
}

// errDiscarded is for a server whose retention has ended before it could deliver anything.
var errDiscarded = errors.New("says that all changes are compacted, also the latest one")

// tryEachServer demands that each server delivers some changes or returns an error. It returns the servers that deliver.
func (s *stream) tryEachServer(r *rehearsal, want []Change) (served []string, err error) {
	err = r.await(func(waited time.Duration) error {
		var failures []string
		served = nil
		for _, node := range r.names {
			failed, mistake := s.trySubscriptions(r, node, want)
			if errors.Is(failed, errDiscarded) {
				want = append(want, s.sample(r, 0))
				failed, mistake = s.trySubscriptions(r, node, want)
			}
			switch {
			case mistake != nil:
				return fmt.Errorf("after %v, %s at %s %w", waited, subscribeFunction.field, node, mistake)
			case failed != nil:
				failures = append(failures, fmt.Sprintf("\t%s: %v", node, failed))
			default:
				served = append(served, node)
			}
		}
		if len(served) == 0 {
			return fmt.Errorf("%s fails at every server; these are its last errors after %v:\n%s", subscribeFunction.field, waited, strings.Join(failures, "\n"))
		}
		return nil
	})
	return served, err
}

// trySubscriptions returns the error of a server that turns subscribers away, or else what is wrong with its changes.
func (s *stream) trySubscriptions(r *rehearsal, node string, want []Change) (failed, mistake error) {
	if s.FromNow {
		return s.tryFromNow(r, node)
	}
	last := want[len(want)-1].Value
	got, isCompacted, failed := s.collect(r, node, 1, last)
	if failed != nil {
		return failed, nil
	} else if isCompacted && len(got) == 0 {
		return errDiscarded, nil
	}
	got = slices.CompactFunc(got, func(a, b Change) bool { return a.Value == b.Value }) // the other runs explain a repeat better
	isSame := func(got, want Change) bool {
		return got.Key == want.Key && got.Value == want.Value && got.Position > 0 && (want.Position == 0 || got.Position <= want.Position)
	}
	if isCompacted {
		want = want[max(len(want)-len(got), 0):]
	}
	if !slices.EqualFunc(got, want, isSame) {
		return nil, fmt.Errorf("delivers %v from position 1, and the writes were %v; a server that does not serve must return an error, "+
			"and a subscription that always begins at the present needs Stream.FromNow", got, want)
	}
	return s.tryResuming(r, node, got[len(got)/2], last)
}

// tryResuming is like [stream.trySubscriptions] for a subscription that begins at some change, and ends with the value last.
func (s *stream) tryResuming(r *rehearsal, node string, first Change, last string) (failed, mistake error) {
	var got []Change
	var isCompacted bool
	r.retry(func() bool { // for a rate limit
		got, isCompacted, failed = s.collect(r, node, first.Position, last)
		return failed == nil
	})
	if failed == nil && !isCompacted && (!slices.Contains(got, first) || got[0] != first && !s.AtLeastOnce) {
		return nil, fmt.Errorf("delivers %v from position %d; it must begin with %v", got, first.Position, first)
	}
	return failed, nil
}

// tryFromNow writes until a subscription delivers something.
func (s *stream) tryFromNow(r *rehearsal, node string) (failed, mistake error) {
	var got []Change
	var sent []string
	began := r.now()
	failed = s.follow(r.caller, node, 0, func(change Change) { r.simulator(func() { got = append(got, change) }) }, func() (isOver bool) {
		op := s.publish(streamKeyPrefix+"0", r.nextID())
		sent = append(sent, op.value())
		r.callAny(0, op)
		r.client.Sleep(max(shortestPause, (r.now()-began)/4))
		r.simulator(func() { isOver = len(got) > 0 || r.now()-began > r.timeout })
		return isOver
	})
	if failed == nil && (len(got) == 0 || got[0].Position <= 0 || !strings.HasPrefix(got[0].Value, streamKeyPrefix)) {
		return nil, fmt.Errorf("delivers %v while %q are written; each change needs its position and its value", got, sent)
	}
	return failed, nil
}

// collect subscribes until a value arrives, or until the timeout. A server that has begun to serve may fail in between, as it
// does at a rate limit. isCompacted says that it has discarded changes, and got then has only those after them.
func (s *stream) collect(r *rehearsal, node string, from int64, value string) (got []Change, isCompacted bool, err error) {
	began, hasArrived := r.now(), false
	receive := func(change Change) {
		r.simulator(func() {
			got, from = append(got, change), max(from, change.Position+1)
			hasArrived = hasArrived || strings.HasPrefix(change.Value, value)
		})
	}
	isOver := func() (is bool) {
		r.simulator(func() { is = hasArrived || r.now()-began > r.timeout })
		return is
	}
	for ; (err == nil || isCompacted || len(got) > 0) && !isOver(); r.client.Sleep(max(shortestPause, (r.now()-began)/4)) {
		err = s.follow(r.caller, node, from, receive, isOver)
		if oldest, is := errors.AsType[compaction](err); is && int64(oldest) > from {
			got, from, isCompacted, err = nil, int64(oldest), true, nil
		}
	}
	return got, isCompacted, err
}

// shows reports whether a subscriber gets a large value, together with all earlier ones.
func (s *stream) shows(r *rehearsal, write operation) bool {
	if s.FromNow { // the value is gone
		return true
	}
	got, _, _ := s.collect(r, r.accepting(), 1, write.value())
	return slices.ContainsFunc(got, func(change Change) bool { return strings.HasPrefix(change.Value, write.value()) })
}
