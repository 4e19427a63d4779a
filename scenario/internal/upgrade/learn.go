package upgrade

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/previous"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/state"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// OldRelease is what runs without faults have shown of a release that the scenario upgrades from.
type OldRelease struct {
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

	thorough      map[string]*judge.Releases // by Upgrade.key
	sampled       map[string]*judge.Releases // likewise; one run of each release, for rolling upgrades
	interruptions map[string][]trial.Run     // likewise
	failures      map[string]*kernel.Failure // see Runner.failureOfUpgrade
}

// oldReleaseOf returns a release, and makes its runs if that has not been done. A pin can have another release
// than the scenario.
func (r *Runner) oldReleaseOf(revision string) (*OldRelease, error) {
	if i := slices.IndexFunc(r.releases, func(o *OldRelease) bool { return o.Is(revision) }); i >= 0 {
		return r.releases[i], nil
	}
	release, err := previous.Find(revision)
	if err != nil {
		return nil, err
	}
	o := &OldRelease{
		Release:       release,
		accepted:      judge.FirstSteps(len(r.model.Steps)).Steps(),
		thorough:      map[string]*judge.Releases{},
		sampled:       map[string]*judge.Releases{},
		interruptions: map[string][]trial.Run{},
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

func (p *oldRun) play(c *client.Client, o *OldRelease) {
	system.InSimulator(func() {
		p.hasBegun, p.survey = true, c.System.Machines.Injector.Survey(nil, nil, nil)
		o.replaced, o.notes = c.System.Upgrade.Replaced, slices.Concat(o.Notes, c.System.Upgrade.Notes)
	})
	read := func() {
		system.InSimulator(func() { p.survey.BeginStep(ofReads, true) })
		p.readings = append(p.readings, c.Read())
		system.InSimulator(func() { p.survey.BeginStep("", true) })
	}
	read()
	for _, step := range o.accepted {
		p.sending = step
		got := c.SendAll([]int{step})
		if p.sending = -1; got != nil {
			p.refusals[step] = got.String()
		} else {
			read()
		}
	}
}

// learnRequests finds out which steps and reads the old release has. A step that it refuses may still change
// something, so the run is repeated without such steps.
func (r *Runner) learnRequests(o *OldRelease) error {
	for s := r.model.Scenario; ; {
		p := &oldRun{sending: -1, refusals: map[int]string{}}
		v := reference.Variation{From: o.Release, Number: 1, IsShifted: true, IsRecorded: true, Surveys: true}
		x := r.references.Observe(v, func(c *client.Client) { p.play(c, o) })
		switch {
		case x.SetupErr != nil:
			r.references.Broken = nil // the working tree can still run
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
		for step := range s.Steps {
			if refusal, ok := p.refusals[step]; ok {
				o.lacking, o.refusals = append(o.lacking, step), append(o.refusals, s.Steps[step].Name+" gets "+refusal)
			}
		}
		o.accepted = slices.DeleteFunc(o.accepted, func(step int) bool { return slices.Contains(o.lacking, step) })
		changesData := func(i int) bool { return !s.Steps[i].Prepares && !s.Steps[i].IsRefused }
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

func (o *OldRelease) learnReads(s *script.Scenario, p *oldRun) {
	touched := p.survey.Footprint(ofReads)
	o.readsChangeData, o.quick.Old = touched.Conflicts(touched), &judge.Upgrade{Earlier: p.readings}
	for i, read := range s.Reads {
		if read.Replica == 0 && !slices.ContainsFunc(p.readings, func(r *judge.Reading) bool { return r.Answers[i].OK() }) {
			o.lackingReads = append(o.lackingReads, read.Name)
			o.refusals = append(o.refusals, read.Name+" gets "+p.readings[len(p.readings)-1].Answers[i].String())
		}
	}
}

func (o *OldRelease) errorOf(x *run.Result, problem string) error {
	text := o.Name + " " + problem
	if x.Failure != nil {
		text += "\n" + x.Failure.Message
	}
	for _, note := range o.notes {
		text += "\n" + note
	}
	if x.System != nil {
		text += reference.EndOfLog(x)
	}
	return errors.New(text)
}

// learnReferences makes the quick references, and learns what varies in the old release.
func (r *Runner) learnReferences(o *OldRelease) error {
	m, all, shifted := r.model, &Upgrade{From: o, before: o.accepted, isRead: true}, o.quick.Old
	old, x := r.restartOf(all, reference.Variation{From: o.Release, IsRecorded: true})
	if old.End == nil {
		return o.errorOf(x, "fails its own steps or a clean restart, without a fault; name another revision")
	}
	o.quick = judge.Releases{Old: old, Mask: m.Mask.Clone(), Lacking: o.lacking, Timed: m.ChangeLate}
	var states []*state.State
	for n, reading := range old.Earlier {
		states = append(states, reading.State)
		if len(m.ChangeLate) == 0 { // otherwise a job or a cache may be at another stage
			o.quick.Mask.Learn(shifted.Earlier[n].State, reading.State)
		}
	}
	o.quick.OldFields = o.quick.Mask.FieldsOf(append(states, old.After.State, old.End.State)...)
	o.quick.Fresh, _ = r.restartOf(all, reference.Variation{})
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
func (r *Runner) restartOf(plan *Upgrade, v reference.Variation) (*judge.Upgrade, *run.Result) {
	record := &judge.Upgrade{}
	x := r.references.Observe(v, func(c *client.Client) {
		u := newUpgrader(c, plan)
		u.playReference()
		record = &u.record
	})
	return record, x
}

// quickReferences returns references that need no further run, or nil. With a cache or a slow job, the early
// readings do not show the state after their steps.
func (o *OldRelease) quickReferences(m *model.Model, u *Upgrade) *judge.Releases {
	if u.rolls {
		return o.sampled[u.key()]
	}
	n, quick := len(u.before), o.quick
	if n > len(o.accepted) || !slices.Equal(u.before, o.accepted[:n]) || len(m.ChangeLate) > 0 || quick.Fresh.End == nil {
		return nil
	}
	quick.Old = &judge.Upgrade{After: o.quick.Old.Earlier[n], End: o.quick.Old.End}
	quick.Fresh = &judge.Upgrade{
		After:   o.quick.Fresh.Earlier[n],
		Answers: map[int]*judge.Answer{},
		End:     &judge.Reading{State: m.States[len(m.Steps)]},
	}
	for i, step := range m.Steps {
		quick.Fresh.Answers[i] = &step.Answer.Answer
	}
	return &quick
}

// AddReferencesOf makes the references that a verdict has missed. One run of each release is
// enough for most rolling upgrades.
func (r *Runner) AddReferencesOf(u *Upgrade) {
	if o := u.From; u.rolls && o.sampled[u.key()] == nil {
		o.sampled[u.key()] = r.sampleReleases(u, 1)
	} else {
		o.thorough[u.key()] = r.sampleReleases(u, reference.ThoroughSamples/2)
	}
}

// sampleReleases sends the requests of an upgrade to each release by itself, count times.
func (r *Runner) sampleReleases(u *Upgrade, count int) *judge.Releases {
	key, bill := fmt.Sprint(u.From.Commit, " ", u.key(), " ", count), model.SharedWork{}
	r.model.ReferenceWork[key] = bill
	return reference.ObserveOnce(r.references, key, bill, func() *judge.Releases { return r.observeReleases(u, key, count) })
}

func (r *Runner) observeReleases(u *Upgrade, key string, count int) *judge.Releases {
	o := u.From
	refs := o.quick
	refs.Key, refs.Mask = key, refs.Mask.Clone()
	sample := func(from *previous.Release) (first *judge.Upgrade) {
		for n := range count {
			record, _ := r.restartOf(u, reference.Variation{From: from, Number: n * reference.ModelRuns, IsShifted: n == 1})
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
func (o *OldRelease) fullest() (steps int) {
	for n, reading := range o.quick.Old.Earlier {
		if reading.State.Size() >= o.quick.Old.Earlier[steps].State.Size() {
			steps = n
		}
	}
	return steps
}
