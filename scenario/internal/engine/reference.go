package engine

import (
	"fmt"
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
		for n, step := range of.All() { // a refusal may have kept a lock that no read needs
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

// sendSequence sends the steps of a sequence at the pace of a sample, and records their answers.
func sendSequence(c *client, s *judge.Sample, of judge.Sequence) {
	if of.Firing != nil {
		sendAroundFiring(c, s, of)
		return
	}
	var sides [2]*answer
	all := of.All()
	for n, step := range all {
		if s.Pace == judge.Late && n == len(all)-1 {
			time.Sleep(c.model.lateness())
		}
		var got *answer
		if n < len(of.Steps) {
			got = c.send(step)
		} else {
			side := of.Sides[n-len(of.Steps)]
			got = c.sendFrom(c.session, step, side)
			sides[side] = got
		}
		s.Answers, s.SentBy = append(s.Answers, &got.Answer), c.system.age()
		if readsAtOnce := s.Pace == judge.Unfinished && n == len(all)-1; s.Pace != judge.Hurried && !readsAtOnce {
			c.pauseAfter(step)
		}
	}
	c.keepPair(of.Pair, sides)
	if s.Pace == judge.Hurried { // the background work needs as long as at the usual pace
		time.Sleep(c.model.lengthOf(of))
	}
}
