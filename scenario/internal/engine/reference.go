package engine

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// thoroughSamples is how many runs at the usual pace a thorough reference has. With the model's own runs, a field with
// two equally likely values then looks steady about once in a thousand times.
const thoroughSamples = 6

// referenceOf returns a reference, and makes its runs if that has not been done.
func (r *runner) referenceOf(need judge.Need) *judge.Reference {
	m, key := r.model, need.Key()
	if known := m.spec.References[key]; known != nil {
		return known
	}
	paces := []judge.Pace{judge.Usual}
	if need.Depth == judge.Thorough {
		paces = append(make([]judge.Pace, thoroughSamples), judge.Hurried, judge.Late)
		if !canHurry(need.Sequence) {
			paces = slices.DeleteFunc(paces, func(p judge.Pace) bool { return p == judge.Hurried })
		}
		if len(m.spec.Allowed) > 0 || m.mayOutlastPause(need.Sequence) {
			paces = append(paces, judge.Unfinished)
		}
	} else if m.mask.NeedsTwoSamples() {
		paces = append(paces, judge.Usual)
	}
	var samples []*judge.Sample
	m.referenceWork[key] = sharedWork{}
	for n, pace := range paces {
		var v variation
		if n > 0 {
			v = variation{number: modelRuns + n, isShifted: n == 1} // every shift is the same, and repeats the first start
		}
		// The quick and the thorough reference of a sequence share their first runs.
		s := observeOnce(r, fmt.Sprint("sample ", n, " of ", judge.Need{Sequence: need.Sequence}.Key()), m.referenceWork[key], func() *judge.Sample {
			return r.sample(need.Sequence, v, pace, m.restTime(need.Sequence))
		})
		samples = append(samples, s)
		if s.Failure != "" {
			break
		}
	}
	m.spec.References[key] = judge.NewReference(&m.spec, need.Sequence, m.mask, m.statesBeforeExpiry(need.Sequence), samples)
	return m.spec.References[key]
}

// referenceFor returns a quick reference that is needed to plan the runs of a trial.
func (r *runner) referenceFor(t *trial, s judge.Sequence) *judge.Reference {
	need := judge.Need{Sequence: r.model.spec.Simplest(s)}
	ref := r.referenceOf(need)
	maps.Copy(t.work, r.model.referenceWork[need.Key()])
	return ref
}

// sample makes one reference run of a sequence. The run keeps reading until the state rests.
func (r *runner) sample(of judge.Sequence, v variation, pace judge.Pace, restTime time.Duration) *judge.Sample {
	// Only the listed order has shown that changes need timers. So one run of a thorough reference does not rely on that.
	mustReadAll := r.model.changesNeedTimers && v.number == modelRuns+thoroughSamples-1
	w := &watch{Sample: judge.Sample{Pace: pace}, skipsReads: r.model.skipsReads && !mustReadAll}
	if r.fillSample(w, of, v, restTime); w.hasMissedChange {
		w = &watch{Sample: judge.Sample{Pace: pace}}
		r.fillSample(w, of, v, restTime)
	}
	return &w.Sample
}

func (r *runner) fillSample(w *watch, of judge.Sequence, v variation, restTime time.Duration) {
	pace := w.Pace
	x := r.observe(v, func(c *client) {
		sendSequence(c, &w.Sample, of)
		if pace == judge.Unfinished {
			w.Readings = readOften(c)
			return
		}
		time.Sleep(c.model.settle + time.Duration(v.number%2)*lingering)
		w.Readings = append(w.Readings, c.read())
		if pace == judge.Late {
			restTime = max(restTime, c.model.lateness()+judge.Covered)
		}
		w.follow(c, forAsLongAs(restTime))
		for n, step := range of.Steps() { // a refusal may have kept a lock that no read needs
			if !w.Answers[n].OK() {
				w.Repeats = append(w.Repeats, &c.send(step).Answer)
			}
		}
	})
	w.Failure = describeFailure(x)
}

// readOften reads while short background work goes on.
func readOften(c *client) (readings []*judge.Reading) {
	c.system.poll(forAsLongAs(c.model.settle), func() bool {
		readings = append(readings, c.read())
		return false
	})
	return readings
}

// setsPace reports whether a move depends on the usual pace of the steps before it.
func setsPace(m judge.Move) bool { return m.Role != judge.RoleStep && m.Role != judge.RoleResume }

// canHurry reports whether a hurried run of a sequence would differ from the usual runs.
func canHurry(s judge.Sequence) bool {
	return len(s) > 1 && !slices.ContainsFunc(s, setsPace)
}

// sendSequence makes the moves of a sequence at the pace of a sample, and records the responses.
func sendSequence(c *client, s *judge.Sample, of judge.Sequence) {
	pace := s.Pace
	if slices.ContainsFunc(of, setsPace) {
		pace = judge.Usual
	}
	var racers []racer
	for n, move := range of {
		isLast := n == len(of)-1
		if pace == judge.Late && isLast {
			time.Sleep(c.model.lateness())
		}
		got := c.makeMove(move)
		if s.SentBy = c.system.age(); got == nil {
			continue
		}
		s.Answers = append(s.Answers, &got.Answer)
		if move.IsRacing {
			racers = append(racers, racer{Op: &judge.Op{Move: move}, got: got})
		}
		if move.IsRacing && (isLast || !of[n+1].IsRacing) {
			slices.SortStableFunc(racers, func(a, b racer) int { return a.Side - b.Side })
			c.keepValuesOf(racers)
		}
		if readsAtOnce := pace == judge.Unfinished && isLast; pace != judge.Hurried && !readsAtOnce {
			c.pauseAfter(move.Index)
		}
	}
	if pace == judge.Hurried { // The background work needs as long as at the usual pace.
		time.Sleep(c.model.lengthOf(of))
	}
}

// makeMove returns nil for a move that is no step.
func (c *client) makeMove(m judge.Move) *answer {
	switch {
	case m.Role == judge.RoleWait:
		c.approach(m)
	case m.Role == judge.RoleJob:
		c.perform(m.Actor)
	case m.Role == judge.RoleRestart:
		time.Sleep(m.After - c.system.age())
		c.restartWithoutRead()
	case m.Role == judge.RoleLeave:
		c.perform(m.Actor)
	case m.Role == judge.RoleReconnect:
		c.perform(leaving(m.Index))
		c.perform(m.Actor)
	case m.Role == judge.RoleResume:
		c.resumeStreams()
	case m.IsRenewal:
		return c.renew(m.Index)
	case m.IsRacing, m.IsLost:
		return c.sendFrom(c.session, m.Index, m.Side)
	default:
		return c.send(m.Index)
	}
	return nil
}
