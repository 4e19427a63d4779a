package sweep

import (
	"cmp"
	"testing"

	"github.com/hmdsefi/faultline/internal/runner/diagnose"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// dataRaces makes sure that a data race in a scenario's reference run gets a report. Package testing fails the test for
// that race, but without the stacks. It knows nothing of a race in a worker.
type dataRaces struct {
	inReference *kernel.Failure // the first; may be nil
	hasReport   bool            // a run of the search has failed with a data race
}

func (d *dataRaces) addReferences(s run.Scenario) {
	d.inReference = cmp.Or(d.inReference, s.ReferenceRace)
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

// toldRace returns the reported data race that shares a line with the failure of a run, or nil.
func (f *findings) toldRace(x *run.Result) *sighting {
	if f.opt.Scenario == nil || !failure.IsDataRace(x.Failure) {
		return nil
	}
	cause := diagnose.Glance(x).Cause
	for _, known := range f.all {
		if known.isTold && known.Cause.Joins(cause) {
			return known
		}
	}
	return nil
}

// noteRecorded keeps the schedule of a data race for faultline recheck. Other failures get their
// schedules from their diagnosis.
func (f *findings) noteRecorded(race *kernel.Failure, full *run.Result) {
	for _, known := range f.all {
		if known.failure == race && known.Schedule == nil && full.System != nil {
			known.Schedule = diagnose.ScheduleOf(full, race)
		}
	}
}
