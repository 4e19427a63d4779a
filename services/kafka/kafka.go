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
	"github.com/hmdsefi/faultline/internal/relay"
	"github.com/twmb/franz-go/pkg/kfake"
)

// Options configures a broker. The zero value has no topics, and creates them when clients ask for that.
type Options struct {
	// Topics exist from the start.
	Topics []string
	// Partitions is the number of partitions of a topic. 0 means 1.
	Partitions int
	// Port is the port that clients use. 0 means 9092.
	Port uint16
	// Reliable turns off the node's random faults, see [fault.Dependency].
	Reliable bool
}

// Add adds a node with a broker. A second node, <name>-storage, holds what survives a crash.
func Add(w *faultline.World, name string, opt Options) *faultline.Node {
	r := relay.New(fmt.Sprint(name, ":", cmp.Or(opt.Port, 9092)))
	node := w.AddService(name, func() (faultline.Service, error) {
		s := faultline.Service{Main: func(*faultline.Node) { panic(fmt.Errorf("kafka: %s: %w", name, r.Forward())) }}
		s.Ignores = func(k fault.KindInfo) bool {
			return k.Area == fault.AreaClock || k.Area == fault.AreaDisk && k.Kind != fault.WipeDisk
		}
		if opt.Partitions < 0 || opt.Partitions > math.MaxInt32 {
			return s, fmt.Errorf("kafka.Options.Partitions is %d; give a number from 1 to %d", opt.Partitions, math.MaxInt32)
		}
		if !opt.Reliable {
			s.Faults = fault.Dependency(name)
		}
		return s, nil
	})
	storage := faultline.Service{Main: func(*faultline.Node) { panic(fmt.Errorf("kafka: %s: %w", name, r.Serve(opt.serve))) }}
	w.AddService(name+relay.StorageSuffix, func() (faultline.Service, error) { return storage, nil })
	return node
}

// serve runs a broker until its disk is wiped.
func (o Options) serve(l *relay.Listener) error {
	partitions := cmp.Or(o.Partitions, 1)
	broker, err := kfake.NewCluster(
		kfake.Ports(9092), kfake.ListenFn(func(_, _ string) (net.Listener, error) { return listener{l}, nil }),
		kfake.SeedTopics(int32(partitions), o.Topics...), kfake.AllowAutoTopicCreation(), kfake.DefaultNumPartitions(partitions))
	if err != nil {
		return err
	}
	<-l.Wiped
	broker.Close()
	return nil
}
