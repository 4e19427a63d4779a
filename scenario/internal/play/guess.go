package play

import (
	"slices"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// A run cannot pause while a reference is made. So the player guesses a verdict that lacks a
// reference, and goes on. The runner then makes the references, and judges the recorded histories
// again. The run stands only if it would have been the same with the true verdicts.

// question is something that the player asks the judge.
type question func(*judge.Spec, *judge.History) judge.Verdict

// guess is a question with the verdict on which the player has acted.
type guess struct {
	ask     question
	history *judge.History
	verdict judge.Verdict
}

// ask returns the verdict on the history so far. If that lacks a reference, ask lets complete fill
// in the likely verdict, which may also leave it missing.
func (p *Player) ask(q question, complete func(*judge.Verdict)) judge.Verdict {
	return p.Consult(func(s *judge.Spec) judge.Verdict {
		v := q(s, &p.record)
		if v.Missing == nil && p.guesses == nil {
			return v
		}
		if v.Missing != nil && !system.HasRaceDetector { // The detector's report of a discarded run would stay.
			complete(&v)
		}
		p.guesses = append(p.guesses, guess{q, p.record.Clone(), v})
		v.Used = nil
		return v
	})
}

// guessExplained expects a state to be right, unless the quick references have failed to explain it.
func (p *Player) guessExplained(v *judge.Verdict) {
	last := p.record.Groups[len(p.record.Groups)-1][0]
	isDown := slices.ContainsFunc(last.Reading.Answers, (*judge.Answer).IsMissing)
	v.Holds, v.Missing = v.Missing.Depth == judge.Quick && !isDown, nil
}

// guessPassed expects a pass in that case too, and the slow jobs of the listed order.
func (p *Player) guessPassed(v *judge.Verdict) {
	if v.Missing.Depth != judge.Quick {
		return
	}
	listed := p.Spec.References[judge.Need{Sequence: judge.FirstSteps(v.End.Extent())}.Key()]
	if v.Missing = nil; v.RestsAfter == 0 && listed != nil {
		v.RestsAfter, v.IsAtWork = listed.RestsAfter, listed.HasSlowJob && p.System.Age() < listed.RestsAfter
	}
}

func noGuess(*judge.Verdict) {}

// ConfirmGuesses makes the references that the run has lacked, and reports whether the run stands.
func (p *Player) ConfirmGuesses(r *reference.Runner) bool {
	for _, g := range p.guesses {
		v := g.ask(p.Spec, g.history)
		for ; v.Missing != nil && r.Broken == nil; v = g.ask(p.Spec, g.history) {
			r.ReferenceOf(*v.Missing)
		}
		if r.Broken != nil || !p.actsAlike(v, g.verdict) {
			return false
		}
		p.used, p.verdict = append(p.used, v.Used...), v
	}
	return true
}

// actsAlike reports whether the player does the same after two verdicts.
func (p *Player) actsAlike(a, b judge.Verdict) bool {
	isRace := len(p.racers) > 0 // The remaining steps are not sent then.
	return a.Passes() && b.Passes() && a.Holds == b.Holds && a.IsEndUnknown == b.IsEndUnknown &&
		a.RestsAfter == b.RestsAfter && a.IsAtWork == b.IsAtWork && a.NeedsControl == b.NeedsControl &&
		(isRace || a.CanContinue == b.CanContinue && a.End.Extent() == b.End.Extent())
}
