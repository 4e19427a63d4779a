// Package tracediff finds where the traces of two runs diverge.
package tracediff

import (
	"fmt"
	"hash/fnv"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// LikelyCauses says what to look for if nothing more is known. With the simulated runtime, the seed decides map orders,
// time, random numbers and goroutines, so those cannot be the cause.
func LikelyCauses(hasSimulatedRuntime bool) string {
	if hasSimulatedRuntime {
		return `likely suspects: state that outlives a run (a variable of the test, a real file, C code), a value that the test
makes outside of the run, and an address or a goroutine ID in a message or as a key;
if your code has none of these, please report this as a bug of faultline`
	}
	return `likely suspects: a range over a map, time.Now or time.Sleep, math/rand or crypto/rand without a seed,
goroutines and channels of the code under test, a pointer or %p as a key or in a message, and state that
outlives a run (a package variable, a cache, a file)`
}

// Explain says where two runs of one schedule differ.
func Explain(a, b *kernel.Sim, hasSimulatedRuntime bool) string {
	if a == nil || b == nil {
		return "one of two runs did not end; " + LikelyCauses(hasSimulatedRuntime)
	}
	return FirstDifference(a, b) + LikelyCauses(hasSimulatedRuntime)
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
	for _, a := range fact.Without(r.Attrs) {
		if (a.Key == "content" || a.Key == "http") && strings.HasPrefix(r.Kind, "net/") {
			continue // it can be long
		}
		fmt.Fprintf(&b, " %s=%s", a.Key, a.Value())
	}
	return b.String()
}

// Same reports whether two records say the same, whatever their notes are.
func Same(a, b *kernel.Record) bool {
	return a.Time == b.Time && a.Event == b.Event && a.Cause == b.Cause && a.Node == b.Node && a.Boot == b.Boot && a.Kind == b.Kind &&
		slices.Equal(Hashed(a), Hashed(b))
}

// Digest returns a number that is equal for records that say the same, whatever their notes are.
func Digest(r *kernel.Record) uint64 {
	h := fnv.New64a()
	_, _ = fmt.Fprintln(h, int64(r.Time), r.Event, r.Cause, r.Node, r.Boot, r.Kind) // a hash accepts everything
	for _, a := range Hashed(r) {
		_, _ = fmt.Fprintln(h, a.Key, a.Num, strings.ToValidUTF8(strings.ReplaceAll(a.Text, "\ufffd", ""), "")) // JSON replaces other bytes
	}
	return h.Sum64()
}

// Hashed returns the attributes that the hash of the trace covers. Notes come behind them.
func Hashed(r *kernel.Record) []kernel.Attr {
	n := len(r.Attrs)
	for n > 0 && isNote(r.Kind, r.Attrs[n-1].Key) {
		n--
	}
	return r.Attrs[:n]
}

// CommonPrefix returns how many records two runs have in common from the start.
func CommonPrefix(a, b *kernel.Sim) int {
	if d := First(a.Records(), b.Records()); d != nil {
		return int(d.Index)
	}
	return int(a.RecordCount())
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

// isNote reports whether an attribute of a record of that kind is a note for people. Notes are kept beside
// the trace, and are not part of its hash: two runs are the same if only notes differ.
func isNote(kind, key string) bool {
	switch key {
	case "content", "http":
		return strings.HasPrefix(kind, "net/")
	case "by":
		return strings.HasPrefix(kind, "disk/")
	case "brief", "session", "sessions", "lock", "result":
		return strings.HasPrefix(kind, "sql/")
	case "caller", "op", "lines", "peer", "after", "previous":
		return kind == "fault/fire"
	case "goroutines", "interleaving":
		return kind == "go/turns" || kind == "node/boot"
	}
	return fact.IsKey(key)
}

// Skip reads two traces while their records are the same, and calls each with these records. It returns the
// first record of each trace that differs. That record is nil if its trace has ended.
func Skip(next [2]func() (kernel.Record, bool), each func(*kernel.Record)) (first [2]*kernel.Record) {
	for {
		a, okA := next[0]()
		b, okB := next[1]()
		if okA && okB && Same(&a, &b) {
			each(&a)
			continue
		}
		if okA {
			first[0] = new(clone(a))
		}
		if okB {
			first[1] = new(clone(b))
		}
		return first
	}
}

// Fields names what differs between two records. An attribute is named attrs.<key>, and their order attrs.
func Fields(a, b *kernel.Record) []string {
	var out []string
	add := func(name string, differs bool) {
		if differs {
			out = append(out, name)
		}
	}
	add("time", a.Time != b.Time)
	add("event", a.Event != b.Event)
	add("cause", a.Cause != b.Cause)
	add("node", a.Node != b.Node)
	add("boot", a.Boot != b.Boot)
	add("kind", a.Kind != b.Kind)
	for _, at := range Hashed(a) {
		other, ok := b.Get(at.Key)
		add("attrs."+at.Key, !ok || other != at)
	}
	for _, at := range Hashed(b) {
		_, ok := a.Get(at.Key)
		add("attrs."+at.Key, !ok)
	}
	add("attrs", len(out) == 0)
	return out
}
