package nats

import (
	"context"
	"errors"
	"time"

	"github.com/hmdsefi/faultline/workload"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// The cluster has two streams. Subscribers and a consumer follow the first. The second holds the last value of each key.
const (
	events   = "EVENTS"
	values   = "VALUES"
	consumer = "consumer"
)

// duplicateWindow is how long a stream remembers the ID of a message, by default.
const duplicateWindow = 2 * time.Minute

// connect connects to some servers, and again whenever a connection is lost.
func connect(servers string, options ...nats.Option) (jetstream.JetStream, error) {
	conn, err := nats.Connect(servers, append(options,
		nats.MaxReconnects(-1), nats.ReconnectWait(100*time.Millisecond), nats.Timeout(time.Second), nats.PingInterval(time.Second),
		nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {}), // instead of printing them
	)...)
	if err != nil {
		return nil, err
	}
	return jetstream.New(conn)
}

// store has the functions of the workloads.
type store struct {
	settings settings
	bugs     bugs
	audit    *audit
}

// create creates the streams and the consumer. Nobody creates them a second time, so a stream that is lost stays lost.
func (s store) create() error {
	js, err := connect("n1")
	if err != nil {
		return err
	}
	defer js.Conn().Close()
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	for _, name := range []string{events, values} {
		if _, err := js.CreateStream(ctx, s.settings.stream(name, s.bugs)); err != nil {
			return err
		}
	}
	_, err = js.CreateConsumer(ctx, events, s.settings.consumer(s.bugs))
	return err
}

func (s store) workloads() []workload.Workload {
	put := func(c workload.Call, key, value string) error {
		_, err := s.publish(c, values+"."+key, value)
		return err
	}
	return []workload.Workload{
		workload.Deduplicated(workload.Stream{Write: s.write, Subscribe: s.poll}, duplicateWindow),
		workload.Keys{Put: put, Get: s.get},
	}
}

func connectionOf(c workload.Call) (jetstream.JetStream, error) {
	js, err := workload.Connection(c, func() (jetstream.JetStream, error) { return connect(c.Node, nats.ReconnectBufSize(-1)) })
	return js, workload.Refused(err)
}

func (s store) publish(c workload.Call, subject, value string) (sequence uint64, err error) {
	js, err := connectionOf(c)
	if err != nil {
		return 0, err
	}
	opts := []jetstream.PublishOpt{jetstream.WithRetryAttempts(0)}
	if !s.bugs.noID {
		opts = append(opts, jetstream.WithMsgID(c.RequestID))
	}
	ack, err := js.Publish(c, subject, []byte(value), opts...)
	if err != nil {
		return 0, err
	}
	if ack.Sequence == 0 {
		return 0, errors.New("the first copy is not stored yet")
	}
	return ack.Sequence, nil
}

func (s store) write(c workload.Call, key, value string) (int64, error) {
	sequence, err := s.publish(c, events+"."+key, value)
	if err == nil {
		s.audit.confirmed(sequence)
	}
	return int64(sequence), err
}

func openStream(c workload.Call, name string) (jetstream.Stream, error) {
	js, err := connectionOf(c)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(c, c.Timeout)
	defer cancel()
	return js.Stream(ctx, name)
}

// poll reads the messages that the stream has by now, one at a time.
func (s store) poll(c workload.Call, from int64, deliver func(workload.Change)) error {
	stream, err := openStream(c, events)
	if err != nil {
		return err
	}
	for next := uint64(from); next <= stream.CachedInfo().State.LastSeq; {
		ctx, cancel := context.WithTimeout(c, c.Timeout)
		msg, err := stream.GetMsg(ctx, next, jetstream.WithGetMsgSubject(events+".*"))
		if cancel(); err != nil {
			return err
		}
		deliver(workload.Change{Position: int64(msg.Sequence), Value: string(msg.Data)})
		next = msg.Sequence + 1
	}
	return nil
}

func (s store) get(c workload.Call, key string) (string, error) {
	stream, err := openStream(c, values)
	if err != nil {
		return "", err
	}
	msg, err := stream.GetLastMsgForSubject(c, values+"."+key)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return "", nil
	} else if err != nil {
		return "", err
	}
	return string(msg.Data), nil
}
