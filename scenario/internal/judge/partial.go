package judge

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// IsComplete is the promise that a read does not pass off a part of its data as a success.
const IsComplete Promise = "returns all its data or fails"

// Control is what a read has shown in another run, in which a call has failed outright instead of being cut off.
//
// A cut response can make a read succeed with less data. That is either a fallback, or the read has missed an error.
// A fallback does not depend on how far the call has come.
type Control struct {
	Reading *Reading // after that one call has failed
	// Repeat is the response to the same read while each call at that site fails. It matters if the service repeats the call.
	Repeat *Answer
}

// readsAreWhole judges a read that has succeeded with a part of its data. Without a control, it asks for one.
func (j *judge) readsAreWhole() *Failure {
	read := first(opsOf(j.history.Groups).with(RoleRead), (*Op).isStruck)
	if read == nil || !read.IsCut || !read.Answer.OK() || j.history.HasFileError {
		return nil
	}
	end := j.runBefore(read).Sequence
	if j.showsKnownState(singleRead{Op: read, after: end}, Quick) {
		return nil
	}
	wrong := j.diff(read.Reading, end)
	if len(wrong) == 0 || slices.ContainsFunc(wrong, j.tellsClient) {
		return nil
	}
	if j.verdict.NeedsControl = read.Control == nil; read.Control == nil {
		return nil
	}
	other := j.contrastWith(read, end)
	if other == "" {
		return nil
	}
	name := read.Answer.Request
	message := fmt.Sprintf("%s succeeds with a part of its data after a failed call%s\n"+
		"that is no fallback: if the call fails outright, the read %s\n"+
		"check each error of that call, such as rows.Err(), and fail the read or cut its connection",
		name, comparedWith("a read without faults", wrong), other)
	f := &Failure{Promise: IsComplete, Subject: name, Message: message}
	return f.about(read.Reading, wrong).headed("%s succeeds with a part of its data", shortRead(name))
}

// contrastWith says what the control has done instead of giving the read's response. It returns "" if that response can be a
// fallback.
func (j *judge) contrastWith(read *Op, end Sequence) string {
	control := read.Control
	switch got := control.Reading.Answers[read.Index]; {
	case !got.OK():
		return "gets " + got.brief()
	case j.matches(control.Reading, j.reference(end, Thorough), stage{state: read.Reading.State}):
		return ""
	case !j.fits(control.Reading, end, Thorough):
		return "has another response"
	case !control.Repeat.OK(): // The service has made up for the single failure.
		return "gets " + control.Repeat.brief()
	}
	return ""
}

// tellsClient reports whether a difference can be a sign that the response is incomplete. Less data is no such sign.
// Neither is a value that the steps change too, such as "has more" or an average, because it follows from the data.
func (j *judge) tellsClient(d state.Difference) bool {
	if got, want, areNumbers := d.Numbers(); d.IsPart() || areNumbers && got < want {
		return false
	}
	extra, _ := d.Unmatched()
	isMember := extra == 0 && !d.Field.InList() && d.Field != state.Field{Read: d.Field.Read}
	return !isMember || !slices.ContainsFunc(j.Steps, func(s Step) bool { return slices.Contains(s.Effects, d.Field) })
}
