package nats

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// timeout is how long a client waits for a response.
const timeout = 2 * time.Second

// worker is a program that takes messages from the consumer, and acknowledges most of them. No workload has acknowledgments.
type worker struct {
	*faultline.Client
	store
	js jetstream.JetStream
}

// work runs a worker. Once the faults are over, it makes no pauses and fetches all that it can get. A backlog is
// otherwise taken for messages that never come.
func (s store) work(c *faultline.Client) {
	js, err := connect("n1,n2,n3", nats.RetryOnFailedConnect(true))
	if err != nil {
		panic(err)
	}
	for w := (worker{c, s, js}); ; {
		if w.take() == 0 || !s.audit.isQuiet() {
			c.Sleep(time.Duration(c.Rand().Int64N(int64(50 * time.Millisecond))))
		}
	}
}

// take fetches one batch, and returns the number of its messages.
func (w worker) take() (count int) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	shared, err := w.js.Consumer(ctx, events, consumer)
	if err != nil {
		return 0
	}
	asked, size := w.audit.now(), w.settings.Batch
	if w.audit.isQuiet() {
		size = w.settings.MaxAckPending
	}
	batch, err := shared.Fetch(size, jetstream.FetchMaxWait(time.Second))
	if err != nil {
		return 0
	}
	for msg := range batch.Messages() {
		meta, err := msg.Metadata()
		if err != nil {
			return count
		}
		count++
		w.audit.delivered(meta.Sequence.Stream, asked)
		if !w.audit.isQuiet() && w.Rand().IntN(20) == 0 { // it crashes before it has processed the message
			continue
		}
		if w.bugs.noConfirm {
			err = msg.Ack()
		} else {
			err = msg.DoubleAck(ctx)
		}
		if err == nil {
			w.audit.acknowledged(meta.Sequence.Stream)
		}
	}
	return count
}

// audit knows what has become of the messages of the consumer. It belongs to the test, so it outlives the clients.
type audit struct {
	world *faultline.World

	mu       sync.Mutex         // guards messages from the programs of several clients
	messages map[uint64]message // by sequence number
}

type message struct {
	isDue        bool // the cluster has confirmed it before the faults ended
	isDelivered  bool
	acknowledged time.Duration // when the cluster has confirmed that; 0 if it has not
}

func (a *audit) now() time.Duration { return time.Duration(a.world.Sim().Now()) }

func (a *audit) isQuiet() bool {
	quiet, _ := a.world.QuietAt()
	return a.now() > quiet
}

func (a *audit) change(sequence uint64, f func(*message)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	m := a.messages[sequence]
	f(&m)
	a.messages[sequence] = m
}

// confirmed notes that the cluster has confirmed a message.
func (a *audit) confirmed(sequence uint64) {
	a.change(sequence, func(m *message) { m.isDue = m.isDue || !a.isQuiet() })
}

// delivered notes that a message was delivered after a worker had asked for it.
func (a *audit) delivered(sequence uint64, asked time.Duration) {
	a.change(sequence, func(m *message) {
		if m.isDelivered = true; m.acknowledged > 0 && m.acknowledged < asked {
			a.world.Fail(done, "message %d was delivered again to a client that asked %v after the acknowledgment was confirmed", sequence, asked-m.acknowledged)
		}
	})
}

// acknowledged notes that the cluster has confirmed an acknowledgment.
func (a *audit) acknowledged(sequence uint64) {
	a.change(sequence, func(m *message) {
		if m.acknowledged == 0 {
			m.acknowledged = a.now()
		}
	})
}

// complete returns an error until all messages that are due were delivered.
func (a *audit) complete() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	missing := slices.DeleteFunc(slices.Sorted(maps.Keys(a.messages)), func(sequence uint64) bool {
		return !a.messages[sequence].isDue || a.messages[sequence].isDelivered
	})
	if len(missing) == 0 {
		return nil
	}
	return fmt.Errorf("%d confirmed messages were not delivered; the first is message %d", len(missing), missing[0])
}
