package report

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/wording"
	"github.com/hmdsefi/faultline/kernel"
)

// The last screen, findings.json, index.html and the summary of a CI job all show one value: the
// overview of a test, which is an [artifact.Findings].

// evidence is what the overview needs of a run that has had its report.
type evidence struct {
	failure  *kernel.Failure
	replay   string
	saved    *Saved
	faults   []string // see PlacesOfFaults
	when     string   // see circumstanceOf
	replaced string   // see [Heading.Replaces]
}

// keepEvidence remembers a run for the overview. x is the run that its story tells.
func (rep *Reporter) keepEvidence(j Job, x *run.Result, f *kernel.Failure, saved *Saved) {
	e := evidence{failure: f, replay: j.ReplayCommand, saved: saved, faults: PlacesOfFaults(x)}
	if j.Heading != nil && x.System != nil {
		e.when, e.replaced = circumstanceOf(j.Heading.Trigger, x.System.Injector), j.Heading.Replaces
	}
	rep.evidence = slices.Insert(rep.evidence, 0, e) // it comes before its own draft
}

// circumstanceOf says in a few words which fault a finding needs, or returns "".
func circumstanceOf(trigger finding.Trigger, injector *fault.Injector) string {
	faults := injector.Faults()
	crashes := func(f fault.Fault) bool { return f.Kind == fault.Kill || f.Kind == fault.PowerLoss }
	isNoPartition := func(f fault.Fault) bool { return !wording.IsPartition(f.Kind) }
	switch {
	case trigger == finding.PowerLoss:
		return "after a power loss"
	case trigger == finding.Kill && slices.ContainsFunc(faults, crashes):
		return "after a crash"
	case trigger == finding.Kill:
		return "after a restart"
	case trigger == finding.Shutdown:
		return "during a shutdown"
	case trigger == finding.FailedCall && len(faults) > 0 && !slices.ContainsFunc(faults, isNoPartition):
		return "after a partition"
	case trigger == finding.FailedCall && len(faults) == 1:
		place, _ := injector.Place(faults[0].ID)
		return wording.FailedCall(faults[0].Kind, place)
	case trigger == finding.FailedCall && len(faults) > 1:
		return "when calls fail or are slow"
	}
	return ""
}

// addTo completes a finding. cause is zero unless it is of a workload.
func (e *evidence) addTo(f *artifact.Finding, cause finding.WorkloadCause) {
	v := e.saved.viewOf(cause)
	if v.isRemoved { // the views and the pin of the artifact are about another cause
		f.Fates, f.Details = v.fates, v.fates[0].Message
		return
	}
	if e.saved.Dir != "" {
		f.Artifact = filepath.Base(e.saved.Dir)
	}
	if open := unanswered(e.saved.exchanges); e.failure.Kind == kernel.KindPanic && len(open) > 0 {
		f.Title = "during " + human.List(open, 2)
	}
	message, waits := failure.SplitWaits(e.failure)
	heading := Heading{Title: f.Title, Replaces: e.replaced}
	f.Details = strings.Join(append([]string{heading.beyondTitle(message)}, waits...), "\n")
	if r := e.saved.shrunk; r != nil {
		f.Shrunk = &artifact.ShrunkRun{Reduction: e.saved.reduction, Details: heading.beyondTitle(r.Failure.Message), Replay: e.saved.shrunkReplay()}
	}
	if f.Fates, f.Pages = v.fates, v.pages; len(v.fates) > 0 && (v.isOfOtherCheck || v.fates[0].Check != e.failure.Check) {
		if f.Details = v.fates[0].Message; f.Shrunk != nil {
			f.Shrunk.Details = f.Details
		}
	}
	f.Fault, f.Replay = strings.Join(e.faults, ", and then "), e.replay
	f.Stack = failure.TrimInternalFrames(e.failure.Stack)
	f.Story, f.Steps, f.Exchanges = v.story, v.steps, e.saved.exchanges
	f.Title = strings.TrimPrefix(f.Title, f.Harm+": ")
	if e.when != "" {
		f.Title += ", " + e.when
	}
}

// addToRelated completes a further failure of a finding. cause is that of the finding.
func (e *evidence) addToRelated(r *artifact.Related, cause finding.WorkloadCause) {
	v := e.saved.viewOf(cause)
	if v.isRemoved {
		return
	}
	r.Story, r.Pages, r.ShrunkReplay = v.story, v.pages, e.saved.shrunkReplay()
	if e.saved.Dir != "" {
		r.Artifact = filepath.Base(e.saved.Dir)
	}
}

// shrunkReplay returns the command that repeats the shrunk run, or "" if no artifact has such a run.
func (a *Saved) shrunkReplay() string {
	if !a.small {
		return ""
	}
	return a.shrunk.Replay.Command
}

// overview returns all that is known of a search.
func (rep *Reporter) overview(s *Summary) *artifact.Findings {
	all := &artifact.Findings{
		Faultline:    rep.Version,
		Package:      rep.Test.Package,
		Test:         rep.Test.Name,
		Summary:      s.verdict(),
		Runs:         s.allRuns(),
		AcceptedRuns: s.Accepted,
		Tried:        s.tried(),
		CallSites:    gather(s.Accounts, func(a Account) []artifact.CallSite { return a.CallSites }),
		RunsLeft:     s.runsLeft(),
		Progress:     s.Finish,
		Warnings:     s.alarms(),
		Notes:        s.notes(),
	}
	add := func(f artifact.Finding, cause finding.WorkloadCause, isOwn func(evidence) bool) {
		if i := slices.IndexFunc(rep.evidence, isOwn); i >= 0 {
			rep.evidence[i].addTo(&f, cause)
		}
		for k := range f.Related {
			if i := slices.IndexFunc(rep.evidence, func(e evidence) bool { return e.replay == f.Related[k].Replay }); i >= 0 {
				rep.evidence[i].addToRelated(&f.Related[k], cause)
			}
		}
		f.Number = len(all.Findings) + 1
		all.Findings, all.Recheck = append(all.Findings, f), s.Recheck
	}
	for _, f := range s.Findings {
		add(f.record(), f.Cause, func(e evidence) bool { return e.replay == f.Replay })
	}
	for _, c := range s.Failures { // replays cannot find the causes of these failures
		isOwn := func(e evidence) bool { return failure.Signature(e.failure) == c.Key.Signature() }
		add(artifact.Finding{Harm: c.Key.Kind, Title: c.Message, Runs: c.Runs}, finding.WorkloadCause{}, isOwn)
	}
	return all
}

// record returns what is known of a finding without its run.
func (f *Finding) record() artifact.Finding {
	record := artifact.Finding{
		Harm:      f.harm(),
		Title:     f.Beside().titleWithFaults(),
		Trigger:   cmp.Or(f.When, f.triggerName()),
		Locations: locationsOf(f.Location),
		Runs:      f.runs(),
		Advice:    f.Advice,
		Replay:    f.Replay,
	}
	for _, m := range f.Members[1:] {
		record.Related = append(record.Related, artifact.Related{Title: m.String(), Runs: m.Runs, Replay: m.Replay})
	}
	return record
}
