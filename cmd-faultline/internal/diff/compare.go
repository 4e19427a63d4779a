package diff

import (
	"cmp"
	"iter"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/query"
	"github.com/hmdsefi/faultline/internal/tracediff"
	"github.com/hmdsefi/faultline/kernel"
)

// Options say how much is kept around the first difference.
type Options struct {
	Before int // records before it
	After  int // records of each trace from it on, which are lined up
}

// Result says where two traces part.
type Result struct {
	Equal  uint64             // records from the start that are equal
	Until  kernel.Record      // the last of them, without attributes
	Counts [2]uint64          // records of each trace
	Before []kernel.Record    // the last of the equal records
	After  [2][]kernel.Record // of each trace, the records from the first one that differs on
	Fields []string           // what differs in the first pair of records that does; empty if one trace ends there
}

// Same reports whether the traces are equal.
func (r *Result) Same() bool { return r.Counts[0] == r.Equal && r.Counts[1] == r.Equal }

// First returns the first record in which the traces differ, of trace 0 or 1;
// nil if the trace ends before.
func (r *Result) First(i int) *kernel.Record {
	if len(r.After[i]) == 0 {
		return nil
	}
	return &r.After[i][0]
}

// Compare reads two traces to their ends. An error comes from reading one.
func Compare(a, b query.Records, o Options) (*Result, error) {
	o.Before, o.After = max(o.Before, 0), max(o.After, 1)
	res := &Result{}
	var next [2]func() (kernel.Record, bool)
	var errs [2]error
	for i, records := range []query.Records{a, b} {
		pull, stop := iter.Pull2(records)
		defer stop()
		next[i] = func() (kernel.Record, bool) {
			r, err, ok := pull()
			errs[i] = cmp.Or(errs[i], err)
			return r, ok && err == nil
		}
	}
	first := tracediff.Skip(next, func(r *kernel.Record) {
		res.Equal++
		res.Until = *r
		res.Until.Attrs = nil
		res.Before = query.KeepLast(res.Before, *r, o.Before)
	})
	if first[0] != nil && first[1] != nil {
		res.Fields = tracediff.Fields(first[0], first[1])
	}
	for i, r := range first {
		res.Counts[i] = res.Equal
		if r != nil {
			res.readRest(i, *r, next[i], o.After)
		}
	}
	if err := cmp.Or(errs[0], errs[1]); err != nil {
		return nil, err
	}
	return res, nil
}

// readRest reads what is left of trace i, from the first record that differs, and keeps n records.
func (r *Result) readRest(i int, rec kernel.Record, next func() (kernel.Record, bool), n int) {
	for ok := true; ok; rec, ok = next() {
		r.Counts[i]++
		if len(r.After[i]) < n {
			r.After[i] = query.KeepLast(r.After[i], rec, n)
		}
	}
}

// alike reports whether records are of the same kind, node and incarnation.
func alike(a, b *kernel.Record) bool {
	return a.Node == b.Node && a.Boot == b.Boot && a.Kind == b.Kind
}
