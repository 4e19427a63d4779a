package fate

import (
	"bytes"
	"encoding/base64"
	"math"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// Follower watches one run. It never changes that run.
type Follower struct {
	machines   *machines.Set
	programs   *simgo.Runtime // nil without programs
	violations []run.Violation
	isClient   map[string]bool

	values    []*value
	controls  []*value // are searched only until a value has shown
	neighbors []*neighbor
	changes   []change
	moments   int // so far

	wire    wire
	disks   disks
	unrest  unrest
	helpers helpers
}

// moment is a point of the run.
type moment struct {
	time   kernel.Time
	event  uint64
	order  int        // tells apart the moments of one event
	anchor run.Anchor // of the record that shows what has happened then
}

// atNext returns a moment whose record is about to be written.
func (m moment) atNext(node, kind string, attrs ...kernel.Attr) moment {
	m.anchor = run.Anchor{Kinds: []string{kind}, Node: node, Attrs: attrs, Count: m.anchor.Count}
	return m
}

// atLatest returns a moment whose record has been written. That record has one of some kinds.
func (m moment) atLatest(node string, kinds ...string) moment {
	m.anchor = run.Anchor{Kinds: kinds, Node: node, Count: m.anchor.Count, IsEarlier: true}
	return m
}

// change is a crash, a start, a pause or the end of a pause.
type change struct {
	moment
	node    string
	kind    kernel.Change
	loading *loading // of a start
}

// value is a unique value that is followed.
type value struct {
	text         string
	patterns     [][]byte
	since, until uint64   // the events between which it is followed
	returned     uint64   // the event at which its write has ended
	holders      []string // the server that this call has gone to, and those at which the value was seen to arrive
	mayBeWritten bool     // see [Follower.noteChanceToStore]
	sightings    []sighting
	moves        []sighting         // to another file of the same disk, as by a rename
	arrivals     map[channel]moment // when it has last reached a machine over each connection
	receivers    []string           // have got it from another server; only until values are known to show
	copies       map[string]*copies // by node
}

// sighting is an [artifact.Sighting].
type sighting struct {
	moment
	kind             artifact.SightingKind
	node, from, file string
	code             *kernel.Code // may be nil
}

// Follow begins to watch a world whose setup has ended. violations come from an earlier run of the same schedule.
// programs may be nil.
func Follow(m *machines.Set, programs *simgo.Runtime, violations []run.Violation) *Follower {
	f := &Follower{machines: m, programs: programs, violations: violations, isClient: map[string]bool{}}
	for _, client := range m.Group(machines.Clients) {
		f.isClient[client.Name()] = true
	}
	for _, v := range violations {
		f.add(&v)
	}
	f.watchWire()
	f.watchDisks()
	f.watchFaults()
	for _, n := range m.Sim.Nodes() {
		n.Watch(f)
	}
	return f
}

func (f *Follower) add(v *run.Violation) {
	var end uint64
	for _, c := range v.Calls() {
		end = max(end, c.Return.Event)
		if c.Done() {
			f.wire.calls = append(f.wire.calls, c)
		}
		if c.Sample != nil {
			f.wire.samples = append(f.wire.samples, *c.Sample)
		}
		if c.Delivered != "" {
			f.wire.feeds = append(f.wire.feeds, &feed{call: c, value: newValue(c.Delivered, 0)})
		}
	}
	if v.Subscription != nil {
		f.wire.feeds, end = append(f.wire.feeds, &feed{call: *v.Subscription}), math.MaxUint64
	}
	for _, write := range writesOf(v) {
		if write == nil || write.Value == "" {
			continue
		}
		if f.valueOf(write) == nil {
			f.values = append(f.values, valueOfWrite(write))
		}
		followed := f.valueOf(write)
		followed.until = max(followed.until, end)
	}
	f.addNeighbors(v, end)
	if f.controls == nil {
		for _, text := range v.Controls {
			f.controls = append(f.controls, newValue(text, 0))
		}
	}
}

func newValue(text string, since uint64) *value {
	return &value{text: text, patterns: patternsOf(text), since: since, copies: map[string]*copies{}, arrivals: map[channel]moment{}}
}

func valueOfWrite(write *run.Call) *value {
	v := newValue(write.Value, write.Invoke.Event)
	v.returned, v.holders = write.Return.Event, []string{write.Node}
	return v
}

func (v *value) addHolder(server string) {
	if !slices.Contains(v.holders, server) {
		v.holders = append(v.holders, server)
	}
}

// valueOf returns the value that a call has written, or nil. The call may be nil.
func (f *Follower) valueOf(write *run.Call) *value {
	for _, v := range f.values {
		if write != nil && v.text == write.Value {
			return v
		}
	}
	return nil
}

// patternsOf returns a text as it is, and in base64 as JSON writes bytes. The encoding depends on where the text begins in a
// group of three bytes, and its ends depend on the neighbors.
func patternsOf(text string) [][]byte {
	patterns := [][]byte{[]byte(text)}
	for shift := range 3 {
		encoded := base64.RawStdEncoding.EncodeToString(append(make([]byte, shift), text...))
		first, end := (shift*8+5)/6, (shift+len(text))*8/6
		patterns = append(patterns, []byte(encoded[first:end]))
	}
	return patterns
}

func (v *value) isIn(data []byte) bool {
	return slices.ContainsFunc(v.patterns, func(pattern []byte) bool { return bytes.Contains(data, pattern) })
}

// active calls do for each value that is followed at this point of the run.
func (f *Follower) active(do func(*value)) {
	event := f.machines.Sim.Event()
	for _, v := range f.values {
		if v.since <= event && event <= v.until {
			do(v)
		}
	}
}

// hasControl reports whether some bytes show that values can be seen where they come from.
func (f *Follower) hasControl(data []byte) bool {
	return slices.ContainsFunc(f.controls, func(v *value) bool { return v.isIn(data) })
}

func (f *Follower) now() moment {
	sim := f.machines.Sim
	f.moments++
	return moment{time: sim.Now(), event: sim.Event(), order: f.moments, anchor: run.Anchor{Count: sim.RecordCount()}}
}

// changeRecords has the kind of record for each change that a summary tells.
var changeRecords = map[kernel.Change]string{kernel.Started: "node/boot", kernel.Resumed: "node/resume"}

// NodeChanged implements [kernel.Lifecycle].
func (f *Follower) NodeChanged(n *kernel.Node, kind kernel.Change) {
	if f.isClient[n.Name()] {
		return
	}
	c := change{moment: f.now().atLatest(n.Name(), changeRecords[kind]), node: n.Name(), kind: kind}
	if kind == kernel.Started {
		c.loading = f.beginLoading(n)
	}
	f.changes = append(f.changes, c)
	if c.isCrash() || kind == kernel.Started {
		f.searchAtChange(n, kind)
	}
}

// trail returns the sightings for the artifact. Gossip sends a value again and again, so a later arrival over the same
// link counts only if the disk takes it.
func (v *value) trail() run.Trail {
	type link struct{ from, to string }
	trail, isKnown := run.Trail{Trail: artifact.Trail{Value: v.text}}, map[link]bool{}
	for i, s := range v.sightings {
		if s.kind == artifact.ValueReceived {
			if isKnown[link{s.from, s.node}] && !v.isStoredNext(i) {
				continue
			}
			isKnown[link{s.from, s.node}] = true
		}
		trail.Sightings = append(trail.Sightings, artifact.Sighting{
			Kind:  s.kind,
			Time:  artifact.Duration(s.time),
			Event: s.event,
			Node:  s.node,
			From:  s.from,
			File:  s.file,
			Place: placeOf(s.code),
		})
		trail.Anchors = append(trail.Anchors, s.anchor)
	}
	return trail
}

// isStoredNext reports whether the next sighting at the node of some sighting is a write.
func (v *value) isStoredNext(i int) bool {
	for _, s := range v.sightings[i+1:] {
		if s.node == v.sightings[i].node {
			return s.kind == artifact.ValueWritten
		}
	}
	return false
}
