package stops

import (
	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/tracediff"
	"github.com/hmdsefi/faultline/kernel"
)

// recording is what a replay is compared with. The trace of a run that hung, or of a very long run,
// lacks its end.
type recording struct {
	records []recorded
	hash    string // of the whole trace; empty if no recording reached the end
}

type recorded struct {
	event  uint64
	time   kernel.Time
	digest uint64
}

func record(run *artifact.Artifact) (recording, error) {
	var r recording
	if run.Report.Failure == nil {
		r.hash = run.Report.TraceHash
	} else if run.Schedule != nil && run.Schedule.Expect != nil {
		r.hash = run.Schedule.Expect.Hash
	}
	for record, err := range run.Records() {
		if err != nil {
			return r, err
		}
		r.records = append(r.records, recorded{record.Event, record.Time, tracediff.Digest(&record)})
	}
	return r, nil
}

// hasRecordAt reports whether record i was written in this event and at this time. It is a cheap
// test that finds most differences at once.
func (r *recording) hasRecordAt(i, event uint64, at kernel.Time) bool {
	return i >= uint64(len(r.records)) || r.records[i].event == event && r.records[i].time == at
}

// firstDifference returns the event of the first record of a run that the recording contradicts.
func (r *recording) firstDifference(sim *kernel.Sim) (event uint64, found bool) {
	for record := range sim.Records() {
		if record.Index >= uint64(len(r.records)) {
			break
		}
		if was := r.records[record.Index]; was.digest != tracediff.Digest(&record) {
			return min(was.event, record.Event), true
		}
	}
	return 0, false
}
