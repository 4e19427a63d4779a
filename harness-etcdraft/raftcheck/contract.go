package raftcheck

import (
	"regexp"
	"strings"
)

// contracts says, by what a panic of raft says, what raft has found. Whose mistake it
// is does not follow from that.
var contracts = [...]struct{ text, found string }{
	{"Was the raft log corrupted, truncated, or lost", "a leader counts entries as replicated to this node that are not in its log"},
	{"conflict with committed entry", "a leader sends an entry that differs from a committed one"},
	{"is out of range [committed", "a leader replaces entries that are committed here"},
	{"is out of range [prevApplied", "an index counts as applied that is not committed, or that goes back"},
	{"is out of range [prevApplying", "entries were handed out to apply that are not committed"},
	{"state.commit", "the node was started with a commit index that its log does not reach"},
	{"is unavailable from storage", "raft takes entries for durable that its storage does not have"},
	{"unexpected error when getting", "raft takes entries for durable that its storage does not have, or no longer"},
	{"two accepted Ready structs", "a Ready was taken before the one before was done"},
	{"need non-empty snapshot", "a follower needs a snapshot, and the storage has returned an empty one"},
	{"removed all voters", "a configuration change removes all voters"},
	{"can't leave a non-joint config", "a change leaves a joint configuration, and there is none"},
	{"config is already joint", "a second joint configuration is entered"},
	{"more than one voter changed without entering joint config", "a simple configuration change moves more than one voter"},
	{"applying entry size", "the limit on the size of the entries being applied leaves room for nothing"},
	{"unstable.slice", "the unstable log does not hold entries that it should"},
	{"out of bound", "entries outside of the log are asked for"},
	{"unable to restore config", "a snapshot carries a configuration that cannot be restored"},
	{"can't apply simple config change in joint config", "a simple configuration change meets a joint configuration"},
	{"cannot add into a Full inflights", "a leader sends more than its window allows"},
}

// promises are the properties that a mistake of the application breaks before raft
// can panic because of it.
var promises = SetOf(PersistBeforeSend, Monotonic, ApplyOrder, Snapshots, Configuration)

// pointer matches an address as %#v prints it. Addresses differ between two runs of a seed.
var pointer = regexp.MustCompile(`\)\(0x[0-9a-f]+\)`)

// Panicked reports a panic in raft as a violation of [Contract] (P23). The error explains the
// panic if its text is known, and says whether there is reason to suspect the application.
func (n *Node) Panicked(text string) error {
	text = pointer.ReplaceAllString(text, ")(…)")
	found := ""
	for _, c := range contracts {
		if strings.Contains(text, c.text) {
			found = " Raft has found that " + c.found + "."
			break
		}
	}
	whose := "No check has seen the application break a promise before: look for the mistake in raft first"
	if off := n.c.cfg.Off & promises; off != 0 {
		var names []string
		for _, c := range Checks() {
			if off.Has(c) {
				names = append(names, c.String())
			}
		}
		whose = "It may be a mistake of raft or of the application, because these checks are off: " + strings.Join(names, ", ")
	}
	return n.fail(Contract, "panics in raft: %s.%s %s", strings.TrimSuffix(text, "."), found, whose)
}

// StorageFailed reports an error from raft's Storage as a violation of [Contract] (P23).
// Examples are a gap in appended entries and an index that the Storage no longer has.
func (n *Node) StorageFailed(err error) error {
	return n.fail(Contract, "breaks the contract of its storage: %v", err)
}

// Refused reports a violation of [Contract] (P23): the node cannot start
// from its recovered state, although no durable data was corrupted.
func (n *Node) Refused(err error) error {
	return n.fail(Contract, "cannot start with what was durable: %v", err)
}
