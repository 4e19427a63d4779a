package engine

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/feed"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// longestQueue is more events than a queue of 1,024 takes.
const longestQueue = 1100

// trialOfStream returns a trial whose load is the steps after a subscription, in turn. If no step
// follows, the load is the last step.
func trialOfStream(m *model, s *Stream, what string) *trial {
	t, last := trialOfStep(m, s.step, what), m.scenario.lastRequest()
	var steps []int
	for i := min(s.step, last); i <= last; i++ {
		if step := m.scenario.steps[i]; i == last || step.stream == nil && !step.prepares {
			steps = append(steps, i)
		}
	}
	t.load = loaded{name: t.name, steps: []int{s.step}, pause: m.steps[s.step].pause}
	t.load.send = func(c *client) *answer { return c.send(c.lastSent) }
	t.publishers = steps
	return t
}

// publish repeats each of those steps, before a later step can delete its topic. It stops when
// send reports false. A large attempt first fills a library's queue of some length.
func (a attempt) publish(p *player, inLibrary int, send func(step int) (goesOn bool)) {
	times := someRepeats
	if a.isLarge {
		times = inLibrary + longestQueue
	}
	for _, step := range a.publishers {
		for n := 0; n == 0 || n < times && (p.model.causesEvents(step) || len(a.publishers) == 1); n++ {
			if !send(step) {
				return
			}
		}
		p.pauseAfter(step)
	}
}

// departures returns a trial for each stream.
func departures(m *model) (trials []*trial) {
	for _, s := range m.scenario.streams {
		trials = append(trials, trialOfStream(m, s, "departures from"))
	}
	return trials
}

// comeAndGo lets many subscribers leave. They must leave nothing behind, not even a queue that
// later events fill up.
func comeAndGo(p *player, a attempt) {
	const how = "when its subscribers leave"
	s := p.streamOf(a.sides[0])
	p.system.watchSockets()
	p.system.countsGoroutines, p.system.hasHungUp = true, true
	visit := func() *answer {
		got := p.send(s.step)
		time.Sleep(moment)
		s.leave()
		return got
	}
	if !repeatOften(p, a, fewRepeats, how, visit) {
		return
	}
	hasFailed := false
	a.publish(p, 0, func(step int) bool {
		hasFailed = p.send(step).ShowsOutage()
		return !hasFailed
	})
	checkRecovery(p, a, &judge.Load{Subject: a.load.name, Steps: a.load.steps, How: how}, hasFailed)
}

// stalledSubscribers returns a trial for each stream.
func stalledSubscribers(m *model) (trials []*trial) {
	for _, s := range m.scenario.streams {
		t := trialOfStream(m, s, "a stall of")
		t.before, t.isCovered = append(t.before, s.step), !m.steps[s.step].stream.ownsSockets
		trials = append(trials, t)
	}
	return trials
}

// runsOfStall has further runs with a second subscriber. The other runs have none, because some
// services end a client's first connection when it opens a second connection.
func runsOfStall(r *runner, t *trial) []plannedRun {
	runs := append(smallAndLarge(r, t), attempt{trial: t, leader: 1}.plan(true))
	return append(runs, attempt{trial: t, leader: 1, isLarge: true}.plan(false))
}

// noticeableDelay tells a request that waits for something from the jitter of the network.
const noticeableDelay = time.Second / 2

// stallSubscriber sends steps while a subscriber does not read. A wait is blamed on that subscriber
// only if it is over once the subscriber reads again.
func stallSubscriber(p *player, a attempt) {
	s, stall := p.streamOf(a.sides[0]), &observedStall{Stall: judge.Stall{Patience: p.model.settle}}
	stalled, witnessed := s.current, 0
	s.current, s.isInterrupted, p.system.hasHungUp = nil, true, true // It does not reconnect.
	if a.leader == 1 {
		s.redial(func(_ *connection, e feed.Event) {
			if !s.known().isHeartbeat(e) {
				witnessed++
			}
		})
		p.pauseAfter(s.step)
	}
	p.announce("stops reading " + s.name + ", whose buffers are full")
	release := p.system.clog(stalled.sockets)
	victim := -1
	a.publish(p, s.known().queuedByGRPC, func(step int) bool {
		if p.isDelayed(step, stall) {
			victim = step
		}
		return stall.Waited < stall.Patience
	})
	time.Sleep(moment)
	before := witnessed
	if victim < 0 {
		time.Sleep(stall.Patience)
		stall.blockedSends = p.system.blockedSends()
	}
	wasSilent := witnessed == before
	release()
	time.Sleep(moment)
	stall.blameFirstSend(p.system.blockedSends())
	isStillDelayed := false
	for n := 0; victim >= 0 && n < fewRepeats && !isStillDelayed; n++ {
		isStillDelayed = p.isDelayed(victim, &observedStall{})
	}
	switch {
	case victim >= 0 && !isStillDelayed:
		stall.Victim = p.steps[victim].name
	case victim < 0 && wasSilent && witnessed > before+fewRepeats: // The drop of a subscriber can be an event too.
		stall.Victim, stall.Waited = "another subscriber", stall.Patience
	}
	p.record.Add(&judge.Op{Move: judge.Move{Actor: judge.Actor{Role: judge.RoleStall, Index: s.step}}, Stall: &stall.Stall})
	if p.check() {
		checkRecovery(p, a, &judge.Load{Subject: a.load.name, Steps: a.load.steps, How: "when its subscriber stops reading"}, isStillDelayed)
	}
}

// observedStall is a stall with the channel sends that were blocked when a client began to wait.
type observedStall struct {
	judge.Stall
	blockedSends []string
}

// blameFirstSend makes the oldest blocked send the cause, because backpressure spreads from the
// subscriber to the clients. It skips the unrelated sends, which are still blocked after the stall.
func (s *observedStall) blameFirstSend(unrelated []string) {
	first := slices.IndexFunc(s.blockedSends, func(line string) bool { return !slices.Contains(unrelated, line) })
	if first >= 0 && s.blockedSends[first] != s.Cause {
		s.Cause = s.blockedSends[first]
		s.Summary = "the first send that blocked is in " + s.Cause
	}
}

// isDelayed sends a step. If the step takes much longer than usual, it adds that wait to a record.
func (p *player) isDelayed(step int, stall *observedStall) bool {
	sent, observed := p.system.now(), make(chan struct{})
	late := time.AfterFunc(2*p.model.steps[step].answer.Took+noticeableDelay, func() {
		defer close(observed)
		if wait, ok := p.system.requestWaitingSince(sent); ok && stall.Cause == "" {
			stall.Summary, stall.Cause = wait.Summary, wait.Cause
			stall.blockedSends = p.system.blockedSends()
		}
	})
	if got := p.send(step); got.IsDeclined() {
		p.remark(judge.Note, "the repeats of %s get %s, so they fill no queue of a subscriber", got.Request, got.Problem)
	}
	if late.Stop() {
		return false
	}
	<-observed
	stall.Waited += p.system.now() - sent
	return true
}

// clog makes the servers' writes to some sockets of the client wait.
func (s *system) clog(sockets []socket) (release func()) {
	var releases []func()
	inSimulator(func() {
		for _, own := range sockets {
			for _, other := range s.Machines.Streams.Host(own.Remote()).Conns() {
				if other.ID() == own.ID() {
					releases = append(releases, other.Clog())
				}
			}
		}
	})
	return func() {
		s.inEvent(func(done func()) {
			for _, release := range releases {
				release()
			}
			done()
		})
	}
}
