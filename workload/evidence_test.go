package workload_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload"
)

func TestValuesOfCallbackNodesAreFollowed(t *testing.T) {
	const line = ` \(store_test\.go:\d+\)`
	for _, c := range []struct {
		system
		says string
	}{
		{
			system{name: "hidden", design: design{confirmsAlone: true}, workloads: "log"},
			`confirmed append\(\S+\)` + line + `(?s).*no value shows in the messages`, // these servers share their memory
		},
		{
			system{name: "pushed", design: design{gossips: true, pushesOnce: true}, promises: eventual, workloads: "log"},
			`had not received the value, and responded to read.*` + line,
		},
		{
			system{name: "taken twice", design: design{repeats: true}, workloads: "queue"},
			`responded to dequeue\(\) with (item\S+) .*` + line + `(?s).*confirmed enqueue\(item.*responded to dequeue.*responded to dequeue`,
		},
	} {
		t.Run(c.name, func(t *testing.T) { wantStory(t, c.says, c.setup) })
	}
}

// batcher collects puts for a second. The first put of each key wins, so it confirms the others without storing them.
// Its bug is that a key then has no value until its next put.
type batcher struct {
	*front
	waiting []waitingPut
	stored  []string
}

type waitingPut struct {
	command
	client string
}

func (b *batcher) Receive(from string, msg any) {
	c := msg.(command)
	if c.Do != "put" {
		b.front.Receive(from, msg)
		return
	}
	if b.waiting = append(b.waiting, waitingPut{c, from}); len(b.waiting) == 1 {
		b.node.AfterFunc(time.Second, b.flush)
	}
}

func (b *batcher) flush() {
	hasWinner := map[string]bool{}
	for _, put := range b.waiting {
		confirm := func() { b.node.Send(put.client, reply{ID: put.ID}) }
		if hasWinner[put.Key] {
			b.node.AfterFunc(50*time.Millisecond, confirm)
			b.node.AfterFunc(100*time.Millisecond, func() { delete(b.agreed.values, put.Key) })
			continue
		}
		hasWinner[put.Key], b.stored = true, append(b.stored, put.Value)
		b.apply(put.command)
		_ = b.node.Disk().WriteFile("data", []byte(strings.Join(b.stored, " ")), 0o600)
		confirm()
	}
	b.waiting = nil
}

func TestLoserOfConcurrentWritesIsNotConfirmedTooEarly(t *testing.T) {
	wantStory(t, `confirmed put\(.*\), when it or the concurrent write \S+ was written to 1 of 1 disk`, func(w *faultline.World) {
		s := &store{world: w, agreed: newState(), replies: map[string]reply{}}
		w.Servers(1, func(n *faultline.Node) kernel.Handler {
			return &batcher{front: &front{store: s, node: n, serve: (*front).apply}}
		})
		keys := s.keysWithoutDeletes()
		keys.CompareAndSwap = nil
		workload.Add(w, workload.Options{Without: workload.Progress, Takeover: time.Second, LargestValue: 100}, keys)
		w.Faults(nil)
	})
}

// gateway has no disk. It sends each put to all backends, and confirms it once they have had the time to store it.
// Its bug is that it forgets all keys when a backend has restarted.
type gateway struct{ *front }

func (gateway) Start() {}

func (g gateway) Receive(from string, msg any) {
	c := msg.(command)
	if g.node.Sim().Node("n2").Boot() > 1 {
		clear(g.agreed.values)
	}
	if c.Do != "put" {
		g.front.Receive(from, msg)
		return
	}
	for _, name := range []string{"n1", "n2", "n3"} {
		g.node.Send(name, c)
	}
	g.node.AfterFunc(50*time.Millisecond, func() { g.front.Receive(from, msg) })
}

// backend writes each value to a file of its own.
type backend struct{ *front }

func (b backend) Receive(_ string, msg any) {
	value := msg.(command).Value
	_ = b.node.Disk().WriteFile(value, []byte(value), 0o600)
}

func TestCopiesAreCountedWhereTheValuesAreKept(t *testing.T) {
	wantStory(t, `gateway confirmed put\(.*\), when it was \w+ \w+ 3 of 3 disks(?s).*s  gateway responded to`, func(w *faultline.World) {
		s := &store{world: w, agreed: newState(), replies: map[string]reply{}}
		called := []*faultline.Node{w.Server("gateway", func(n *faultline.Node) kernel.Handler {
			return gateway{&front{store: s, node: n, serve: (*front).apply}}
		})}
		w.Servers(3, func(n *faultline.Node) kernel.Handler { return backend{&front{node: n}} })
		keys := s.keysWithoutDeletes()
		keys.CompareAndSwap = nil
		workload.Add(w, workload.Options{Servers: called, Without: workload.Progress, Takeover: time.Second, LargestValue: 40}, keys)
		w.Faults(nil)
		w.Script(fault.Fault{Kind: fault.Kill, At: 5 * time.Second, For: time.Millisecond, Target: fault.Target{Nodes: []string{"n2"}}})
	})
}
