package engine

import "github.com/hmdsefi/faultline/scenario/internal/judge"

// idleSubscribers returns a trial for each stream. Its load is the first step that causes an event in that stream.
func idleSubscribers(m *model) (trials []*trial) {
	for _, s := range m.scenario.streams {
		for step := s.step + 1; step < len(m.steps); step++ {
			if m.causesEventsIn(s, step) {
				t := trialOfStream(m, s, "an idle subscriber of")
				t.before, t.publishers = judge.FirstSteps(step).Steps(), []int{step}
				trials = append(trials, t)
				break
			}
		}
	}
	return trials
}

// publishLate lets the deadlines of a subscription pass, and then sends a step. No reference can
// vouch for the events, because the same deadlines would pass in a reference run.
func publishLate(p *player, a attempt) {
	s, step := p.streamOf(a.sides[0]), a.publishers[0]
	p.announce("stays subscribed to " + s.name + ", and waits")
	waited := p.system.poll(idleStreamLimit, func() bool { return false })
	p.system.poll(forAsLongAs(p.model.settle), func() bool { return s.current.end == nil }) // It may be reconnecting.
	hasEnded := s.current.end != nil
	s.events, s.size, s.isInterrupted = nil, 0, false
	switch got := p.send(step); {
	case got.IsMissing():
		checkRecovery(p, a, &judge.Load{Subject: a.load.name, Steps: a.load.steps, How: "when its subscriber has been idle"}, true)
	case !got.isAsListed:
		p.remark(judge.Note, "no idle subscriber of %s was checked, because %s gets another response after %v", s.name, got.Request, waited)
	case hasEnded:
		p.remark(judge.Note, "no idle subscriber of %s was checked, because it cannot reconnect after %v", s.name, waited)
	default:
		late := &judge.LateStep{Step: step, Waited: waited}
		p.system.poll(forAsLongAs(2*(p.model.settle+p.model.steps[step].restsAfter)), func() bool {
			late.HasEvent = len(s.events) > 0
			return late.HasEvent
		})
		p.record.Add(&judge.Op{Move: judge.Move{Actor: judge.Actor{Role: judge.RoleIdle, Index: s.step}}, LateStep: late})
	}
}
