package story

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline/internal/mention"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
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
	look     string            // the name of its read, see clientReader.readLook
	replica  string            // that this read asks; empty for the first replica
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

// eventThreads has the threads of the latest events. Each event takes the slot of one that is long past.
type eventThreads []eventThread

type eventThread struct {
	event uint64
	thread
}

// newEventThreads has a slot for each event of a short run.
func newEventThreads(events uint64) eventThreads {
	const least, most = 256, 2 * maxEntries
	return make(eventThreads, min(max(events+1, least), most))
}

func (ts eventThreads) set(event uint64, t thread) { ts[event%uint64(len(ts))] = eventThread{event, t} }

// get returns the zero thread if the event has no record, or is long past.
func (ts eventThreads) get(event uint64) thread {
	if slot := ts[event%uint64(len(ts))]; slot.event == event {
		return slot.thread
	}
	return thread{}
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

// cursor is a reader's position in the trace. It knows which flow and which goroutine each
// new entry belongs to.
type cursor struct {
	*run
	event []kernel.Record // the current event
	now   thread          // the thread of that event
	added int             // the number of entries so far

	threads  eventThreads
	assigned recent[task, assignment]
	tasks    recent[int, *flow]               // by their numbers, see fact.Task
	lists    recent[string, []fact.Goroutine] // see ranIn
	stalls   []stall                          // the stalls that go on
}

// has reports whether the event has a record of that kind.
func (cur *cursor) has(kind string) bool {
	return slices.ContainsFunc(cur.event, func(r kernel.Record) bool { return r.Kind == kind })
}

// add adds an entry for a record to the current flow.
func (cur *cursor) add(r *kernel.Record, kind artifact.StepKind, role role, text string) *entry {
	e := cur.newEntry(r, kind, role, text)
	cur.entries = append(cur.entries, e)
	return e
}

// newEntry returns the next entry of the current flow.
func (cur *cursor) newEntry(r *kernel.Record, kind artifact.StepKind, role role, text string) *entry {
	cur.added++
	e := &entry{Step: artifact.Step{Kind: kind, Time: artifact.Duration(r.Time), Event: r.Event, Record: r.Index, Node: phrase.Shown(r.Node), Text: text},
		order: cur.added, role: role, flow: cur.now.flow, named: mention.Shares(cur.values, text)}
	e.goroutine, e.byHandler, e.serves = cur.now.goroutine, cur.now.byHandler, cur.now.serves
	e.topic, e.began, e.background = text, e.Time, cur.inBackground(r.Node)
	return e
}

// threadOf returns what an event continues, given its first record. Usually that is the thread of its cause.
// But a program has one timer in the trace for all its goroutines, so the cause of a timer says nothing.
func (cur *cursor) threadOf(r *kernel.Record) thread {
	n := cur.node(r.Node)
	switch {
	case r.Kind == "node/boot":
		return thread{flow: &flow{boot: max(r.Boot, 1)}}
	case r.Kind == "timer" && !n.database:
		if f := cur.resume(r); f != nil {
			return thread{flow: f}
		}
		fresh := &flow{timed: !n.client, served: n.client, began: artifact.Duration(r.Time)}
		return thread{flow: cmp.Or(cur.wokenFlow(r), fresh), timed: true}
	case r.Node == "":
		return thread{flow: &flow{}}
	}
	if t := cur.threads.get(r.Cause); t.flow != nil {
		return t
	}
	return thread{flow: cmp.Or(n.last, &flow{})} // its cause has no record, such as the end of a write
}

// ranInEvent returns the goroutines that run in the current event. ok is false if the event does not say.
func (cur *cursor) ranInEvent() (ran []fact.Goroutine, ok bool) {
	if i := slices.IndexFunc(cur.event, func(r kernel.Record) bool { return r.Kind == "go/turns" }); i >= 0 {
		return cur.ranIn(&cur.event[i])
	}
	return nil, false
}

// ranIn returns the fact [fact.Ran] of a record. Do not change the list. A long run has the same few lists again and
// again, so each is decoded once.
func (cur *cursor) ranIn(r *kernel.Record) (ran []fact.Goroutine, ok bool) {
	encoded, ok := r.Get(string(fact.Ran))
	if ran = cur.lists.get(encoded.Text); ok && ran == nil && encoded.Text != "null" {
		ran, ok = fact.Ran.Of(r)
		cur.lists.set(encoded.Text, ran)
	}
	return ran, ok
}

// wokenFlow returns the unfinished flow of the goroutine that a timer wakes, or nil. Without goroutines, as on a
// callback node, it returns the last unfinished flow of the node.
func (cur *cursor) wokenFlow(timer *kernel.Record) *flow {
	ran, hasGoroutines := cur.ranInEvent()
	for _, g := range ran {
		if f := cur.assigned.get(task{timer.Node, timer.Boot, g.Number}).flow; f != nil {
			return cur.unfinished(timer.Node, f)
		}
	}
	if hasGoroutines {
		return nil
	}
	return cur.unfinished(timer.Node, nil)
}

// unfinished returns the flow of the last operation or request that a node has not finished, or nil. If wanted is not
// nil, only that flow counts.
func (cur *cursor) unfinished(node string, wanted *flow) *flow {
	for _, c := range slices.Backward(cur.node(node).calls) {
		if wanted == nil || c.flow == wanted {
			return c.flow
		}
	}
	for _, e := range slices.Backward(cur.pending) {
		if e.servedBy(node) && !e.Lost && (wanted == nil || e.flow == wanted) {
			return e.flow
		}
	}
	return nil
}

// ownFlow returns the flow that a goroutine stays with, or nil.
func (cur *cursor) ownFlow(r *kernel.Record, g fact.Goroutine) *flow {
	if a := cur.assigned.get(task{r.Node, r.Boot, g.Number}); a.own {
		return cur.unfinished(r.Node, a.flow)
	}
	return nil
}

// assignReader gives the current flow to the goroutine that reads its request. That goroutine runs first in the event
// after the request's arrival.
func (cur *cursor) assignReader(first *kernel.Record) {
	if cur.now.unreadAt == first.Node {
		if ran, _ := cur.ranInEvent(); len(ran) > 0 {
			cur.assigned.set(task{first.Node, first.Boot, ran[0].Number}, assignment{cur.now.flow, true})
		}
	}
	cur.now.unreadAt = ""
}

// assign notes for which flow the goroutines work that have run in an event.
func (cur *cursor) assign(r *kernel.Record, ran []fact.Goroutine) {
	for _, g := range ran {
		if key := (task{r.Node, r.Boot, g.Number}); cur.ownFlow(r, g) == nil {
			isNew := cur.assigned.get(key).flow == nil
			cur.assigned.set(key, assignment{cur.now.flow, isNew})
		}
	}
}

// assignSides tells two steps apart that the client of a scenario sends in one event. One go statement starts a
// goroutine for each of them, in their order.
func (cur *cursor) assignSides(r *kernel.Record) {
	sides := cur.node(r.Node).calls
	if r.Node != phrase.ScenarioClient || len(sides) != 2 || sides[0].Event != r.Event {
		return
	}
	ran, _ := cur.ranInEvent()
	earlier := map[string]task{} // by go statement
	for _, g := range slices.SortedFunc(slices.Values(ran), func(a, b fact.Goroutine) int { return a.Number - b.Number }) {
		key := task{r.Node, r.Boot, g.Number}
		if first, isSecond := earlier[g.Started]; isSecond {
			cur.assigned.set(first, assignment{sides[0].flow, true})
			cur.assigned.set(key, assignment{sides[1].flow, true})
			return
		}
		if cur.assigned.get(key).flow == nil {
			earlier[g.Started] = key
		}
	}
}

// actAs makes the next entries those of a goroutine and its flow, until restore is called.
func (cur *cursor) actAs(r *kernel.Record, g fact.Goroutine, t fact.Task) (restore func()) {
	before, own := cur.now, cur.ownFlow(r, g)
	if cur.now.serves = cur.flowOf(r.Node, t); cur.now.serves != nil && own == nil {
		own = cur.unfinished(r.Node, cur.now.serves)
	}
	cur.now.goroutine, cur.now.byHandler, cur.now.flow = g, own != nil, cmp.Or(own, cur.now.flow)
	return func() { cur.now = before }
}

// inBackground reports whether a node does something now that no client waits for.
func (cur *cursor) inBackground(node string) bool {
	f := cur.now.flow
	return f != nil && !cur.node(node).client && (!f.served || f.answered)
}

// flowOf returns the flow of a request that a node's handler has got, or nil.
func (cur *cursor) flowOf(node string, t fact.Task) *flow {
	if known := cur.tasks.get(t.Number); known != nil || t.Number == 0 {
		return known
	}
	endpoint, _, _ := strings.Cut(phrase.Shown(t.Text), "?")
	isRelayed := cmp.Or(t.Connection.Dialer, node) == node // a published port or socket hides the client's connection
	var request *entry
	for _, e := range slices.Backward(cur.pending) {
		isUnknown := e.connection == fact.Connection{} // as with HTTPS
		mayCarry := e.connection == t.Connection || isUnknown || isRelayed && e.arrived
		fits := mayCarry && !e.hasTask && e.To == phrase.Shown(node) && strings.HasPrefix(e.Text, endpoint)
		if fits && (request == nil || isRelayed && e.flow == cur.now.flow) {
			request = e
		}
	}
	if request == nil {
		return nil
	}
	request.hasTask = true
	cur.tasks.set(t.Number, request.flow)
	return request.flow
}

// resume returns the flow of the goroutine whose stall a timer ends, or nil.
func (cur *cursor) resume(r *kernel.Record) *flow {
	i := slices.IndexFunc(cur.stalls, func(st stall) bool { return st.Node == phrase.Shown(r.Node) && st.until <= r.Time })
	if i < 0 {
		return nil
	}
	st := cur.stalls[i]
	cur.stalls, cur.now = slices.Delete(cur.stalls, i, i+1), thread{flow: st.flow}
	st.with = append(st.with, cur.addGoroutine(r, st.goroutine, "continues", ""))
	return st.flow
}

// addGoroutine adds a step of a goroutine. Its source line may be empty.
func (cur *cursor) addGoroutine(r *kernel.Record, g fact.Goroutine, text, line string) *entry {
	defer cur.actAs(r, g, fact.Task{})()
	e := cur.add(r, artifact.StepAction, attached, phrase.Shown(text))
	e.Goroutine, e.named = goroutineName(g), false
	if line != "" {
		e.Source = &artifact.Source{Place: phrase.Shown(line)}
	}
	return e
}
