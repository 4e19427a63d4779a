package workload

import (
	"errors"
	"fmt"
	"slices"
)

// habits are the ways in which healthy servers turn a read away. A follower may redirect, and a shard may refuse the keys of other
// shards. After the faults, each server must serve each read, or turn it away in one of these ways.
type habits map[string]bool

// habitOf returns how a call has been turned away. Only the same server may be silent again, such as a server of another kind.
func habitOf(r result) string {
	response, hasStatus := errors.AsType[*statusError](r.err)
	switch {
	case r.redirect != "":
		return "redirect"
	case !r.isAnswered:
		return "silence of " + inputOf(r.Operation).Node
	case hasStatus:
		return fmt.Sprint("status ", response.status)
	}
	return "error"
}

// calmReads is what a run has seen of its servers between its first success and its first fault. The first run shows only one
// form of a system that the setup draws.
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

// isUsual reports whether a healthy server may turn a read away like this.
func (c *cluster) isUsual(r result) bool {
	habit := habitOf(r)
	switch {
	case c.lessons.usual[habit]:
		return true
	case !c.parts.Draws.UsesSeed() || !r.isAnswered:
		return false
	}
	return c.calm.usual[habit] || len(c.calm.answered) < len(c.names)
}
