// Package tracediff finds where the traces of two runs diverge.
package tracediff

import (
	"fmt"
	"hash/fnv"
	"iter"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/notes"
	"github.com/hmdsefi/faultline/kernel"
)

// LikelyCauses is what to look for if nothing more is known.
const LikelyCauses = `likely suspects: a range over a map, time.Now or time.Sleep, math/rand or crypto/rand without a seed,
goroutines and channels of the code under test, a pointer or %p as a key or in a message, and state that
outlives a run (a package variable, a cache, a file)`

// Explain says where two runs of one schedule differ.
func Explain(a, b *kernel.Sim) string {
	if a == nil || b == nil {
		return "one of two runs did not end; " + LikelyCauses
	}
	return FirstDifference(a, b) + LikelyCauses
}

// FirstDifference describes the first record that differs. It returns "" for equal traces.
func FirstDifference(a, b *kernel.Sim) string {
	d := First(a.Records(), b.Records())
	if d == nil {
		return ""
	}
	return fmt.Sprintf("two runs differ from record %d on%s:\n%s", d.Index, d.What(), d.Text([2]string{"one run", "another"}))
}

// FormatRecord renders a record in one line, without what is in messages. ok is false at the end
// of the trace.
func FormatRecord(r kernel.Record, ok bool) string {
	if !ok {
		return "(the trace has ended)"
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%v event %d <- %d", r.Time, r.Event, r.Cause)
	if r.Node != "" {
		fmt.Fprintf(&b, " %s/%d", r.Node, r.Boot)
	}
	b.WriteString(" " + r.Kind)
	for _, a := range r.Attrs {
		if (a.Key == "content" || a.Key == "http") && strings.HasPrefix(r.Kind, "net/") {
			continue // it can be long
		}
		fmt.Fprintf(&b, " %s=%s", a.Key, a.Value())
	}
	return b.String()
}

// same reports whether two records say the same, whatever their notes are.
func same(a, b *kernel.Record) bool {
	return a.Time == b.Time && a.Event == b.Event && a.Cause == b.Cause && a.Node == b.Node && a.Boot == b.Boot && a.Kind == b.Kind &&
		slices.Equal(hashed(a), hashed(b))
}

// Digest returns a number that is equal for records that say the same, whatever their notes are.
func Digest(r *kernel.Record) uint64 {
	h := fnv.New64a()
	_, _ = fmt.Fprintln(h, int64(r.Time), r.Event, r.Cause, r.Node, r.Boot, r.Kind) // a hash accepts everything
	for _, a := range hashed(r) {
		_, _ = fmt.Fprintln(h, a.Key, a.Num, strings.ToValidUTF8(strings.ReplaceAll(a.Text, "\ufffd", ""), "")) // JSON replaces other bytes
	}
	return h.Sum64()
}

// hashed returns the attributes that the hash of the trace covers. Notes come behind them.
func hashed(r *kernel.Record) []kernel.Attr {
	n := len(r.Attrs)
	for n > 0 && notes.Is(r.Kind, r.Attrs[n-1].Key) {
		n--
	}
	return r.Attrs[:n]
}

// CommonPrefix returns how many records two runs have in common from the start.
func CommonPrefix(a, b *kernel.Sim) int {
	next, stop := iter.Pull(b.Records())
	defer stop()
	n := 0
	for ra := range a.Records() {
		rb, ok := next()
		if !ok || !same(&ra, &rb) {
			break
		}
		n++
	}
	return n
}

// RecordAt returns record n of a run, counted from 0, and its text.
func RecordAt(s *kernel.Sim, n int) (kernel.Record, string) {
	i := 0
	for r := range s.Records() {
		if i == n {
			return r, FormatRecord(r, true)
		}
		i++
	}
	return kernel.Record{}, FormatRecord(kernel.Record{}, false)
}
