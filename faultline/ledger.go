package faultline

import (
	"fmt"
	"io/fs"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/world/programs"
	"github.com/hmdsefi/faultline/kernel"
)

// Ledger distinguishes data that faults destroyed on every disk from data that a bug lost. It
// tracks which items the system has acknowledged, and which disks still hold each item.
type Ledger struct {
	world    *World
	nodes    []*Node
	readable func(disk fs.FS, item string) bool
	acked    map[string]kernel.Time
}

// Verdict is what an answer about an acknowledged item means.
type Verdict uint8

// The verdicts.
const (
	// VerdictKept: the item was there, or was never acknowledged.
	VerdictKept Verdict = iota
	// VerdictUnavoidable: the item is lost, and no disk has it any more.
	VerdictUnavoidable
	// VerdictRefused: the system did not answer, and too few disks have the item for a
	// majority to know of it.
	VerdictRefused
	// VerdictLost: the answer was wrong, or refused without need, while disks have the
	// item. It is a bug.
	VerdictLost
)

// String returns the verdict as a word.
func (v Verdict) String() string {
	if v > VerdictLost {
		return "unknown"
	}
	return [...]string{"kept", "unavoidable", "refused", "lost"}[v]
}

// Answer is what the system says about an item.
type Answer uint8

// The answers.
const (
	AnswerPresent Answer = iota // it is there
	AnswerMissing               // it is not
	AnswerNone                  // the system does not say: an error, or no answer in time
)

// Ledger returns a ledger of items on the disks of these nodes. readable reports whether
// recovery could read an item from the durable content of a disk; it must not change the disk.
func (w *World) Ledger(readable func(disk fs.FS, item string) bool, nodes ...*Node) *Ledger {
	if readable == nil || len(nodes) == 0 {
		w.Sim().Misuse(fmt.Errorf("faultline: Ledger needs a function that reads items, and at least one node"))
	}
	return &Ledger{world: w, nodes: nodes, readable: readable, acked: map[string]kernel.Time{}}
}

// Acknowledge records that the system has acknowledged an item. Repeating it has no effect, and
// neither has a deferred call of a client that was killed.
func (l *Ledger) Acknowledge(item string) {
	defer programs.Leave(l.world.enter())
	if _, ok := l.acked[item]; !ok && !l.world.Sim().Unwinding() {
		l.acked[item] = l.world.Sim().Now()
	}
}

// Copies returns the names of the nodes on whose disks the item can be read.
func (l *Ledger) Copies(item string) []string {
	var out []string
	for _, n := range l.nodes {
		if l.readable(n.Disk().Durable(), item) {
			out = append(out, n.Name())
		}
	}
	return out
}

// Judge returns what an answer about an item means.
func (l *Ledger) Judge(item string, a Answer) Verdict {
	_, acked := l.acked[item]
	copies := len(l.Copies(item))
	switch {
	case !acked || a == AnswerPresent:
		return VerdictKept
	case copies == 0:
		return VerdictUnavoidable
	case a == AnswerNone && copies <= len(l.nodes)/2:
		return VerdictRefused
	}
	return VerdictLost
}

// Check is like [Ledger.Judge] but returns an error if a bug has lost the item. The error names
// the disks that have it.
func (l *Ledger) Check(item string, a Answer) error {
	if l.Judge(item, a) != VerdictLost {
		return nil
	}
	copies := l.Copies(item)
	said := "the system says that it is not there"
	if a == AnswerNone {
		said = "the system does not answer"
	}
	return fmt.Errorf("%s was acknowledged at %v, and %s, although %d of %d disks have it: %s",
		item, time.Duration(l.acked[item]), said, len(copies), len(l.nodes), strings.Join(copies, ", "))
}
