package engine

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/previous"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// oldRelease is what runs without faults have shown of a release that the scenario upgrades from.
type oldRelease struct {
	*previous.Release `shared:"-"`
	replaced          []string // the commands that an upgrade stops
	notes             []string

	accepted, lacking []int // steps
	lackingReads      []string
	refusals          []string // describe the steps and the reads that it lacks
	readsChangeData   bool
	rollout           *rollout // is nil until a rolling upgrade needs it

	// quick has one run of each release with all accepted steps. Its early readings serve the upgrades after
	// fewer steps.
	quick judge.Releases

	thorough      map[string]*judge.Releases // by upgrade.key
	sampled       map[string]*judge.Releases // likewise; one run of each release, for rolling upgrades
	interruptions map[string][]plannedRun    // likewise
	failures      map[string]*kernel.Failure // see runner.failureOfUpgrade
}

// UpgradeFrom implements scenario.Scenario.UpgradeFrom.
func (s *Scenario) UpgradeFrom(revision string) { s.setUpgrade(mention{revision, callerPlace()}) }

// RollingUpgradeFrom implements scenario.Scenario.RollingUpgradeFrom.
func (s *Scenario) RollingUpgradeFrom(revision string) {
	s.isRolling = true
	s.setUpgrade(mention{revision, callerPlace()})
}

func (s *Scenario) setUpgrade(from mention) {
	switch {
	case from.name == "":
		s.mistake(from.place, `%s needs a git revision, or "latest"`, s.upgradeMethod())
	case s.upgradeFrom.name != "":
		s.mistake(from.place, "the scenario already upgrades from %s; give each release a test of its own", s.upgradeFrom.name)
	}
	s.upgradeFrom = from
}

func (s *Scenario) upgradeMethod() string {
	if s.isRolling {
		return "RollingUpgradeFrom"
	}
	return "UpgradeFrom"
}

// upgradeError adds the line of [Scenario.UpgradeFrom] to an error, which may be nil.
func (s *Scenario) upgradeError(err error) error {
	if errors.Is(err, previous.ErrNotLinked) {
		err = fmt.Errorf("%w; write the revision as a constant in the test's package, and run the service with "+
			"World.Command", err)
	}
	if err != nil {
		return fmt.Errorf("scenario: %s: %s(%q): %w", s.upgradeFrom.place, s.upgradeMethod(), s.upgradeFrom.name, err)
	}
	return nil
}

// checkRevision returns an error if the build has not found the release of [Scenario.UpgradeFrom].
func (s *Scenario) checkRevision() error {
	if s.upgradeFrom.name == "" {
		return nil
	}
	_, err := previous.Find(s.upgradeFrom.name)
	return s.upgradeError(err)
}

func (l *learner) learnOldRelease() (err error) {
	if revision := l.scenario.upgradeFrom.name; revision != "" {
		l.old, err = l.oldReleaseOf(revision)
	}
	if err == nil && l.scenario.isRolling {
		err = l.learnRollout(l.old)
	}
	return l.scenario.upgradeError(err)
}

// oldReleaseOf returns a release, and makes its runs if that has not been done. A pin can have another release
// than the scenario.
func (r *runner) oldReleaseOf(revision string) (*oldRelease, error) {
	if i := slices.IndexFunc(r.releases, func(o *oldRelease) bool { return o.Is(revision) }); i >= 0 {
		return r.releases[i], nil
	}
	release, err := previous.Find(revision)
	if err != nil {
		return nil, err
	}
	o := &oldRelease{
		Release:       release,
		accepted:      judge.FirstSteps(len(r.model.steps)).Steps(),
		thorough:      map[string]*judge.Releases{},
		sampled:       map[string]*judge.Releases{},
		interruptions: map[string][]plannedRun{},
		failures:      map[string]*kernel.Failure{},
	}
	if err := r.learnRequests(o); err != nil {
		return nil, err
	}
	if err := r.learnReferences(o); err != nil {
		return nil, err
	}
	r.releases = append(r.releases, o)
	return o, nil
}

// oldRun is a run of the old release that sends the accepted steps, and reads before and after each.
type oldRun struct {
	hasBegun bool
	sending  int // the step that has no answer yet, or -1
	refusals map[int]string
	readings []*judge.Reading
	survey   *fault.Survey
}

// ofReads stands for the reads in a survey.
const ofReads = "the reads"

func (p *oldRun) play(c *client, o *oldRelease) {
	inSimulator(func() {
		p.hasBegun, p.survey = true, c.system.Machines.Injector.Survey(nil, nil, nil)
		o.replaced, o.notes = c.system.Upgrade.Replaced, slices.Concat(o.Notes, c.system.Upgrade.Notes)
	})
	read := func() {
		inSimulator(func() { p.survey.BeginStep(ofReads, true) })
		p.readings = append(p.readings, c.read())
		inSimulator(func() { p.survey.BeginStep("", true) })
	}
	read()
	for _, step := range o.accepted {
		p.sending = step
		got := c.sendAll([]int{step})
		if p.sending = -1; got != nil {
			p.refusals[step] = got.String()
		} else {
			read()
		}
	}
}

// learnRequests finds out which steps and reads the old release has. A step that it refuses may still change
// something, so the run is repeated without such steps.
func (r *runner) learnRequests(o *oldRelease) error {
	for s := r.model.scenario; ; {
		p := &oldRun{sending: -1, refusals: map[int]string{}}
		v := variation{from: o.Release, number: 1, isShifted: true, isRecorded: true, surveys: true}
		x := r.observe(v, func(c *client) { p.play(c, o) })
		switch {
		case x.SetupErr != nil:
			r.broken = nil // the working tree can still run
			return x.SetupErr
		case x.Failure == nil:
		case !p.hasBegun:
			return o.errorOf(x, "does not start; give it the variables and files that it needs, and its own "+
				"arguments with Command.Formerly")
		case p.sending < 0:
			return o.errorOf(x, "fails by itself, without a fault; name another revision")
		default: // the working tree may have fixed this crash
			p.refusals[p.sending] = x.Failure.Kind
		}
		for step := range s.steps {
			if refusal, ok := p.refusals[step]; ok {
				o.lacking, o.refusals = append(o.lacking, step), append(o.refusals, s.steps[step].name+" gets "+refusal)
			}
		}
		o.accepted = slices.DeleteFunc(o.accepted, func(step int) bool { return slices.Contains(o.lacking, step) })
		changesData := func(i int) bool { return !s.steps[i].prepares && !s.steps[i].isRefused }
		if len(p.refusals) > 0 && !slices.ContainsFunc(o.accepted, changesData) {
			return o.errorOf(x, "accepts no step, so it would have no data to upgrade; add a step that both "+
				"releases have\n"+artifact.Visible(o.refusals[0]))
		}
		if len(p.refusals) == 0 {
			o.learnReads(s, p)
			return nil
		}
	}
}

func (o *oldRelease) learnReads(s *Scenario, p *oldRun) {
	touched := p.survey.Footprint(ofReads)
	o.readsChangeData, o.quick.Old = touched.Conflicts(touched), &judge.Upgrade{Earlier: p.readings}
	for i, read := range s.reads {
		if read.replica == 0 && !slices.ContainsFunc(p.readings, func(r *judge.Reading) bool { return r.Answers[i].OK() }) {
			o.lackingReads = append(o.lackingReads, read.name)
			o.refusals = append(o.refusals, read.name+" gets "+p.readings[len(p.readings)-1].Answers[i].String())
		}
	}
}

func (o *oldRelease) errorOf(x *run.Result, problem string) error {
	text := o.Name + " " + problem
	if x.Failure != nil {
		text += "\n" + x.Failure.Message
	}
	for _, note := range o.notes {
		text += "\n" + note
	}
	if x.System != nil {
		text += endOfLog(x)
	}
	return errors.New(text)
}

// learnReferences makes the quick references, and learns what varies in the old release.
func (r *runner) learnReferences(o *oldRelease) error {
	m, all, shifted := r.model, &upgrade{from: o, before: o.accepted, isRead: true}, o.quick.Old
	old, x := r.restartOf(all, variation{from: o.Release, isRecorded: true})
	if old.End == nil {
		return o.errorOf(x, "fails its own steps or a clean restart, without a fault; name another revision")
	}
	o.quick = judge.Releases{Old: old, Mask: m.mask.Clone(), Lacking: o.lacking, Timed: m.changeLate}
	var states []*state.State
	for n, reading := range old.Earlier {
		states = append(states, reading.State)
		if len(m.changeLate) == 0 { // otherwise a job or a cache may be at another stage
			o.quick.Mask.Learn(shifted.Earlier[n].State, reading.State)
		}
	}
	o.quick.OldFields = o.quick.Mask.FieldsOf(append(states, old.After.State, old.End.State)...)
	o.quick.Fresh, _ = r.restartOf(all, variation{})
	learnVolatile(&o.quick)
	return nil
}

// learnVolatile finds the times and generated values that change without an upgrade.
func learnVolatile(r *judge.Releases) {
	for _, d := range append(r.Old.Rewritten(r.Mask), r.Fresh.Rewritten(r.Mask)...) {
		r.Volatile = append(slices.Clip(r.Volatile), d.Field)
	}
}

// restartOf makes a reference run with the requests of an upgrade. Its record has no end if the run has failed.
func (r *runner) restartOf(plan *upgrade, v variation) (*judge.Upgrade, *run.Result) {
	record := &judge.Upgrade{}
	x := r.observe(v, func(c *client) {
		u := newUpgrader(c, plan)
		u.playReference()
		record = &u.record
	})
	return record, x
}

// quickReferences returns references that need no further run, or nil. With a cache or a slow job, the early
// readings do not show the state after their steps.
func (o *oldRelease) quickReferences(m *model, u *upgrade) *judge.Releases {
	if u.rolls {
		return o.sampled[u.key()]
	}
	n, quick := len(u.before), o.quick
	if n > len(o.accepted) || !slices.Equal(u.before, o.accepted[:n]) || len(m.changeLate) > 0 || quick.Fresh.End == nil {
		return nil
	}
	quick.Old = &judge.Upgrade{After: o.quick.Old.Earlier[n], End: o.quick.Old.End}
	quick.Fresh = &judge.Upgrade{
		After:   o.quick.Fresh.Earlier[n],
		Answers: map[int]*judge.Answer{},
		End:     &judge.Reading{State: m.states[len(m.steps)]},
	}
	for i, step := range m.steps {
		quick.Fresh.Answers[i] = &step.answer.Answer
	}
	return &quick
}

// addReferencesOf makes the references that a verdict has missed. One run of each release is
// enough for most rolling upgrades.
func (r *runner) addReferencesOf(u *upgrade) {
	if o := u.from; u.rolls && o.sampled[u.key()] == nil {
		o.sampled[u.key()] = r.sampleReleases(u, 1)
	} else {
		o.thorough[u.key()] = r.sampleReleases(u, thoroughSamples/2)
	}
}

// sampleReleases sends the requests of an upgrade to each release by itself, count times.
func (r *runner) sampleReleases(u *upgrade, count int) *judge.Releases {
	key, bill := fmt.Sprint(u.from.Commit, " ", u.key(), " ", count), sharedWork{}
	r.model.referenceWork[key] = bill
	return observeOnce(r, key, bill, func() *judge.Releases { return r.observeReleases(u, key, count) })
}

func (r *runner) observeReleases(u *upgrade, key string, count int) *judge.Releases {
	o := u.from
	refs := o.quick
	refs.Key, refs.Mask = key, refs.Mask.Clone()
	sample := func(from *previous.Release) (first *judge.Upgrade) {
		for n := range count {
			record, _ := r.restartOf(u, variation{from: from, number: n * modelRuns, isShifted: n == 1})
			if n == 0 {
				first = record
			} else if first.End != nil && record.End != nil {
				refs.Mask.Learn(record.After.State, first.After.State)
				refs.Mask.Learn(record.End.State, first.End.State)
				learnTurns(refs.Mask, record.Mixed, first.Mixed)
			}
		}
		return first
	}
	refs.Old, refs.Fresh = sample(o.Release), sample(nil)
	learnVolatile(&refs)
	return &refs
}

// fullest returns after how many steps the old release shows the most data.
func (o *oldRelease) fullest() (steps int) {
	for n, reading := range o.quick.Old.Earlier {
		if reading.State.Size() >= o.quick.Old.Earlier[steps].State.Size() {
			steps = n
		}
	}
	return steps
}

// limits says what a pass has upgraded from. o may be nil.
func (o *oldRelease) limits() []string {
	if o == nil {
		return nil
	}
	return nonEmpty(append([]string{
		fmt.Sprintf("the upgrades go from %s (commit %.10s) to the working tree", o.Name, o.Commit),
		listOf("sent only after the upgrade, because "+o.Name+" lacks them", o.refusals),
	}, o.notes...)...)
}

// warnings says why the upgrades may test little. o may be nil.
func (o *oldRelease) warnings(hasSearched bool) []string {
	if o == nil {
		return nil
	}
	readings := o.quick.Old.Earlier
	showsStep := func(later *judge.Reading) bool {
		return !o.quick.Mask.Matches(later.State, readings[0].State) || later.State.Size() > readings[0].State.Size()
	}
	switch {
	case !hasSearched:
		return []string{"no upgrade was tried"}
	case o.IsCurrent:
		return []string{"the working tree is " + o.Name + ", so the upgrade changes nothing"}
	case !slices.ContainsFunc(readings, showsStep):
		return []string{"no read sees a step in " + o.Name + ", so an upgrade can lose data unnoticed; " +
			"add a Read that both releases have"}
	}
	return nil
}
