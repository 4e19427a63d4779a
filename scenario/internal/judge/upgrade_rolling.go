package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// Mixed is the record of the time in which both releases serve requests.
type Mixed struct {
	OldNodes []string
	ReadsOld []bool // says for each read whether it goes to one of those nodes
	Turns    []Turn
	IsOver   bool // says that those nodes have been replaced too
}

// Turn is a step during that time, with the reads that follow it.
type Turn struct {
	Step    int
	ToOld   bool
	Answer  *Answer  // is nil in a reference run whose release lacks the step
	Reading *Reading // is nil until the reads are done
}

// stepsOfOld returns the steps that an old replica has got. m may be nil.
func (m *Mixed) stepsOfOld() (steps []int) {
	if m == nil {
		return nil
	}
	for _, t := range m.Turns {
		if t.ToOld {
			steps = append(steps, t.Step)
		}
	}
	return steps
}

func (m *Mixed) describe(steps []Step) string {
	text := "\nit was a rolling upgrade, and the old release kept running on " + strings.Join(m.OldNodes, ", ")
	for _, t := range m.Turns {
		release := "new"
		if t.ToOld {
			release = "old"
		}
		text += fmt.Sprintf("\n  then the %s release got %s", release, steps[t.Step].Name)
	}
	if m.IsOver {
		text += "\n  then the remaining replicas were replaced"
	}
	return text
}

// viewOf returns a reading in which only the responses of one release count.
func (m *Mixed) viewOf(got *Reading, isOld bool) *Reading {
	view := *got
	view.State = new(*got.State)
	view.State.Answers, view.Answers = slices.Clone(got.State.Answers), slices.Clone(got.Answers)
	for i, a := range got.State.Answers {
		if m.ReadsOld[i] != isOld {
			view.State.Answers[i] = state.Answer{Read: a.Read, Replica: a.Replica, Skipped: true}
			view.Answers[i] = &Answer{}
		}
	}
	return &view
}

// mixedJudge compares a rolling upgrade with both releases. Each replica must respond as its own
// release does, but its data may come from the other release.
type mixedJudge struct {
	*judge
	got  *Upgrade
	refs *Releases

	// inherited has the values that have come from the other release. No reference says what later
	// steps make of them.
	inherited  []state.Difference
	hasNewStep bool // says that the old release lacks one of the steps so far
}

func (j *judge) compareMixed(u *Upgrade, r *Releases) *Failure {
	m := &mixedJudge{judge: j, got: u, refs: r}
	if f := m.compareReads(u.After, r.Old.After, r.Fresh.After); f != nil {
		return f
	}
	for i, turn := range u.Mixed.Turns {
		old, fresh := r.Old.Mixed.Turns[i], r.Fresh.Mixed.Turns[i]
		if old.Answer == nil && !m.hasNewStep {
			m.hasNewStep = true
			j.tolerate(unknownToOldRelease, j.Steps[turn.Step].Name, u.From)
		}
		if f, goesOn := m.compareStep(turn, old.Answer, fresh.Answer); !goesOn || turn.Reading == nil {
			return f
		}
		if f := m.compareReads(turn.Reading, old.Reading, fresh.Reading); f != nil {
			return f
		}
	}
	if u.End == nil {
		return nil
	}
	return j.compareEnd(u, r, fieldsOf(m.inherited))
}

// compareStep judges a response, and reports whether the references still fit the run. old may be nil.
func (m *mixedJudge) compareStep(turn Turn, old, fresh *Answer) (_ *Failure, goesOn bool) {
	u, got, usual := m.got, turn.Answer, fresh
	if turn.ToOld {
		usual = old
	}
	switch {
	case got.IsServerFailure() && !usual.IsServerFailure():
	case old != nil && old.OK() != fresh.OK():
		return nil, false
	case got.OK() == usual.OK():
		return nil, true
	case u.IsLate && len(m.refs.Timed) > 0:
		return nil, false
	case old == nil && u.Troubles[turn.Step] == nil && m.hasIgnoredInput(u, m.inherited):
		m.tolerate(oldReleaseIgnoresInput, got.Request, cmp.Or(got.Problem, "a success"), u.From)
		return nil, false
	}
	if !turn.ToOld {
		return m.failedAfterUpgrade(u, turn.Step, got, usual), false
	}
	f := m.failedOnOld(got, u.Troubles[turn.Step])
	f.Steps = []int{turn.Step}
	return f, false
}

func (m *mixedJudge) compareReads(got, old, fresh *Reading) *Failure {
	u := m.got
	fails := func(a state.Answer) bool { return a.IsOutage && !a.Skipped }
	for i, a := range got.State.Answers {
		if u.Mixed.ReadsOld[i] && fails(a) && !fails(old.State.Answers[i]) {
			return m.failedOnOld(got.Answers[i], u.Troubles[OfReads])
		}
	}
	ofNew, ofOld := u.Mixed.viewOf(got, false), u.Mixed.viewOf(got, true)
	onNew := m.diffUpgraded(u, m.refs, ofNew, old, fresh)
	m.noteNew(u, onNew.New)
	var onOld state.Upgraded
	if !m.hasNewStep {
		onOld = m.diffUpgraded(u, m.refs, ofOld, fresh, old) // For an old replica, the releases swap their roles.
	}
	if wrong := m.unexplained(onOld.Wrong); len(wrong) > 0 && !includesFields(onNew.Wrong, wrong) {
		f := (&Failure{Promise: OldReleaseGoesOn}).about(ofOld, wrong)
		f.Message = fmt.Sprintf("%v is wrong %s", wrong[0].Field, onOldRelease) +
			comparedWith(u.From+" alone (a fresh install differs too)", wrong) + m.describeUpgrade(u)
		return f
	}
	if wrong := m.unexplained(onNew.Wrong); len(wrong) > 0 {
		return m.changed(u, ofNew, wrong, "on the new release during a rolling upgrade", "a fresh install ("+u.From+" differs too)")
	}
	m.inherited = slices.Concat(m.inherited, onNew.LikeOld, onNew.New, onOld.LikeOld)
	return nil
}

// includesFields reports whether each of some differences is about a field of all.
func includesFields(all, some []state.Difference) bool {
	fields := fieldsOf(all)
	return !slices.ContainsFunc(some, func(d state.Difference) bool { return !slices.Contains(fields, d.Field) })
}

// unexplained returns the differences that neither an inherited value nor a moved counter explains.
func (m *mixedJudge) unexplained(differences []state.Difference) []state.Difference {
	inherited := fieldsOf(m.inherited)
	wrong := slices.DeleteFunc(slices.Clone(differences), func(d state.Difference) bool {
		return slices.Contains(inherited, d.Field) && !d.IsOutage()
	})
	if len(wrong) > 0 && isRenumbering(wrong) {
		m.tolerate(renumbered, m.got.From, wrong[0].Field)
		return nil
	}
	return wrong
}

const onOldRelease = "on the old release during a rolling upgrade"

// failedOnOld returns the failure for a wrong response of an old replica. t may be nil.
func (m *mixedJudge) failedOnOld(got *Answer, t *Trouble) *Failure {
	f := &Failure{Promise: OldReleaseGoesOn}
	switch {
	case got.OK():
		f.Message = fmt.Sprintf("%s succeeds %s\neach release refuses it by itself", got.Request, onOldRelease)
	case t != nil: // All requests that run into this error have one cause.
		f.Outage = onOldRelease + ": " + excerpt(t.Refusal)
		f.Message = fmt.Sprintf("%s fails %s%s\nit got %v", got.Request, f.Outage, t.statement(), got)
	default:
		f.Outage = fmt.Sprintf("%s fails %s: %v", got.Request, onOldRelease, got)
		f.Message = f.Outage
	}
	f.Message += m.describeUpgrade(m.got)
	return f
}
