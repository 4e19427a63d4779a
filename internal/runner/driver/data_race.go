package driver

import (
	"cmp"
	"testing"

	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// dataRaces makes sure that a data race in a reference run gets a report. Package testing fails the test for
// that race, but without the stacks. It knows nothing of a race in a worker.
type dataRaces struct {
	inReference *kernel.Failure // the first; may be nil
	hasReport   bool            // a run of the search has failed with a data race
}

func (d *dataRaces) addReferences(s run.References) {
	d.inReference = cmp.Or(d.inReference, s.DataRace)
}

// addReported notes a run that has had its report. x may be nil.
func (d *dataRaces) addReported(x *run.Result) {
	d.hasReport = d.hasReport || x != nil && failure.IsDataRace(x.Failure)
}

// report fails the test if only reference runs have had a data race.
func (d *dataRaces) report(t *testing.T) {
	t.Helper()
	if f := d.inReference; f != nil && !d.hasReport {
		t.Errorf("faultline: a reference run has a data race, without any fault: %s\n%s", f.Message, f.Stack)
	}
}

// noteRecorded keeps the schedule of a data race for faultline recheck. Other failures get their
// schedules from their diagnosis.
func (f *findings) noteRecorded(race *kernel.Failure, full *run.Result) {
	for _, known := range f.all {
		if known.failure == race && known.Schedule == nil && known.Shrunk == nil && full.System != nil {
			known.Schedule = report.ScheduleOf(full, race)
		}
	}
}

// ReportRace fails the test with a data race from a run that is not reported, unless a seed has failed.
// Package testing would fail the test too, but without the stacks. It reports false for other failures.
func (s *Sweep) ReportRace(f *kernel.Failure) bool {
	s.T.Helper()
	if !failure.IsDataRace(f) || s.Summary.Failed > 0 {
		return false
	}
	s.T.Errorf("faultline: %s\n%s", failure.OneLine(f), f.Stack)
	return true
}
