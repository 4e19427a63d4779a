package workload

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/workload/internal/anomaly"
	"github.com/hmdsefi/faultline/workload/internal/liveness"
	"github.com/hmdsefi/faultline/workload/internal/ops"
	"github.com/hmdsefi/faultline/workload/internal/traffic"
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
// The subscriber goes on from there. Only a [Retention] allows that gap.
func Compacted(oldest int64) error { return compaction(oldest) }

type compaction int64

func (oldest compaction) Error() string {
	return fmt.Sprintf("the changes before position %d are compacted", int64(oldest))
}

var (
	publishFunction   = &ops.Function{Workload: "Stream", Name: "publish", Field: "Stream.Write", IsWrite: true, IsRepeatable: true}
	retractFunction   = &ops.Function{Workload: "Stream", Name: "retract", Field: "Stream.Delete", Removes: true}
	subscribeFunction = &ops.Function{Workload: "Stream", Name: "subscribe", Field: "Stream.Subscribe"}
	receiveFunction   = &ops.Function{Workload: "Stream", Name: "receive", Field: "Stream.Subscribe", IsDelivery: true}
)

const (
	streamKeyPrefix = "w"
	streamKeys      = 4
)

func (s Stream) addTo(t *test) error {
	switch err := cmp.Or(s.mistake, required(publishFunction, subscribeFunction, s.Write != nil, s.Subscribe != nil)); {
	case err != nil:
		return err
	case t.isEventual():
		return errors.New("a stream cannot have the level Eventual, because its changes have one order; use StaleReads")
	case s.FromNow && t.HasCallbacks:
		return errors.New("Stream.FromNow needs a subscription that lasts, and with callback nodes Subscribe must return; let it begin at a position")
	}
	t.declared.LastingCalls = []string{subscribeFunction.Name}
	return t.add(&stream{Stream: s, test: t}, row{
		outline: fmt.Sprint(s.requests, s.Delete != nil, s.FromNow),
		writes:  []*ops.Function{publishFunction},
		checks:  []string{anomaly.InOrder, anomaly.CatchUp},
	})
}

type stream struct {
	Stream
	test        *test
	subscribers []*subscriber
	traffic     *traffic.Traffic // nil in the baseline
	wakesLeft   int              // how many more subscribers may begin during the faults
	flood       flood
	lastKey     string // that was confirmed to have a value
}

func (*stream) Name() string { return "Stream" }

// position is the output of a write.
type position int64

func (p position) String() string {
	if p == 0 {
		return "no position"
	}
	return fmt.Sprint("position ", int64(p))
}

func (position) Values() []string { return nil }

func (s *stream) publish(key, id string) ops.Operation {
	value := ops.Unique(key, id)
	return ops.Operation{Function: publishFunction, Args: ops.Keyed{Key: key, Value: value}, Call: s.test.reading(func(c Call) (any, error) {
		at, err := s.Stream.Write(c, key, ops.Whole(value))
		return position(at), err
	})}
}

func (s *stream) retract(key, _ string) ops.Operation {
	return ops.Operation{Function: retractFunction, Args: ops.Keyed{Key: key}, Call: s.test.reading(func(c Call) (any, error) {
		at, err := s.Delete(c, key)
		return position(at), err
	})}
}

func streamKey(i int) string { return fmt.Sprint(streamKeyPrefix, i) }

func drawStreamKey(r traffic.Round) string { return streamKey(r.IntN(streamKeys)) }

func (s *stream) Random(r traffic.Round) ops.Operation {
	if r.IntN(3) == 2 && s.Delete != nil && s.lastKey != "" {
		return s.retract(s.lastKey, r.ID)
	}
	return s.publish(drawStreamKey(r), r.ID)
}

func (s *stream) Write(r traffic.Round) ops.Operation {
	if r.IsBulk {
		r.ID = r.BulkID(s.Name())
	}
	return s.publish(drawStreamKey(r), r.ID)
}

func (s *stream) CanDelete() bool { return s.Delete != nil }

func (s *stream) Deletion(r traffic.Round) ops.Operation {
	return s.retract(cmp.Or(s.lastKey, drawStreamKey(r)), r.ID)
}

func (s *stream) WriteLarge(id string) ops.Operation { return s.Touch(id) }

func (s *stream) learn(op *history.Operation) {
	if publishFunction.Is(op) && op.Status == history.OK {
		s.lastKey = ops.KeyOf(op)
	}
}

// Parts has none, because the subscribers read the stream.
func (*stream) Parts() []liveness.Part { return nil }

// Goals ends with a write that the subscribers must get. In a core, one subscriber is enough. When all servers are healthy,
// each subscriber starts again from the first position at its own server.
func (s *stream) Goals(isHealed bool) (goals []liveness.Goal) {
	for i := range streamKeys {
		goals = append(goals, liveness.Write(at(streamKey(i), s.publish)))
		if s.Delete != nil {
			goals = append(goals, liveness.Write(at(streamKey(i), s.retract)))
		}
	}
	if len(s.subscribers) == 0 {
		return goals
	}
	for _, sub := range s.subscribers {
		if isHealed {
			sub.startOver()
		}
	}
	since := s.test.World.History().Len()
	return append(goals, liveness.Goal{Next: s.Touch, Confirm: func() *anomaly.Anomaly { return s.judgeEnd(since, isHealed) }})
}

func (s *stream) Touch(id string) ops.Operation { return s.publish(streamKey(0), id) }
