package play

import (
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// RestartAfterJob lets a job run, and reads before and after a clean restart.
func RestartAfterJob(p *Player, a trial.Attempt) {
	job := a.Sides[0]
	p.Perform(job)
	if p.awaitEndOfJob(p.Model.Jobs[job.Index]).IsUnfinished { // The long run of the jobs judges that.
		return
	}
	p.restartAfter(&judge.Rewrite{Job: p.Model.Jobs[job.Index].Name, Steps: a.Sequence(), Before: p.Read()})
}

// restartAfter completes a rewrite that has the state before the restart, and adds it to the history.
func (p *Player) restartAfter(r *judge.Rewrite) {
	if !p.RestartWithoutRead() {
		return
	}
	r.Control = judge.MoveOf(judge.RoleRestart)
	r.Control.After, r.Control.StaysDown = p.System.Age().Truncate(time.Second)+time.Second, true
	time.Sleep(p.Model.Settle)
	p.System.PollState(p.LimitOf(p.Model.LeaseTime()), func() (*judge.Reading, bool) {
		r.After = p.Read()
		now := *r
		v := p.ask(func(s *judge.Spec, _ *judge.History) judge.Verdict { return judge.SurvivesRewrite(s, &now) }, noGuess)
		if !v.Holds && r.First == nil {
			r.First = r.After
		}
		return r.After, v.Holds || p.IsOver()
	})
	p.record.Add(&judge.Op{Move: judge.MoveOf(judge.RoleRestart), Rewrite: r})
}
