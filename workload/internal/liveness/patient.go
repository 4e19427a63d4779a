package liveness

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload/internal/anomaly"
	"github.com/hmdsefi/faultline/workload/internal/client"
	"github.com/hmdsefi/faultline/workload/internal/cluster"
	"github.com/hmdsefi/faultline/workload/internal/ops"
	"github.com/hmdsefi/faultline/workload/internal/spec"
)

// Goal is a call that must succeed at some server. Its functions run within the simulator.
type Goal struct {
	// Next returns the operation for one try. The checks rely on unique values, so a write is new each time.
	Next func(id string) ops.Operation
	// Wants is the output that counts as a success. With nil any output does.
	Wants any

	// Before returns the goals that prepare a round of tries, as a put prepares a swap. Rounds count from 0. It may be nil.
	Before func(round int) []Goal
	// Confirm returns what is still wrong shortly after a success, or nil. It may be nil itself.
	Confirm func() *anomaly.Anomaly

	// Grace is added to the deadline.
	Grace time.Duration
	// NotBefore is when the goal can first be reached. The client also tries it ever closer to that time.
	NotBefore time.Duration
	// Harm says what it means if the goal fails. It may be empty.
	Harm string

	isRead bool
}

// Write returns the goal of a write that needs nothing else.
func Write(next func(id string) ops.Operation) Goal { return Goal{Next: next} }

// Patient is a client that repeats each call until it succeeds. It is alone and pauses ever longer, so it outlasts any rate limit
// and any queue.
type Patient struct {
	*client.Client
	// Deadline is how long it tries one goal.
	Deadline time.Duration
	// LeastTimeout is the timeout of its first calls. Later calls wait longer.
	LeastTimeout time.Duration
	// Complain returns the anomaly of a goal that has failed for some time. err quotes its last call at each server.
	Complain func(workload string, g Goal, waited time.Duration, err error) *anomaly.Anomaly
	Verdict  *Verdict

	// Waits has the time that each goal has taken.
	Waits []time.Duration

	turn                turn
	next                string        // the server to call first
	succeededAt, spread time.Duration // the last success, and the time since the one before it
}

// turn demands a goal of one server, which must serve it or turn it away as usual. The zero value demands nothing.
type turn struct {
	server  string
	isUsual func(got client.Result, waited time.Duration) bool
}

// Read reads each part of a workload at some server.
func (p *Patient) Read(w Workload) *anomaly.Anomaly {
	var goals []Goal
	p.Simulator(func() {
		for _, part := range w.Parts() {
			if !part.IsConsumed {
				goals = append(goals, Goal{Next: part.Read, isRead: true})
			}
		}
	})
	return p.Reach(w.Name(), goals...)
}

// Write makes each kind of write of a workload, at every key.
func (p *Patient) Write(w Workload) *anomaly.Anomaly { return p.Reach(w.Name(), p.goalsOf(w)...) }

// writeInTurn is like [Patient.Write], and demands each write of the next of some servers. A single server gets no turn.
func (p *Patient) writeInTurn(w Workload, servers []string, isUsual func(got client.Result, waited time.Duration) bool) *anomaly.Anomaly {
	defer func() { p.turn = turn{} }()
	for i, g := range p.goalsOf(w) {
		if len(servers) > 1 {
			p.turn = turn{servers[i%len(servers)], isUsual}
		}
		if found := p.Reach(w.Name(), g); found != nil {
			return found
		}
	}
	return nil
}

func (p *Patient) goalsOf(w Workload) (goals []Goal) {
	p.Simulator(func() { goals = w.Goals(len(p.Outsiders()) == 0) })
	return goals
}

// Reach reaches some goals of a workload, one after the other. It returns the anomaly of the first one that fails.
func (p *Patient) Reach(workload string, goals ...Goal) *anomaly.Anomaly {
	defer func(timeout, retries time.Duration) { p.Timeout, p.RetriesFor = timeout, retries }(p.Timeout, p.RetriesFor)
	defer p.reserve(false)
	for _, g := range goals {
		began := p.Now()
		if found := p.reach(workload, g); found != nil {
			return found
		}
		p.Waits = append(p.Waits, max(p.succeededAt-max(began, g.NotBefore), 0))
		p.Simulator(func() { p.Verdict.Note(nil) })
	}
	return nil
}

// reach fails only after a whole round that has begun at the deadline or later. The deadline counts from the first try.
func (p *Patient) reach(workload string, g Goal) *anomaly.Anomaly {
	if found := p.prepare(workload, g, 0, 0); found != nil {
		return found
	}
	began, failed := max(p.Now(), g.NotBefore), map[string]*history.Operation{}
	deadline := began + p.Deadline + g.Grace
	isLast := false
	for round := 1; ; round++ {
		p.adaptTo(p.Now() - began)
		p.reserve(true)
		var found *anomaly.Anomaly
		switch {
		case !p.tryServers(g, failed, p.Now()-began, isLast):
			found = p.Complain(workload, g, p.Now()-began, describeFailures(failed))
		case p.turn.server != "" && p.turn.server != p.next:
			found = p.Complain(workload, Goal{Harm: ofWrites.notByOne}, p.Now()-began, anomaly.Failed(failed[p.turn.server]))
		default:
			found = p.confirm(g)
		}
		if found == nil {
			return nil
		}
		if found.Workload = workload; isLast || found.IsDecided() {
			return found
		}
		if p.Now() >= began {
			p.Simulator(func() { p.Verdict.Note(found) })
		}
		p.Sleep(p.pauseFor(g, began, deadline))
		isLast = p.Now() >= deadline
		if found := p.prepare(workload, g, round, p.Now()-began); found != nil {
			return found
		}
	}
}

// prepare reaches the goals that come before a round. Those may have used up a rate limit, so a pause follows them.
func (p *Patient) prepare(workload string, g Goal, round int, waited time.Duration) *anomaly.Anomaly {
	if g.Before == nil {
		return nil
	}
	var goals []Goal
	p.Simulator(func() { goals = g.Before(round) })
	for _, first := range goals {
		first.Harm = cmp.Or(first.Harm, g.Harm)
		if found := p.reach(workload, first); found != nil {
			return found
		}
	}
	if len(goals) > 0 && waited > 0 {
		p.Sleep(max(p.spread, waited/spec.LongPauses))
	}
	return nil
}

const shortestPause = 10 * time.Millisecond

// pauseFor returns the pause between two rounds.
func (p *Patient) pauseFor(g Goal, began, deadline time.Duration) time.Duration {
	waited := p.Now() - began
	pause := waited / spec.ShortPauses
	switch {
	case waited < -time.Millisecond:
		return -waited * 3 / 4
	case g.Before != nil || g.Confirm != nil:
		pause = waited / spec.LongPauses
	}
	return max(min(pause, deadline-p.Now()), shortestPause)
}

// adaptTo lets calls take longer as the wait grows, so that no measured time decides a verdict.
func (p *Patient) adaptTo(waited time.Duration) {
	p.Timeout = max(p.LeastTimeout, waited/spec.ShortPauses)
	if waited >= p.Deadline { // a verdict needs the whole timeout
		p.Timeout = max(p.Timeout, p.Pace.Timeout)
	}
	p.RetriesFor = max(p.Pace.Timeout, waited)
	if waited > min(p.Pace.Usual, p.Deadline)/4 && !p.HasCallbacks { // stalls of goroutines can overload a correct system
		p.Simulator(func() { p.Parts.Programs.Runtime.SuspendStalls(true) })
	}
}

// tryServers makes one round, and reports whether it has succeeded. It notes the last failed call at each server.
//
// A call with an unknown outcome may have undone what has prepared the round. The next round then goes on at the next server.
func (p *Patient) tryServers(g Goal, failed map[string]*history.Operation, waited time.Duration, isLast bool) bool {
	var servers []string
	p.Simulator(func() { servers = client.BeginningWith(cmp.Or(p.next, p.Accepting()), p.serversAfter(waited)) })
	if p.turn.server != "" {
		servers = append([]string{p.turn.server}, cluster.Except(servers, []string{p.turn.server})...)
	}
	for i, node := range servers {
		got := p.Call(0, p.Make(g.Next), node)
		failed[node] = got.Operation
		isReached := func() bool { return got.IsOK() && (g.Wants == nil || got.Output == g.Wants) }
		if node == p.turn.server && !isReached() && (got.IsOK() || p.turn.isUsual(got, waited)) {
			p.turn = turn{}
		}
		if got.Redirect != "" && p.mayFollow(got.Redirect, servers) {
			got = p.Call(0, p.Make(g.Next), got.Redirect)
		}
		if isReached() {
			p.next, p.succeededAt, p.spread = ops.NodeOf(got.Operation), p.Now(), p.Now()-max(p.succeededAt, p.Now()-p.Deadline)
			return true
		}
		if g.Before != nil && got.Status == history.Unknown && !isLast && node != p.turn.server {
			p.next = servers[(i+1)%len(servers)]
			return false
		}
	}
	return false
}

// mayFollow reports whether the client follows a redirect. It does so to the servers of its round, and to hosts that it does not know.
func (p *Patient) mayFollow(to string, servers []string) bool {
	return slices.Contains(servers, to) || !slices.Contains(p.Names, to)
}

// serversAfter returns the servers that the client calls when it has waited for some time. It leaves out those outside of the
// core at first. Later it calls those that run, because such a server may still lead, as through a shared database. That cannot
// excuse a store in which each server confirms writes alone.
func (p *Patient) serversAfter(waited time.Duration) []string {
	outsiders := p.Outsiders()
	if waited >= min(p.Pace.Usual/4, p.Deadline) && p.Spec.Level != spec.Eventual {
		outsiders = slices.DeleteFunc(outsiders, func(n *kernel.Node) bool { return n.State() == kernel.Up })
	}
	servers := slices.DeleteFunc(slices.Clone(p.Members.Current), func(n *kernel.Node) bool { return p.IsGone(n) || !p.IsCalled(n) })
	return cluster.NamesOf(cluster.Except(servers, outsiders))
}

func (p *Patient) reserve(is bool) { p.Simulator(func() { p.IsReserved = is }) }

func (p *Patient) confirm(g Goal) (found *anomaly.Anomaly) {
	if g.Confirm != nil {
		p.reserve(false)
		p.Sleep(p.Pace.Tick)
		p.Simulator(func() { found = g.Confirm() })
	}
	return found
}

// describeFailures quotes some calls in their order.
func describeFailures(failed map[string]*history.Operation) error {
	var all []error
	for _, op := range slices.SortedFunc(maps.Values(failed), func(a, b *history.Operation) int { return cmp.Compare(a.ID, b.ID) }) {
		all = append(all, anomaly.Failed(op))
	}
	return cmp.Or(errors.Join(all...), errors.New("no server is left"))
}
