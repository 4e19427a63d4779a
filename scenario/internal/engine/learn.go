package engine

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// modelRuns is how many seeds learn the model.
const modelRuns = 4

// learner makes the runs that fill the model.
type learner struct {
	*runner
	*model
	plain      stepwiseRun
	shifted    stepwiseRun // at another time and with other IDs, and with early reads
	second     stepwiseRun // at the same time as that run, with another seed
	restarting stepwiseRun // with a restart after each step
	doubts     []doubt
	watches    []*watch // for each number of steps
}

// learn fills the model. The error says why the scenario cannot be searched.
func (r *runner) learn() error {
	l := &learner{runner: r, model: r.model, shifted: stepwiseRun{readsEarly: true, lingers: true}}
	for _, stage := range []func() error{
		l.learnReads, l.learnStreams, l.tryRequests, l.learnPace, l.learnStates, l.checkReads, l.checkVisible,
		l.learnTraffic, l.checkSecondReplica, l.learnJobs, l.learnOldRelease,
	} {
		if err := stage(); err != nil || l.failure != nil {
			return err
		}
	}
	return nil
}

// mustPass makes a run without faults, and reports whether it has passed. Otherwise its failure stands for all runs.
func (l *learner) mustPass(v variation, play func(*client)) (*run.Result, bool) {
	x := l.observe(v, play)
	if text := describeFailure(x); text != "" {
		l.failure = judge.FailedReference(text)
	}
	return x, l.failure == nil
}

// learnReads finds out what a state consists of: the replicas that Go functions can reach, and the
// routes of the fakes. A path with a random ID is no route. If a run fails, the next stage says so.
func (l *learner) learnReads() error {
	var replicas []string
	var routes [2][]string
	for n := range routes {
		l.observe(variation{number: n, isShifted: n > 0, surveys: true}, func(c *client) {
			l.reusesStart = c.system.Startup.First.IsSaved()
			if slices.ContainsFunc(c.reads, func(read *action) bool { return read.api == nil }) {
				sendAndRest(c)
				c.sendReads()
				replicas, routes[n] = findSecondReplicas(c), c.usedRoutes()
			}
		})
		if len(routes[0]) == 0 {
			break
		}
	}
	l.routes = slices.DeleteFunc(routes[0], func(route string) bool {
		return !slices.ContainsFunc(routes[1], func(other string) bool { return state.SameOutline(route, other) })
	})
	if l.secondReplicas = replicas; replicas != nil {
		l.scenario.addReplicasOfFunctions(replicas)
	}
	return nil
}

// tryRequests checks that the steps and the reads work.
func (l *learner) tryRequests() error {
	x, ok := l.mustPass(variation{isRecorded: true}, l.plain.play)
	if !ok {
		return nil
	}
	if err := l.checkPlainRun(x); err != nil || l.failure != nil {
		return err
	}
	l.workOfRun, l.keyWorkOfRun = x.Work(), x.System.KeyWork
	for i := range l.steps {
		got := l.plain.answers[i]
		l.steps[i].answer, l.spec.Steps[i].Supplies = got, len(got.supplies.values)+len(got.supplies.cookies) > 0
	}
	for _, got := range l.plain.reads[len(l.steps)] {
		l.usedByReads = append(l.usedByReads, got.used...)
	}
	if x, ok = l.mustPass(variation{number: 1, isShifted: true, isRecorded: true}, l.shifted.play); !ok {
		return nil
	}
	return l.checkShiftedRun(x)
}

// learnPace finds out how long the state keeps changing after each step. A worker that polls can be anywhere in its
// round, so each pause has a margin.
func (l *learner) learnPace() error {
	mask := l.maskFrom(l.shifted.states)
	for i := range l.steps {
		for _, early := range l.shifted.early[i+1] {
			if mask.Matches(early.state, l.shifted.states[i+1]) {
				continue
			}
			l.steps[i].hasShortJob = true
			if early.after > 0 {
				l.steps[i].pause = min(3*early.after+2*time.Second, l.settle)
			}
		}
	}
	return l.rehearse()
}

// maskFrom returns a mask of the fields in which the states of another run differ from the plain run.
func (l *learner) maskFrom(states []*state.State) *state.Mask {
	mask := state.NewMask(l.scenario.ignored)
	for n, s := range states {
		mask.Learn(s, l.plain.states[n])
	}
	return mask
}

// rehearse sends the steps at the pace of the search, and notes which data they touch. If a step fails, it has needed
// background work that no read shows, so the step before it gets a long pause.
func (l *learner) rehearse() error {
	for {
		var survey *fault.Survey
		var last *answer
		var sent int
		var stepsEnd time.Duration
		x, ok := l.mustPass(variation{number: 3, isRecorded: true, surveys: true}, func(c *client) {
			inSimulator(func() { survey, l.ready = c.system.Machines.Injector.Survey(nil, nil, nil), c.system.Plan.Ready })
			for ; sent < len(c.steps); sent++ {
				inSimulator(func() { survey.BeginStep(c.steps[sent].name, true) })
				l.steps[sent].begins = c.system.now() - l.ready
				if last = c.send(sent); !last.isAsListed {
					return
				}
				c.pauseAfter(sent)
			}
			inSimulator(func() { survey.BeginStep("", true) })
			stepsEnd = c.system.now()
			time.Sleep(l.settle)
		})
		switch {
		case !ok:
			return nil
		case sent == len(l.steps):
			for i, step := range l.scenario.steps {
				l.steps[i].data = survey.Footprint(step.name)
			}
			l.backEnds, l.busyTime = survey.BackEnds(), max(survey.LastChange().Sub(0)-stepsEnd, 0)
			return nil
		case sent == 0:
			return refusalError(&l.scenario.steps[0].action, last, "if it comes right after the start; "+
				"let the run wait for the service, such as with Ready(faultline.Listens(8080))", x)
		case l.steps[sent-1].pause == l.settle:
			why := fmt.Sprintf("in some runs without faults; if it needs more than %v after the step before it, raise Options.QuietFor", l.settle)
			return refusalError(&l.scenario.steps[sent].action, last, why, x)
		}
		l.steps[sent-1].pause = l.settle
	}
}

// learnStates finds the state after each step, and how it is compared.
func (l *learner) learnStates() error {
	l.learnSignedOut(&l.plain)
	if l.watches = l.watchSteps(); l.failure != nil {
		return nil
	}
	dependsOnReads := l.learnMask()
	if l.failure != nil {
		return nil
	}
	l.learnIdentifiers()
	l.learnDurations()
	l.learnCountedIDs()
	if dependsOnReads {
		l.addReferences()
		l.learnCaches(l.states)
	}
	l.learnStatistics()
	if l.failure != nil {
		return nil
	}
	l.learnStartupRequests()
	l.learnGenerated()
	l.learnDated()
	l.learnEffects()
	l.addReferences()
	l.learnUnreadEnd()
	return nil
}

// learnMask finds the fields that vary by themselves. It reports whether the state seems to depend on earlier reads.
//
// Two stepwise runs are enough for most services. But a slow job or a cache can make such runs differ in a field that
// matters. Then each state gets a second run of its own, which reads only at its end.
func (l *learner) learnMask() (dependsOnReads bool) {
	l.mask, l.states = state.NewMask(l.scenario.ignored), nil
	for _, w := range l.watches {
		l.states = append(l.states, w.Readings[0].State)
		l.mask.Learn(w.reread.State, w.Readings[0].State)
	}
	ofRereads := l.mask.Clone()
	l.second.lingers = true
	if _, ok := l.mustPass(variation{number: modelRuns, isShifted: true}, l.second.play); !ok {
		return false
	}
	for n, s := range l.second.states {
		l.mask.Learn(s, l.plain.states[n])
	}
	for n, unread := range l.states {
		dependsOnReads = dependsOnReads || !l.mask.Matches(l.plain.states[n], unread) || !l.mask.Matches(l.shifted.states[n], unread)
		stale, local := l.mask.Lagging(l.states[max(n-1, 0)], unread)
		dependsOnReads, l.spec.Local = dependsOnReads || len(stale) > 0, append(l.spec.Local, local...)
	}
	l.learnLateChanges(l.watches, ofRereads)
	if !dependsOnReads && len(l.changeLate) == 0 && l.shortJobTime() < l.settle {
		return false
	}
	l.mask = ofRereads.Clone()
	for n, w := range l.watches {
		v := variation{number: modelRuns + 1, isShifted: true}
		other := l.sample(judge.FirstSteps(n), v, judge.Usual, w.lengthWithSpare())
		if l.failure = other.Check(&l.spec, judge.FirstSteps(n)); l.failure != nil {
			return false
		}
		if n > 0 {
			l.allowForLaterJob(n-1, w, other, ofRereads)
		}
		judge.LearnVariation(l.mask, other, &w.Sample)
	}
	return dependsOnReads
}

// learnEffects finds the fields that each step changes.
func (l *learner) learnEffects() {
	for i, step := range l.scenario.steps {
		before, after := l.states[i], l.states[i+1]
		effects := changesBetween(l.mask.Comparing(l.spec.Dated), before, after)
		if l.steps[i].restsAfter > 0 {
			effects = append(effects, changesBetween(l.mask, l.watches[i].end(), l.watches[i+1].end())...)
		}
		for n, a := range after.Answers {
			if before.Answers[n].Skipped && !a.Skipped && a.Problem == "" && !step.prepares {
				effects = append(effects, state.Field{Read: a.Read})
			}
		}
		l.spec.Steps[i].Effects = effects
	}
}

// addReferences makes each watch the quick reference of its steps.
func (l *learner) addReferences() {
	for n, w := range l.watches {
		need := judge.Need{Sequence: judge.FirstSteps(n)}
		earlier := l.statesBeforeExpiry(need.Sequence)
		l.spec.References[need.Key()] = judge.NewReference(&l.spec, need.Sequence, l.mask, earlier, []*judge.Sample{&w.Sample})
	}
}

// checkSecondReplica sends the first step to the second replica. If that replica refused everything, no race would fail.
// It also finds out which Go functions reach another server there.
func (l *learner) checkSecondReplica() error {
	if !slices.ContainsFunc(l.spec.Steps, func(step judge.Step) bool { return step.HasReplicas }) {
		return nil
	}
	steps := l.scenario.steps
	first := slices.IndexFunc(steps, func(step *Step) bool { return !step.prepares })
	var got *answer
	x, ok := l.mustPass(variation{isRecorded: true, surveys: true}, func(c *client) {
		c.sendAll(judge.FirstSteps(first).Steps())
		for i := first; i < len(steps); i++ {
			var last *answer
			used := usageOf(c.system, func() { last = c.sendFrom(c.session, i, 1) })
			if got = cmp.Or(got, last); steps[i].api == nil {
				l.spec.Steps[i].HasReplicas = !used.isServed || !slices.Equal(used.servers, l.steps[i].servers)
			}
			c.session = c.session.with(last)
			c.pauseAfter(i)
		}
	})
	if !ok || got.isAsListed {
		return nil
	}
	return refusalError(&steps[first].action, got, "from the second replica, without any fault; "+
		"correct that replica's address, and let the replicas share their sessions", x)
}
