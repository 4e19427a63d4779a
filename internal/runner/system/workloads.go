package system

import (
	"slices"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/driver"
	"github.com/hmdsefi/faultline/internal/runner/postmortem"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/kernel"
)

// A workload says which values contradict each other, and one replay shows their fates. So its findings stand for causes,
// whatever the check and the faults. A run can have several.

// causesIn returns one fate for each cause of a run that is not accepted. If all are accepted, it returns those.
func (k *Kind) causesIn(x *run.Result) []run.Fate {
	fates := k.accepted.Uncovered(x)
	if len(fates) == 0 {
		fates = x.Fates
	}
	return run.OneForEachCause(fates)
}

// diagnosisOfFates returns the diagnosis of the first fate, with those of the others. when names the faults.
func diagnosisOfFates(fates []run.Fate, when string) *report.Diagnosis {
	var all []report.Diagnosis
	for _, f := range fates {
		all = append(all, diagnosisOfFate(f, when))
	}
	return joined(all)
}

func diagnosisOfFate(f run.Fate, when string) report.Diagnosis {
	heading := report.Heading{Title: f.Title, Row: f.Row, When: when, Cause: f.Cause}
	return report.Diagnosis{
		Cause:    finding.Cause{Workload: f.Cause, Damage: f.Damage},
		Location: f.Location,
		Describe: func(*kernel.Failure) report.Heading { return heading },
	}
}

// joined returns the first diagnosis, with the others.
func joined(all []report.Diagnosis) *report.Diagnosis {
	all[0].Others = all[1:]
	return &all[0]
}

// explainFates tells the causes of a run that no earlier report has told. Shrinking must keep only the first.
// A run that has to keep several causes needs nearly all of its faults.
func (k *Kind) explainFates(ex *postmortem.Explainer, c postmortem.Case, full *run.Result, f *kernel.Failure) driver.Report {
	isFinding := c.Heading != nil
	c.Heading = nil
	causes := k.causesIn(full)
	isTold := func(f run.Fate) bool {
		return slices.ContainsFunc(k.told, func(told finding.WorkloadCause) bool { return told.Joins(f.Cause) })
	}
	fresh := slices.DeleteFunc(slices.Clone(causes), isTold)
	if len(fresh) > 0 { // the same check has failed before, but for another cause
		c.NotShrunk = ""
	}
	if len(fresh) > 0 && isFinding {
		causes = fresh
	}
	causes = run.SimplestFirst(causes, f)
	for _, f := range causes {
		c.Causes, k.told = append(c.Causes, f.Cause), append(k.told, f.Cause)
	}
	e := ex.Examine(c, full, f)
	told := driver.Report{Text: ex.FailureText(e, full, f)}
	if !isFinding {
		return told
	}
	ex.Reporter.Contain("naming the faults", func() {
		var all []report.Diagnosis
		for _, fate := range causes {
			all = append(all, diagnosisOfTold(fate, e.Shrunk, full, f))
		}
		told.Diagnosis = joined(all)
	})
	return told
}

// diagnosisOfTold returns the diagnosis of a fate, with the faults of the smallest run that has its cause. small may be nil.
func diagnosisOfTold(fate run.Fate, small *shrinker.Result, full *run.Result, f *kernel.Failure) report.Diagnosis {
	isRemoved := small != nil && small.Run.FateWith(fate.Cause) == nil
	if isRemoved {
		small = nil
	}
	ofFaults := diagnosisOf(small, full, f)
	d := diagnosisOfFate(fate, ofFaults.Describe(f).When)
	d.Schedule, d.Shrunk, d.Without = ofFaults.Schedule, ofFaults.Shrunk, ofFaults.Without
	d.IsPoorlyShrunk = isRemoved || small != nil && keepsTooMuch(small)
	return d
}

// keepsTooMuch reports whether a shrunk run has more faults than a summary shows, or several that it may not need.
func keepsTooMuch(small *shrinker.Result) bool {
	faults := len(small.After.Faults)
	return faults > run.MostFaultsInSummary || faults > 1 && !small.Complete
}
