package report

import (
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/source"
	"github.com/hmdsefi/faultline/kernel"
)

// Diagnosis is what a kind of test knows of a failure beside its words.
type Diagnosis struct {
	Cause    finding.Cause    // groups the failure with others
	Location finding.Location // lacks its sources
	Schedule *fault.Schedule  // leads to the failure; nil if no replay has failed alike
	Shrunk   *fault.Schedule  // the smallest such schedule; may be nil

	// Symptoms is equal for runs with one fault whose replays would show the same cause. It may be empty.
	Symptoms string
	// HasDetails says that the cause names the fields or the requests that were harmed, which say more than the message.
	HasDetails bool
	// IsVague says that the run shows nothing but its failure, so it adds only to the number of a finding's runs.
	IsVague bool
	// IsPoorlyShrunk says that its shrunk run lacks this cause, or still has many faults.
	IsPoorlyShrunk bool
	// Without returns the schedule of another run with this cause, without the faults that the cause needs. It removes
	// those that have fired, and maybe also the later ones, but none with a scripted ID. It returns nil if there are
	// none, and it may be nil.
	Without func(s *fault.Schedule, scripted []string, alsoLater bool) *fault.Schedule
	// HasNeededFaults reports whether another run has the faults that the cause needs. If a run with the same failure
	// lacks them, it may have another cause. It is nil until a report has shown those faults.
	HasNeededFaults func(*run.Result) bool
	// Describe returns the words for a failure that has this cause.
	Describe func(*kernel.Failure) Heading

	// Others are the further causes of the same run.
	Others []Diagnosis
}

// All returns the diagnosis and its others.
func (d *Diagnosis) All() []*Diagnosis {
	all := []*Diagnosis{d}
	for i := range d.Others {
		all = append(all, &d.Others[i])
	}
	return all
}

// Heading returns what a report says of a failure that has this cause.
func (d *Diagnosis) Heading(f *kernel.Failure) *Heading {
	h := d.Describe(f)
	h.Trigger, h.Damage, h.Location = d.Cause.Trigger, d.Cause.Damage, source.Complete(d.Location)
	return &h
}

// ScheduleOf returns the schedule of a run with a full trace, as a pin has it.
func ScheduleOf(full *run.Result, f *kernel.Failure) *fault.Schedule {
	s := full.System.Schedule()
	s.Expect = Expectation(full, f)
	return s
}
