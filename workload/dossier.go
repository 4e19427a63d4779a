package workload

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// This file finds the wrong response behind a verdict, the write that it lacks, and the write that it shows instead.

// dossier has the operations that a verdict is about.
type dossier struct {
	*cluster
	object  object // nil if the verdict is about the whole system
	blamed  []*history.Operation
	records map[int]record                // by the ID of the operation
	sources map[string]*history.Operation // the operation that has first sent each value
}

func (c *cluster) newDossier(found verdict) *dossier {
	d := &dossier{cluster: c, object: found.object, records: map[int]record{}, sources: map[string]*history.Operation{}}
	for _, r := range c.records {
		d.records[r.ID] = r
		for _, value := range valuesIn(r.Operation) {
			d.sources[value] = cmp.Or(d.sources[value], r.Operation)
		}
	}
	for _, op := range blamedBy(found.err) {
		if r, ok := d.records[op.ID]; ok { // a checker may have got a changed copy
			op, d.object = r.Operation, cmp.Or(d.object, r.object)
		}
		if !slices.Contains(d.blamed, op) {
			d.blamed = append(d.blamed, op)
		}
	}
	return d
}

// takeContradiction completes a violation whose checker has named the value.
func (d *dossier) takeContradiction(v *run.Violation, c contradiction) {
	write, isShown := d.call(d.sources[c.value]), slices.Contains(d.shows(c.later), c.value)
	if d.sources[c.value] == c.later { // the response to the write itself is wrong
		write = nil
	} else if write != nil {
		write.Value = c.value // a transaction writes several
	}
	v.Witness = d.call(c.later)
	switch {
	case v.Check == checkKeepsUp:
		v.Missed, v.Witness, v.Subscription = cmp.Or(write, d.call(c.earlier)), nil, v.Witness
		return
	case isShown:
		v.Shown = write
	case write != nil && c.earlier != nil && c.later.Return.Event < c.earlier.Invoke.Event: // no response has come since
		v.Missed, v.Witness, v.Others = write, nil, []run.Call{*v.Witness}
		return
	default:
		v.Missed = write
	}
	switch {
	case c.earlier == nil || c.earlier == d.sources[c.value]:
	case isShown && len(d.shows(c.earlier)) == 0: // it has removed the value
		v.Missed = d.call(c.earlier)
	default:
		v.Others = []run.Call{*d.call(c.earlier)}
	}
}

// deriveContradiction completes a violation whose checker has only named operations.
func (d *dossier) deriveContradiction(v *run.Violation, witness *history.Operation) {
	if v.Check == checkIsolated { // no single response of a cycle is wrong, so the checker's words tell the story
		v.Others = d.calls(d.blamed)
		return
	}
	shown, isRepeated := d.shownBy(witness)
	var missed *history.Operation
	switch {
	case isRepeated:
		v.Damage, v.Harm = finding.Duplicate, "a write has taken effect twice"
	case v.Check != checkWritten:
		missed = d.missedBy(witness, shown, v.Check == checkConverges)
	}
	if v.Check == checkOrdered && !isRepeated && (missed == nil || d.changes(witness)) {
		v.Damage = finding.Conflict
	}
	v.Witness, v.Missed, v.Shown = d.call(witness), d.call(missed), d.call(shown)
	isTold := func(op *history.Operation) bool {
		return op == witness || op == missed || op == shown || v.Check == checkLasts // the latest lost write stands for all
	}
	v.Others = d.calls(slices.DeleteFunc(d.blamed, isTold))
}

// addRepeat adds the latest repeat of the write that a wrong response shows, because that may have taken effect again.
func (d *dossier) addRepeat(v *run.Violation) {
	i := slices.IndexFunc(d.retries.sent, func(w *sentWrite) bool { return v.Shown != nil && w.first.ID == v.Shown.ID })
	if i < 0 || v.Witness == nil {
		return
	}
	for _, repeat := range slices.Backward(d.retries.sent[i].repeats) {
		if repeat.Status != history.Fail && repeat.Invoke.Event < v.Witness.Return.Event {
			v.Others = slices.Insert(v.Others, 0, *d.call(repeat))
			return
		}
	}
}

// addGists says what matters in the outputs of a violation that are too long to quote.
func (d *dossier) addGists(v *run.Violation) {
	if v.Witness == nil {
		return
	}
	calls := []*run.Call{v.Witness}
	for i := range v.Others {
		calls = append(calls, &v.Others[i])
	}
	for _, c := range calls {
		values := d.shows(c.Operation)
		count := human.Plural(len(values), "value")
		switch pages := pagesUpTo(c.Operation); {
		case v.Kept != nil:
			c.Gist = gistOfTear(c, values, v)
		case len(pages) > 0:
			c.Gist = gistOfPage(c, len(pages), values, v)
		case len(values) > 1 && v.Missed != nil && slices.Contains(values, v.Missed.Value):
			c.Gist = count + ", including " + v.Missed.Value
		case len(values) > 1 && v.Missed != nil && v.Missed.Value != "":
			c.Gist = count + ", but not " + v.Missed.Value
		case len(values) > 1 && v.Damage == finding.Duplicate:
			c.Gist = count + ", including " + v.Shown.Value + " twice"
		case v.Damage == finding.Divergence:
			c.Gist = whereItDiffers(c, calls)
		}
	}
}

// gistOfPage says whether a page, or its listing so far, has the value that a violation is about. It may return "".
func gistOfPage(c *run.Call, pages int, listed []string, v *run.Violation) string {
	write := cmp.Or(v.Shown, v.Missed)
	switch {
	case write == nil || write.Value == "" || len(listed) == 0:
		return ""
	case slices.Contains(valuesOf(c.Output), write.Value):
		return "a page that had " + write.Value
	case slices.Contains(listed, write.Value):
		return "the end of a listing that had " + write.Value
	case pages > 1:
		return fmt.Sprintf("the last of %d pages, none of which had %s", pages, write.Value)
	}
	return "a page without " + write.Value
}

// whereItDiffers returns the part of a long output at which another output first differs. It returns "" for a short output.
func whereItDiffers(c *run.Call, all []*run.Call) string {
	const before, after = 36, 20
	text := history.Text(c.Output)
	at := len(text)
	for _, other := range all {
		same, theirs := 0, history.Text(other.Output)
		for same < min(len(text), len(theirs)) && text[same] == theirs[same] {
			same++
		}
		at = min(at, same)
	}
	if at <= before {
		return ""
	}
	return "…" + strings.ToValidUTF8(text[at-before:min(at+after, len(text))], "") + "…"
}

// valueOf returns the value that an operation writes, or "".
func (d *dossier) valueOf(op *history.Operation) string {
	if values := valuesIn(op); len(values) > 0 && d.sources[values[0]] == op && op.Output != false && !removes(op) {
		return values[0]
	}
	return ""
}

// changes reports whether an operation changes its object if it takes effect.
func (d *dossier) changes(op *history.Operation) bool {
	return d.valueOf(op) != "" || removes(op) || d.records[op.ID].isWrite && op.Output != false
}

// removes reports whether an operation takes away the value that it names or returns.
func removes(op *history.Operation) bool {
	return slices.Contains([]string{dequeueFunction.name, releaseFunction.name, removeFunction.name, retractFunction.name}, op.Function)
}

// shows returns the values in the output of an operation. A page stands for its listing so far. A digest of the whole state may
// have any of them.
func (d *dossier) shows(op *history.Operation) (values []string) {
	texts := valuesOf(op.Output)
	if _, isPage := op.Output.(page); isPage {
		texts = listingOf(op).distinct()
	}
	for _, text := range texts {
		if _, isKnown := d.records[op.ID]; isKnown && d.sources[text] != nil {
			values = append(values, text)
		} else if !isKnown {
			values = append(values, d.valuesWithin(text)...)
		}
	}
	return values
}

func (d *dossier) valuesWithin(text string) (values []string) {
	for _, r := range d.cluster.records {
		if value := d.valueOf(r.Operation); value != "" && strings.Contains(text, value) {
			values = append(values, value)
		}
	}
	return values
}

// related returns the operations that have succeeded on the same object and key as an operation, in the order of their returns.
func (d *dossier) related(to *history.Operation) (ops []*history.Operation) {
	for _, r := range d.cluster.records {
		if r.object == d.object && r.Status == history.OK && r.Operation != to && keyOf(r.Operation) == keyOf(to) {
			ops = append(ops, r.Operation)
		}
	}
	slices.SortStableFunc(ops, byReturn)
	return ops
}

func byReturn(a, b *history.Operation) int { return cmp.Compare(a.Return.Event, b.Return.Event) }

// witness returns the operation that has got the wrong response, or nil.
func (d *dossier) witness(check string) *history.Operation {
	if len(d.blamed) == 0 {
		return nil
	}
	if check == checkConverges {
		return slices.MinFunc(d.blamed, func(a, b *history.Operation) int { return slices.Compare(d.freshness(a), d.freshness(b)) })
	}
	latest := slices.MaxFunc(d.blamed, byReturn)
	if later := d.related(latest); check == checkLasts && latest.Process != finalReader && len(later) > 0 {
		return later[len(later)-1]
	}
	return latest
}

// freshness ranks a read by its latest write and then by its length. A read of a key without a value stands for the latest removal.
func (d *dossier) freshness(read *history.Operation) []int {
	latest, values := 0, d.shows(read)
	for _, value := range values {
		latest = max(latest, d.sources[value].ID)
	}
	if count, isCount := read.Output.(int64); isCount {
		return []int{int(count)}
	}
	for _, op := range d.related(read) {
		if len(values) == 0 && !isLastPage(read) && d.changes(op) && d.valueOf(op) == "" {
			latest = max(latest, op.ID)
		}
	}
	return []int{latest, len(values)}
}

// shownBy returns the write of the value that makes a response wrong, or nil. isRepeated says that it has taken effect twice.
func (d *dossier) shownBy(witness *history.Operation) (write *history.Operation, isRepeated bool) {
	values := d.shows(witness)
	seen := map[string]bool{}
	for _, op := range d.blamed {
		if op != witness && d.changes(op) && d.changes(witness) && d.valueOf(op) == "" { // both have consumed their values
			values = append(values, d.shows(op)...)
		}
	}
	for _, value := range values {
		if seen[value] {
			return d.sources[value], true
		}
		seen[value] = true
	}
	for _, op := range d.blamed {
		if op != witness && seen[d.valueOf(op)] {
			return op, false
		}
	}
	if _, isList := witness.Output.(entries); len(values) == 1 && !isList && d.sources[values[0]] != witness {
		return d.sources[values[0]], false
	}
	return nil, false
}

// missedBy returns a write whose effect a response lacks, or nil. shown is the write that it has instead, and may be nil.
// isOfReplicas says that the blamed operations are the reads of other replicas.
func (d *dossier) missedBy(witness, shown *history.Operation, isOfReplicas bool) *history.Operation {
	has := map[string]bool{}
	for _, value := range d.shows(witness) {
		has[value] = true
	}
	earlier := slices.DeleteFunc(d.related(witness), func(op *history.Operation) bool {
		return op.Return.Event > witness.Invoke.Event && (!d.changes(witness) || op.Return.Event > witness.Return.Event)
	})
	for _, op := range earlier {
		if d.changes(op) && d.valueOf(op) == "" { // it has taken or released the values that it names
			for _, value := range slices.Concat(d.shows(op), valuesIn(op)) {
				has[value] = true
			}
		}
	}
	isConsumer := d.changes(witness) && len(valuesIn(witness)) == 0
	if !isConsumer { // a consumer should get the oldest value, and any other call the latest
		slices.Reverse(earlier)
	}
	candidates := slices.Concat(d.blamed, earlier)
	if keyOf(witness) != "" && !isOfReplicas { // a later write of the key may have rightly replaced the blamed write
		candidates = slices.Concat(earlier, d.blamed)
	}
	for _, op := range candidates {
		write := d.writeBehind(op, has)
		if write == nil && d.undoes(op, witness, shown) {
			write = op
		}
		if op == witness || write == nil || write == witness {
			continue
		}
		isOverwritten := shown != nil && !isConsumer && write.Status == history.OK && write.Return.Event < shown.Invoke.Event
		if !isOverwritten || slices.Contains(d.blamed, op) {
			return write
		}
	}
	return d.unsureUndo(witness, shown)
}

// unsureUndo returns the latest delete or release with an unknown outcome that can have removed the value of shown, or nil.
func (d *dossier) unsureUndo(witness, shown *history.Operation) *history.Operation {
	for _, r := range slices.Backward(d.cluster.records) {
		isBetween := shown != nil && shown.ID < r.ID && r.ID < witness.ID
		if isBetween && r.object == d.object && keyOf(r.Operation) == keyOf(witness) && r.Status == history.Unknown && d.undoes(r.Operation, witness, shown) {
			return r.Operation
		}
	}
	return nil
}

// writeBehind returns the write of a value that an operation has written or seen, and that is not among some values. It may return nil.
func (d *dossier) writeBehind(op *history.Operation, has map[string]bool) *history.Operation {
	for _, value := range append(d.shows(op), d.valueOf(op)) {
		if value != "" && !has[value] {
			return d.sources[value]
		}
	}
	return nil
}

// undoes reports whether an operation without a value of its own should have changed a response. It may have deleted or
// released the value of shown, or have raised a count.
func (d *dossier) undoes(op, witness, shown *history.Operation) bool {
	if !d.changes(op) || d.valueOf(op) != "" || len(d.shows(op)) > 0 || op.Output == nothing {
		return false
	}
	if _, isCount := witness.Output.(int64); isCount {
		return true
	}
	return shown != nil && (len(valuesIn(op)) == 0 || slices.Contains(valuesIn(op), d.valueOf(shown)))
}

// failedCalls returns the blamed calls of an outage, or else the latest call at each server if that has failed.
func (d *dossier) failedCalls() (ops []*history.Operation) {
	if len(d.blamed) > 0 {
		return d.blamed
	}
	if l, isLock := d.object.(*lock); isLock && len(l.failedReleases()) > 0 { // they explain why no acquire succeeds
		return l.failedReleases()
	}
	for _, node := range d.names {
		for _, r := range slices.Backward(d.cluster.records) {
			if r.Done() && inputOf(r.Operation).Node == node {
				ops = append(ops, r.Operation)
				break
			}
		}
	}
	return slices.DeleteFunc(ops, func(op *history.Operation) bool { return op.Status == history.OK })
}

// lastSuccess returns the last confirmed write, if it has returned before the failed calls of an outage began. Otherwise
// some writes still succeed, as in another shard, and it returns nil.
func (d *dossier) lastSuccess(failed []run.Call) (write *history.Operation) {
	for _, r := range d.cluster.records {
		if d.showsProgress(r.Operation) && (write == nil || byReturn(r.Operation, write) > 0) {
			write = r.Operation
		}
	}
	if l, isLock := d.object.(*lock); isLock {
		write = l.lastChange()
	}
	if write == nil || slices.ContainsFunc(failed, func(c run.Call) bool { return c.Invoke.Event < write.Return.Event }) {
		return nil
	}
	return write
}

// controls returns the first values that were confirmed.
func (d *dossier) controls() (values []string) {
	const most = 4
	for _, r := range d.cluster.records {
		if value := d.valueOf(r.Operation); value != "" && r.Status == history.OK && len(values) < most {
			values = append(values, value)
		}
	}
	return values
}

// neighborsOf returns the last confirmed writes that have begun before a write has ended. That write may be nil.
// A read must have shown each of them, because a write that was confirmed too early may have taken no effect.
func (d *dossier) neighborsOf(write *run.Call) (neighbors []*history.Operation) {
	const most, reach = 8, 512
	if write == nil || write.Value == "" {
		return nil
	}
	all, wasRead := d.cluster.records, map[string]bool{}
	at := slices.IndexFunc(all, func(r record) bool { return r.ID == write.ID })
	for _, r := range slices.Backward(all[max(at-reach, 0):min(at+reach, len(all))]) {
		for _, value := range d.shows(r.Operation) {
			wasRead[value] = true
		}
		isEarlier := r.ID != write.ID && r.Invoke.Event <= max(write.Invoke.Event, write.Return.Event)
		if value := d.valueOf(r.Operation); isEarlier && r.Status == history.OK && value != "" && wasRead[value] && len(neighbors) < most {
			neighbors = append(neighbors, r.Operation)
		}
	}
	return neighbors
}

// rivalsOf returns the latest writes of the same key that may have taken effect after a confirmed write, and before its
// confirmation. That write may be nil.
func (d *dossier) rivalsOf(write *run.Call) (rivals []*history.Operation) {
	const most = 32
	if write == nil || write.Value == "" || write.Status != history.OK || keyOf(write.Operation) == "" {
		return nil
	}
	for _, r := range slices.Backward(d.cluster.records) {
		isOfKey := r.ID != write.ID && keyOf(r.Operation) == keyOf(write.Operation) && d.valueOf(r.Operation) != ""
		isOver := r.Status == history.Fail || r.Status == history.OK && r.Return.Event < write.Invoke.Event
		if isOfKey && !isOver && r.Invoke.Event < write.Return.Event && len(rivals) < most {
			rivals = append(rivals, r.Operation)
		}
	}
	return rivals
}

// call returns nil for nil.
func (d *dossier) call(op *history.Operation) *run.Call {
	if op == nil {
		return nil
	}
	in, arguments := inputOf(op), ""
	if in.Args != nil {
		arguments = strings.TrimSuffix(in.Args.String(), ",")
	}
	change, _ := receivedBy(op)
	return &run.Call{
		Operation:  op,
		Node:       in.Node,
		Text:       fmt.Sprintf("%s(%s)", op.Function, arguments),
		Value:      d.valueOf(op),
		Delivered:  change.Value,
		Since:      d.awaitedSince(op),
		IsTimedOut: op.Return.Time-op.Invoke.Time >= d.times.timeout,
		IsRedirect: op.Status == history.Fail && strings.Contains(op.Reason, redirectedTo),
		IsDelivery: op.Function == receiveFunction.name,
	}
}

func (d *dossier) calls(ops []*history.Operation) (calls []run.Call) {
	for _, op := range ops {
		calls = append(calls, *d.call(op))
	}
	return calls
}

// awaitedSince returns the event from which a client has waited for a response. A change that a subscriber gets takes no
// time in the history, so its wait has begun with the subscriber's previous operation.
func (d *dossier) awaitedSince(op *history.Operation) uint64 {
	if op.Invoke.Event != op.Return.Event {
		return op.Invoke.Event
	}
	for _, r := range slices.Backward(d.cluster.records) {
		if r.Process == op.Process && r.Invoke.Event < op.Invoke.Event {
			return r.Invoke.Event
		}
	}
	return op.Invoke.Event
}
