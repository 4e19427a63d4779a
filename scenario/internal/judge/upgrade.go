package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// The promises of an upgrade.
const (
	UpgradeStarts      Promise = "the new release becomes ready"
	UpgradeKeepsData   Promise = "the upgrade keeps the data"
	UpgradeGoesOn      Promise = "the steps work after the upgrade"
	OldReleaseGoesOn   Promise = "the old release works beside the new release"
	VersionsAreInOrder Promise = "the migrations have valid versions"
)

// Upgrade is the record of a run that stops the service after some steps, and starts it again. In a reference run,
// the same release starts. The record ends where the run has ended.
type Upgrade struct {
	From     string     // the name of the old release
	Steps    []int      // that come before the stop
	IsRead   bool       // the reads follow each of those steps
	Earlier  []*Reading // before the first step and after each; empty without reads
	Replicas int        // how many servers have started

	Outage         *Trouble // why the service is not ready; nil if it is
	Exit           *Trouble // of a process that has not kept it from becoming ready; may be nil
	WasInterrupted bool     // by a fault during the start
	IsLate         bool     // the start has taken so long that jobs and deadlines are at another stage

	After   *Reading
	Healed  *Failure        // of an earlier reading after the start; may be nil
	Answers map[int]*Answer // to the other steps
	End     *Reading
	// Troubles has the statements that have failed during a step, and for the key [OfReads] during the last reads.
	Troubles map[int]*Trouble

	// Mixed is nil unless the upgrade is rolling. It then has the other steps in place of Answers.
	Mixed *Mixed
}

// OfReads is a key of [Upgrade.Troubles].
const OfReads = none

// Trouble is the error of a process.
type Trouble struct {
	Node      string
	Error     string
	Output    string // the last thing that it has printed, unless that is the error
	Statement string // the last that has failed; may be empty
	Refusal   string // the error of that statement
}

// Releases has the references of an upgrade.
type Releases struct {
	Old, Fresh *Upgrade
	Key        string // for [Verdict.Used]

	Mask      *state.Mask
	OldFields map[state.Field]bool
	Lacking   []int         // the steps that the old release refuses
	Volatile  []state.Field // a restart or a read gives them another time or another generated value
	Timed     []state.Field // they change after a while
}

// Rewritten returns the times and the generated values that the stop and the start have changed.
func (u *Upgrade) Rewritten(mask *state.Mask) []state.Difference {
	if len(u.Earlier) == 0 || u.After == nil {
		return nil
	}
	return mask.Rewritten(u.Earlier[len(u.Earlier)-1].State, u.After.State)
}

// Upgraded judges an upgrade as far as its record goes. Thorough references have had exactly its requests and its
// restart. Quick references can only pass it. Both may be nil, and the verdict says if it misses the thorough ones.
func Upgraded(s *Spec, u *Upgrade, quick, thorough *Releases) Verdict {
	if u.Outage == nil && quick != nil {
		if v := decide(s, func(j *judge) *Failure { return j.compareUpgrade(u, quick) }); v.Passes() {
			if quick.Key != "" {
				v.Used = []string{quick.Key}
			}
			return v
		}
	}
	return decide(s, func(j *judge) *Failure {
		switch {
		case u.Outage != nil:
			return j.notReady(u)
		case thorough == nil:
			j.verdict.Missing = &Need{Sequence: InOrder(u.Steps...), Depth: Thorough}
			return nil
		}
		j.verdict.Used = []string{thorough.Key}
		return j.compareUpgrade(u, thorough)
	})
}

// VersionConflicts returns the failure for migration files that a tool would skip or refuse, or nil
// if there are none.
func VersionConflicts(from string, conflicts []string) *Failure {
	if len(conflicts) == 0 {
		return nil
	}
	all := strings.Join(conflicts, "; ")
	return &Failure{
		Promise: VersionsAreInOrder,
		Outage:  all,
		Message: all + "\non a database of " + from + ", tools such as golang-migrate and goose skip or refuse such a file" +
			"\nif your tool allows it, accept this finding",
	}
}

func (j *judge) notReady(u *Upgrade) *Failure {
	t := u.Outage
	f := &Failure{
		Promise: UpgradeStarts,
		Message: fmt.Sprintf("%s does not start: %s%s", t.Node, excerpt(t.Error), t.details()),
		Outage:  "does not start: " + excerpt(t.Error),
	}
	if t.Output != "" {
		f.Message += "\nits last output: " + excerpt(t.Output)
	}
	if u.WasInterrupted { // the error depends on the place of the fault, and the fix does not
		f.Outage = "an interrupted upgrade keeps " + strings.TrimRight(t.Node, "-0123456789") + " down"
	}
	f.Message += j.describeUpgrade(u)
	return f
}

func (j *judge) compareUpgrade(u *Upgrade, r *Releases) *Failure {
	if u.Exit != nil && !u.WasInterrupted {
		j.tolerate(exitsDuringUpgrade, u.Exit.Node, u.From)
	}
	if u.Healed != nil {
		line, _, _ := strings.Cut(u.Healed.Message, "\n")
		j.tolerate(migratesInBackground, line)
	}
	if r.Old.End == nil || r.Fresh.End == nil {
		j.tolerate(releaseFailsAlone, j.stepsBefore(u))
		return nil
	}
	if u.Mixed != nil {
		return j.compareMixed(u, r)
	}
	after := j.diffUpgraded(u, r, u.After, r.Old.After, r.Fresh.After)
	j.noteNew(u, after.New)
	if len(after.Wrong) > 0 {
		return j.changed(u, u.After, after.Wrong, "after the upgrade", "a fresh install ("+u.From+" differs too)")
	}
	isVolatile := func(d state.Difference) bool {
		return slices.Contains(r.Volatile, d.Field) || u.IsLate && slices.ContainsFunc(r.Timed, d.Field.Overlaps)
	}
	if rewritten := slices.DeleteFunc(u.Rewritten(j.maskOf(r, u.After)), isVolatile); len(rewritten) > 0 {
		return j.changed(u, u.After, rewritten, "after the upgrade", "the same data before the upgrade")
	}
	inherited := slices.Concat(after.LikeOld, after.New)
	for step, s := range j.Steps {
		switch got, usual := u.Answers[step], r.Fresh.Answers[step]; {
		case got == nil:
		case got.IsServerFailure() && !usual.IsServerFailure():
			return j.failedAfterUpgrade(u, step, got, usual)
		case s.EndsAsListed(got) == s.EndsAsListed(usual):
		case !s.EndsAsListed(usual), u.IsLate && len(r.Timed) > 0:
			return nil // the run has left its references
		case slices.Contains(r.Lacking, step) && u.Troubles[step] == nil && j.hasIgnoredInput(u, inherited):
			j.tolerate(oldReleaseIgnoresInput, s.Name, cmp.Or(got.Problem, "a success"), u.From)
			return nil
		default:
			return j.failedAfterUpgrade(u, step, got, usual)
		}
	}
	if u.End == nil {
		return nil
	}
	return j.compareEnd(u, r, fieldsOf(inherited))
}

func (j *judge) noteNew(u *Upgrade, differences []state.Difference) {
	for _, d := range differences {
		j.tolerate(newField, d.Field, u.From)
	}
}

// hasIgnoredInput reports whether the old release has accepted a step, and has dropped a value of its request.
func (j *judge) hasIgnoredInput(u *Upgrade, inherited []state.Difference) bool {
	steps := slices.Concat(u.Steps, u.Mixed.stepsOfOld())
	return slices.ContainsFunc(inherited, func(d state.Difference) bool {
		return slices.ContainsFunc(steps, func(step int) bool { return d.IsSetBy(j.Steps[step].Request) })
	})
}

// compareEnd judges the state after the remaining steps. Nothing says what those steps make of the inherited fields,
// which were not as in a fresh install.
func (j *judge) compareEnd(u *Upgrade, r *Releases, inherited []state.Field) *Failure {
	end := j.diffUpgraded(u, r, u.End, r.Old.End, r.Fresh.End)
	j.noteNew(u, slices.DeleteFunc(end.New, func(d state.Difference) bool { return slices.Contains(inherited, d.Field) }))
	for _, d := range end.LikeOld { // the old release has not had all steps
		hasEffect := func(step int) bool { return slices.Contains(j.Steps[step].Effects, d.Field) }
		if r.OldFields[d.Field] && slices.ContainsFunc(r.Lacking, hasEffect) {
			end.Wrong = append(end.Wrong, d)
		}
	}
	wrong := slices.DeleteFunc(end.Wrong, func(d state.Difference) bool {
		return slices.Contains(inherited, d.Field) && !d.IsOutage()
	})
	if len(wrong) == 0 {
		return nil
	}
	if isRenumbering(wrong) {
		j.tolerate(renumbered, u.From, wrong[0].Field)
		return nil
	}
	return j.changed(u, u.End, wrong, "after the upgrade and the remaining steps", "a fresh install")
}

// isRenumbering reports whether items differ only in their IDs and in the references to those. A migration that
// rebuilds a table can move its counter. The mask knows only the counters that a scenario can advance.
func isRenumbering(differences []state.Difference) bool {
	return !slices.ContainsFunc(differences, func(d state.Difference) bool {
		got, want, areNumbers := d.Numbers()
		return !areNumbers || got <= 0 || !slices.ContainsFunc(differences, func(id state.Difference) bool {
			gotID, wantID, _ := id.Numbers()
			return strings.EqualFold(id.Field.Name(), "id") && gotID == got && wantID == want
		})
	})
}

func (j *judge) maskOf(r *Releases, got *Reading) *state.Mask {
	return j.maskFor(got, &Reference{mask: r.Mask, aging: j.Aging})
}

func (j *judge) diffUpgraded(u *Upgrade, r *Releases, got, old, fresh *Reading) state.Upgraded {
	releases := state.Releases{Old: old.State, Fresh: fresh.State, OldFields: r.OldFields}
	all := j.maskOf(r, got).DiffUpgraded(got.State, releases)
	all.Wrong = slices.DeleteFunc(all.Wrong, func(d state.Difference) bool {
		return u.IsLate && !d.IsOutage() && slices.ContainsFunc(r.Timed, d.Field.Overlaps)
	})
	return all
}

// changed returns the failure of a reading with wrong fields.
func (j *judge) changed(u *Upgrade, got *Reading, wrong []state.Difference, when, reference string) *Failure {
	f := (&Failure{Promise: UpgradeKeepsData}).about(got, wrong)
	switch t := u.Troubles[OfReads]; {
	case f.Outage == "":
		f.Message = fmt.Sprintf("%v is wrong %s", wrong[0].Field, when)
	case t != nil:
		f.Outage = afterUpgrade + excerpt(t.Refusal)
		f.Message = "a read fails " + f.Outage + t.statement()
	default:
		f.Outage = afterUpgrade + f.Outage
		f.Message = "a read fails " + f.Outage
	}
	f.Message += comparedWith(reference, wrong) + j.describeUpgrade(u)
	return f
}

// afterUpgrade keeps an outage from standing for the same error in other kinds of runs.
const afterUpgrade = "after the upgrade: "

func (j *judge) failedAfterUpgrade(u *Upgrade, step int, got, usual *Answer) *Failure {
	f := &Failure{
		Promise: UpgradeGoesOn,
		Steps:   []int{step},
		Message: fmt.Sprintf("%s gets %v after the upgrade\nwant %v, as in a fresh install", got.Request, got, usual),
	}
	if t := u.Troubles[step]; t != nil && !got.OK() { // all steps that run into this error have one cause
		f.Outage = afterUpgrade + excerpt(t.Refusal)
		f.Message = fmt.Sprintf("%s fails %s%s\nit got %v", got.Request, f.Outage, t.statement(), got)
	}
	f.Message += j.describeUpgrade(u)
	return f
}

// describeUpgrade returns the last lines of a failure. The first line has no tag, because pins store that line.
func (j *judge) describeUpgrade(u *Upgrade) string {
	text := fmt.Sprintf("\nthe upgrade from %s to the working tree came after %s", u.From, j.stepsBefore(u))
	if u.Mixed != nil {
		text += u.Mixed.describe(j.Steps)
	} else if u.Replicas > 1 {
		text += fmt.Sprintf("\n%d servers of the new release have started", u.Replicas)
	}
	if u.WasInterrupted {
		text += "\na fault has interrupted the upgrade"
	}
	return text
}

func (j *judge) stepsBefore(u *Upgrade) string {
	text := cmp.Or(j.describe(InOrder(u.Steps...)), "no step")
	if u.IsRead {
		text += ", with the reads"
	}
	return text
}

// details returns the lines about the failed statement, or "".
func (t *Trouble) details() string {
	switch {
	case t.Statement == "":
		return ""
	case t.Refusal == t.Error:
		return t.statement()
	}
	return "\nthe last failed statement: " + t.sql() + "\nits error: " + excerpt(t.Refusal)
}

func (t *Trouble) statement() string { return "\nthe failed statement: " + t.sql() }

// sql returns an excerpt of the statement without its lines of comments.
func (t *Trouble) sql() string {
	isComment := func(line string) bool { return strings.HasPrefix(strings.TrimSpace(line), "--") }
	code := slices.DeleteFunc(strings.Split(t.Statement, "\n"), isComment)
	return excerpt(cmp.Or(strings.Join(code, " "), t.Statement))
}

// excerpt returns a text on one line. Of a long text it keeps both ends, because a wrapped error ends in its cause.
func excerpt(text string) string {
	const each = 120
	text = strings.Join(strings.Fields(text), " ")
	if runes := []rune(text); len(runes) > 2*each {
		return human.Shorten(text, each) + " " + string(runes[len(runes)-each:])
	}
	return text
}
