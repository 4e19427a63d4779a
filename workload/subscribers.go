package workload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload/internal/client"
	"github.com/hmdsefi/faultline/workload/internal/ops"
	"github.com/hmdsefi/faultline/workload/internal/spec"
	"github.com/hmdsefi/faultline/workload/internal/traffic"
)

// subscriber is a client that follows a [Stream] for a whole run. Its fields change only within the simulator.
type subscriber struct {
	*stream
	name  string // of its client
	home  string // the server at which it begins
	roams bool   // it leaves healthy servers, and sometimes goes back to an old position
	draws kernel.Seq

	stallAt time.Duration // when it stops reading for a while; 0 for never
	pause   time.Duration // after each change, during the faults

	node    string
	next    int64 // the position of the next subscription
	chain   int   // changes whenever the next subscription does not resume the last one
	skipped int64 // the position that a server has called compacted, and that the next subscription skips; else 0
	hasRead bool  // in the latest subscription
	heardAt time.Duration
	// isSuspect says that the server has crashed or was out of reach. TCP may then never tell that the connection is gone.
	isSuspect bool

	mustStartOver bool
	isStarting    bool // it must start over, or has not subscribed since
	staysHome     bool
	isDone        bool // it has got the last write that it needs, so it polls no more
	isAsleep      bool // it has not subscribed yet, see [stream.AddClients]
}

// AddClients adds a subscriber for each server, and one that roams.
//
// Each subscriber gets every change, so a large cluster would cost far more than its size suggests. There only a few subscribers
// begin at once. As many again begin when a fault takes their servers away. The rest read the stream after the faults.
func (s *stream) AddClients(clients *traffic.Traffic) {
	s.traffic, s.wakesLeft = clients, traffic.BusiestCluster
	add := func(name, home string, roams bool) {
		sub := &subscriber{stream: s, home: home, node: home, roams: roams}
		sub.draws.Stream = clients.Parts.Sim.Stream("workload/subscribers").Derive(name)
		if !s.FromNow {
			sub.next = 1
		}
		s.subscribers = append(s.subscribers, sub)
		clients.Add("subscriber-"+name, sub.run)
	}
	for _, node := range clients.Names {
		add(node, node, false)
	}
	for _, sub := range s.subscribers {
		sub.isAsleep = !slices.Contains(clients.Watched(), sub.home)
	}
	add("roaming", clients.Names[0], true)
	clients.AddRole("client-flooding", s.floodRole())
}

// flood is the writes that the stream still gets for a subscriber that stalls.
type flood struct{ writes, size int }

// floodRole makes the writes of a flood one after the other. A system may join the changes that it makes at once into one message.
func (s *stream) floodRole() traffic.Role {
	const writesPerRound = 8
	return traffic.Role{
		Demand: func() int {
			if s.flood.writes <= 0 {
				return 0
			}
			s.flood.writes -= writesPerRound
			return 1
		},
		Plan: func(r traffic.Round) traffic.Task {
			var writes []ops.Operation
			for i := range writesPerRound {
				writes = append(writes, s.publish(drawStreamKey(r), r.Nth(i).SizedID(s.Name(), s.flood.size)))
			}
			node := s.test.clients.Accepting()
			return func(me *client.Client, round int) {
				for _, op := range writes {
					if me.Now() >= me.Quiet() || me.Call(round, op, node).Err != nil {
						return
					}
				}
			}
		},
	}
}

// drawSpeed makes some subscribers slow. A flood of writes costs as much as a run, so half of the runs have none.
func (sub *subscriber) drawSpeed() {
	c := sub.test.clients
	if sub.draws.Below(uint64(2*min(len(sub.subscribers), traffic.BusiestCluster+1))) == 0 && !sub.isAsleep {
		sub.stallAt = c.Now() + time.Duration(sub.draws.Between(1, int64(c.Pace.FaultPhase/2)))
	}
	if sub.draws.Below(4) == 0 {
		sub.pause = c.Pace.Tick >> sub.draws.Below(4)
	}
}

func (sub *subscriber) run(me *client.Client) {
	me.Simulator(func() {
		sub.name = me.Node.Node().Name()
		sub.drawSpeed()
	})
	for sub.sleepsOn(me) {
		me.Sleep(max(me.Pace.Tick, (me.Now()-me.Quiet())/spec.SubscriberPauses))
	}
	for idleSince := me.Now(); ; {
		err := sub.subscribe(me)
		me.Simulator(func() {
			if sub.hasRead || sub.mustStartOver {
				idleSince = me.Now()
			}
			sub.prepareNext(err)
		})
		for mustWait := true; mustWait; {
			var pause time.Duration
			me.Simulator(func() { pause = pauseOfSubscriber(me, me.Now()-idleSince) })
			me.Sleep(pause)
			me.Simulator(func() { mustWait = me.IsReserved || sub.isDone })
		}
	}
}

// sleepsOn reports whether a subscriber has yet to begin.
func (sub *subscriber) sleepsOn(me *client.Client) (isAsleep bool) {
	me.Simulator(func() {
		switch {
		case !sub.isAsleep:
		case sub.mustStartOver:
			sub.isAsleep = false
			sub.prepareNext(nil)
		case me.Now() >= me.Quiet():
			sub.isAsleep = !sub.FromNow
		case sub.wakesLeft > 0 && sub.traffic.IsAway(sub.home):
			sub.isAsleep, sub.wakesLeft = false, sub.wakesLeft-1
		}
		isAsleep = sub.isAsleep
	})
	return isAsleep
}

// pauseOfSubscriber grows while a subscriber gets no change. After the faults it grows further, and varies. So polls do not use
// up a rate limit that another subscriber is waiting for.
func pauseOfSubscriber(me *client.Client, idle time.Duration) time.Duration {
	pause := max(me.Pace.Tick, idle/spec.SubscriberPauses)
	if pause <= me.Pace.Timeout || me.Now() < me.Quiet() {
		return min(pause, me.Pace.Timeout)
	}
	pause = min(pause, max(me.Pace.Timeout, me.Spec.Deadline()/spec.ShortPauses))
	return pause - time.Duration(me.Parts.Sim.Stream("workload/polls").Below(uint64(me.Now()), uint64(pause/2)))
}

// subscription is the input of Subscribe, and of each change that it delivers.
type subscription struct {
	From int64

	chain   int
	skipped int64 // see [subscriber.skipped]
}

func (s subscription) String() string {
	if s.From == 0 {
		return "from now"
	}
	return fmt.Sprint("from position ", s.From)
}

func (subscription) Values() []string { return nil }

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

func (r received) Values() []string { return strings.Fields(r.Value) }

// subscribe makes one subscription. The history gets it, and each of its changes, as an operation.
func (sub *subscriber) subscribe(me *client.Client) error {
	var op ops.Operation
	var node string
	var server *kernel.Node
	var boot int
	var end func(error)
	me.Simulator(func() {
		op, node = ops.Operation{Function: subscribeFunction, Args: subscription{sub.next, sub.chain, sub.skipped}}, sub.node
		span := me.Begin(0, op, node)
		end = func(err error) {
			ended := client.Result{Operation: span.Record(), Err: err}
			if refused, ok := errors.AsType[*ops.Refusal](err); ok {
				ended.Redirect = refused.Redirect
			}
			if err != nil {
				span.Fail(err.Error())
			} else {
				span.OK(nil)
			}
			me.End(op, ended)
		}
		sub.hasRead, sub.isSuspect, sub.heardAt, sub.isStarting, sub.skipped = false, false, me.Now(), sub.mustStartOver, 0
		if server = me.Parts.Sim.Node(node); server != nil {
			boot = server.Boot()
		}
	})
	receive := func(change Change) {
		var pause time.Duration
		me.Simulator(func() {
			receipt := me.Begin(0, ops.Operation{Function: receiveFunction, Args: op.Args}, node)
			receipt.OK(received(change))
			pause = sub.take(change)
		})
		if pause > 0 {
			me.Sleep(pause)
		}
	}
	err := sub.follow(me, node, op.Args.(subscription).From, receive, func() (leaves bool) {
		me.Simulator(func() { leaves = sub.leaves(me, server, boot) })
		return leaves
	})
	me.Simulator(func() { end(err) })
	return err
}

// take notes a change, and returns how long the subscriber then stops reading. When it stalls, the stream gets a flood of writes.
// It then reads those slowly, so that the server's buffers stay full.
func (sub *subscriber) take(change Change) (pause time.Duration) {
	const smallestFlood, largestFlood, largestFloodValue = 128, 512, 64 << 10
	c := sub.test.clients
	sub.hasRead, sub.heardAt = true, c.Now()
	if !sub.FromNow {
		sub.next = max(sub.next, change.Position+1)
	}
	if pause = sub.pause; sub.stallAt > 0 && c.Now() >= sub.stallAt {
		sub.stallAt, pause = 0, time.Duration(sub.draws.Between(int64(c.Pace.Takeover), int64(2*c.Pace.Takeover)))
		sub.pause = c.Pace.Takeover >> sub.draws.Below(6)
		sub.flood = flood{writes: int(sub.draws.Between(smallestFlood, largestFlood)), size: largestFloodValue >> sub.draws.Below(10)}
	}
	return min(pause, c.Quiet()-c.Now())
}

// leaves reports whether the subscriber ends its subscription. server is nil for a host that a redirect has named.
func (sub *subscriber) leaves(me *client.Client, server *kernel.Node, boot int) bool {
	if server == nil {
		return sub.mustStartOver || me.Now()-sub.heardAt > me.Pace.Timeout
	}
	network, name := me.Parts.Machines.Net, me.Node.Node().Name()
	isCutOff := !network.Open(name, server.Name()) || !network.Open(server.Name(), name)
	sub.isSuspect = sub.isSuspect || isCutOff || !server.Alive() || server.Boot() != boot
	switch {
	case sub.mustStartOver, me.IsGone(server), slices.Contains(me.Outsiders(), server):
		return true
	case sub.FromNow: // its library must notice
		return false
	case sub.roams && me.Now() < me.Quiet() && sub.draws.Below(8*looksPerTakeover) == 0:
		return true
	}
	return sub.isSuspect && me.Now()-sub.heardAt > me.Pace.Timeout
}

// prepareNext chooses the server and the position of the next subscription. err has ended the last one.
func (sub *subscriber) prepareNext(err error) {
	c := sub.test.clients
	oldest, _ := errors.AsType[compaction](err)
	refused, _ := errors.AsType[*ops.Refusal](err)
	server := c.Parts.Sim.Node(sub.node)
	switch {
	case sub.mustStartOver:
		sub.node, sub.next, sub.chain, sub.mustStartOver = sub.home, 1, sub.chain+1, false
	case sub.FromNow:
		sub.chain++
	case int64(oldest) > sub.next:
		sub.skipped, sub.next, sub.chain = sub.next, int64(oldest), sub.chain+1
		return
	case sub.roams && sub.hasRead && c.Now() < c.Quiet() && sub.draws.Below(8) == 0:
		sub.next, sub.chain = sub.draws.Between(1, sub.next), sub.chain+1
	}
	switch {
	case server != nil && (c.IsGone(server) || slices.Contains(c.Outsiders(), server) || err != nil && c.IsDamaged(server)):
		sub.node, sub.staysHome = c.After(sub.node), false
	case refused != nil && refused.Redirect != "":
		sub.node = refused.Redirect
	case sub.staysHome:
	case err != nil, sub.roams && c.Now() < c.Quiet():
		sub.node = c.After(sub.node)
	}
}

// startOver makes the subscriber read the whole stream again at its own server. It leaves only for a redirect if each healthy
// server has served subscribers in the baseline. The subscriber that roams goes on instead, unless a crash may have reset the positions.
func (sub *subscriber) startOver() {
	if !sub.FromNow && (!sub.roams || sub.test.checker.OrderEnd() != nil) {
		sub.mustStartOver, sub.isStarting = true, true
		sub.staysHome = sub.test.lessons.subscribesEverywhere
	}
}

// looksPerTakeover is how often a subscriber thinks about leaving. It does so less often once its subscription is old.
const looksPerTakeover = 4

// follow calls Subscribe, and ends that call once leaves returns true. It then returns nil.
func (s *stream) follow(me *client.Client, node string, from int64, receive func(Change), leaves func() bool) error {
	var isOver atomic.Bool // a library may deliver after the function has returned
	defer isOver.Store(true)
	deliver := func(change Change) {
		change.Value = ops.Brief(change.Value)
		keyOfValue, _, _ := strings.Cut(change.Value, "-")
		isForeign := change.Key != "" && !strings.HasPrefix(change.Key, streamKeyPrefix)
		if change.Key = cmp.Or(change.Key, keyOfValue); !isForeign && !isOver.Load() {
			receive(change)
		}
	}
	c := s.test.callOf(me.NewRequest(context.Background(), &ops.Operation{Function: subscribeFunction}, node))
	if me.HasCallbacks {
		return s.Subscribe(c, from, deliver)
	}
	ctx, cancel := context.WithCancel(c.Context)
	defer cancel()
	c.Context = ctx
	ended := make(chan error, 1)
	go func() { ended <- s.Subscribe(c, from, deliver) }()
	for began := me.Now(); ; {
		select {
		case err := <-ended:
			return err
		case <-time.After(min(max(me.Pace.Takeover/looksPerTakeover, shortestPause, (me.Now()-began)/32), me.Timeout)):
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
