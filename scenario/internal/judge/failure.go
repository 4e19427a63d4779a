package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// Promise is what a service must do. Pins and accepted failures store these texts.
type Promise string

// The promises of a step or a pair.
const (
	IsKept             Promise = "is kept"
	IsWhole            Promise = "is whole"
	CanBeRepeated      Promise = "can be repeated"
	IsSafeToRepeat     Promise = "is safe to repeat"
	SucceedsOnce       Promise = "succeeds only once"
	ClearsCaches       Promise = "leaves no stale cache"
	IsRefused          Promise = "is refused"
	GetNoError         Promise = "get no server error"
	AreSerial          Promise = "are serial"
	GetSerialResponses Promise = "get the responses of a serial run"
	IsIsolated         Promise = "is isolated"
	AreIndependent     Promise = "are independent"
	LeavesNoTrace      Promise = "leaves no wrong state"
	GivesBack          Promise = "releases what it takes"
)

// The promises of the whole service.
const (
	StepsWork       Promise = "the steps work one at a time"
	Answers         Promise = "every request gets an answer"
	Recovers        Promise = "the service recovers"
	SurvivesRestart Promise = "steps survive a restart"
	EveryJobEnds    Promise = "every job ends"
	OnlyStepsChange Promise = "only steps change the state"
)

// Failure is a broken promise.
type Failure struct {
	Promise Promise
	Subject string // the name of the step or the pair that has broken it; empty for the whole service
	Steps   []int  // of that subject; of a pair, only the step that was held up
	Job     string // the name of the job that the step has raced with; may be empty
	Node    string // the server that is to blame; may be empty
	Message string // pins store its first line
	// Headline replaces that line in reports. It is empty if the line is short and plain.
	Headline string

	Fields []state.Field // that are wrong; the message is about the first
	IsLost bool          // the state is as it was before the step
	IsRace bool          // two requests must overlap
	Outage string        // where requests wait, or how they fail; may be empty
	Harmed string        // the request with its response, if the outage names only a line that all requests share

	IsPartlyLost bool     // the step has succeeded, and has only some of its effects
	OtherJobs    []string // see [JobRun.Others]

	// Deviations says how the fields are wrong. It lacks the fields that were not compared.
	Deviations []kernel.Deviation

	Crash Crash // of a run without faults; zero for other failures
}

// Crash is what a failed run shows of the program's code. Edits change it, so it is no part of a message.
type Crash struct {
	Stack   string // may be empty
	IsPanic bool
}

// Check returns the name of the check that has failed.
func (f *Failure) Check() string {
	if f.Subject == "" {
		return string(f.Promise)
	}
	return f.Subject + " " + string(f.Promise)
}

// blame returns the failure of a step. Its message begins with the step's name.
func (j *judge) blame(step int, broken Promise, format string, args ...any) *Failure {
	name := j.Steps[step].Name
	return &Failure{Promise: broken, Subject: name, Steps: []int{step}, Message: name + " " + fmt.Sprintf(format, args...)}
}

// about adds the wrong fields of a reading to a failure.
func (f *Failure) about(got *Reading, wrong []state.Difference) *Failure {
	for _, d := range wrong {
		if !slices.Contains(f.Fields, d.Field) {
			f.Fields = append(f.Fields, d.Field)
		}
		for _, how := range directionsOf(d) {
			deviation := kernel.Deviation{Field: d.Field.String(), How: how}
			if !slices.Contains(f.Deviations, deviation) {
				f.Deviations = append(f.Deviations, deviation)
			}
		}
		read := slices.IndexFunc(got.Answers, func(a *Answer) bool { return a.Request == d.Field.Read && !a.OK() })
		if d.IsOutage() && f.Outage == "" && read >= 0 {
			f.Outage = outageOf(got.Answers[read])
		}
	}
	return f
}

// directionsOf returns the ways in which a field is wrong. An accepted entry covers only those.
func directionsOf(d state.Difference) []string {
	extra, missing := d.Unmatched()
	got, want, areNumbers := d.Numbers()
	switch {
	case d.IsRepeat():
		return []string{finding.Repeated}
	case extra > 0 && missing > 0:
		return []string{finding.Extra, finding.Missing}
	case extra > 0:
		return []string{finding.Extra}
	case missing > 0:
		return []string{finding.Missing}
	case areNumbers && got > want:
		return []string{finding.TooHigh}
	case areNumbers && got < want:
		return []string{finding.TooLow}
	}
	return []string{finding.Changed}
}

func outageOf(a *Answer) string { return cmp.Or(a.BlockedBy, a.Request+": "+a.String()) }

// unanswered returns the failure of a request that got no answer, although there was no fault.
func unanswered(got *Answer, context string) *Failure {
	return &Failure{
		Promise:  Answers,
		Message:  fmt.Sprintf("%s gets no answer, without any fault\n%s\nit got %v", got.Request, context, got),
		Headline: got.Request + " gets no response, without any fault",
		Outage:   outageOf(got),
	}
}

// FailedReference returns the failure for a run without faults that has failed.
func FailedReference(details string, crash Crash) *Failure {
	return &Failure{Promise: StepsWork, Message: "a run without faults fails\n" + details, Crash: crash}
}

// FailedWithoutFault returns the failure of a step that has succeeded at the same place in a reference run.
func FailedWithoutFault(got *Answer) *Failure {
	message := fmt.Sprintf("%s fails without a fault\nit got %v", got.Request, got)
	return &Failure{Promise: StepsWork, Message: message, Outage: got.BlockedBy}
}

// list returns a line for each of the first differences.
func list(differences []state.Difference) string {
	const most = 3
	var b strings.Builder
	for _, d := range differences[:min(len(differences), most)] {
		b.WriteString("\n  " + strings.Join(d.Lines(), "\n  "))
	}
	if len(differences) > most {
		fmt.Fprintf(&b, "\n  and %d more", len(differences)-most)
	}
	return b.String()
}

// comparedWith returns lines that say how a state differs from something.
func comparedWith(what string, differences []state.Difference) string {
	return "\ncompared with " + what + ":" + list(differences)
}

// excuse returns advice with the lines of a test that would allow all differences of a reading. It returns "" if no
// such lines exist. A wrong amount gets no advice, because no design has one particular wrong amount.
func excuse(got *Reading, differences []state.Difference) string {
	const most = 3
	var lines []string
	for _, d := range differences {
		value, isScalar := d.Got()
		_, notANumber := strconv.ParseFloat(value, 64)
		switch {
		case got.WasInterrupted && d.IsRepeat():
			lines = append(lines, fmt.Sprintf("\nif a fault may repeat such an item, add s.AtLeastOnce(%q)", d.Field.List()))
		case got.HadFault && isScalar && notANumber != nil && d.Field.Name() != "":
			lines = append(lines, fmt.Sprintf("\nif a fault may leave this value, add s.Allow(%q, %q)", d.Field.Name(), value))
		default:
			return ""
		}
	}
	if lines = slices.Compact(lines); len(lines) > most {
		return ""
	}
	return strings.Join(lines, "")
}
