package workload

import (
	"maps"
	"slices"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// A checker sees a torn transaction as a cycle, or as a lost write. This file looks for the tear behind such a verdict.
// It never decides whether a run fails.

// tear is a transaction of which one write shows, and another does not.
type tear struct {
	txn            *history.Operation
	kept, missing  string             // its values
	shows, witness *history.Operation // have read the kept value, and the key of the missing value; they may be the same
}

// findTear returns the first torn transaction among those that a verdict blames.
func (d *dossier) findTear(found verdict) (_ tear, ok bool) {
	t, isOfTransactions := d.object.(*transactions)
	if !isOfTransactions || found.check != checkIsolated && found.check != checkLasts {
		return tear{}, false
	}
	var reads []*history.Operation
	for _, r := range d.cluster.records {
		if r.object == d.object && r.Status == history.OK && len(outputOf[lists](r.Operation)) > 0 {
			reads = append(reads, r.Operation)
		}
	}
	states := viewsOf(reads)
	for _, txn := range d.blamed {
		for _, state := range states {
			if torn, ok := t.tearIn(txn, state); ok {
				return torn, true
			}
		}
	}
	return tear{}, false
}

// view is what a transaction has read in one key.
type view struct {
	read   *history.Operation
	values entries
}

// viewsOf returns the states that some reads have seen, by their keys. Each read has seen one state. So have the last reads
// of the final reader at each server.
func viewsOf(reads []*history.Operation) (states []map[string]view) {
	var nodes []string
	final := map[string]map[string]view{}
	for _, read := range reads {
		state, seen := map[string]view{}, outputOf[lists](read)
		for _, s := range argumentsOf[steps](read) {
			if s.Do == Read {
				state[s.Key], seen = view{read, seen[0]}, seen[1:]
			}
		}
		states = append(states, state)
		if node := inputOf(read).Node; read.Process == finalReader {
			if final[node] == nil {
				nodes, final[node] = append(nodes, node), map[string]view{}
			}
			maps.Copy(final[node], state)
		}
	}
	for _, node := range nodes {
		states = append(states, final[node])
	}
	return states
}

// tearIn reports whether a state has one write of a transaction, and lacks another.
func (t *transactions) tearIn(txn *history.Operation, state map[string]view) (torn tear, ok bool) {
	torn.txn = txn
	for _, s := range argumentsOf[steps](txn) {
		switch v, isRead := state[s.Key]; {
		case s.Do == Read || !isRead || v.read == txn:
		case slices.Contains(v.values, s.Value):
			torn.kept, torn.shows = s.Value, v.read
		case torn.witness == nil && t.isLost(s, txn, v.values):
			torn.missing, torn.witness = s.Value, v.read
		}
	}
	if txn.Status == history.Fail || torn.shows == nil || torn.witness == nil {
		return tear{}, false
	}
	return torn, true
}

// takeTear completes a violation.
func (d *dossier) takeTear(v *run.Violation, t tear) {
	v.Damage, v.Harm = finding.Torn, "a transaction is torn"
	v.Witness, v.Missed, v.Kept = d.call(t.witness), d.call(t.txn), d.call(t.txn)
	v.Missed.Value, v.Kept.Value = t.missing, t.kept
	if t.shows != t.witness {
		v.Others = []run.Call{*d.call(t.shows)}
	}
}

// gistOfTear says which parts of a torn transaction a read has got.
func gistOfTear(c *run.Call, values []string, v *run.Violation) string {
	switch {
	case c != v.Witness:
		return v.Kept.Value
	case slices.Contains(values, v.Kept.Value):
		return v.Kept.Value + ", but not " + v.Missed.Value
	}
	return "a state without " + v.Missed.Value
}
