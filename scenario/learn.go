package scenario

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// modelRuns is how many seeds learn the model.
const modelRuns = 4

// lingering is how much later some reference runs read the state. It changes an age in seconds.
const lingering = time.Second + 3*moment

// walk is a run that sends all steps, and reads the state before the first step and after each step.
type walk struct {
	glances  bool // it also reads while background work goes on
	restarts bool // it restarts the servers after each step, and reads again

	answers   []*answer // of the steps, up to the first that fails
	reads     [][]*answer
	states    []*state.State
	early     [][]glance     // for each state
	restarted []*state.State // for each state; nil without a restart
}

// glance is the state some time after a step.
type glance struct {
	after time.Duration
	state *state.State
}

func (w *walk) play(c *customer) {
	w.settle(c)
	for i := range c.steps {
		w.answers = append(w.answers, c.send(i))
		if !w.answers[i].ok() {
			return
		}
		w.settle(c)
	}
}

// settle waits for background work, and reads the state.
func (w *walk) settle(c *customer) {
	began := c.now()
	var early []glance
	for after := time.Duration(0); w.glances && after < c.model.settle; after = max(3*after, moment) {
		c.sleepUntil(began + after)
		early = append(early, glance{after, c.look()})
	}
	c.sleepUntil(began + c.model.settle)
	if w.glances { // so that fields such as an age differ from those of other walks
		time.Sleep(lingering)
	}
	settled, reads := c.lookAtAnswers(nil)
	var restarted *state.State
	if w.restarts && c.restart() {
		c.poll(c.model.patience(), func() bool {
			restarted = c.look()
			return hasSameProblems(restarted, settled)
		})
	}
	w.states, w.reads = append(w.states, settled), append(w.reads, reads)
	w.early, w.restarted = append(w.early, early), append(w.restarted, restarted)
}

// learn makes the runs that fill the model. The error says why the scenario cannot be searched.
func (r *runner) learn() error {
	m := r.model
	plain, shifted, restarting := &walk{}, &walk{glances: true}, &walk{restarts: true}
	x := r.observeForModel(variation{isRecorded: true}, plain.play)
	if m.failure != "" {
		return nil
	}
	if err := plain.check(m.scenario, x); err != nil {
		return err
	}
	for i := range m.steps {
		m.steps[i].answer = plain.answers[i]
	}
	x = r.observeForModel(variation{number: 1, isShifted: true, isRecorded: true}, shifted.play)
	r.observeForModel(variation{number: 2}, restarting.play)
	if m.failure != "" {
		return nil
	}
	if err := shifted.checkLike(plain, m.scenario, x); err != nil {
		return err
	}
	m.learnMask(plain, shifted)
	r.learnDurations()
	r.learnSerials(plain)
	m.learnCounters(plain, restarting)
	m.learnEffects(plain)
	m.learnPauses(shifted)
	for n, s := range plain.states {
		m.references[demand{course: inOrder(n)}.key()] = &reference{mask: m.mask, states: []*state.State{s, shifted.states[n]}}
	}
	if err := r.rehearse(); err != nil || m.failure != "" {
		return err
	}
	m.pairs = m.listPairs()
	return r.checkSecondReplica()
}

// checkSecondReplica sends the first step to the second replica. If that replica refused everything, no race would fail.
func (r *runner) checkSecondReplica() error {
	steps := r.model.scenario.steps
	first := slices.IndexFunc(steps, func(step *Step) bool { return !step.prepares })
	var got *answer
	x := r.observeForModel(variation{isRecorded: true}, func(c *customer) {
		c.sendAll(inOrder(first).steps)
		got = c.sendWith(c.steps[first], c.values, 1)
	})
	if r.model.failure != "" || got.ok() {
		return nil
	}
	return refusalError(&steps[first].action, got, "from the second replica, without any fault; "+
		"correct that replica's address, and let the replicas share their sessions", x)
}

// observeForModel makes a run without faults, unless such a run has failed.
func (r *runner) observeForModel(v variation, play func(*customer)) *run.Result {
	if r.model.failure != "" {
		return nil
	}
	x := r.observe(v, play)
	r.model.failure = describeFailure(x)
	return x
}

// learnMask finds the fields that differ between two runs, and the identifiers that steps save.
func (m *model) learnMask(plain, shifted *walk) {
	m.mask = state.NewMask(m.scenario.ignored)
	for n := range plain.states {
		m.mask.Learn(shifted.states[n], plain.states[n])
	}
	for i, step := range m.scenario.steps {
		for _, s := range step.saves {
			id := state.Identifier{Name: s.name, Field: s.from[strings.LastIndex(s.from, ".")+1:]}
			for n, got := range plain.reads[i+1] {
				if slices.Contains(got.used, s.name) {
					id.Askers = append(id.Askers, m.scenario.reads[n].name)
				}
			}
			for n := i; n < len(m.steps); n++ {
				m.mask.LearnIdentifier(id, plain.states[n], plain.states[n+1])
			}
		}
	}
}

// learnEffects finds the fields that each step changes.
func (m *model) learnEffects(plain *walk) {
	for i := range m.steps {
		before, after := plain.states[i], plain.states[i+1]
		m.steps[i].effects = nil
		for _, d := range m.mask.Diff(after, before) {
			m.steps[i].effects = append(m.steps[i].effects, d.Field)
		}
		for n, a := range after.Answers {
			if before.Answers[n].Skipped && !a.Skipped && a.Problem == "" && !m.scenario.steps[i].prepares {
				m.steps[i].effects = append(m.steps[i].effects, state.Field{Read: a.Read})
			}
		}
	}
}

// learnCounters masks the numbers that a clean restart resets, such as statistics. A number stays in the comparison
// if the steps that change it have no effect that lasts. A restart then loses those steps, which is a finding.
func (m *model) learnCounters(plain, restarting *walk) {
	var reset []state.Field
	for n, restarted := range restarting.restarted {
		if restarted != nil {
			reset = append(reset, m.mask.ChangedNumbers(restarting.states[n], restarted)...)
		}
	}
	m.learnEffects(plain)
	lasts := func(f state.Field) bool { return !slices.Contains(reset, f) }
	for _, f := range reset {
		changers := slices.DeleteFunc(slices.Clone(m.steps), func(s stepModel) bool { return !slices.Contains(s.effects, f) })
		isSideEffect := slices.ContainsFunc(changers, func(s stepModel) bool { return slices.ContainsFunc(s.effects, lasts) })
		if isSideEffect && !slices.Contains(m.counters, f) {
			m.counters = append(m.counters, f)
		}
		if isSideEffect || len(changers) == 0 {
			m.mask.Ignore(f)
		}
	}
}

// learnPauses finds out how long the state keeps changing after each step. A worker that polls can be anywhere in
// its round, so the pause has a margin.
func (m *model) learnPauses(w *walk) {
	for i := range m.steps {
		for _, g := range w.early[i+1] {
			if m.mask.Matches(g.state, w.states[i+1]) {
				continue
			}
			m.steps[i].hasJob = true
			if g.after > 0 {
				m.steps[i].pause = min(3*g.after+2*time.Second, m.settle)
			}
		}
	}
}

// rehearse sends the steps at the pace of the search, and notes which data they touch. If a step fails, it has needed
// background work that no read shows, so the step before it gets a long pause.
func (r *runner) rehearse() error {
	m := r.model
	for {
		var survey *fault.Survey
		var refusal *answer
		failed := none
		x := r.observeForModel(variation{number: 3, isRecorded: true, surveys: true}, func(c *customer) {
			inSimulator(func() { survey = c.parts.Machines.Injector.Survey(nil, nil, nil) })
			for i := 0; i < len(c.steps) && failed == none; i++ {
				inSimulator(func() { survey.BeginStep(c.steps[i].name, true) })
				m.steps[i].begins = c.now() - c.parts.Plan.Ready
				if refusal = c.send(i); !refusal.ok() {
					failed = i
				}
				time.Sleep(m.steps[i].pause)
			}
		})
		switch {
		case m.failure != "":
			return nil
		case failed == none:
			for i, step := range m.scenario.steps {
				m.steps[i].data = survey.Footprint(step.name)
			}
			return nil
		case failed == 0:
			return refusalError(&m.scenario.steps[0].action, refusal, "if it comes right after the start; "+
				"let the run wait for the service, such as with Ready(faultline.Listens(8080))", x)
		case m.steps[failed-1].pause == m.settle:
			why := fmt.Sprintf("in some runs without faults; if it needs more than %v after the step before it, raise Options.QuietFor", m.settle)
			return refusalError(&m.scenario.steps[failed].action, refusal, why, x)
		}
		m.steps[failed-1].pause = m.settle
	}
}
