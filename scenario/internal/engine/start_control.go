package engine

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// A replica can exit during its start for many reasons. A control run shows whether the other
// replicas are the reason. It has the same schedule, but those replicas start later, one by one.

// startOrder is the order of the starts in a control run.
type startOrder struct {
	key   string // identifies the control run
	later []string
	gap   time.Duration
}

// delayOf returns how much later than usual a node starts. o may be nil.
func (o *startOrder) delayOf(node string) time.Duration {
	if o == nil {
		return 0
	}
	return time.Duration(slices.Index(o.later, node)+1) * o.gap
}

// controls has the control runs of a process.
type controls struct {
	current *startOrder             // is nil unless a control run is in progress
	exits   map[string][]judge.Exit // by startOrder.key
}

// startCheck is what one run knows about the start of its replicas.
type startCheck struct {
	controls *controls
	schedule *fault.Schedule
	ends     time.Duration // is when all replicas have had their time
	exits    []judge.Exit
	wanted   *startOrder // is the control run that the verdict lacks, or nil
}

// exitsOf returns how the processes of some nodes have ended by themselves in their current release.
func (s *system) exitsOf(nodes []string) (exits []judge.Exit) {
	inSimulator(func() {
		for _, e := range s.Programs.Exits() {
			if slices.Contains(nodes, e.Node) {
				exits = append(exits, judge.Exit{Node: e.Node, Place: e.At, Trouble: (*judge.Trouble)(s.Upgrade.LastExitOf(e.Node))})
			}
		}
	})
	return exits
}

// judgeExits compares each exit of a replica with its control run. gap is how long one start may take.
func (p *player) judgeExits(gap time.Duration) {
	if p.start.controls.current != nil {
		return
	}
	for _, exit := range p.start.exits {
		p.consult(func(*judge.Spec) judge.Verdict {
			key := fmt.Sprintf("%s starts first in %s", exit.Node, p.start.schedule.Encode())
			if inTurn, isKnown := p.start.controls.exits[key]; isKnown {
				return judge.Verdict{Failure: judge.StartedTogether(exit, inTurn), Used: []string{key}}
			}
			p.start.wanted = &startOrder{key: key, later: p.model.starts.peersOf(exit.Node), gap: gap}
			return judge.Verdict{Missing: &judge.Need{}}
		})
	}
}

// peersOf returns the other replicas of a node's program.
func (m *startModel) peersOf(node string) []string {
	for _, set := range m.replicas {
		if i := slices.Index(set, node); i >= 0 {
			return slices.Concat(set[:i], set[i+1:])
		}
	}
	return nil
}

// makeControl makes the control run that the last run has asked for.
func (r *runner) makeControl(of run.Config) {
	order, exits := r.player.start.wanted, r.player.start.exits
	r.controls.current = order
	x := r.run(run.Config{Seed: of.Seed, Replay: of.Replay, Silent: true})
	r.controls.current = nil
	switch {
	case x.System == nil || x.SetupErr != nil:
		r.broken = x
		return
	case r.isDone: // Otherwise the replicas cannot start in turn either, so no exit is blamed on the race.
		exits = r.player.start.exits
	}
	if r.controls.exits == nil {
		r.controls.exits = map[string][]judge.Exit{}
	}
	r.controls.exits[order.key], r.model.referenceWork[order.key] = exits, sharedWork{order.key: x.Work()}
}
