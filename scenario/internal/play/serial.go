package play

import (
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// SendAndWatch repeats a watch of the model as a run of the search.
func SendAndWatch(p *Player, a trial.Attempt) {
	m, w, steps := p.Model, &reference.Watch{}, a.Sides[0].Index+1
	w.Play(p.Client, steps, reference.WatchLimit(m, steps))
	p.Report(w.Check(p.Spec, judge.FirstSteps(steps)))
	if steps == len(m.Steps) && m.UnreadEnd != nil && w.Cut == "" {
		p.record.Add(&judge.Op{Move: judge.MoveOf(judge.RoleCache), Cache: reference.ReadsDuringJobs(m, w)})
	}
}

// SendAfterReads has a step judged for the caches that it leaves.
func SendAfterReads(p *Player, a trial.Attempt) {
	if r := reference.RecordEarlyReads(p.Client, a.Sides[0].Index); r != nil {
		p.record.Add(&judge.Op{Move: judge.MoveOf(judge.RoleCache), Cache: r})
	}
}

// SendAfterAStart needs no judge, because a data race fails the run by itself.
func SendAfterAStart(p *Player, _ trial.Attempt) {
	p.System.Restart()
	time.Sleep(p.Model.AfterRestart.Takes + system.Moment)
	p.SendAll(judge.FirstSteps(len(p.Steps)).Steps())
}

// RepeatFailedReference sends the steps as a failed run without faults has sent them. If that run's failure does not come
// again with its own story, the run reports it.
func RepeatFailedReference(p *Player, a trial.Attempt) {
	for step := 0; step <= len(p.Steps); step++ {
		time.Sleep(p.Model.Settle)
		if p.SendReads(); a.Restarts {
			p.System.Restart()
			time.Sleep(p.Model.Settle)
		}
		if step < len(p.Steps) && !p.Send(step).IsAsListed {
			break
		}
	}
	p.Report(a.Failure)
}
