package workload

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/workload/internal/layout"
)

// An increment, a take, a delete and a removal are anonymous: no later read shows whether one of them has taken effect. So each of them
// with an unknown outcome excuses one repeated increment or one lost value. Many followers respond to every write with an error
// such as 503, and would excuse every such bug. Two rules keep those outcomes rare:
//
//   - A client sends an anonymous write only to a server that is likely to give a definite answer.
//   - An error counts as a refusal if the first run has seen that it has no effect, and if the server has again done nothing else.

// standing says what the latest calls have shown of a server.
type standing int

const (
	untried  standing = iota // it has not responded since the run began, or since it was last silent
	definite                 // it has confirmed or refused an operation
	evasive                  // it has responded to its last write, and left the outcome open
)

// noteStanding takes a call that has ended.
func (c *cluster) noteStanding(op operation, r result) {
	node := inputOf(r.Operation).Node
	switch isWrite := op.function.isWrite || op.function.isAnonymous; {
	case r.err != nil && !r.isAnswered:
		c.standings[node] = untried
	case r.Status == history.Unknown && isWrite:
		c.standings[node] = evasive
	case r.Status != history.Unknown && (isWrite || c.standings[node] == untried):
		c.standings[node] = definite
	}
}

// forgiveEvasions gives each server a new chance, because its role may have changed.
func (c *cluster) forgiveEvasions() {
	for _, node := range c.names {
		if c.standings[node] == evasive {
			c.standings[node] = untried
		}
	}
}

// carefully returns an operation, or its substitute if it is anonymous and a server may leave its outcome open.
func (c *cluster) carefully(op operation, node string) operation {
	if op.function.isAnonymous && c.standings[node] != definite {
		return *op.substitute
	}
	return op
}

// isAnyServerDefinite reports whether the cluster has begun to serve, as after its first election.
func (c *cluster) isAnyServerDefinite() bool {
	return slices.ContainsFunc(c.names, func(node string) bool { return c.standings[node] == definite })
}

// idleError is a kind of error that an idle server has returned in the first run.
type idleError struct {
	hasEffect bool          // or that run could not tell
	took      time.Duration // the longest call
	// ofLeader is the mask of its text, if the server that confirms writes returns it too, as for a rate limit.
	ofLeader string
}

// kindOf returns what is the same for all errors with one meaning.
func kindOf(err error) string {
	if response, ok := errors.AsType[*statusError](err); ok {
		return fmt.Sprint("status ", response.status)
	}
	return layout.Mask(err.Error())
}

// isHarmless reports whether a call has ended as one in the first run, which had no effect. The error alone does not show that,
// because a leader may use the same error for a write that it could not finish. But such a write takes time, or leaves traces.
// A leader that sheds load is seldom idle, so the text of its error must match instead.
func (c *cluster) isHarmless(r result) bool {
	if !r.isAnswered {
		return false
	}
	seen, isKnown := c.lessons.idleErrors[kindOf(r.err)]
	isQuick := c.now()-r.Invoke.Time <= max(2*seen.took, shortestTick)
	switch {
	case !isKnown || seen.hasEffect || !isQuick:
		return false
	case seen.ofLeader != "" && seen.ofLeader == layout.Mask(r.err.Error()):
		return true
	}
	return r.isIdle && inputOf(r.Operation).Node != c.confirmer
}

// noteIdleError remembers a write whose outcome is unknown although the server has responded at once, and has done nothing else.
func (c *cluster) noteIdleError(r result) {
	if r.Status == history.Unknown && r.isIdle && r.Return.Time-r.Invoke.Time <= shortestTick {
		c.idleErrors[r.Operation] = kindOf(r.err)
	}
}
