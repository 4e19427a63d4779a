package sweep

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/diagnose"
	"github.com/hmdsefi/faultline/internal/runner/explain"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// findings collects the failures of a scenario during its search. It tells them afterward, because only then is it known
// which failures share a cause, and which of those has the mildest trigger.
type findings struct {
	*config
	runner    *runner
	explainer *explain.Explainer
	accepted  *diagnose.Accepted

	all          []*sighting
	isSearchOver bool
}

// sighting is a failure with one cause, and the run that tells it best.
type sighting struct {
	job       job
	recipe    run.Config
	failure   *kernel.Failure
	cause     finding.Cause
	harshest  finding.Trigger // of the faults in its run, which may not need them all
	unsynced  *diagnose.Unsynced
	advice    string
	symptoms  string // see symptomsOf
	runs      int
	isTold    bool
	isPending bool // an entry may yet come to cover it, so nobody has heard of it
}

// symptomsOf returns what a failed run shows without replays. It is empty if runs that look alike often differ in their
// causes: a seed has many faults, and a power loss can strike many files.
func symptomsOf(a *attempt) string {
	c := diagnose.Symptoms(a.run)
	if !a.job.ofSites || c.Trigger == finding.PowerLoss {
		return ""
	}
	return fmt.Sprint(failure.KeyOf(a.run.Failure).Identity(), c)
}

// recall returns the verdict on a run whose replays could show nothing new, or nil.
func (f *findings) recall(a *attempt) *diagnose.Verdict {
	if !f.accepted.IsEmpty() {
		return nil
	}
	symptoms, shown := symptomsOf(a), diagnose.Symptoms(a.run)
	for _, known := range f.all {
		if symptoms != "" && known.symptoms == symptoms || known.cause.Settles(shown) {
			failed := &diagnose.Failed{Config: a.recipe, Result: a.run, Cause: known.cause, Advice: known.advice}
			return &diagnose.Verdict{New: failed}
		}
	}
	return nil
}

// add counts a run whose failure is not accepted. isTold says that the caller reports it now.
func (f *findings) add(a *attempt, isTold bool) *sighting {
	s := &sighting{job: a.job, recipe: a.recipe, failure: a.run.Failure, symptoms: symptomsOf(a), runs: 1, isTold: isTold}
	s.cause = diagnose.Symptoms(a.run)
	s.harshest = s.cause.Trigger
	if a.sifted != nil && a.sifted.New != nil {
		s.cause, s.unsynced, s.advice = a.sifted.New.Cause, a.sifted.New.Unsynced, a.sifted.New.Advice
	}
	s.isPending = !isTold && !f.isSearchOver && f.accepted.MayCover(s.cause)
	for _, known := range f.all {
		if known.rank() <= s.rank() && failure.Same(known.failure, s.failure) && reflect.DeepEqual(known.cause, s.cause) {
			known.runs++
			return s
		}
	}
	isAnnounced := func(known *sighting) bool { return !known.isPending && known.cause.Explains(s.cause) }
	if !s.isPending && !slices.ContainsFunc(f.all, isAnnounced) {
		f.announce(s)
	}
	f.all = append(f.all, s)
	return s
}

// rank orders the runs that could tell a finding. A run at a call site has fewer faults than a seed.
func (s *sighting) rank() int {
	switch {
	case s.isTold:
		return 0
	case !s.job.ofSites || s.job.replay != nil || s.harshest >= finding.Kill && s.harshest > s.cause.Trigger:
		return math.MaxInt
	case s.job.sites.Phase == run.WorkPhase: // the steps come in order
		return 1 + len(s.job.sites.Faults)
	}
	return 2 + len(s.job.sites.Faults)
}

// heading returns what the report says of the cause.
func (s *sighting) heading() *report.Heading {
	message, _, _ := strings.Cut(s.failure.Message, "\n")
	b := failure.KeyOf(s.failure).Breach
	switch {
	case b == nil:
		message = strings.TrimPrefix(message, s.failure.Check+": ")
		message = s.failure.Check + ": " + message
	case s.cause.Root != "":
		reason, _, _ := strings.Cut(s.advice, "\n")
		message += "; " + reason
	case b.Promise == finding.GetNoError:
	case s.cause.Outage != "" && !strings.Contains(message, b.Outage):
		message += "; " + b.Outage
	case len(b.Fields) > 0 && !strings.Contains(message, b.Fields[0]):
		message += "; " + b.Fields[0] + " is wrong"
	}
	h := &report.Heading{Trigger: s.cause.Trigger, Title: message, Advice: s.advice}
	if u := s.unsynced; u != nil {
		h.IsBrief = u.Database != "" && !s.cause.IsCorruption()
		h.Title += "; " + u.Path + " was not synced"
		if h.IsBrief {
			h.Title = "SQLite loses commits to " + u.Database + ", as its setting synchronous allows"
		}
	}
	return h
}

// announce prints a new finding at once, so that an interrupt or a timeout does not lose it.
func (f *findings) announce(s *sighting) {
	title, replay := s.heading().String(), f.replayCommand(s.job)
	if protocol.SweepsReport() {
		found := finding.Finding{Class: finding.OfRun, Headline: title, Cause: title, Replay: replay}
		found.Text = fmt.Sprintf("faultline: %s\nreplay:   %s", title, replay)
		early := &protocol.Failure{Finding: found, Test: f.test.Name}
		_ = protocol.ReportToCommand(protocol.Report{Package: f.test.Package, Failure: early}) // the last report fails too
	} else if !s.isTold {
		_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: %s has a finding: %s\n\tit replays with %s\n", f.test.Name, title, replay)
	}
}

// tellAll reports each finding once, and adds it to the summary.
func (f *findings) tellAll() {
	f.t.Helper()
	slices.SortStableFunc(f.all, func(a, b *sighting) int { return cmp.Compare(a.rank(), b.rank()) })
	for i, group := range finding.GroupCauses(f.all, func(s *sighting) finding.Cause { return s.cause }) {
		first := group[0]
		listed := report.Finding{Heading: *first.heading(), Replay: f.replayCommand(first.job)}
		for _, s := range group {
			listed.Add(s.heading().Title, s.job.name, s.runs)
		}
		f.summary.Findings = append(f.summary.Findings, listed)
		if !first.isTold { // it gets no subtest, because a rerun of that subtest would leave out the search, and pass
			f.tell(first, i+1)
		}
	}
}

// tell repeats the run of a finding, and fails the test with its report.
func (f *findings) tell(s *sighting, number int) {
	t := f.t
	t.Helper()
	defer f.reporter.ShowPanics(t)
	s.isTold, s.job.heading, s.recipe.Silent = true, s.heading(), true
	if f.runner.reasonToStop() == "" && !f.runner.outOfTime() {
		if x := f.runner.execute(t, s.recipe); x.Failure != nil {
			c := f.runner.caseOf(t, s.job, s.recipe)
			full := explain.Record(c.Runner, s.recipe, x)
			t.Errorf("finding %d\n%s", number, f.explainer.Explain(c, full, x.Failure))
			return
		}
	}
	text := report.PlainFailureText(f.describe(s.job), s.failure, new(report.Saved))
	t.Errorf("finding %d\n%s", number, text)
}
