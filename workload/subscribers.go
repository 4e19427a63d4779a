package workload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/clients"
	"github.com/hmdsefi/faultline/kernel"
)

// subscriber is a client that follows a [Stream] for a whole run. Its fields change only within the simulator.
type subscriber struct {
	*stream
	home  string // the server at which it begins
	roams bool   // it leaves healthy servers, and sometimes goes back to an old position
	draws kernel.Seq

	stallAt time.Duration // when it stops reading for a while; 0 for never
	pause   time.Duration // after each change, during the faults

	node    string
	next    int64 // the position of the next subscription
	chain   int   // changes whenever a gap is allowed
	hasRead bool  // in the latest subscription
	heardAt time.Duration
	// isSuspect says that the server has crashed or was out of reach. TCP may then never tell that the connection is gone.
	isSuspect bool

	mustStartOver bool
	isStarting    bool // it must start over, or has not subscribed since
	staysHome     bool
}

// addClients adds a subscriber for each server, and one that roams.
func (s *stream) addClients() {
	c := s.cluster
	add := func(name, home string, roams bool) {
		sub := &subscriber{stream: s, home: home, node: home, roams: roams}
		sub.draws.Stream = c.parts.Sim.Stream("workload/subscribers").Derive(name)
		if !s.FromNow {
			sub.next = 1
		}
		s.subscribers = append(s.subscribers, sub)
		c.addClient("subscriber-"+name, sub.run)
	}
	for _, node := range c.names {
		add(node, node, false)
	}
	add("roaming", c.names[0], true)
	c.addRole("client-flooding", s.floodRole())
}

// flood is the writes that the stream still gets for a subscriber that stalls.
type flood struct{ writes, size int }

// floodRole makes the writes of a flood one after the other. A system may join the changes that it makes at once into one message.
func (s *stream) floodRole() role {
	const writesPerRound = 8
	return role{
		demand: func() int {
			if s.flood.writes <= 0 {
				return 0
			}
			s.flood.writes -= writesPerRound
			return 1
		},
		plan: func(r *rand.Rand, id string) task {
			var writes []operation
			for i := range writesPerRound {
				writes = append(writes, s.publish(drawStreamKey(r), s.cluster.enlarge(s, fmt.Sprint(id, "-", i+1), s.flood.size)))
			}
			node := s.cluster.accepting()
			return func(me *caller, round int) {
				for _, op := range writes {
					if me.now() >= me.quiet() || me.call(round, op, node).err != nil {
						return
					}
				}
			}
		},
	}
}

// drawHabits makes some subscribers slow. A flood of writes costs as much as a run, so half of the runs have none.
func (sub *subscriber) drawHabits() {
	c := sub.cluster
	if sub.draws.Below(uint64(2*len(sub.subscribers))) == 0 {
		sub.stallAt = c.now() + time.Duration(sub.draws.Between(1, int64(c.times.faultPhase/2)))
	}
	if sub.draws.Below(4) == 0 {
		sub.pause = c.times.tick >> sub.draws.Below(4)
	}
}

func (sub *subscriber) run(me *caller) {
	me.simulator(sub.drawHabits)
	for idleSince := me.now(); ; {
		err := sub.subscribe(me)
		var pause time.Duration
		me.simulator(func() {
			if sub.hasRead || sub.mustStartOver {
				idleSince = me.now()
			}
			sub.prepareNext(err)
			pause = min(max(me.times.tick, (me.now()-idleSince)/8), me.times.timeout)
		})
		me.client.Sleep(pause)
	}
}

// subscription is the input of Subscribe, and of each change that it delivers.
type subscription struct {
	From int64

	chain int
}

func (s subscription) String() string {
	if s.From == 0 {
		return "from now"
	}
	return fmt.Sprint("from position ", s.From)
}

func (subscription) values() []string { return nil }

// received is the output of a change that a subscriber has got.
type received Change

func (r received) String() string {
	if r.Value == "" {
		return fmt.Sprintf("the delete of %s at position %d", r.Key, r.Position)
	}
	if !strings.HasPrefix(r.Value, r.Key+"-") {
		return fmt.Sprintf("%s for the key %s at position %d", r.Value, r.Key, r.Position)
	}
	return fmt.Sprintf("%s at position %d", r.Value, r.Position)
}

func (r received) values() []string { return strings.Fields(r.Value) }

// subscribe makes one subscription. The history gets it, and each of its changes, as an operation.
func (sub *subscriber) subscribe(me *caller) error {
	var in input
	var span clients.Op
	var server *kernel.Node
	var boot int
	me.simulator(func() {
		in = input{Node: sub.node, Args: subscription{sub.next, sub.chain}}
		span = sub.record(me, subscribeFunction, in)
		sub.hasRead, sub.isSuspect, sub.heardAt, sub.isStarting = false, false, me.now(), sub.mustStartOver
		if server = me.parts.Sim.Node(sub.node); server != nil {
			boot = server.Boot()
		}
	})
	receive := func(change Change) {
		var pause time.Duration
		me.simulator(func() {
			op := sub.record(me, receiveFunction, in)
			op.OK(received(change))
			pause = sub.take(change)
		})
		if pause > 0 {
			me.client.Sleep(pause)
		}
	}
	err := sub.follow(me, in.Node, in.Args.(subscription).From, receive, func() (leaves bool) {
		me.simulator(func() { leaves = sub.leaves(me, server, boot) })
		return leaves
	})
	me.simulator(func() {
		if err != nil {
			span.Fail(err.Error())
			me.checkError(sub.stream, span.Record(), err)
		} else {
			span.OK(nil)
		}
	})
	return err
}

func (sub *subscriber) record(me *caller, f function, in input) clients.Op {
	op := me.process.Invoke(f.name, in)
	me.records = append(me.records, record{Operation: op.Record(), object: sub.stream})
	return op
}

// take notes a change, and returns how long the subscriber then stops reading. When it stalls, the stream gets a flood of writes.
// It then reads those slowly, so that the server's buffers stay full.
func (sub *subscriber) take(change Change) (pause time.Duration) {
	const smallestFlood, largestFlood, largestFloodValue = 128, 512, 64 << 10
	c := sub.cluster
	sub.hasRead, sub.heardAt = true, c.now()
	if !sub.FromNow {
		sub.next = max(sub.next, change.Position+1)
	}
	if pause = sub.pause; sub.stallAt > 0 && c.now() >= sub.stallAt {
		sub.stallAt, pause = 0, time.Duration(sub.draws.Between(int64(c.times.takeover), int64(2*c.times.takeover)))
		sub.pause = c.times.takeover >> sub.draws.Below(6)
		sub.flood = flood{writes: int(sub.draws.Between(smallestFlood, largestFlood)), size: largestFloodValue >> sub.draws.Below(10)}
	}
	return min(pause, c.quiet()-c.now())
}

// leaves reports whether the subscriber ends its subscription. server is nil for a host that a redirect has named.
func (sub *subscriber) leaves(me *caller, server *kernel.Node, boot int) bool {
	if server == nil {
		return sub.mustStartOver || me.now()-sub.heardAt > me.times.timeout
	}
	network, client := me.parts.Machines.Net, me.client.Node().Name()
	isCutOff := !network.Open(client, server.Name()) || !network.Open(server.Name(), client)
	sub.isSuspect = sub.isSuspect || isCutOff || !server.Alive() || server.Boot() != boot
	switch {
	case sub.mustStartOver, me.outages.isGone(server):
		return true
	case sub.FromNow: // its library must notice
		return false
	case sub.roams && me.now() < me.quiet() && sub.draws.Below(8*looksPerTakeover) == 0:
		return true
	}
	return sub.isSuspect && me.now()-sub.heardAt > me.times.timeout
}

// prepareNext chooses the server and the position of the next subscription. err has ended the last one.
func (sub *subscriber) prepareNext(err error) {
	c := sub.cluster
	oldest, _ := errors.AsType[compaction](err)
	refused, _ := errors.AsType[*refusal](err)
	server := c.parts.Sim.Node(sub.node)
	switch {
	case take(&sub.mustStartOver):
		sub.node, sub.next, sub.chain = sub.home, 1, sub.chain+1
	case sub.FromNow:
		sub.chain++
	case int64(oldest) > sub.next:
		sub.remarkOnCompaction()
		sub.next, sub.chain = int64(oldest), sub.chain+1
		return
	case sub.roams && sub.hasRead && c.now() < c.quiet() && sub.draws.Below(8) == 0:
		sub.next, sub.chain = sub.draws.Between(1, sub.next), sub.chain+1
	}
	switch {
	case server != nil && (c.outages.isGone(server) || err != nil && c.isDamaged(server)):
		sub.node, sub.staysHome = c.after(sub.node), false
	case sub.staysHome:
	case refused != nil && refused.redirect != "":
		sub.node = refused.redirect
	case err != nil, sub.roams && c.now() < c.quiet():
		sub.node = c.after(sub.node)
	}
}

// remarkOnCompaction tells of a gap that no operator has caused. A retention explains it, but so does a server that has lost its changes.
func (s *stream) remarkOnCompaction() {
	if len(s.cluster.admins) == 0 {
		s.cluster.parts.Programs.AddRemark(run.Remark{Times: 1, Text: "subscribers have skipped changes that a server calls compacted, " +
			"and the test has no workload.Admin; check that the system's retention allows that"})
	}
}

// startOver makes the subscriber read the whole stream again at its own server. It stays there if each healthy server has
// served subscribers in the first run. The subscriber that roams goes on instead, unless a crash may have reset the positions.
func (sub *subscriber) startOver() {
	if !sub.FromNow && (!sub.roams || sub.cluster.orderEnd() != nil) {
		sub.mustStartOver, sub.isStarting = true, true
		sub.staysHome = sub.cluster.lessons.subscribesEverywhere && !sub.cluster.parts.Draws.UsesSeed()
	}
}

// looksPerTakeover is how often a subscriber thinks about leaving. It does so less often once its subscription is old.
const looksPerTakeover = 4

// follow calls Subscribe, and ends that call once leaves returns true. It then returns nil.
func (s *stream) follow(me *caller, node string, from int64, receive func(Change), leaves func() bool) error {
	var isOver atomic.Bool // a library may deliver after the function has returned
	defer isOver.Store(true)
	deliver := func(change Change) {
		change.Value = brief(change.Value)
		keyOfValue, _, _ := strings.Cut(change.Value, "-")
		isForeign := change.Key != "" && !strings.HasPrefix(change.Key, streamKeyPrefix)
		if change.Key = cmp.Or(change.Key, keyOfValue); !isForeign && !isOver.Load() {
			receive(change)
		}
	}
	c := me.newCall(context.Background(), &operation{object: s, function: subscribeFunction}, node)
	if me.hasCallbacks {
		return s.Subscribe(c, from, deliver)
	}
	ctx, cancel := context.WithCancel(c.Context)
	defer cancel()
	c.Context = ctx
	ended := make(chan error, 1)
	go func() { ended <- s.Subscribe(c, from, deliver) }()
	for began := me.now(); ; {
		select {
		case err := <-ended:
			return err
		case <-time.After(min(max(me.times.takeover/looksPerTakeover, shortestPause, (me.now()-began)/32), me.timeout)):
		}
		if leaves() {
			return nil
		}
	}
}

func receivedBy(op *history.Operation) (change Change, ok bool) {
	r, ok := op.Output.(received)
	return Change(r), ok
}
