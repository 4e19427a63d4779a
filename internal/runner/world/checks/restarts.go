package checks

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simnet"
)

// Restarts adds a check of the disks that a power loss could leave. Its name has been reserved.
func (s *Set) Restarts(name string, restart func(*machines.Machine, *simdisk.Volume) error, nodes []*kernel.Node) {
	r := &restarts{
		name:    name,
		restart: restart,
		draws:   s.sim.Stream("restarts/" + name),
		nodes:   map[*kernel.Node]*restartMoments{},
	}
	index := len(s.restarts)
	s.restarts = append(s.restarts, run.RestartsCheck{Name: name})
	s.machines.Net.Watch(func(n *kernel.Node, op simnet.Operation, when simnet.When, _ simnet.Message) {
		if op == simnet.Sending && when == simnet.After {
			r.of(n).sent = true
		}
	})
	s.sim.Invariant(name, func(k *kernel.Node) error {
		n := s.machines.Of(k)
		if n == nil || !r.isDue(n) {
			return nil
		}
		err := s.programs.Try(&name, func() error { return r.check(n) })
		if errors.Is(err, simgo.ErrLocked) {
			r.of(k).sent = true // so its next event is another moment
			return nil
		}
		s.restarts[index].Calls++
		return err
	}, nodes...)
}

// restarts is a check of World.Restarts.
type restarts struct {
	name    string
	restart func(n *machines.Machine, disk *simdisk.Volume) error
	draws   kernel.Stream
	nodes   map[*kernel.Node]*restartMoments
}

// restartMoments counts the moments of a node at which the check can be made.
type restartMoments struct {
	sent  bool // since the last one
	count uint64
}

func (r *restarts) of(n *kernel.Node) *restartMoments {
	m := r.nodes[n]
	if m == nil {
		m = &restartMoments{}
		r.nodes[n] = m
	}
	return m
}

// maxFilesShown is how many lines about files a failure lists.
const maxFilesShown = 12

// restartsAtFirst is how many moments of a node are checked before some are left out.
const restartsAtFirst = 4

// isDue reports whether to check a node after this event. The first moments are all checked,
// and of the later ones fewer and fewer, so that a long run costs little more than a short one.
func (r *restarts) isDue(n *machines.Machine) bool {
	m := r.of(n.Node)
	if !m.sent || n.Disk.Stats() == (simdisk.Stats{}) {
		return false
	}
	m.sent = false
	m.count++
	return m.count <= restartsAtFirst || r.draw(n, 0, m.count) < restartsAtFirst
}

// draw returns a number below limit that the seed decides for a moment of a node.
func (r *restarts) draw(n *machines.Machine, what, limit uint64) uint64 {
	return r.draws.Derive(n.Name()).Below(2*r.of(n.Node).count+what, limit)
}

// maxRestartStates is how many states of a disk one is drawn from. The first of them loses all
// that no sync has covered.
const maxRestartStates = 8

// check restarts a node from one of the states that a power loss now may leave.
func (r *restarts) check(n *machines.Machine) error {
	limit := maxRestartStates
	if r.of(n.Node).count%2 == 1 {
		limit = 1
	}
	states, _, err := n.Disk.CrashStates(simdisk.Torn, limit)
	if err != nil {
		return err
	}
	state := states[r.draw(n, 1, uint64(len(states)))]
	if err = r.restart(n, state.Volume()); err == nil {
		return nil
	}
	return fmt.Errorf("after a power loss now, %s would restart with an error: %w%s", n.Name(), err, describeLosses(state))
}

// describeLosses lists what a crash state has not kept, a line each.
func describeLosses(s *simdisk.CrashState) string {
	var b strings.Builder
	lost := 0
	for _, f := range s.Fates() {
		if f.Outcome == "kept" {
			continue
		}
		if lost++; lost <= maxFilesShown {
			b.WriteString("\n  " + f.String())
		}
	}
	if lost > maxFilesShown {
		fmt.Fprintf(&b, "\n  … %d more", lost-maxFilesShown)
	}
	return b.String()
}
