package judge

import (
	"slices"

	"github.com/hmdsefi/faultline/internal/finding"
)

// StartTogether is the promise that no replica exits because another replica starts beside it.
const StartTogether Promise = finding.StartTogether

// Exit is a process that has ended by itself during a start.
type Exit struct {
	Node    string
	Place   string   // is the line of the exit; empty if the main function has returned
	Trouble *Trouble // may be nil
}

// StartedTogether judges an exit of a replica that has started at the same time as other replicas.
// inTurn has the exits of a control run, in which that replica starts at the same time, and the
// others follow one by one. If the control run has the exit too, it has another cause, such as a
// database that is not up yet. The result is then nil.
func StartedTogether(got Exit, inTurn []Exit) *Failure {
	if slices.ContainsFunc(inTurn, func(e Exit) bool { return e.Place == got.Place }) {
		return nil
	}
	const outage = "exits when another replica starts beside it"
	f := &Failure{Promise: StartTogether, Node: got.Node, Message: got.Node + " " + outage, Outage: outage, IsRace: true}
	if t := got.Trouble; t != nil && t.Error != "" {
		f.Message += "\nit has printed: " + excerpt(t.Error) + t.details()
	}
	f.Message += "\nthat exit does not happen if the replicas start one after the other"
	return f
}
