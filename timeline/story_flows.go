package timeline

import (
	"cmp"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// flow is the work that one operation, request, timer, fault or boot leads to, on all nodes.
type flow struct {
	timed      bool // a timer of a server began it
	boot       int  // number of the boot that began it
	operation  bool // a client recorded it as an operation
	served     bool // it began with an operation, or a client's request
	failed     bool // its operation has failed, or has no result
	answered   bool // its client has got the result, or has given up
	failsAgain bool // its operation is a further retry in a scenario, and fails too
	about      bool // the failure's message is about its operation

	function string            // of its operation
	look     string            // the name of its read, see story.readLook
	began    artifact.Duration // of a flow that is served
	returned artifact.Duration // of its operation; 0 until then
	read     []use             // files that it has opened or read
}

// thread says what an event continues.
type thread struct {
	flow     *flow
	timed    bool   // a timer woke it, and no message has arrived since
	unreadAt string // the node at which its request has just arrived

	goroutine fact.Goroutine // that has led to the current record; zero if it is not known
	byHandler bool           // that goroutine serves the flow's request, see assignment.own
	serves    *flow          // of the request that the trace names for that goroutine; may be nil
	lines     []string       // that have written a packet
}

// task identifies a goroutine in a run.
type task struct {
	node         string
	boot, number int
}

// assignment is the flow in which a goroutine has last run.
type assignment struct {
	flow *flow
	// own says that the flow has started the goroutine, or that the goroutine has read the flow's request. It then
	// stays with the flow when another flow wakes it, as by unlocking a mutex.
	own bool
}

// threadOf returns what an event continues, given its first record. Usually that is the thread of its cause.
// But a program has one timer in the trace for all its goroutines, so the cause of a timer says nothing.
func (s *story) threadOf(r *kernel.Record) thread {
	n := s.node(r.Node)
	switch {
	case r.Kind == "node/boot":
		return thread{flow: &flow{boot: max(r.Boot, 1)}}
	case r.Kind == "timer" && !n.database:
		if f := s.resume(r); f != nil {
			return thread{flow: f}
		}
		fresh := &flow{timed: !n.client, served: n.client, began: artifact.Duration(r.Time)}
		return thread{flow: cmp.Or(s.wokenFlow(r), fresh), timed: true}
	case r.Node == "":
		return thread{flow: &flow{}}
	}
	if t := s.threads.get(r.Cause); t.flow != nil {
		return t
	}
	return thread{flow: cmp.Or(n.last, &flow{})} // its cause has no record, such as the end of a write
}

// ranInEvent returns the goroutines that run in the current event. ok is false if the event does not say.
func (s *story) ranInEvent() (ran []fact.Goroutine, ok bool) {
	if i := slices.IndexFunc(s.event, func(r kernel.Record) bool { return r.Kind == "go/turns" }); i >= 0 {
		return fact.Ran.Of(&s.event[i])
	}
	return nil, false
}

// wokenFlow returns the unfinished flow of the goroutine that a timer wakes, or nil. Without goroutines, as on a
// callback node, it returns the last unfinished flow of the node.
func (s *story) wokenFlow(timer *kernel.Record) *flow {
	ran, hasGoroutines := s.ranInEvent()
	for _, g := range ran {
		if f := s.assigned.get(task{timer.Node, timer.Boot, g.Number}).flow; f != nil {
			return s.unfinished(timer.Node, f)
		}
	}
	if hasGoroutines {
		return nil
	}
	return s.unfinished(timer.Node, nil)
}

// unfinished returns the flow of the last operation or request that a node has not finished, or nil. If wanted is not
// nil, only that flow counts.
func (s *story) unfinished(node string, wanted *flow) *flow {
	for _, c := range slices.Backward(s.node(node).calls) {
		if wanted == nil || c.flow == wanted {
			return c.flow
		}
	}
	for _, e := range slices.Backward(s.pending) {
		if e.servedBy(node) && !e.Lost && (wanted == nil || e.flow == wanted) {
			return e.flow
		}
	}
	return nil
}

// ownFlow returns the flow that a goroutine stays with, or nil.
func (s *story) ownFlow(r *kernel.Record, g fact.Goroutine) *flow {
	if a := s.assigned.get(task{r.Node, r.Boot, g.Number}); a.own {
		return s.unfinished(r.Node, a.flow)
	}
	return nil
}

// assignReader gives the current flow to the goroutine that reads its request. That goroutine runs first in the event
// after the request's arrival.
func (s *story) assignReader(first *kernel.Record) {
	if s.now.unreadAt == first.Node {
		if ran, _ := s.ranInEvent(); len(ran) > 0 {
			s.assigned.set(task{first.Node, first.Boot, ran[0].Number}, assignment{s.now.flow, true})
		}
	}
	s.now.unreadAt = ""
}

// assign notes for which flow the goroutines work that have run in an event.
func (s *story) assign(r *kernel.Record, ran []fact.Goroutine) {
	for _, g := range ran {
		if key := (task{r.Node, r.Boot, g.Number}); s.ownFlow(r, g) == nil {
			isNew := s.assigned.get(key).flow == nil
			s.assigned.set(key, assignment{s.now.flow, isNew})
		}
	}
}

// assignSides tells two steps apart that the customer of a scenario sends in one event. One go statement starts a
// goroutine for each of them, in their order.
func (s *story) assignSides(r *kernel.Record) {
	sides := s.node(r.Node).calls
	if r.Node != customer || len(sides) != 2 || sides[0].Event != r.Event {
		return
	}
	ran, _ := s.ranInEvent()
	earlier := map[string]task{} // by go statement
	for _, g := range slices.SortedFunc(slices.Values(ran), func(a, b fact.Goroutine) int { return a.Number - b.Number }) {
		key := task{r.Node, r.Boot, g.Number}
		if first, isSecond := earlier[g.Started]; isSecond {
			s.assigned.set(first, assignment{sides[0].flow, true})
			s.assigned.set(key, assignment{sides[1].flow, true})
			return
		}
		if s.assigned.get(key).flow == nil {
			earlier[g.Started] = key
		}
	}
}

// actAs makes the next entries those of a goroutine and its flow, until restore is called.
func (s *story) actAs(r *kernel.Record, g fact.Goroutine, t fact.Task) (restore func()) {
	before, own := s.now, s.ownFlow(r, g)
	if s.now.serves = s.flowOf(r.Node, t); s.now.serves != nil && own == nil {
		own = s.unfinished(r.Node, s.now.serves)
	}
	s.now.goroutine, s.now.byHandler, s.now.flow = g, own != nil, cmp.Or(own, s.now.flow)
	return func() { s.now = before }
}

// isHandling reports whether a flow on a node is the work of a server for a client.
func (s *story) isHandling(node string, f *flow) bool {
	return f != nil && f.served && !s.node(node).client
}

// inBackground reports whether a node does something now that no client waits for.
func (s *story) inBackground(node string) bool {
	f := s.now.flow
	return f != nil && !s.node(node).client && (!f.served || f.answered)
}
