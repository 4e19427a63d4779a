package streams

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/feed"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/play"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// longestQueue is more events than a queue of 1,024 takes.
const longestQueue = 1100

// trialOfStream returns a trial whose load is the steps after a subscription, in turn. If no step
// follows, the load is the last step.
func trialOfStream(m *model.Model, s *script.Stream, what string) *trial.Trial {
	t, last := trial.OfStep(m, s.Step, what), m.Scenario.LastRequest()
	var steps []int
	for i := min(s.Step, last); i <= last; i++ {
		if step := m.Scenario.Steps[i]; i == last || step.Stream == nil && !step.Prepares {
			steps = append(steps, i)
		}
	}
	t.Load = trial.Load{Name: t.Name, Steps: []int{s.Step}, Pause: m.Steps[s.Step].Pause}
	t.Load.Send = func(c *client.Client) *script.Answer { return c.Send(c.LastSent) }
	t.Publishers = steps
	return t
}

// publish repeats each of those steps, before a later step can delete its topic. It stops when
// send reports false. A large attempt first fills a library's queue of some length.
func publish(a trial.Attempt, p *play.Player, inLibrary int, send func(step int) (goesOn bool)) {
	times := play.SomeRepeats
	if a.IsLarge {
		times = inLibrary + longestQueue
	}
	for _, step := range a.Publishers {
		for n := 0; n == 0 || n < times && (p.Model.CausesEvents(step) || len(a.Publishers) == 1); n++ {
			if !send(step) {
				return
			}
		}
		p.PauseAfter(step)
	}
}

// Departures returns a trial for each stream.
func Departures(m *model.Model) (trials []*trial.Trial) {
	for _, s := range m.Scenario.Streams {
		trials = append(trials, trialOfStream(m, s, "departures from"))
	}
	return trials
}

// ComeAndGo lets many subscribers leave. They must leave nothing behind, not even a queue that
// later events fill up.
func ComeAndGo(p *play.Player, a trial.Attempt) {
	const how = "when its subscribers leave"
	s := p.SubscriberOf(a.Sides[0])
	p.System.WatchSockets()
	p.System.CountsGoroutines, p.System.HasHungUp = true, true
	visit := func() *script.Answer {
		got := p.Send(s.Step)
		time.Sleep(system.Moment)
		s.Leave()
		return got
	}
	if !play.RepeatOften(p, a, play.FewRepeats, how, visit) {
		return
	}
	hasFailed := false
	publish(a, p, 0, func(step int) bool {
		hasFailed = p.Send(step).ShowsOutage()
		return !hasFailed
	})
	play.CheckRecovery(p, a, &judge.Load{Subject: a.Load.Name, Steps: a.Load.Steps, How: how}, hasFailed)
}

// StalledSubscribers returns a trial for each stream.
func StalledSubscribers(m *model.Model) (trials []*trial.Trial) {
	for _, s := range m.Scenario.Streams {
		t := trialOfStream(m, s, "a stall of")
		t.Before, t.IsCovered = append(t.Before, s.Step), !m.Steps[s.Step].Stream.OwnsSockets
		trials = append(trials, t)
	}
	return trials
}

// RunsOfStall has further runs with a second subscriber. The other runs have none, because some
// services end a client's first connection when it opens a second connection.
func RunsOfStall(t *trial.Trial) []trial.Run {
	runs := append(trial.SmallAndLarge(t), trial.Attempt{Trial: t, Leader: 1}.Plan(true))
	return append(runs, trial.Attempt{Trial: t, Leader: 1, IsLarge: true}.Plan(false))
}

// noticeableDelay tells a request that waits for something from the jitter of the network.
const noticeableDelay = time.Second / 2

// StallSubscriber sends steps while a subscriber does not read. A wait is blamed on that subscriber
// only if it is over once the subscriber reads again.
func StallSubscriber(p *play.Player, a trial.Attempt) {
	s, stall := p.SubscriberOf(a.Sides[0]), &observedStall{Stall: judge.Stall{Patience: p.Model.Settle}}
	stalled, witnessed := s.Abandon(), 0
	p.System.HasHungUp = true
	if a.Leader == 1 {
		s.Redial(func(_ *script.Connection, e feed.Event) {
			if !s.Known().IsHeartbeat(e) {
				witnessed++
			}
		})
		p.PauseAfter(s.Step)
	}
	p.System.Announce("stops reading " + s.Name + ", whose buffers are full")
	release := p.System.Clog(stalled.Sockets)
	victim := -1
	publish(a, p, s.Known().QueuedByGRPC, func(step int) bool {
		if isDelayed(p, step, stall) {
			victim = step
		}
		return stall.Waited < stall.Patience
	})
	time.Sleep(system.Moment)
	before := witnessed
	if victim < 0 {
		time.Sleep(stall.Patience)
		stall.blockedSends = p.System.BlockedSends()
	}
	wasSilent := witnessed == before
	release()
	time.Sleep(system.Moment)
	stall.blameFirstSend(p.System.BlockedSends())
	isStillDelayed := false
	for n := 0; victim >= 0 && n < play.FewRepeats && !isStillDelayed; n++ {
		isStillDelayed = isDelayed(p, victim, &observedStall{})
	}
	switch {
	case victim >= 0 && !isStillDelayed:
		stall.Victim = p.Steps[victim].Name
	case victim < 0 && wasSilent && witnessed > before+play.FewRepeats: // The drop of a subscriber can be an event too.
		stall.Victim, stall.Waited = "another subscriber", stall.Patience
	}
	p.Add(&judge.Op{Move: judge.Move{Actor: judge.Actor{Role: judge.RoleStall, Index: s.Step}}, Stall: &stall.Stall})
	if p.Check() {
		play.CheckRecovery(p, a, &judge.Load{Subject: a.Load.Name, Steps: a.Load.Steps, How: "when its subscriber stops reading"}, isStillDelayed)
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
func isDelayed(p *play.Player, step int, stall *observedStall) bool {
	sent, observed := p.System.Now(), make(chan struct{})
	late := time.AfterFunc(2*p.Model.Steps[step].Answer.Took+noticeableDelay, func() {
		defer close(observed)
		if wait, ok := p.System.RequestWaitingSince(sent); ok && stall.Cause == "" {
			stall.Summary, stall.Cause = wait.Summary, wait.Cause
			stall.blockedSends = p.System.BlockedSends()
		}
	})
	if got := p.Send(step); got.IsDeclined() {
		p.Remark(judge.Note, "the repeats of %s get %s, so they fill no queue of a subscriber", got.Request, got.Problem)
	}
	if late.Stop() {
		return false
	}
	<-observed
	stall.Waited += p.System.Now() - sent
	return true
}
