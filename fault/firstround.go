package fault

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/kernel"
)

// Ranked returns round 0 of [Survey.Trials] for a scenario, and sets [Trial.IsLikely] for the trials that come first:
// a failed call and a hang-up at each site, and one crash for each durable state. It needs a run with a full trace.
func (s *Survey) Ranked() []Trial {
	trials, _ := s.Trials(0, nil)
	states, visits := s.durableStates(), map[string]*visit{}
	for _, v := range s.visits {
		visits[v.trialID("")] = v
	}
	chosen := map[purpose]int{} // the index of a trial
	for i, trial := range trials {
		v := visits[trial.Fault.ID[len(trial.Name):]]
		p, isWanted := s.purposeOf(trial.Name, v, states[v.index])
		if other, isTaken := chosen[p]; isWanted && (!isTaken || trial.Rank < trials[other].Rank) {
			if isTaken {
				trials[other].IsLikely = false
			}
			chosen[p], trials[i].IsLikely = i, true
		}
	}
	return append(trials, s.crashesInLoops(states, chosen)...)
}

// purpose is what a trial tests. One trial of each purpose comes first.
type purpose struct {
	event string
	where string // a site, or the node of a crash
	step  string
	state int // of a crash, see Survey.durableStates
}

// purposeOf returns the purpose of a type of trial at a visit. isWanted is false if such a trial can wait.
func (s *Survey) purposeOf(name string, v *visit, state int) (p purpose, isWanted bool) {
	p = purpose{event: name, where: v.site.key}
	if v.Call != nil && v.Call.InDatabase { // all calls to files stand for their statement
		p.where = fmt.Sprint(v.site.stack)
	}
	isDurable := s.changesDurably(v)
	if isDurable || !s.isTested(v.Node) || v.Op == kernel.OpAnswer { // its effect depends on the step
		p.step = v.step
	}
	if name == s.mildestCrash().name {
		return crashIn(v, state), s.isTested(v.Node)
	}
	switch name {
	case "io-error", "no-space":
		p.event = "file error"
		return p, true
	case "lose-answer":
		return p, true
	case "cut-request": // unlike a lost answer, it keeps the change from happening
		return p, isDurable || slices.Contains(s.in.groups["clients"], v.Node)
	case "try-later", "no-answer":
		return p, isOfHTTP(v)
	case "hang-up":
		p.step = ""
		return p, true
	case "kill-once-answered", "power-loss": // the client has been told, and the state may not be durable yet
		return purpose{event: name, where: v.Node.Name(), step: v.step}, name != "power-loss" || v.Op == kernel.OpAnswer
	}
	return p, false
}

// mildestCrash returns the type of trial that kills a process, or that cuts the power if no rule allows a kill.
func (s *Survey) mildestCrash() *trialType {
	kind := PowerLoss
	if slices.ContainsFunc(s.rules, func(r Rule) bool { return r.Kind == Kill }) {
		kind = Kill
	}
	return &trialTypes[slices.IndexFunc(trialTypes, func(typ trialType) bool { return typ.kind == kind })]
}

func crashIn(v *visit, state int) purpose {
	return purpose{event: "crash", where: v.Node.Name(), state: state}
}

// durableStates numbers the states that a crash right before each visit leaves. An answer begins a state too, because
// its client then relies on more.
func (s *Survey) durableStates() []int {
	states, current := make([]int, len(s.visits)), 0
	isWriting := map[string]bool{} // by node: the latest statement has changed the files of its database
	for i, v := range s.visits {
		node, isInDatabase := v.Node.Name(), v.Call != nil && v.Call.InDatabase && v.Op != kernel.OpStatement
		if isWriting[node] && !isInDatabase && !continuesTransaction(v) {
			isWriting[node] = false
			current++
		}
		states[i] = current
		switch {
		case isInDatabase:
			isWriting[node] = isWriting[node] || isFileChange(v)
		case s.changesDurably(v), s.isTested(v.Node) && (v.Call == nil || v.Op == kernel.OpAnswer):
			current++
		}
	}
	return states
}

// continuesTransaction reports whether a visit is a statement in an open transaction of a database within the process.
func continuesTransaction(v *visit) bool {
	statement := statementOf(v)
	return statement != nil && statement.Transaction != 0 && statement.Text != "BEGIN"
}

// changesDurably reports whether a call of a tested program may change something that a crash does not take back.
func (s *Survey) changesDurably(v *visit) bool {
	switch {
	case !isHoldable(v) || !s.isTested(v.Node):
		return false
	case s.isSQL(v) && isRequest(v):
		return s.commits(v)
	}
	return !s.onlyReads(v)
}

// mostLoopCrashes is how many further crashes one site gets. A loop can leave thousands of states.
const mostLoopCrashes = 8

// crashesInLoops returns a crash for each state of a step that has none yet, because round 0 strikes only one call of
// a loop.
func (s *Survey) crashesInLoops(states []int, chosen map[purpose]int) (trials []Trial) {
	crash := s.mildestCrash()
	added := map[string]int{} // by site
	for i, v := range s.visits {
		_, isTaken := chosen[crashIn(v, states[i])]
		isOfStep := v.step != "" && !v.site.isPeriodic && s.isTested(v.Node)
		if isTaken || !isOfStep || added[v.site.key] == mostLoopCrashes || s.ruleFor(crash, v) == nil {
			continue
		}
		trial := s.trial(crash, v)
		trial.IsLikely, trial.Rank = true, len(trialTypes)
		trials, chosen[crashIn(v, states[i])] = append(trials, trial), 0
		added[v.site.key]++
	}
	return trials
}
