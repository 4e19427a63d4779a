package timeline

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/human"
	"github.com/hmdsefi/faultline/kernel"
)

const (
	maxDone  = 3   // nodes of which it is said what a fault did to them
	maxNoted = 100 // nodes of which a fault keeps that
)

// deed is a fault that fired, and what it is seen to have done.
type deed struct {
	id      string
	kind    fault.KindInfo
	nodes   []string
	said    string // the fault in words
	time    kernel.Time
	event   uint64
	until   uint64            // event in which it ended; the largest number if it has not
	ended   kernel.Time       // when it did
	done    map[string]int    // how often it did something, by node
	first   map[string]string // the first of that in words, by node
	sum     map[string]string // in place of first: all of it, by node
	crashed []string          // nodes that lost what was in memory
	client  string            // the last message of a client that the failure is about
	kept    bool              // the shrunk run has it too
	lasts   bool              // for a time that was set when it began
}

// span is the events that matter, from one to another.
type span struct{ since, until uint64 }

func (w span) has(event uint64) bool { return event > w.since && event <= w.until }

// deeds follows the faults of a run.
type deeds struct {
	all    []*deed
	open   []*deed  // those that go on, so that a record need not look at all
	kept   []string // IDs of those that are also in the shrunk run
	strays []stray  // fates of messages that no fault explains

	clients map[string]bool // those that the failure's operations are of
	since   uint64          // event in which the first of them was called
	now     kernel.Time     // of the last record
}

// stray counts the fates of one sort: of messages in a replay of which the
// faults were taken away.
type stray struct {
	what  string
	count int
	last  string // the last such message
	time  kernel.Time
	event uint64
}

func (d *deeds) add(r *kernel.Record) {
	d.now = r.Time
	switch r.Kind {
	case "fault/fire":
		if len(d.all) == maxSpans {
			return
		}
		kind, _ := fault.Kind(get(r, "kind")).Info()
		f := &deed{id: get(r, "fault"), kind: kind, nodes: strings.Fields(get(r, "nodes")), time: r.Time, event: r.Event, until: math.MaxUint64,
			said: saidFault(r), kept: slices.Contains(d.kept, get(r, "fault")),
			lasts: get(r, "for") != "",
			done:  map[string]int{}, first: map[string]string{}, sum: map[string]string{}}
		if f.kept {
			f.said += ", also in the shrunk run"
		}
		d.all = append(d.all, f)
		d.open = append(d.open, f)
	case "fault/end":
		id := get(r, "fault")
		d.open = slices.DeleteFunc(d.open, func(f *deed) bool { return f.id == id && f.end(r) })
	case "fault/quiet":
		d.open = slices.DeleteFunc(d.open, func(f *deed) bool { return f.end(r) })
	case "node/kill":
		for _, f := range slices.Backward(d.open) {
			if (f.kind.Area == fault.AreaProcess || f.event == r.Event) && slices.Contains(f.nodes, r.Node) {
				f.crashes(r.Node)
				return
			}
		}
	default:
		for _, f := range slices.Backward(d.open) {
			if f.did(r) {
				d.concerns(f, r)
				return
			}
		}
		d.stray(r)
	}
}

// concerns notes a message of the clients that the failure is about.
func (d *deeds) concerns(f *deed, r *kernel.Record) {
	if strings.HasPrefix(r.Kind, "net/") && r.Event >= d.since && (d.clients[r.Node] || d.clients[get(r, "from")] || d.clients[get(r, "to")]) {
		f.client = fmt.Sprintf("%s at %v", passage(r), r.Time)
	}
}

// stray takes a record that no fault explains.
func (d *deeds) stray(r *kernel.Record) {
	what := map[string]string{"net/dup": "duplicated", "net/delay": "delayed"}[r.Kind]
	if r.Kind == "net/drop" && get(r, "reason") == "loss" {
		what = "lost"
	}
	if what == "" {
		return
	}
	i := slices.IndexFunc(d.strays, func(s stray) bool { return s.what == what })
	if i < 0 {
		i = len(d.strays)
		d.strays = append(d.strays, stray{what: what})
	}
	s := &d.strays[i]
	s.count++
	s.last, s.time, s.event = passage(r), r.Time, r.Event
}

// passage names a message with its ends.
func passage(r *kernel.Record) string {
	from, to := get(r, "from"), get(r, "to")
	if from == "" {
		from = r.Node
	}
	return fmt.Sprintf("%s %s→%s", message(r), from, to)
}

// end ends the fault, and reports that it has. What was done to a clock stays.
func (f *deed) end(r *kernel.Record) bool {
	f.ended = r.Time
	if f.kind.Kind != fault.ClockStep {
		f.until = r.Event
	}
	return true
}

// rolledBack reports whether the fault is an upgrade whose end brought the old version back.
func (f *deed) rolledBack() bool { return f.kind.Kind == fault.Upgrade && f.lasts && f.ended > 0 }

// direction says which way a one-way cut goes, such as "one-way cut n2→n1".
func direction(nodes, peers []string) string {
	if len(peers) == 0 {
		peers = []string{"all"}
	}
	return "one-way cut " + strings.Join(nodes, ", ") + "→" + strings.Join(peers, ", ")
}

// saidFault describes a fault, such as "power-loss on n1, n2 for 1ms".
func saidFault(r *kernel.Record) string {
	s := fault.Kind(get(r, "kind")).Text()
	nodes, peers := strings.Fields(get(r, "nodes")), strings.Fields(get(r, "peers"))
	if s == "one-way" && len(nodes) > 0 {
		s = direction(nodes, peers)
		nodes, peers = nil, nil
	}
	if len(nodes) > 0 {
		s += " on " + strings.Join(nodes, ", ")
	}
	if len(peers) > 0 {
		s += " from " + strings.Join(peers, ", ")
	}
	s += suffix(r, "for", " for ")
	// A disk can overrule a crash profile, so the story tells what was lost in its place.
	if kind, _ := fault.Kind(get(r, "kind")).Info(); get(r, "profile") != "" && kind.Effects&(fault.CutsPower|fault.CutsPowerAgain) == 0 {
		s += " (" + fault.Kind(get(r, "kind")).ProfileText(get(r, "profile")) + ")"
	}
	f := fault.Fault{Kind: fault.Kind(get(r, "kind")), Rate: int64(count(r, "rate")), Count: int64(count(r, "count")),
		Amount: time.Duration(count(r, "amount")), Grace: time.Duration(count(r, "grace")), Message: get(r, "message")}
	if strength := f.Strength(); strength != "" {
		s += ", " + strength
	}
	return s + attrs(r, "fault", "kind", "nodes", "peers", "for", "profile", "rate", "count", "amount", "message")
}

func count(r *kernel.Record, key string) int {
	a, _ := r.Get(key)
	return int(a.Num)
}

// text says what the fault was and did, first of all to the nodes that matter.
func (f *deed) text(matter map[string]bool) string {
	var nodes []string
	for node := range f.first {
		nodes = append(nodes, node)
	}
	for node := range f.sum {
		if f.first[node] == "" {
			nodes = append(nodes, node)
		}
	}
	slices.SortFunc(nodes, func(a, b string) int {
		if matter[a] != matter[b] {
			if matter[a] {
				return -1
			}
			return 1
		}
		return cmp.Or(cmp.Compare(f.done[b], f.done[a]), human.Natural(a, b))
	})
	var did []string
	for i, node := range nodes[:min(len(nodes), maxDone)] {
		text := cmp.Or(f.sum[node], f.first[node])
		if i == 0 && node != "" && f.sum[node] != "" && f.first[node] != "" {
			text += " (first: " + f.first[node] + ")"
		}
		did = append(did, text)
	}
	if f.kind.Area != fault.AreaProcess && len(f.crashed) > 0 { // its name does not say so
		did = slices.Insert(did, 0, "it killed "+strings.Join(f.crashed, ", "))
	}
	if len(did) == 0 {
		return f.said
	}
	if n := len(nodes) - maxDone; n > 0 {
		did = append(did, human.Plural(n, "more node"))
	}
	if f.client != "" {
		did = append(did, "the last message of the calling client among them is "+f.client)
	}
	return f.said + ": " + strings.Join(did, "; ")
}
