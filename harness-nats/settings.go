package nats

import (
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/nats-io/nats.go/jetstream"
)

// settings are the options of a cluster. Setup draws them for each seed.
type settings struct {
	AckWait       time.Duration // after which a message is delivered again
	MaxAckPending int           // messages that wait for an acknowledgement
	Batch         int           // messages that a consumer asks for at once
	Routes        int           // connections between two servers
	Compression   jetstream.StoreCompression
}

// draw picks random settings that shrinking can reduce.
func draw(w *faultline.World) settings {
	return settings{
		AckWait:       time.Duration(w.Draw("ack wait in ms", 500, 3000)) * time.Millisecond,
		MaxAckPending: w.Draw("acks pending", 10, 100),
		Batch:         w.Draw("messages in a batch", 1, 20),
		Routes:        w.Draw("routes between two servers", 1, 3),
		Compression:   []jetstream.StoreCompression{jetstream.NoCompression, jetstream.S2Compression}[w.Draw("compression", 0, 1)],
	}
}

// stream returns the configuration of a stream.
func (s settings) stream(name string, planted bugs) jetstream.StreamConfig {
	cfg := jetstream.StreamConfig{Name: name, Subjects: []string{name + ".*"}, Replicas: 3, Storage: jetstream.FileStorage, Compression: s.Compression}
	if planted.inMemory {
		cfg.Storage = jetstream.MemoryStorage
	}
	return cfg
}

// consumer returns the configuration of the consumer of a stream.
func (s settings) consumer(planted bugs) jetstream.ConsumerConfig {
	cfg := jetstream.ConsumerConfig{Durable: consumer, AckPolicy: jetstream.AckExplicitPolicy, AckWait: s.AckWait, MaxAckPending: s.MaxAckPending}
	if planted.oneSubject {
		cfg.FilterSubject = events + ".w0"
	}
	return cfg
}
