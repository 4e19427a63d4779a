// Package kafka adds a stand-in for a Kafka broker to a simulation:
//
//	kafka.Add(w, "kafka", kafka.Options{Topics: []string{"orders"}})
//	w.Command("api", "../cmd/api").Env("KAFKA_BROKERS=kafka:9092")
//
// The node runs franz-go's [kfake]. The README says what survives a crash, and how the stand-in differs
// from Kafka.
package kafka

import (
	"cmp"
	"fmt"
	"math"
	"net"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/twmb/franz-go/pkg/kfake"
)

// Options configures a broker. The zero value has no topics, and creates them when clients ask for that.
type Options struct {
	// Topics exist from the start.
	Topics []string
	// Partitions is the number of partitions of a topic. 0 means 1.
	Partitions int
	// Reliable turns off the node's random faults, see [fault.Dependency].
	Reliable bool
}

// Add adds a node with a broker on port 9092.
func Add(w *faultline.World, name string, opt Options) *faultline.Node {
	return w.AddService(name, func() (faultline.Service, error) {
		s := faultline.Service{Main: func(*faultline.Node) { panic(fmt.Errorf("kafka: %s: %w", name, serve(name, opt))) }}
		if opt.Partitions < 0 || opt.Partitions > math.MaxInt32 {
			return s, fmt.Errorf("kafka.Options.Partitions is %d; give a number from 1 to %d", opt.Partitions, math.MaxInt32)
		}
		if !opt.Reliable {
			s.Faults = fault.Dependency(name)
		}
		return s, nil
	})
}

// serve returns only if the broker cannot start.
func serve(name string, opt Options) error {
	partitions := cmp.Or(opt.Partitions, 1)
	_, err := kfake.NewCluster(
		kfake.Ports(9092), kfake.DataDir("/var/lib/kafka"), kfake.SyncWrites(),
		kfake.SeedTopics(int32(partitions), opt.Topics...), kfake.AllowAutoTopicCreation(), kfake.DefaultNumPartitions(partitions),
		kfake.ListenFn(func(network, _ string) (net.Listener, error) {
			l, err := net.Listen(network, ":9092")
			return advertised{l, address(name + ":9092")}, err
		}))
	if err != nil {
		return err
	}
	select {}
}

// advertised is a listener that reports the node's name as its address. The broker sends that address
// to its clients.
type advertised struct {
	net.Listener
	address address
}

func (l advertised) Addr() net.Addr { return l.address }

type address string

func (address) Network() string  { return "tcp" }
func (a address) String() string { return string(a) }
