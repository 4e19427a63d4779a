package judge

import (
	"cmp"
	"slices"
	"time"
)

// Role says what kind of operation an actor performs.
type Role uint8

// The roles.
const (
	RoleStep      Role = iota // The client sends a step.
	RoleRead                  // The client sends one read, which races or meets a fault.
	RoleJob                   // A periodic job runs.
	RoleWait                  // The client waits until a job is nearly due.
	RoleRestart               // The servers stop cleanly, and start again.
	RoleState                 // The client sends all reads, while nothing else goes on.
	RoleCache                 // The client sends the reads before and after a change.
	RoleCount                 // The client counts what the servers hold.
	RoleSignal                // A server gets SIGTERM while it is at work.
	RoleLeave                 // A subscriber closes its connection.
	RoleReconnect             // A subscriber replaces its connection.
	RoleStall                 // A subscriber stops reading.
	RoleResume                // All subscribers drop their events so far, so that later events can be compared.
	RoleIdle                  // A subscriber waits for a long time, and then a step is sent.
)

// Actor is a role with an index, such as of a step, a read or a job. A wait has the index of its job,
// a signal has the index of its server, and a subscriber has the index of the step that subscribes.
type Actor struct {
	Role  Role
	Index int
}

// History is all that the client has done and seen in one run.
type History struct {
	// Name says what the run tries, such as "two POST /orders at once". It may be empty.
	Name string
	// Groups are in the order of time. The operations of one group overlap.
	Groups []Group

	// Held has the step that a race has held up, or both steps.
	Held []int
	// HasLeader says that one step of the race was complete before the other step began. Leader is the side of that step.
	HasLeader bool
	Leader    int
	// HasDeadlocked says that a database has aborted a transaction because of a deadlock.
	HasDeadlocked bool
	// HasFileError says that a file operation has failed, and that the test has not asked for that.
	HasFileError bool

	// fits saves comparisons, because the client has a history checked each time that it grows.
	fits map[comparison]bool
}

// Group is one operation, or the sides of a race.
type Group []*Op

// Op is one operation of a history.
type Op struct {
	Move

	// Answer is the response to a step or a read.
	Answer *Answer
	// IsStruck says that a fault was aimed at the operation, so it may fail in any way.
	// For a probe, it says that a tolerated state may make the service unavailable for that step.
	IsStruck bool
	// HasHungUp says that the caller has left a race, while the other side was waiting.
	HasHungUp bool
	// MustSucceed says that the request has succeeded in the same race without that hang-up.
	MustSucceed bool
	// FirstTry is the failed step that this step retries. It may be nil.
	FirstTry *Op
	// IsLastTry says that the faults are over, and that the client has stopped trying.
	IsLastTry bool
	// IsProbe says that the operation only has to end. No serial run includes it.
	IsProbe bool
	// Waited is how long the client has repeated the operation. Only the last result is recorded.
	Waited time.Duration

	// Reading is what a read or all reads have shown.
	Reading *Reading
	// IsCut says that the fault of a struck read has cut off the response to a call. Control is nil until such a read needs it.
	IsCut   bool
	Control *Control
	// IsProvisional says that a repair has followed this reading, such as a retry.
	IsProvisional bool
	// IsOtherView says that the reads have used the values of the first side, after a step has raced
	// with itself. The two sides are interchangeable, so this state may fit the other order.
	IsOtherView bool
	// HasOutwaited says that Waited is longer than the known work and caches of the service take.
	HasOutwaited bool

	// Each of these fields belongs to one role, and is nil otherwise.
	Overlap  *Overlap
	Job      *JobRun
	Cache    *EarlyReads
	Load     *Load
	Shutdown *Shutdown
	Rewrite  *Rewrite
	Stall    *Stall
	Idle     *Idle
}

// Add appends operations that have overlapped, or a single operation.
func (h *History) Add(ops ...*Op) { h.Groups = append(h.Groups, ops) }

// Remove takes out the group that begins with an operation. op may be nil.
func (h *History) Remove(op *Op) {
	h.Groups = slices.DeleteFunc(h.Groups, func(g Group) bool { return g[0] == op })
}

// Clone returns the history as it is now, so that it can be judged later.
func (h *History) Clone() *History {
	clone, copies := *h, map[*Op]*Op{}
	clone.Groups = nil
	for _, g := range h.Groups {
		g = slices.Clone(g)
		for i, op := range g {
			g[i] = new(*op)
			g[i].FirstTry, copies[op] = cmp.Or(copies[op.FirstTry], op.FirstTry), g[i]
		}
		clone.Add(g...)
	}
	return &clone
}

// indexOf returns the index of the group that has an operation.
func (h *History) indexOf(op *Op) int {
	return slices.IndexFunc(h.Groups, func(g Group) bool { return slices.Contains(g, op) })
}

// opsOf returns the operations of some groups.
func opsOf(groups []Group) Group { return slices.Concat(groups...) }

// race returns the group whose operations overlap, or nil. A history has at most one race.
func (h *History) race() Group {
	if i := slices.IndexFunc(h.Groups, func(g Group) bool { return len(g) > 1 }); i >= 0 {
		return h.Groups[i]
	}
	return nil
}

// stateAfter returns the first state after an operation that must be explained, or nil.
func (h *History) stateAfter(op *Op) *Op {
	return first(opsOf(h.Groups[h.indexOf(op):]), (*Op).isCheckpoint)
}

// leadingUpTo returns the operations between a checkpoint and the previous checkpoint.
func (h *History) leadingUpTo(checkpoint *Op) Group {
	ops := opsOf(h.Groups[:h.indexOf(checkpoint)])
	for i, op := range slices.Backward(ops) {
		if op.isCheckpoint() {
			return ops[i+1:]
		}
	}
	return ops
}

// isCheckpoint reports whether the operation shows a state that a serial run must explain.
func (op *Op) isCheckpoint() bool {
	return op.Role == RoleState && !op.IsProvisional && !op.IsProbe && !op.IsOtherView
}

func (op *Op) isProvisional() bool { return op.IsProvisional }
func (op *Op) isLastTry() bool     { return op.IsLastTry }
func (op *Op) isStruck() bool      { return op.IsStruck }
func (op *Op) hasFailed() bool     { return op.Answer != nil && !op.Answer.OK() }

// with returns the operations that have a role, without probes.
func (g Group) with(role Role) Group {
	return slices.DeleteFunc(slices.Clone(g), func(op *Op) bool { return op.Role != role || op.IsProbe })
}

func (g Group) has(role Role) bool { return len(g.with(role)) > 0 }

// isDouble reports whether an actor has raced with itself.
func (g Group) isDouble() bool { return len(g) == 2 && g[0].Actor == g[1].Actor }

func (g Group) hasFailure() bool { return slices.ContainsFunc(g, (*Op).hasFailed) }
