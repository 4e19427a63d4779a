package grpctest

import (
	"context"
	"fmt"
	"io"
	"log"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/hmdsefi/faultline/check/linear"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/history"
)

// TestService runs three servers, clients that add to counters, and one that watches.
func TestService(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.Run(t, faultline.Options{Seeds: 15}, deployment) // the nightly workflow runs more
}

func deployment(w *faultline.World) {
	w.GoServers(3, func(*faultline.Node) {
		log.SetOutput(io.Discard)
		serve()
	})
	for _, name := range []string{"c1", "c2", "c3"} {
		w.GoClient(name, add)
	}
	w.GoClient("watcher", watch)
	w.Faults(fault.Default())
	w.CheckHistory("counters are linearizable", linear.Counter(calls))
	w.Final("a watched counter never goes back", func() error { return ascending(w.History()) })
}

// connect returns a connection to each server. Their names are looked up as in production.
func connect() (servers []countersClient) {
	for i := range 3 {
		c, err := grpc.NewClient(fmt.Sprintf("n%d:50051", i+1), grpc.WithTransportCredentials(insecure.NewCredentials()))
		if err != nil {
			log.Fatal(err)
		}
		servers = append(servers, countersClient{c})
	}
	return servers
}

// add adds to the counters of all servers, in one of two ways.
func add(c *faultline.Client) {
	servers := connect()
	for range c.Operations() {
		c.Sleep(time.Duration(c.Rand().IntN(60)) * time.Millisecond)
		i := c.Rand().IntN(3)
		name := fmt.Sprintf("n%d.%c", i+1, 'a'+rune(c.Rand().IntN(2)))
		op := c.Invoke("add", name)
		ctx, cancel := context.WithTimeout(context.Background(), 500*time.Millisecond)
		value, err := servers[i].add(ctx, name[3:])
		cancel()
		if err != nil {
			op.Unknown(err.Error())
			continue
		}
		op.OK(value)
	}
}

// watch reads from streams that stay open for up to a second.
func watch(c *faultline.Client) {
	servers := connect()
	for range c.Operations() {
		i := c.Rand().IntN(3)
		op := c.Invoke("watch", fmt.Sprintf("n%d.a", i+1))
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		var values []int64
		err := servers[i].watch(ctx, "a", func(value int64) { values = append(values, value) })
		cancel()
		if len(values) == 0 {
			op.Unknown(err.Error())
			c.Sleep(10 * time.Millisecond)
			continue
		}
		op.OK(values)
	}
}

// calls translates additions for the checker.
func calls(op *history.Operation) linear.Call {
	if op.Function != "add" {
		return linear.Call{}
	}
	value, _ := op.Output.(int64)
	return linear.AddAndGet(op.Input.(string), 1, value)
}

// ascending returns an error if a watcher has seen a smaller value after a greater one.
func ascending(h *history.History) error {
	last := map[string]int64{}
	for _, op := range h.Operations() {
		if op.Function != "watch" || op.Status != history.OK {
			continue
		}
		name := op.Input.(string)
		for _, value := range op.Output.([]int64) {
			if value < last[name] {
				return fmt.Errorf("%v: %s went back from %d to %d", &op, name, last[name], value)
			}
			last[name] = value
		}
	}
	return nil
}
