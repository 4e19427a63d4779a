package driver

import (
	"testing"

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
