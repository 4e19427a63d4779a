package workload

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/hmdsefi/faultline/check"
	"github.com/hmdsefi/faultline/check/linear"
	"github.com/hmdsefi/faultline/history"
)

// Log is an append-only list that is empty at first. Entries consist of letters, digits and hyphens, and no entry is
// appended twice. So a log shows a write that has taken effect twice, which [Keys] cannot always show.
type Log struct {
	// Append adds an entry at the end. Required.
	Append func(c Call, entry string) error
	// Read returns all entries in their order. Required.
	Read func(c Call) (entries []string, err error)

	source
}

var (
	appendFunction = function{name: "append", field: "Log.Append", isWrite: true, isRepeatable: true}
	readFunction   = function{name: "read", field: "Log.Read"}
)

const entryPrefix = "entry"

func (l Log) addTo(c *cluster) error {
	if err := cmp.Or(l.mistake, required(appendFunction, readFunction, l.Append != nil, l.Read != nil)); err != nil {
		return err
	}
	return c.addObject(&log{l, c}, l.requests, appendFunction)
}

type log struct {
	Log
	cluster *cluster
}

func (*log) name() string { return "Log" }

func (l *log) checks() []string { return levelChecks(l.cluster.opt.Level) }

func (l *log) judge(h hearing) verdict { return h.climb(l) }

func (*log) isRead(op *history.Operation) bool { return op.Function == readFunction.name }

// entries is the output of a read.
type entries []string

func (e entries) values() []string { return e }

// String shows only the end of a long log.
func (e entries) String() string {
	const shown = 4
	if len(e) <= shown {
		return fmt.Sprint([]string(e))
	}
	return fmt.Sprintf("%d entries that end with %v", len(e), []string(e[len(e)-shown:]))
}

func (l *log) append(id string) operation {
	entry := unique(entryPrefix, id)
	call := withoutOutput(func(c Call) error { return l.Append(c, whole(entry)) })
	op := operation{object: l, function: appendFunction, args: element(entry), call: call}
	if !l.isHeavy() {
		op.readBack = new(l.read())
	}
	return op
}

// isHeavy reports whether the log may have a large entry. Each read returns it, so clients then read seldom.
func (l *log) isHeavy() bool {
	return l.cluster.largeBytes[l] > 0
}

func (l *log) read() operation {
	return operation{object: l, function: readFunction, call: func(c Call) (any, error) {
		all, err := l.Read(c)
		shortened := make(entries, len(all))
		for i, entry := range all {
			shortened[i] = brief(entry)
		}
		return shortened, err
	}}
}

func (l *log) random(r *rand.Rand, id string) operation {
	if n := r.IntN(32); n == 0 || n < 16 && !l.isHeavy() {
		return l.read()
	}
	return l.append(id)
}

func (l *log) write(_ *rand.Rand, id string, _ bool) operation { return l.append(id) }

func (l *log) writeLarge(id string) operation { return l.append(id) }

func (l *log) shows(r *rehearsal, _ operation) bool { return r.look(l) != nil }

func (l *log) learn(*history.Operation) {}

// rehearse accepts a repeated entry, which the other runs explain better.
func (l *log) rehearse(r *rehearsal) error {
	r.expect(l.read(), "an empty log at first", func(values []string) bool { return len(values) == 0 })
	var appended []string
	for _, appends := range []int{1, 2} {
		for range appends {
			op := l.append(r.nextID())
			r.succeed(op)
			appended = append(appended, op.value())
		}
		want := slices.Clone(appended)
		r.expect(l.read(), fmt.Sprintf("%q after their appends", want), func(values []string) bool {
			if values = slices.Clone(values); r.opt.Level == Eventual {
				values, want = slices.Sorted(slices.Values(values)), slices.Sorted(slices.Values(want))
			}
			return slices.Equal(slices.Compact(values), want)
		})
	}
	return r.mistake
}

func (l *log) parts() []part { return []part{partOf(l.read())} }

func (l *log) finish(a *audit) verdict { return a.insist(l.append) }

// contents returns the checker for the reads that isChecked selects. It ignores the order of the entries.
func (l *log) contents(isChecked func(*history.Operation) bool) check.Set {
	var all []any // of the latest read; most reads begin alike, and each conversion allocates
	return check.Set{
		Add: func(op *history.Operation) (any, bool) { return elementOf(op), !l.isRead(op) },
		Read: func(op *history.Operation) ([]any, bool) {
			if !isChecked(op) {
				return nil, false
			}
			read := outputOf[entries](op)
			for i, entry := range read {
				if i == len(all) || all[i] != entry {
					all = append(all[:i], entry)
				}
			}
			return all[:len(read)], true
		},
	}
}

func (l *log) checkWritten(ops operations) error {
	return l.contents(l.isRead).Check(fromTheStart(ops, l.isRead))
}

func (l *log) checkLasting(ops operations, end ending) error {
	checker := l.contents(end.isFinal)
	checker.Excuse = end.excuse
	return checker.Check(ops)
}

func (l *log) checkOrder(ops operations, linearize linearizer) error {
	if err := l.contents(l.isRead).Check(ops); err != nil { // it is much faster than a search that finds no order
		return err
	}
	return linearize(linear.Log(func(op *history.Operation) linear.Call {
		if l.isRead(op) {
			return linear.List("", outputOf[entries](op))
		}
		return linear.Append("", elementOf(op), linear.Whatever)
	}), ops)
}
