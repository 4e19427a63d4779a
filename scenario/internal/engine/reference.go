package engine

import (
	"fmt"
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
		if len(m.spec.Allowed) > 0 || m.mayOutlastPause(need.Sequence) {
			paces = append(paces, judge.Unfinished)
		}
	} else if m.mask.NeedsTwoSamples() {
		paces = append(paces, judge.Usual)
	}
	var samples []*judge.Sample
	for n, pace := range paces {
		var v variation
		if n > 0 {
			v = variation{number: modelRuns + n, isShifted: n == 1} // every shift is the same, and repeats the first start
		}
		s := r.sampleOnce(need.Sequence, v, pace)
		samples = append(samples, s.Sample)
		// A thorough reference pays for the runs that it shares too. They stand for the run that is repeated with it.
		m.referenceWork[key] += s.work
		if s.Failure != "" {
			break
		}
	}
	m.spec.References[key] = judge.NewReference(&m.spec, need.Sequence, m.mask, m.statesBeforeExpiry(need.Sequence), samples)
	return m.spec.References[key]
}

// madeSample is a reference run with its work.
type madeSample struct {
	*judge.Sample
	work time.Duration
}

// sampleOnce lets the quick and the thorough reference of a sequence share their first runs.
func (r *runner) sampleOnce(of judge.Sequence, v variation, pace judge.Pace) madeSample {
	m, key := r.model, fmt.Sprint(judge.Need{Sequence: of}.Key(), " ", v.number)
	s, isMade := m.samples[key]
	if !isMade {
		s.Sample, s.work = r.sample(of, v, pace, m.restTime(of))
		m.samples[key] = s
	}
	return s
}

// referenceFor returns a quick reference that is needed to plan the runs of a trial.
func (r *runner) referenceFor(t *trial, s judge.Sequence) *judge.Reference {
	need := judge.Need{Sequence: s}
	ref := r.referenceOf(need)
	t.work[need.Key()] = r.model.referenceWork[need.Key()]
	return ref
}

// sample makes one reference run of a sequence. The run keeps reading until the state rests.
func (r *runner) sample(of judge.Sequence, v variation, pace judge.Pace, restTime time.Duration) (*judge.Sample, time.Duration) {
	w := &watch{Sample: judge.Sample{Pace: pace}}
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
	return &w.Sample, x.Work()
}

// readOften reads while short background work goes on.
func readOften(c *client) (readings []*judge.Reading) {
	c.system.poll(forAsLongAs(c.model.settle), func() bool {
		readings = append(readings, c.read())
		return false
	})
	return readings
}

// sendSequence makes the moves of a sequence at the pace of a sample, and records the responses.
func sendSequence(c *client, s *judge.Sample, of judge.Sequence) {
	pace := s.Pace
	if len(of.Steps()) < len(of) { // A job or a restart sets the pace.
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
	case m.IsRenewal:
		return c.renew(m.Index)
	case m.IsRacing, m.IsLost:
		return c.sendFrom(c.session, m.Index, m.Side)
	default:
		return c.send(m.Index)
	}
	return nil
}
