package services

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/services/kafka"
	kafkago "github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

// kafkaClient produces to the topic "orders", and consumes it in a group.
type kafkaClient struct {
	produce func(ctx context.Context, value string) error
	consume func() func() []string // joins the group, and returns a function that fetches and commits
}

func franzGo() kafkaClient {
	producer := must(kgo.NewClient(kgo.SeedBrokers("kafka:9092"), kgo.DefaultProduceTopic("orders")))
	return kafkaClient{
		produce: func(ctx context.Context, value string) error {
			return producer.ProduceSync(ctx, kgo.StringRecord(value)).FirstErr()
		},
		consume: func() func() []string {
			consumer := must(kgo.NewClient(kgo.SeedBrokers("kafka:9092"), kgo.ConsumeTopics("orders"), kgo.ConsumerGroup("billing")))
			return func() (values []string) {
				consumer.PollFetches(ctx).EachRecord(func(r *kgo.Record) { values = append(values, string(r.Value)) })
				check(consumer.CommitUncommittedOffsets(ctx))
				return values
			}
		},
	}
}

func segmentKafkaGo() kafkaClient {
	writer := &kafkago.Writer{Addr: kafkago.TCP("kafka:9092"), Topic: "orders", RequiredAcks: kafkago.RequireAll, BatchTimeout: time.Millisecond}
	return kafkaClient{
		produce: func(ctx context.Context, value string) error {
			return writer.WriteMessages(ctx, kafkago.Message{Value: []byte(value)})
		},
		consume: func() func() []string {
			reader := kafkago.NewReader(kafkago.ReaderConfig{Brokers: []string{"kafka:9092"}, Topic: "orders", GroupID: "billing"})
			return func() []string { return []string{string(must(reader.ReadMessage(ctx)).Value)} }
		},
	}
}

// A consumer group gets every record that the broker has acknowledged, across a restart and random faults.
func TestKafkaKeepsRecords(t *testing.T) {
	deterministic(t)
	for name, open := range map[string]func() kafkaClient{"franz-go": franzGo, "kafka-go": segmentKafkaGo} {
		t.Run(name, func(t *testing.T) {
			faultline.Run(t, faultline.Options{Duration: 90 * time.Second, QuietFor: 85 * time.Second, Seeds: 4}, func(w *faultline.World) {
				kafka.Add(w, "kafka", kafka.Options{Topics: []string{"orders"}, Partitions: 2})
				networkFaults(w)
				w.Script(restart("kafka", 3*time.Second))
				client(w, "c1", func(*faultline.Client) {
					k, missing := open(), map[string]bool{}
					for n := 0; faulty(w) || len(missing) == 0; n++ {
						ctx, cancel := context.WithTimeout(ctx, time.Second)
						if value := fmt.Sprint("order ", n); k.produce(ctx, value) == nil {
							missing[value] = true
						}
						cancel()
						time.Sleep(100 * time.Millisecond)
					}
					for fetch := k.consume(); len(missing) > 0; {
						for _, value := range fetch() {
							delete(missing, value)
						}
					}
				})
			})
		})
	}
}

// Restarts and random faults neither duplicate the records of an idempotent producer nor abort a transaction.
func TestKafkaExactlyOnce(t *testing.T) {
	deterministic(t)
	const records = 100
	faultline.Run(t, faultline.Options{Duration: 3 * time.Minute, QuietFor: 175 * time.Second, Seeds: 4}, func(w *faultline.World) {
		kafka.Add(w, "kafka", kafka.Options{Topics: []string{"orders"}})
		networkFaults(w)
		for i := range 5 { // the broker stores a batch, and dies before its answer arrives
			at := time.Duration(i+1) * 700 * time.Millisecond
			w.Script(fault.Fault{Kind: fault.Clog, Profile: "out", At: at - 200*time.Millisecond, For: 250 * time.Millisecond, Target: fault.Target{Nodes: []string{"kafka"}}},
				fault.Fault{Kind: fault.PowerLoss, At: at, For: 100 * time.Millisecond, Target: fault.Target{Nodes: []string{"kafka"}}})
		}
		client(w, "c1", func(*faultline.Client) {
			producer := must(kgo.NewClient(kgo.SeedBrokers("kafka:9092"), kgo.DefaultProduceTopic("orders"), kgo.TransactionalID("tx"), kgo.TransactionTimeout(2*time.Minute)))
			check(producer.BeginTransaction())
			for n := range records {
				check(producer.ProduceSync(ctx, kgo.StringRecord(fmt.Sprint(n))).FirstErr())
				time.Sleep(50 * time.Millisecond)
			}
			check(producer.EndTransaction(ctx, kgo.TryCommit))
			consumer := must(kgo.NewClient(kgo.SeedBrokers("kafka:9092"), kgo.ConsumeTopics("orders"), kgo.FetchIsolationLevel(kgo.ReadCommitted())))
			for n := 0; n < records; {
				consumer.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
					if string(r.Value) != fmt.Sprint(n) {
						w.Fail("each record is stored once", "record %d is %s", n, r.Value)
					}
					n++
				})
			}
		})
	})
}

// The second process dies while its JoinGroup waits for the session of the first process to expire.
func TestKafkaDropsDeadMembers(t *testing.T) {
	opt := faultline.Options{Duration: 130 * time.Second, QuietFor: 2 * time.Minute, Seeds: 8}
	faultline.Run(t, opt, func(w *faultline.World) {
		kafka.Add(w, "kafka", kafka.Options{Topics: []string{"orders"}, Partitions: 3})
		w.Script(restart("billing", 3*time.Second), restart("billing", 7*time.Second))
		partitions := map[int]int{} // by boot
		w.GoServer("billing", func(n *faultline.Node) {
			config := kafkago.ConsumerGroupConfig{ID: "billing", Brokers: []string{"kafka:9092"}, Topics: []string{"orders"}}
			for group := must(kafkago.NewConsumerGroup(config)); ; {
				if generation, err := group.Next(ctx); err == nil {
					partitions[n.Boot()] = len(generation.Assignments["orders"])
				}
			}
		})
		w.Final("the last process has all partitions", func() error {
			if partitions[3] != 3 {
				return fmt.Errorf("it has %d", partitions[3])
			}
			return nil
		})
	})
}
