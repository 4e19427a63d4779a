package engine

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// watch is a reference run that sends the first steps without any read, and then watches the state for a long time.
type watch struct {
	judge.Sample
	reread *judge.Reading   // follows the first reading, and shows what differs in every answer
	atRest []*judge.Reading // the readings after the last change, which [model.learnLateChanges] has dropped
	aging  []state.Field    // see agingFields
	last   *judge.Reading   // nil if it has not followed the state
	waits  []time.Duration  // how long after the step's pause each later reading was due
	cut    string           // why it has ended early; may be empty
	poller string           // what keeps the service busy, if it is never idle
	// hasLostAccess says that the service has begun to refuse a read, such as when a session ends.
	hasLostAccess bool

	// skipsReads makes the watch assume that the state stays as it is, see [model.expectsNoChange]. If a later
	// reading disproves that, hasMissedChange is set.
	skipsReads, hasMissedChange bool
	// hasChangedIdly says that the state has changed while no timer has fired, as when a cache expires.
	hasChangedIdly bool
}

// neverIdle is why a watch ends at its limit on events.
const neverIdle = "the service is never idle"

func (w *watch) play(c *client, steps int, within limit) {
	sendSequence(c, &w.Sample, judge.FirstSteps(steps))
	time.Sleep(c.model.settle)
	w.Readings = append(w.Readings, c.read())
	w.reread = c.read()
	w.skipsReads = w.skipsReads && areEqual(w.Readings[0], w.reread)
	w.follow(c, within)
}

// follow reads with pauses that double.
func (w *watch) follow(c *client, within limit) {
	events, wakeUps, hasSkipped := uint64(0), c.system.wakeUps(), false
	for after := c.model.settle; after < within.length; {
		if events > within.events/2 { // the next pause takes as many
			w.cut, w.poller = neverIdle, c.system.describePoller(after)
			w.hasMissedChange = w.hasMissedChange || hasSkipped && !areEqual(w.last, c.read())
			return
		}
		pause := min(after, within.length-after)
		eventBefore, wasIdle := c.system.Sim.Event(), c.system.wakeUps() == wakeUps
		time.Sleep(pause)
		after += pause
		hasWokenUp := c.system.wakeUps() != wakeUps
		if hasWokenUp { // Otherwise the events are only the aftermath of our own requests.
			events += c.system.Sim.Event() - eventBefore
		}
		previous := cmp.Or(w.last, w.Readings[0])
		if w.skipsReads && after < within.length && c.model.expectsNoChange(after, hasWokenUp) {
			hasSkipped = true
			w.add(previous.DelayedBy(c.system.age()-previous.Age), after)
			continue
		}
		got := c.read()
		if !areEqual(previous, got) {
			isOfThisPause := wasIdle && hasWokenUp && c.model.changesNeedTimers
			w.hasMissedChange = w.hasMissedChange || hasSkipped && !isOfThisPause
			w.hasChangedIdly = w.hasChangedIdly || !hasWokenUp
		}
		hasSkipped, wakeUps = false, c.system.wakeUps()
		if refused := newRefusal(w.Readings[0], got); refused != nil {
			w.cut = fmt.Sprintf("%s then gets %s", refused.Request, refused.Problem)
			w.hasLostAccess = !refused.IsServerFailure()
			return
		}
		w.add(got, after)
	}
}

// expectsNoChange reports whether a watch may skip the reading after a wait. The watches of the
// model skip it if no program has woken up. Later watches know when the first change comes, and
// whether only timers bring changes.
func (m *model) expectsNoChange(after time.Duration, hasWokenUp bool) bool {
	if m.firstChange == 0 {
		return !hasWokenUp
	}
	const margin = 4 // The reading before the change must be made too.
	return margin*after <= m.firstChange || m.changesNeedTimers && !hasWokenUp
}

func (w *watch) add(got *judge.Reading, after time.Duration) {
	w.Readings, w.waits, w.last = append(w.Readings, got), append(w.waits, after), got
}

// newRefusal returns a read that has begun to fail, for another reason than that something is gone. A request without
// an answer is no refusal.
func newRefusal(first, later *judge.Reading) *judge.Answer {
	for i, got := range later.Answers {
		isGone := got.Reason == judge.NotFound || got.Outcome == judge.Unknown && got.Problem == judge.AnError
		if !got.OK() && !isGone && !got.IsMissing() && !got.EndsLike(first.Answers[i]) {
			return got
		}
	}
	return nil
}

// length returns how long a run must follow the state to make a reading.
func (w *watch) length(reading int) time.Duration {
	if reading == 0 {
		return 0
	}
	return w.waits[reading-1]
}

func (w *watch) end() *state.State { return w.Readings[len(w.Readings)-1].State }

// watchLimit returns for how long the state is watched after the first n steps.
func (m *model) watchLimit(n int) limit {
	events := min(eventsToWatch, m.mostEvents)
	events = max(events, m.mostEvents/(eventsToConfirm/eventsToWatch)) // a test can ask for more
	switch {
	case n == len(m.steps):
		return limit{longestWait, events}
	case n == 0, m.scenario.steps[n-1].prepares:
		return limit{}
	}
	return limit{longestWait, events / uint64(len(m.steps)-1)}
}

// watchSteps returns a watch for each number of steps. A watch that fails late keeps its first reading, and leaves the
// failure to the search.
func (r *runner) watchSteps() (watches []*watch) {
	m, skipsReads := r.model, true
	for n := 0; n <= len(m.steps) && m.failure == nil; n++ {
		w := r.watchAfter(n, skipsReads)
		if w.hasMissedChange {
			w, skipsReads = r.watchAfter(n, false), false
		}
		m.skipsReads = w.skipsReads && (n == 0 || m.skipsReads)
		works := func() *judge.Failure { return w.Check(&m.spec, judge.FirstSteps(n)) }
		if works() != nil && n > 0 && w.reread != nil {
			m.steps[n-1].failsLate = true
			w.Readings, w.Failure, w.cut = w.Readings[:1], "", "a longer run fails"
		}
		m.failure = works()
		watches = append(watches, w)
	}
	if !skipsReads { // Some watches have made all their readings, so they show what brings a change.
		m.changesNeedTimers = !slices.ContainsFunc(watches, func(w *watch) bool { return w.hasChangedIdly })
		m.skipsReads = m.changesNeedTimers
	}
	return watches
}

func (r *runner) watchAfter(steps int, skipsReads bool) *watch {
	w := &watch{skipsReads: skipsReads}
	w.Failure = describeFailure(r.observe(variation{}, func(c *client) { w.play(c, steps, r.model.watchLimit(steps)) }))
	return w
}

// learnLateChanges finds out how long the state keeps changing after each step, and drops the readings after that.
// ofRereads masks only what differs in every answer, because the mask of the model may hide a job.
func (m *model) learnLateChanges(watches []*watch, ofRereads *state.Mask) {
	for i, w := range watches[1:] {
		step, last := &m.steps[i], len(w.Readings)-1
		length := max(w.length(last), m.settle)
		if w.cut != "" && (m.watchedFor == 0 || length < m.watchedFor) {
			m.watchedFor, m.watchCut, m.poller = length, w.cut, w.poller
		}
		if w.hasLostAccess {
			m.readableFor = max(m.readableFor, length)
		}
		changes := make([][]state.Field, len(w.Readings))
		for n := 1; n <= last; n++ {
			changes[n] = changesBetween(ofRereads, w.Readings[n-1].State, w.Readings[n].State)
		}
		aging, rests := agingFields(changes), 0
		for n := 1; n <= last; n++ {
			change := state.Change{Before: w.Readings[n-1].State, After: w.Readings[n].State}
			if len(changes[n]) > 0 {
				m.firstChange = min(cmp.Or(m.firstChange, w.length(n)), w.length(n))
			}
			late := slices.DeleteFunc(changes[n], func(f state.Field) bool { return slices.ContainsFunc(aging, f.Overlaps) })
			if len(late) > 0 {
				rests, step.restsAfter = n, w.length(n)
				m.changeLate = append(m.changeLate, late...)
			} else if aged := changesBetween(m.mask, change.Before, change.After); len(aged) > 0 {
				m.spec.Aging, m.aging = append(m.spec.Aging, change), append(m.aging, namesOf(aged)...)
			}
		}
		w.Readings, w.atRest, w.aging = w.Readings[:rests+1], w.Readings[rests+1:], aging
	}
	slices.Sort(m.aging)
	m.aging = slices.Compact(m.aging)
}

// spareReadings is how many more readings a second run makes than its watch has needed. Each doubles the time.
const spareReadings = 2

// lengthWithSpare returns how long a second run follows the state.
func (w *watch) lengthWithSpare() time.Duration {
	return w.length(len(w.Readings) - 1 + min(spareReadings, len(w.atRest)))
}

// allowForLaterJob lengthens the watch after a step, if a second run has come to rest later. That happens if a job sleeps
// for a random time. The job's result would otherwise count as noise, and would never be compared.
func (m *model) allowForLaterJob(step int, w *watch, other *judge.Sample, ofRereads *state.Mask) {
	all := slices.Concat(w.Readings, w.atRest)
	isAging := func(f state.Field) bool { return slices.ContainsFunc(w.aging, f.Overlaps) }
	for n := len(w.Readings); n < len(other.Readings); n++ {
		changes := changesBetween(ofRereads, other.Readings[n-1].State, other.Readings[n].State)
		if late := slices.DeleteFunc(changes, isAging); len(late) > 0 {
			w.Readings, m.steps[step].restsAfter = all[:n+1], w.length(n)
			m.changeLate = append(m.changeLate, late...)
		}
	}
}

func changesBetween(mask *state.Mask, before, after *state.State) (fields []state.Field) {
	for _, d := range mask.Diff(after, before) {
		fields = append(fields, d.Field)
	}
	return fields
}

// agingFields returns the fields that never come to rest, because they have changed before each of the last two readings.
func agingFields(changes [][]state.Field) []state.Field {
	last := len(changes) - 1
	if last < 2 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(changes[last]), func(f state.Field) bool {
		return !slices.ContainsFunc(changes[last-1], f.Overlaps)
	})
}

// failedWatches returns a trial for each step, which repeats the step's watch as a run of the search. Only the first watch
// that has failed is needed.
func failedWatches(m *model) (trials []*trial) {
	first := slices.IndexFunc(m.steps, func(s stepModel) bool { return s.failsLate })
	for i := range m.steps {
		t := trialOfStep(m, i, "watch")
		t.isCovered, t.before = i != first, nil // The watch sends all its steps.
		trials = append(trials, t)
	}
	return trials
}

func sendAndWatch(p *player, a attempt) {
	m, w, steps := p.model, &watch{}, a.sides[0].Index+1
	w.play(p.client, steps, m.watchLimit(steps))
	p.report(w.Check(p.spec, judge.FirstSteps(steps)))
	if steps == len(m.steps) && m.unreadEnd != nil && w.cut == "" {
		p.record.Add(&judge.Op{Move: moveOf(judge.RoleCache), Cache: m.readsDuringJobs(w)})
	}
}
