package play

import (
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// A replica can exit during its start for many reasons. A control run shows whether the other
// replicas are the reason. It has the same schedule, but those replicas start later, one by one.

// Controls has the control runs of a process.
type Controls struct {
	Current *trial.StartOrder       // is nil unless a control run is in progress
	Exits   map[string][]judge.Exit // by trial.StartOrder.Key
}

// StartCheck is what one run knows about the start of its replicas.
type StartCheck struct {
	Controls *Controls
	Schedule *fault.Schedule
	Ends     time.Duration // is when all replicas have had their time
	Exits    []judge.Exit
	Wanted   *trial.StartOrder // is the control run that the verdict lacks, or nil
}

// JudgeExits compares each exit of a replica with its control run. gap is how long one start may take.
func (p *Player) JudgeExits(gap time.Duration) {
	if p.Start.Controls.Current != nil {
		return
	}
	for _, exit := range p.Start.Exits {
		p.Consult(func(*judge.Spec) judge.Verdict {
			key := fmt.Sprintf("%s starts first in %s", exit.Node, p.Start.Schedule.Encode())
			if inTurn, isKnown := p.Start.Controls.Exits[key]; isKnown {
				return judge.Verdict{Failure: judge.StartedTogether(exit, inTurn), Used: []string{key}}
			}
			p.Start.Wanted = &trial.StartOrder{Key: key, Later: p.Model.Starts.PeersOf(exit.Node), Gap: gap}
			return judge.Verdict{Missing: &judge.Need{}}
		})
	}
}

// AwaitReplicas waits until all replicas have had the time to start, and has their exits judged.
func AwaitReplicas(p *Player, a trial.Attempt) {
	p.System.SleepUntil(p.Start.Ends)
	p.Start.Exits = p.System.ExitsOf(a.Replicas)
	p.JudgeExits(p.Model.ReplicasBegin())
}
