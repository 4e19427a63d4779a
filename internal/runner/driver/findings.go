package driver

import (
	"cmp"
	"math"
	"reflect"
	"slices"

	"github.com/hmdsefi/faultline/internal/actions"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/accept"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/postmortem"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// A run ends at its first failure, so a frequent bug could hide the others. A seed that hits a known finding is therefore
// repeated without the random faults that the finding needs. A bug that needs no fault still hides what comes after it,
// and ends the search if every run has it, see futile.go.
//
// The search stops at a failure that replays cannot examine: a hang, a limit, a data race, nondeterminism, a call of t.Error or a
// wrong setup. After the first finding, a run that calls t.Error may count as passed, because the test has failed already.

// findings collects the failures that have a diagnosis, and groups them by their causes. Only after the search is it
// known which failure of a group has the mildest trigger, see [TellAfterSearch].
type findings struct {
	*State
	runner    *runner
	explainer *postmortem.Explainer

	all          []*sighting
	isSearchOver bool

	interim     interim
	hasNews     bool // it lacks a sighting
	unannounced []*sighting
}

// sighting is a failure with one cause, and the run that tells it best.
type sighting struct {
	report.Diagnosis
	job       job
	recipe    run.Config
	failure   *kernel.Failure
	harshest  finding.Trigger // of the faults in its run, which may not need them all
	symptoms  string          // of its own run
	means     []string        // that run has used them
	runs      int
	isTold    bool
	isPending bool // an entry may yet come to cover it, so nobody has heard of it

	isSecondTry bool // it has replaced a sighting that was poorly shrunk

	text string      // its report; a draft until it is told, or empty
	seed *run.Result // the run of a pending seed, which has not been counted yet
}

// symptoms returns [report.Diagnosis.Symptoms]. It is empty for a seed, whose many faults can have many causes.
func (j job) symptoms(glance *report.Diagnosis) string {
	if !j.isSystematic {
		return ""
	}
	return glance.Symptoms
}

// recall returns the verdict on a run whose replays could show nothing new, or nil.
func (f *findings) recall(a *attempt, glance *report.Diagnosis) *accept.Verdict {
	if !f.policy.Accepted.IsEmpty() {
		return nil
	}
	symptoms := a.job.symptoms(glance)
	for _, known := range f.all {
		mayLocateBetter := a.job.isSystematic && !known.job.isSystematic && known.Cause.Trigger != finding.NoFault
		if symptoms != "" && known.symptoms == symptoms || known.Cause.Settles(glance.Cause) && !mayLocateBetter {
			failed := &accept.Failed{Config: a.recipe, Result: a.run, Diagnosis: new(known.Diagnosis)}
			return &accept.Verdict{New: failed}
		}
	}
	return nil
}

// add counts some runs with a failure that is not accepted. isTold says that the caller reports it now.
// It returns the sighting of its first cause, or nil if the failure is no finding.
func (f *findings) add(a *attempt, runs int, isTold bool) (first *sighting) {
	glance := f.kind.Glance(a.run)
	if glance == nil {
		return nil
	}
	for _, cause := range glance.All() {
		first = cmp.Or(first, f.addSighting(a, cause, runs, isTold))
	}
	return first
}

func (f *findings) newSighting(a *attempt, glance *report.Diagnosis, runs int, isTold bool) *sighting {
	s := &sighting{job: a.job, recipe: a.recipe, failure: a.run.Failure, runs: runs, isTold: isTold}
	s.Diagnosis, s.symptoms = *glance, a.job.symptoms(glance)
	s.harshest, s.means = s.Cause.Trigger, f.meansOfFailure(a.run)
	if a.sifted != nil && a.sifted.New != nil && a.sifted.New.Diagnosis != nil {
		s.Diagnosis = *a.sifted.New.Diagnosis
	}
	s.isPending = !isTold && !f.isSearchOver && f.policy.Accepted.MayCover(s.Cause)
	if s.isPending && !a.job.isSystematic {
		s.seed = a.run
	}
	return s
}

func (f *findings) addSighting(a *attempt, glance *report.Diagnosis, runs int, isTold bool) *sighting {
	s := f.newSighting(a, glance, runs, isTold)
	hasOtherFaults := len(f.reportsToCompare(a)) > 0 && f.toldBefore(a) == nil
	for _, known := range f.all {
		if !hasOtherFaults && known.standsFor(s) {
			known.runs += runs
			return s
		}
	}
	isAnnounced := func(known *sighting) bool { return !known.isPending && known.Cause.Joins(s.Cause) }
	if !s.isPending && !isTold && !protocol.SweepsReport() && !slices.ContainsFunc(f.all, isAnnounced) {
		f.unannounced = append(f.unannounced, s)
	}
	f.all, f.hasNews = append(f.all, s), f.hasNews || !s.isPending
	if isTold { // shrinking comes next, and can take long
		f.interim.groups = f.groups()
		f.publish()
	}
	return s
}

// addTold counts a failure that the caller reports now, and gives its job the heading of its finding.
func (f *findings) addTold(a *attempt) {
	if s := f.toldWorse(a); s != nil {
		*s = *f.newSighting(a, f.kind.Glance(a.run), s.runs+1, true)
		s.isSecondTry, a.job.heading = true, s.heading()
	} else if s := f.add(a, 1, true); s != nil {
		a.job.heading = s.heading()
	}
}

// toldWorse returns the sighting whose report a run replaces, or nil. A cause that is poorly shrunk gets one more
// report, from a systematic run that has no other cause.
func (f *findings) toldWorse(a *attempt) *sighting {
	for _, known := range f.all {
		if !known.IsPoorlyShrunk || known.isSecondTry || !a.job.isSystematic {
			continue
		}
		if glance := f.kind.Glance(a.run); glance != nil && len(glance.Others) == 0 && glance.Cause.Workload.Is(known.Cause.Workload) {
			return known
		}
	}
	return nil
}

// mostReports is how many seeds get a report for one failure. Many kinds of fault can reach one bug, and each report
// takes a shrink.
const mostReports = 4

// toldBefore returns the sighting whose report also stands for the failure of a run, or nil.
func (f *findings) toldBefore(a *attempt) *sighting {
	if len(f.all) == 0 {
		return nil
	}
	glance := f.kind.Glance(a.run)
	if glance == nil || f.toldWorse(a) != nil {
		return nil
	}
	if reports := f.reportsToCompare(a); len(reports) > 0 {
		for _, known := range reports {
			if known.HasNeededFaults(a.run) {
				return known
			}
		}
		if len(reports) < mostReports {
			return nil
		}
		return reports[0]
	}
	var first *sighting
	for _, d := range glance.All() {
		i := slices.IndexFunc(f.all, func(known *sighting) bool { return known.isTold && known.Cause.Joins(d.Cause) })
		if i < 0 {
			return nil
		}
		first = cmp.Or(first, f.all[i])
	}
	return first
}

// reportsToCompare returns the sightings that have the failure of a run, and know which faults they need. It returns
// none for a systematic run, which becomes a member of its finding without a report.
func (f *findings) reportsToCompare(a *attempt) (reports []*sighting) {
	for _, known := range f.all {
		if !a.job.isSystematic && known.HasNeededFaults != nil && failure.Same(known.failure, a.run.Failure) {
			reports = append(reports, known)
		}
	}
	return reports
}

// addRepeat counts a run for whose failure the report of a sighting stands.
func (f *findings) addRepeat(a *attempt, told *sighting) {
	if told.HasNeededFaults != nil && f.kind.Glance(a.run).IsVague {
		told.runs++
		return
	}
	f.add(a, 1, true)
}

// noteReport keeps what the report of a failure has shown. recorded is that failure after its second run.
func (f *findings) noteReport(j job, first, recorded *kernel.Failure, told Report) {
	for _, known := range f.all {
		if known.failure != first {
			continue
		}
		known.job.command = j.command
		if known.text = told.Text; told.Diagnosis == nil {
			continue
		}
		for _, d := range told.Diagnosis.All() {
			if !d.Cause.IsOfWorkload() || d.Cause.Workload == known.Cause.Workload {
				known.Diagnosis, known.failure, f.hasNews = *d, recorded, true
			}
		}
	}
}

// standsFor reports whether another sighting adds only to the number of runs.
func (s *sighting) standsFor(other *sighting) bool {
	if s.seed != nil || other.seed != nil || s.isPending != other.isPending {
		return false
	}
	if s.Cause.IsOfWorkload() {
		return s.Cause.Workload == other.Cause.Workload
	}
	return s.rank() <= other.rank() && failure.Same(s.failure, other.failure) && reflect.DeepEqual(s.Cause, other.Cause)
}

// rank orders the runs that could tell a finding. A systematic run has fewer faults than a seed.
func (s *sighting) rank() int {
	switch {
	case s.isTold:
		return 0
	case !s.job.isSystematic || s.job.replay != nil || s.harshest >= finding.Kill && s.harshest > s.Cause.Trigger:
		return math.MaxInt
	}
	return 1 + s.job.experiment.Aim().Complexity
}

// staysRed reports whether no accepted entry can cover it. Only a run that has differed has a replay command of its own.
func (s *sighting) staysRed() bool { return !failure.IsRepeatable(s.failure) || s.job.command != "" }

// heading returns what the report says of the cause.
func (s *sighting) heading() *report.Heading { return s.Heading(s.failure) }

// headedJob returns the job of a sighting, for its report.
func (s *sighting) headedJob() job {
	j := s.job
	j.heading = s.heading()
	return j
}

// groups returns the findings in their order. The first sighting of each tells it.
func (f *findings) groups() [][]*sighting {
	sure := slices.DeleteFunc(slices.Clone(f.all), func(s *sighting) bool { return s.isPending })
	slices.SortStableFunc(sure, func(a, b *sighting) int { return cmp.Compare(a.rank(), b.rank()) })
	groups := finding.GroupCauses(sure, func(s *sighting) finding.Cause { return s.Cause })
	for _, group := range groups {
		putWorstFirst(group)
		putReportedFirst(group)
		hasLine := func(s *sighting) bool { return s.Location.At.Place != "" }
		lacksDrain := func(s *sighting) bool { return hasLine(s) && s.Cause.LacksDrain() } // its line explains the others
		if i := slices.IndexFunc(group, lacksDrain); i > 0 {
			group[0].Location = group[i].Location
		} else if i := slices.IndexFunc(group, hasLine); i > 0 {
			group[0].Location = group[i].Location
		}
	}
	return groups
}

// putWorstFirst lets the worst harm tell a finding, unless a subtest has told it already.
func putWorstFirst(group []*sighting) {
	if group[0].isTold {
		return
	}
	var causes []finding.Cause
	for _, s := range group {
		causes = append(causes, s.Cause)
	}
	i := finding.Worst(causes)
	worst := group[i]
	// A failure that needs no fault is in the other runs too, so its line explains them.
	if mildest := group[0]; mildest.Cause.Trigger == finding.NoFault && mildest.Location.At.Place != "" {
		worst.Location = mildest.Location
	}
	moveToFront(group, i)
}

// putReportedFirst lets a cause with a report tell the finding of a workload, if its harm is the same.
// A cause gets no report if it joins a cause that has one.
func putReportedFirst(group []*sighting) {
	hasReport := func(s *sighting) bool {
		return (s.Schedule != nil || s.Shrunk != nil) && s.Cause.Workload.Damage == group[0].Cause.Workload.Damage
	}
	if i := slices.IndexFunc(group, hasReport); i > 0 && group[0].Cause.IsOfWorkload() {
		moveToFront(group, i)
	}
}

func moveToFront(group []*sighting, i int) {
	s := group[i]
	copy(group[1:], group[:i])
	group[0] = s
}

// list returns the findings as a summary has them.
func (f *findings) list(groups [][]*sighting) (list []report.Finding) {
	for _, group := range groups {
		listed := report.Finding{Heading: *group[0].heading(), Replay: f.replayCommand(group[0].job)}
		listed.StaysRed = slices.ContainsFunc(group, (*sighting).staysRed)
		for _, s := range group {
			listed.Members = f.addMember(listed.Members, s)
		}
		list = append(list, listed)
	}
	return list
}

// addMember counts a sighting among the members of its finding.
func (f *findings) addMember(members []report.Member, s *sighting) []report.Member {
	h := s.heading()
	for i, m := range members {
		if s.IsVague && s.text == "" || m.Title == h.Title && m.When == h.When && m.Damage == h.Damage {
			members[i].Runs += s.runs
			return members
		}
	}
	member := report.Member{Heading: *h, Subtest: s.job.name, Replay: f.replayCommand(s.job), Runs: s.runs}
	return append(members, member)
}

// tellAll reports each finding once, and adds it to the summary. A finding gets no subtest, because a rerun
// of that subtest would leave out the search, and pass.
func (f *findings) tellAll() {
	f.T.Helper()
	f.interim.groups = f.groups()
	f.saveForRecheck(f.interim.groups)
	f.Summary.Findings = f.list(f.interim.groups)
	for i, group := range f.interim.groups {
		if first := group[0]; !first.isTold {
			f.publish()
			f.explain(first)
			f.Summary.Findings[i].Replay = f.replayCommand(first.job) // its second run may have differed
			f.Summary.Findings[i].StaysRed = slices.ContainsFunc(group, (*sighting).staysRed)
			f.T.Error(actions.Defuse(f.Summary.Findings[i].Text(i+1, f.textOf(first))))
			f.Reporter.ShowPanics(f.T)
		} else if f.Env.OwnSeeds() {
			f.T.Log(actions.Defuse(f.Summary.Findings[i].Text(i+1, "")))
		}
	}
}

// explain repeats and shrinks the run of a finding, if there is time for that.
func (f *findings) explain(s *sighting) {
	f.T.Helper()
	if !f.canRun() {
		return
	}
	s.recipe.Silent = true
	x := f.runner.execute(f.T, s.recipe)
	if x.Failure == nil || f.runner.leakedGoroutine {
		return
	}
	if full := postmortem.Record(f.runner.in(f.T), s.recipe, x); !f.runner.leakedGoroutine {
		s.job.command = f.runner.commandOfDifference(s.job, x.Failure)
		c := f.runner.caseOf(f.T, s.headedJob(), s.recipe)
		s.text = f.kind.Explain(f.explainer, c, full, x.Failure).Text
	}
}

func (f *findings) canRun() bool { return f.runner.reasonToStop() == "" && !f.runner.outOfTime() }

// textOf returns the best report that a sighting has so far.
func (f *findings) textOf(s *sighting) string {
	if s.text != "" {
		return s.text
	}
	return report.PlainFailureText(f.describe(s.headedJob()), s.failure, new(report.Saved))
}
