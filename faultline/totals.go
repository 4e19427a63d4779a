package faultline

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/faultline/internal/run"
	"github.com/hmdsefi/faultline/history"
)

// totals adds up what runs did. Processes that share a sweep send it to each other as JSON.
type totals struct {
	Virtual  time.Duration
	Events   uint64
	Faults   faultStats
	Ops      history.Counts
	Coverage artifact.Coverage
	Excused  []run.Exception
	Remarks  []run.Remark
	Restarts []run.RestartsCheck
}

// totalsOf returns what one run did. It is empty for a run that was abandoned.
func totalsOf(x *run.Result) totals {
	if x.System == nil {
		return totals{}
	}
	did := totals{Virtual: time.Duration(x.End.Time), Events: x.End.Events, Ops: x.System.History.Counts(), Coverage: x.System.Coverage, Remarks: x.System.Remarks}
	did.Restarts = x.System.Restarts
	did.Faults.add(x.System)
	for _, e := range x.System.Exceptions {
		e.Runs = 1
		did.Excused = run.AddException(did.Excused, e)
	}
	return did
}

// merge adds what other runs did.
func (s *totals) merge(o totals) {
	s.Virtual += o.Virtual
	s.Events += o.Events
	s.Faults.merge(o.Faults)
	s.Ops.OK += o.Ops.OK
	s.Ops.Fail += o.Ops.Fail
	s.Ops.Unknown += o.Ops.Unknown
	s.Ops.Pending += o.Ops.Pending
	s.Coverage.Merge(o.Coverage)
	for _, e := range o.Excused {
		s.Excused = run.AddException(s.Excused, e)
	}
	for _, r := range o.Remarks {
		s.Remarks = run.AddRemark(s.Remarks, r)
	}
	for _, c := range o.Restarts {
		if i := slices.IndexFunc(s.Restarts, func(own run.RestartsCheck) bool { return own.Name == c.Name }); i >= 0 {
			s.Restarts[i].Calls += c.Calls
		} else {
			s.Restarts = append(s.Restarts, c)
		}
	}
}
