package nats

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// timeout is how long a client waits for an answer.
const timeout = 2 * time.Second

// client is a program that uses the cluster.
type client struct {
	*faultline.Client
	bugs  bugs
	audit *audit
	js    jetstream.JetStream
}

// connect connects to any server, and again whenever a connection is lost.
func (c *client) connect() {
	conn, err := nats.Connect("nats://n1,nats://n2,nats://n3",
		nats.RetryOnFailedConnect(true), nats.MaxReconnects(-1), nats.ReconnectWait(100*time.Millisecond),
		nats.Timeout(time.Second), nats.PingInterval(time.Second),
		nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {})) // instead of printing them
	if err == nil {
		c.js, err = jetstream.New(conn)
	}
	if err != nil {
		panic(err)
	}
}

// pause sleeps for a random time.
func (c *client) pause(most time.Duration) { c.Sleep(time.Duration(c.Rand().Int64N(int64(most)))) }

// stream returns the name of any stream.
func (c *client) stream() string { return fmt.Sprint("S", 1+c.Rand().IntN(c.audit.settings.Streams)) }

// publish sends messages until the faults are over, and tries each up to ten times.
func (c *client) publish() {
	quiet, _ := c.audit.world.QuietAt()
	for n := range c.Operations() {
		c.pause(400 * time.Millisecond)
		stream, text := c.stream(), fmt.Sprintf("%s-%d", c.Name(), n)
		for tries := 10; tries > 0 && c.audit.now() < quiet && c.send(stream, text) != nil; tries-- {
			c.pause(200 * time.Millisecond)
		}
	}
}

func (c *client) send(stream, text string) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	if err := c.create(ctx, stream); err != nil {
		return err
	}
	opts := []jetstream.PublishOpt{jetstream.WithRetryAttempts(0)}
	if !c.bugs.noID {
		opts = append(opts, jetstream.WithMsgID(text))
	}
	ack, err := c.js.Publish(ctx, stream, []byte(text), opts...)
	if err != nil {
		return err
	}
	if ack.Sequence == 0 {
		return errors.New("the first one is not stored yet")
	}
	c.audit.confirmed(place{stream, ack.Sequence}, text)
	return nil
}

// create creates a stream and its consumer, unless a client has done it before. Nobody creates
// them a second time: a stream that is lost stays lost.
func (c *client) create(ctx context.Context, stream string) error {
	if _, exists := c.audit.streams.Load(stream); exists {
		return nil
	}
	if _, err := c.js.CreateStream(ctx, c.audit.settings.stream(stream, c.bugs)); err != nil {
		return err
	}
	if _, err := c.js.CreateConsumer(ctx, stream, c.audit.settings.consumer(c.bugs)); err != nil {
		return err
	}
	c.audit.streams.Store(stream, true)
	return nil
}

// consume takes messages and acknowledges most of them. When the faults are over it stays with a
// stream until that is empty, so that a backlog is not taken for messages that never come.
func (c *client) consume() {
	quiet, _ := c.audit.world.QuietAt()
	for {
		c.pause(50 * time.Millisecond)
		stream := c.stream()
		for _, more := c.audit.streams.Load(stream); more; {
			more = c.take(stream) > 0 && c.audit.now() > quiet
		}
	}
}

// take fetches one batch, and returns the number of its messages.
func (c *client) take(stream string) (count int) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	consumer, err := c.js.Consumer(ctx, stream, "consumer")
	if err != nil {
		return 0
	}
	asked := c.audit.now()
	batch, err := consumer.Fetch(c.audit.settings.Batch, jetstream.FetchMaxWait(time.Second))
	if err != nil {
		return 0
	}
	for msg := range batch.Messages() {
		meta, err := msg.Metadata()
		if err != nil {
			return count
		}
		count++
		p := place{stream, meta.Sequence.Stream}
		c.audit.delivered(p, asked)
		if c.Rand().IntN(20) == 0 { // it crashes before it has processed the message
			continue
		}
		if c.bugs.noConfirm {
			err = msg.Ack()
		} else {
			err = msg.DoubleAck(ctx)
		}
		if err == nil {
			c.audit.acknowledged(p)
		}
	}
	return count
}

// inspect reads all streams when nobody sends any more, until nothing is missing.
func (c *client) inspect() {
	quiet, _ := c.audit.world.QuietAt()
	c.Sleep(quiet + timeout)
	for ; c.audit.readable() != nil || c.audit.kept() != nil; c.Sleep(time.Second) {
		for n := range c.audit.settings.Streams {
			_ = c.read(fmt.Sprint("S", n+1))
		}
	}
}

// read reads all messages of a stream. One that does not exist any more has none.
func (c *client) read(name string) error {
	ctx, cancel := context.WithTimeout(context.Background(), 2*timeout)
	defer cancel()
	if err := c.create(ctx, name); err != nil {
		return err
	}
	found, last := map[uint64]string{}, uint64(0)
	stream, err := c.js.Stream(ctx, name)
	if err == nil {
		last = stream.CachedInfo().State.LastSeq
	} else if !errors.Is(err, jetstream.ErrStreamNotFound) {
		return err
	}
	for n := uint64(1); n <= last; n++ {
		ctx, cancel := context.WithTimeout(context.Background(), timeout) // of each message: slow servers need long for all
		msg, err := stream.GetMsg(ctx, n)
		cancel()
		if err == nil {
			found[n] = string(msg.Data)
		} else if !errors.Is(err, jetstream.ErrMsgNotFound) {
			return err
		}
	}
	c.audit.read(name, found)
	return nil
}
