package judge

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// IsComplete is the promise that a read does not pass off a part of its data as a success.
const IsComplete Promise = "returns all its data or fails"

// A fault can make a read succeed with less data. That is either a fallback, or the read has missed an error. A fallback
// does not depend on how far the call has come. So a control sends the read again while that call fails outright.

// readsAreWhole judges a read that has succeeded with a part of its data. Without a control, it asks for one.
func (j *judge) readsAreWhole() *Failure {
	read := first(opsOf(j.history.Groups).with(RoleRead), (*Op).isStruck)
	if read == nil || read.Overlap != nil || !read.Answer.OK() || j.history.HasFileError {
		return nil
	}
	end := j.runBefore(read).Sequence
	if j.showsKnownState(singleRead{Op: read, after: end}, Quick) {
		return nil
	}
	wrong := j.diff(read.Reading, end)
	if !isUnmarkedPart(wrong) {
		return nil
	}
	control := read.Control
	if j.verdict.NeedsControl = control == nil; control == nil {
		return nil
	}
	if j.matches(control, j.reference(end, Thorough), stage{state: read.Reading.State}) {
		return nil
	}
	name, other := read.Answer.Request, "has another response"
	if got := control.Answers[read.Index]; !got.OK() {
		other = "gets " + got.brief()
	}
	message := fmt.Sprintf("%s succeeds with a part of its data after a failed call%s\n"+
		"that is no fallback: if the call fails outright, the read %s\n"+
		"check each error of that call, such as rows.Err(), and fail the read or cut its connection",
		name, comparedWith("a read without faults", wrong), other)
	f := &Failure{Promise: IsComplete, Subject: name, Message: message}
	return f.about(read.Reading, wrong).headed("%s succeeds with a part of its data", shortRead(name))
}

// isUnmarkedPart reports whether a response lacks data, and has no field that tells the client so. A number may be a count
// of that data.
func isUnmarkedPart(wrong []state.Difference) bool {
	isMark := func(d state.Difference) bool {
		got, want, areNumbers := d.Numbers()
		return !d.IsPart() && (!areNumbers || got > want)
	}
	return slices.ContainsFunc(wrong, state.Difference.IsPart) && !slices.ContainsFunc(wrong, isMark)
}
