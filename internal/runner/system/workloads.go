package system

import (
	"slices"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/driver"
	"github.com/hmdsefi/faultline/internal/runner/postmortem"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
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
		heading := report.Heading{Title: f.Title, Row: f.Row, When: when, Cause: f.Cause}
		all = append(all, report.Diagnosis{
			Cause:    finding.Cause{Workload: f.Cause, Damage: f.Damage},
			Location: f.Location,
			Describe: func(*kernel.Failure) report.Heading { return heading },
		})
	}
	all[0].Others = all[1:]
	return &all[0]
}

// explainFates tells the causes of a run that no earlier report has told. Shrinking keeps all of them.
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
	for _, f := range causes {
		c.Causes, k.told = append(c.Causes, f.Cause), append(k.told, f.Cause)
	}
	e := ex.Examine(c, full, f)
	told := driver.Report{Text: ex.FailureText(e, full, f)}
	if !isFinding {
		return told
	}
	ex.Reporter.Contain("naming the faults", func() {
		ofFaults := diagnosisOf(e, full, f)
		told.Diagnosis = diagnosisOfFates(causes, ofFaults.Describe(f).When)
		for _, d := range told.Diagnosis.All() {
			d.Schedule, d.Shrunk, d.Without = ofFaults.Schedule, ofFaults.Shrunk, ofFaults.Without
		}
	})
	return told
}
