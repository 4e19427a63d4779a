package workload

import (
	"errors"
	"fmt"
	"slices"
	"time"
)

// manners say how the servers of the first run have treated reads, or writes.
type manners struct {
	usual    habits
	silences silences
}

// habits are the ways in which healthy servers turn a call away. A follower may redirect, and a shard may refuse the keys of other
// shards. After the faults, each server must serve each call, or turn it away in one of these ways.
type habits map[string]bool

// habitOf returns how a response has turned a call away.
func habitOf(r result) string {
	if r.redirect != "" {
		return "redirect"
	}
	if response, ok := errors.AsType[*statusError](r.err); ok {
		return fmt.Sprint("status ", response.status)
	}
	return "error"
}

// silences says which healthy servers do not respond at all. A standby may listen only once it leads, and a server of
// another kind never does. Roles change, so only the numbers of such servers count.
type silences struct {
	silent, responding int
	stopped            []string // the servers that do not run in the first place, such as spares
}

// allows returns how many running servers may be silent.
func (s silences) allows(servers int) int {
	if s.silent == 0 {
		return 0
	}
	return max(s.silent, servers-len(s.stopped)-s.responding) // the setup may draw the number of servers
}

// mayBeSilent returns the servers that need not respond, among those that have not.
func (c *cluster) mayBeSilent(m *manners, silent []string) (excused []string) {
	const steadyFor = time.Minute // since its last exit; a server in a crash loop is no standby
	allowed := m.silences.allows(len(c.roster.current))
	if c.parts.Draws.UsesSeed() {
		allowed = max(allowed, len(c.roster.founders)-len(c.calm.answered))
	}
	for _, node := range silent {
		server := c.parts.Sim.Node(node)
		exitedAt, hasExited := c.outages.exits[server]
		isSteady := server.Alive() && (!hasExited || exitedAt < max(c.quiet(), c.now()-steadyFor))
		if slices.Contains(m.silences.stopped, node) {
			excused = append(excused, node)
		} else if isSteady && allowed > 0 {
			excused, allowed = append(excused, node), allowed-1
		}
	}
	return excused
}

// calmReads is what a run has seen of its servers between its first success and its first fault. The first runs cannot
// show every form of a system that the setup draws.
type calmReads struct {
	hasBegun bool
	usual    habits
	answered []string // the servers that have responded to a read
}

// noteHabit takes a call that has ended.
func (c *cluster) noteHabit(op operation, r result) {
	calm := &c.calm
	calm.hasBegun = calm.hasBegun || r.err == nil
	isCalm := c.outages != nil && c.outages.firstFault == 0 && c.now() < c.quiet()
	if !isCalm || !calm.hasBegun || op.function.isWrite || r.err != nil && !r.isAnswered {
		return
	}
	if node := inputOf(r.Operation).Node; !slices.Contains(calm.answered, node) {
		calm.answered = append(calm.answered, node)
	}
	if r.err != nil {
		calm.usual[habitOf(r)] = true
	}
}

// isUsual reports whether a healthy server may turn a call away with this response.
func (c *cluster) isUsual(m *manners, r result) bool {
	habit := habitOf(r)
	switch {
	case m.usual[habit]:
		return true
	case !c.parts.Draws.UsesSeed():
		return false
	}
	return m == &c.lessons.writes || c.calm.usual[habit] || len(c.calm.answered) < len(c.roster.founders)
}
