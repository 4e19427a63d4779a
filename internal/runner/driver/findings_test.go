package driver

import (
	"testing"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// vagueKind sees nothing of a run but its failure.
type vagueKind struct{ Kind }

func (vagueKind) Glance(*run.Result) *report.Diagnosis { return &report.Diagnosis{IsVague: true} }

func TestReportsOfOneFailureAreBounded(t *testing.T) {
	f := &findings{State: &State{kind: vagueKind{}}}
	a := &attempt{run: &run.Result{Failure: &kernel.Failure{Check: "count", Message: "the count is wrong"}}}
	for range 10 * mostReports {
		if f.toldBefore(a) == nil {
			told := &sighting{failure: a.run.Failure, isTold: true}
			told.HasNeededFaults = func(*run.Result) bool { return false }
			f.all = append(f.all, told)
		}
	}
	if len(f.all) != mostReports {
		t.Errorf("%d runs with different faults have a report, want %d", len(f.all), mostReports)
	}
}

// fatesKind has a cause for each fate of a run.
type fatesKind struct{ Kind }

func (fatesKind) Glance(x *run.Result) *report.Diagnosis {
	var all []report.Diagnosis
	for _, f := range x.Fates {
		describe := func(*kernel.Failure) report.Heading { return report.Heading{} }
		all = append(all, report.Diagnosis{Cause: finding.Cause{Workload: f.Cause}, Describe: describe})
	}
	all[0].Others = all[1:]
	return &all[0]
}

func TestPoorlyShrunkCauseGetsOneMoreReport(t *testing.T) {
	lost := run.Fate{Cause: finding.WorkloadCause{Workload: "Keys", Damage: finding.LostWrite, Fate: finding.Removed}}
	stale := run.Fate{Cause: finding.WorkloadCause{Workload: "Keys", Damage: finding.StaleResponse, Fate: finding.Withheld}}
	f := &findings{State: &State{kind: fatesKind{}}}
	for _, step := range []struct {
		name                     string
		fates                    []run.Fate
		isSystematic, getsReport bool
	}{
		{"the first seed", []run.Fate{lost, stale}, false, true},
		{"another seed", []run.Fate{stale}, false, false},
		{"a failover with both causes", []run.Fate{stale, lost}, true, false},
		{"a failover with one cause", []run.Fate{stale}, true, true},
		{"another such failover", []run.Fate{stale}, true, false},
	} {
		a := &attempt{job: job{name: step.name, isSystematic: step.isSystematic}, run: &run.Result{Failure: new(kernel.Failure), Fates: step.fates}}
		told := f.toldBefore(a)
		if (told == nil) != step.getsReport {
			t.Fatalf("%s gets a report: %t, want %t", step.name, told == nil, step.getsReport)
		}
		if told != nil {
			f.addRepeat(a, told)
			continue
		}
		f.addTold(a)
		for _, s := range f.all {
			s.IsPoorlyShrunk = true
		}
	}
	if last := f.all[len(f.all)-1]; len(f.all) != 2 || last.job.name != "a failover with one cause" || last.runs != 5 {
		t.Errorf("the last of %d findings is told by %s, and has %d runs", len(f.all), last.job.name, last.runs)
	}
}

func TestCauseWithAReportTellsItsFinding(t *testing.T) {
	late := finding.WorkloadCause{Workload: "Keys", Damage: finding.StaleResponse, Place: "main.go:9", IsBehind: true}
	for _, fates := range [][]finding.Fate{{finding.Withheld, finding.Unreceived}, {finding.Unreceived, finding.Withheld}} {
		f := new(findings)
		for _, late.Fate = range fates {
			f.all = append(f.all, &sighting{Diagnosis: report.Diagnosis{Cause: finding.Cause{Workload: late}}, isTold: true})
		}
		f.all[0].Schedule = new(fault.Schedule)
		if groups := f.groups(); len(groups) != 1 || groups[0][0] != f.all[0] {
			t.Errorf("%q tells the first of %d findings, and %q has the report", groups[0][0].Cause.Workload.Fate, len(groups), fates[0])
		}
	}
}
