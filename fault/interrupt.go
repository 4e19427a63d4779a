package fault

import (
	"slices"

	"github.com/hmdsefi/faultline/kernel"
)

// Interruptions returns a kill before each change that the servers have made, and a kill after the last change.
// A change on another node also gets a lost answer. The survey's rules must allow these faults, and its run needs
// a full trace.
//
// Rank is 0, except for two sorts of calls. One seems to only read, as CREATE TABLE AS SELECT does too. The other
// continues a series, as when a database within the process writes many pages for one statement.
func (s *Survey) Interruptions() (trials []Trial) {
	add := func(typ trialType, v *visit, rank int) {
		if s.ruleFor(&typ, v) != nil {
			trial := s.trial(&typ, v)
			trial.Rank = rank
			trials = append(trials, trial)
		}
	}
	var last *visit
	for _, v := range s.visits {
		if !isHoldable(v) || !s.isTested(v.Node) {
			continue
		}
		rank := 0
		if s.onlyReads(v) || last != nil && s.continues(last, v) {
			rank = 1
		}
		add(trialType{name: "kill", kind: Kill, fits: isCall, shape: downFor(briefly)}, v, rank)
		add(trialType{name: "lose-answer", kind: LoseAnswer, fits: isAnsweredRequest}, v, rank)
		last = v
	}
	if last != nil {
		add(trialType{name: "kill-after", kind: Kill, fits: isCall, shape: restartAfter}, last, 0)
	}
	return trials
}

// continues reports whether a database within the process repeats an operation on a file for the same statement.
func (s *Survey) continues(last, v *visit) bool {
	isStatement := func(between *visit) bool { return between.Op == kernel.OpStatement }
	return isFileChange(v) && v.Call.InDatabase && v.Node == last.Node && v.Op == last.Op && v.Name == last.Name &&
		!slices.ContainsFunc(s.visits[last.index:v.index], isStatement)
}
