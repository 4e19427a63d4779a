package fault

import (
	"slices"

	"github.com/hmdsefi/faultline/kernel"
)

// Interruptions returns a kill before each change that the servers have made, and a kill after the last change.
// A change on another node also loses its connection, before and after it takes effect. The survey's rules must allow
// these faults, and its run needs a full trace.
//
// Two sorts of calls are not likely. One seems to only read, as CREATE TABLE AS SELECT does too. The other
// continues a series, as when a database within the process writes many pages for one statement.
func (s *Survey) Interruptions() (trials []Trial) {
	add := func(typ trialType, v *visit, isLikely bool) {
		if s.ruleFor(&typ, v) != nil {
			trial := s.trial(&typ, v)
			trial.IsLikely = isLikely
			trials = append(trials, trial)
		}
	}
	var last *visit
	for _, v := range s.visits {
		if !isHoldable(v) || !s.isTested(v.Node) {
			continue
		}
		isLikely := !s.onlyReads(v) && (last == nil || !s.continues(last, v))
		add(trialType{name: "kill", kind: Kill, fits: isCall, shape: downFor(briefly)}, v, isLikely)
		add(trialType{name: "lose-answer", kind: LoseAnswer, fits: isAnsweredRequest}, v, isLikely)
		add(trialType{name: "cut-request", kind: CutRequest, fits: isLongRequest, shape: cutInHalf}, v, isLikely)
		last = v
	}
	if last != nil {
		add(trialType{name: "kill-after", kind: Kill, fits: isCall, shape: restartAfter}, last, true)
	}
	return trials
}

// continues reports whether a database within the process repeats an operation on a file for the same statement.
func (s *Survey) continues(last, v *visit) bool {
	isStatement := func(between *visit) bool { return between.Op == kernel.OpStatement }
	return isFileChange(v) && v.Call.InDatabase && v.Node == last.Node && v.Op == last.Op && v.Name == last.Name &&
		!slices.ContainsFunc(s.visits[last.index:v.index], isStatement)
}
