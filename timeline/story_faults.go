package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

const (
	fewFaults    = 6 // a run that was not shrunk shows all its faults if it has at most that many
	maxDecisions = 8 // lost messages up to which a story has them all
	maxNames     = 3 // files or nodes in a list
)

// faults is what the story follows of faults.
type faults struct {
	kept      []string // IDs of the faults that the shrunk run has too
	fired     []*firing
	active    []*firing // those that go on
	strays    []*entry  // messages whose fate no fault explains
	quietAt   *entry    // the beginning of the quiet phase
	losses    []keyLoss
	lostFiles []fileLoss

	atCall recent[fact.Connection, *firing] // the faults that have struck calls
}

// firing is a fault that has fired.
type firing struct {
	*entry
	id    string
	kind  fault.KindInfo
	nodes []string
	place fault.Place       // zero unless it has struck a call
	lasts bool              // for a time that was set when it began
	until artifact.Duration // the end of that time
	count int               // messages or connections that it has hit
	what  string            // a format for that count, such as "drops %s"
	thing string            // what is counted
	peers []string          // at the other ends of the connections that it has hit
}

// hits reports whether the fault is on one of these nodes; a fault without nodes is on all.
func (f *firing) hits(nodes ...string) bool {
	return len(f.nodes) == 0 || slices.ContainsFunc(nodes, func(node string) bool { return slices.Contains(f.nodes, node) })
}

func (s *story) readFault(r *kernel.Record) {
	switch id := get(r, "fault"); r.Kind {
	case "fault/fire":
		if len(s.fired) == maxSpans {
			return
		}
		kind, _ := fault.Kind(get(r, "kind")).Info()
		f := &firing{entry: s.add(r, artifact.StepFault, attached, faultText(r)), id: id, kind: kind,
			nodes: strings.Fields(get(r, "nodes")), lasts: get(r, "for") != ""}
		f.flow, f.named, f.until = nil, false, f.Time+artifact.Duration(count(r, "for"))
		if place, ok := fault.RecordedPlace(r); ok {
			f.Text += ", " + shown(place.Moment(kind.Kind))
			task, _ := fact.For.Of(r)
			f.place, f.lines, f.serves = place, place.Lines, s.flowOf(place.Node, task)
			f.holdsFor = time.Duration(f.until - f.Time)
			s.interruptCommit(f)
		} else if point, ok := fact.Point.Of(r); ok {
			f.Text += ", at the point " + shown(point)
		}
		if connection, ok := fact.Via.Of(r); ok {
			s.atCall.set(connection, f)
		}
		s.fired, s.active = append(s.fired, f), append(s.active, f)
		if kind.Kind == fault.Pause || kind.Kind == fault.SlowNode || kind.Kind == fault.StallDisk {
			for _, node := range f.nodes {
				s.interrupt(node, f.entry)
			}
		}
	case "fault/end":
		s.active = slices.DeleteFunc(s.active, func(f *firing) bool {
			if f.id == id && f.kind.Kind == fault.Upgrade && f.lasts {
				f.with = append(f.with, s.add(r, artifact.StepFault, attached, "the upgrade on "+strings.Join(f.nodes, ", ")+" is rolled back"))
			}
			return f.id == id
		})
	case "fault/quiet":
		s.active, s.quietAt = nil, s.add(r, artifact.StepFault, attached, "the faults are over")
	}
}

// faultText describes a fault, such as "power loss on n1, n2 for 1ms".
func faultText(r *kernel.Record) string {
	kind := fault.Kind(get(r, "kind"))
	text, nodes, peers := kind.Text(), strings.Fields(get(r, "nodes")), strings.Fields(get(r, "peers"))
	if kind == fault.OneWay && len(nodes) > 0 {
		text, nodes, peers = direction(nodes, peers), nil, nil
	}
	if len(nodes) > 0 {
		text += " on " + strings.Join(nodes, ", ")
	}
	if len(peers) > 0 {
		text += " from " + strings.Join(peers, ", ")
	}
	if lasts := count(r, "for"); lasts > 0 {
		text += " for " + rounded(time.Duration(lasts)).String()
	}
	// A disk can overrule a crash profile, so the story tells what was lost in its place.
	if info, _ := kind.Info(); get(r, "profile") != "" && info.Effects&(fault.CutsPower|fault.CutsPowerAgain) == 0 {
		text += " (" + kind.ProfileText(get(r, "profile")) + ")"
	}
	f := fault.Fault{Kind: kind, Rate: int64(count(r, "rate")), Count: int64(count(r, "count")),
		Amount: rounded(time.Duration(count(r, "amount"))), Grace: time.Duration(count(r, "grace")), Message: get(r, "message")}
	if strength := f.Strength(); strength != "" && kind != fault.OneWay { // its peers are named
		text += ", " + strength
	}
	return text + suffix(r, "file", " in ")
}

// direction says which way a one-way cut goes, such as "one-way cut n2→n1".
func direction(nodes, peers []string) string {
	if len(peers) == 0 {
		peers = []string{"all"}
	}
	return "one-way cut " + strings.Join(nodes, ", ") + "→" + strings.Join(peers, ", ")
}

// consequences says which effects of a fault can be behind a record, and how to count such records. A
// dropped message is listed under its reason.
var consequences = map[string]struct {
	effects     fault.Effects
	what, thing string
}{
	"cut":           {fault.CutsLinks, "drops %s", "message"},
	"loss":          {fault.LosesMessages, "drops %s", "message"},
	"aimed":         {fault.DropsMessage, "drops %s", "message"},
	"queue":         {fault.FillsQueues, "drops %s from full queues", "message"},
	"net/corrupt":   {fault.CorruptsMessages, "corrupts %s", "message"},
	"net/dup":       {fault.RepeatsMessages, "duplicates %s", "message"},
	"net/delay":     {fault.DelaysMessages, "delays %s", "message"},
	"stream/refuse": {fault.RefusesStreams, "refuses %s", "connection"},
	"stream/reset":  {fault.ResetsStreams, "resets %s", "connection"},
	"stream/close":  {fault.ResetsStreams, "closes %s", "connection"},
	"stream/lost":   {fault.ForgetsStreams, "forgets %s", "connection"},
	"stream/short":  {fault.ShortensStreams, "cuts %s short", "call"},
	"disk/sync":     {fault.FailsSyncs, "fails %s", "disk operation"},
	"disk/sync-dir": {fault.FailsSyncs, "fails %s", "disk operation"},
	"disk/write":    {fault.FailsWrites, "fails %s", "disk operation"},
	"disk/append":   {fault.FailsWrites, "fails %s", "disk operation"},
	"disk/truncate": {fault.FailsWrites, "fails %s", "disk operation"},
	"disk/allocate": {fault.FailsWrites, "fails %s", "disk operation"},
	"disk/read":     {fault.FailsReads, "fails %s", "disk operation"},
	"disk/corrupt":  {effects: fault.DamagesFiles},
	"disk/wipe":     {effects: fault.EmptiesDisk},
	"disk/swap":     {effects: fault.ExchangesDisks},
	"disk/crash":    {effects: fault.CutsPower | fault.CutsPowerAgain},
}

// blame returns the fault that explains a record, or nil, and counts the record for it.
func (s *story) blame(r *kernel.Record) *entry {
	c := consequences[cmp.Or(get(r, "reason"), r.Kind)]
	ends := []string{shown(r.Node), get(r, "from"), get(r, "to")}
	f, isRecorded := s.recordedFault(r)
	if !isRecorded {
		f = s.faultWith(c.effects, r, ends)
	}
	if f == nil {
		return nil
	}
	if c.what != "" {
		f.count, f.what, f.thing = f.count+1, c.what, c.thing
	}
	for _, node := range ends {
		s.node(node).troubled = f.entry
		if c.thing == "connection" && !f.hits(node) && !slices.Contains(f.peers, node) {
			f.peers = append(f.peers, node)
		}
	}
	return f.entry
}

// recordedFault returns the fault that the network has named in a record, or nil. ok is false if it has said nothing.
func (s *story) recordedFault(r *kernel.Record) (f *firing, ok bool) {
	id, ok := fact.Fault.Of(r)
	if i := slices.IndexFunc(s.active, func(f *firing) bool { return ok && f.id == shown(id) }); i >= 0 {
		f = s.active[i]
	}
	return f, ok
}

// faultWith returns the last active fault that has one of some effects on the nodes of a record, or nil.
func (s *story) faultWith(wanted fault.Effects, r *kernel.Record, nodes []string) *firing {
	for _, f := range slices.Backward(s.active) {
		effects := f.kind.Effects & wanted
		isOver := (f.kind.Instant || effects == fault.CutsPower) && f.Event != r.Event
		if effects != 0 && !isOver && f.hits(nodes...) {
			return f
		}
	}
	return nil
}

// latest returns the last active fault of an area on one of these nodes, or nil.
func (s *story) latest(area fault.Area, nodes ...string) *entry {
	for _, f := range slices.Backward(s.active) {
		if f.kind.Area == area && f.hits(nodes...) {
			return f.entry
		}
	}
	return nil
}

// slowing returns a fault that can have held up a message between two nodes, or nil.
func (s *story) slowing(from, to string) *entry {
	return cmp.Or(s.latest(fault.AreaNetwork, from, to), s.latest(fault.AreaProcess, from, to))
}

// readProcess follows what happens to the process of a node.
func (s *story) readProcess(r *kernel.Record) {
	n, name := s.node(r.Node), shown(r.Node)
	cause := s.latest(fault.AreaProcess, name)
	if last := len(s.active) - 1; last >= 0 && s.active[last].Event == r.Event {
		cause = s.active[last].entry
	}
	tell := func(kind artifact.StepKind) *entry {
		e := s.add(r, kind, remark, predicate(r))
		if e.by = cause; cause != nil {
			e.role, cause.with = attached, append(cause.with, e)
		}
		return e
	}
	switch r.Kind {
	case "node/boot":
		down := n.down
		*n = actorState{client: n.client, database: n.database, crashed: n.crashed, disk: n.disk, output: outputState{banners: n.output.banners}}
		if down != nil {
			n.boot = s.add(r, artifact.StepBoot, attached, predicate(r))
			n.boot.topic, n.boot.endsByExit = down.topic, down.endsByExit
			n.boot.by, down.with = down.by, append(down.with, n.boot)
		}
	case "node/kill", "node/power-loss":
		if n.down == nil && (cause != nil || n.signaled || !n.exited) {
			n.down = tell(artifact.StepCrash)
			if cause != nil && r.Kind == "node/kill" && cause != s.latest(fault.AreaProcess, name) { // its name does not say so
				cause.note("kills " + name)
			}
			s.crash(r, cause)
		}
	case "go/exit":
		s.exit(r, tell)
	case "go/signal":
		n.signaled = true
		if e := tell(artifact.StepAction); cause == nil && len(s.looks) > 0 {
			s.probes = append(s.probes, e.order)
		}
		s.interrupt(name, cause)
	case "dns/fail", "dns/hang", "dns/stale":
		e := s.add(r, artifact.StepAction, primary, describe(r))
		e.struck(s.latest(fault.AreaStreams, name))
		n.troubled = e.by
	case "go/upgrade": // the stop before it was no mere check
		s.upgrade, s.probes = s.add(r, artifact.StepAction, required, predicate(r)), nil
	case "node/resume", "dns/move", "go/grace-expired":
		tell(artifact.StepAction)
	}
}

// exit adds the end of a program. A client or a test that ends in good order is no news.
func (s *story) exit(r *kernel.Record, tell func(artifact.StepKind) *entry) {
	n, failed := s.node(r.Node), count(r, "code") != 0
	f := s.a.Report.Failure
	endsTest := s.a.Report.Run.Nodes == 1 && (!failed || f != nil && r.Time == kernel.Time(f.Time))
	if n.exited, n.succeeded = true, !failed; !n.signaled && (endsTest || !failed && (n.client || s.now.flow.served)) {
		return
	}
	if n.signaled && !failed {
		n.down = tell(artifact.StepCrash)
	} else {
		n.down = s.add(r, artifact.StepCrash, required, predicate(r))
		n.down.endsByExit, n.down.topic, n.down.with = true, "", slices.Clone(n.output.last)
		for _, line := range n.output.last {
			line.final, n.down.topic = true, line.shape() // exits are similar if their last lines are
		}
		if n.troubled != nil {
			n.down.with = append(n.down.with, n.troubled)
		}
	}
	s.crash(r, n.down.by)
}

// crash ends the requests of a node whose process is gone.
func (s *story) crash(r *kernel.Record, fault *entry) {
	node := shown(r.Node)
	s.node(node).crashed = s.added
	s.breakSessions(r, fault, func(e *entry) bool { return e.To == node })
	s.pending = slices.DeleteFunc(s.pending, func(e *entry) bool {
		serving := e.servedBy(node)
		if serving && !e.Lost {
			e.note(notAnswered)
		}
		if fault != nil && (serving || e.Node == node) {
			e.struck(fault)
		}
		return serving || e.Node == node && e.response != nil
	})
}

// finishFaults says what each fault did, and requires the faults and decisions that are known to matter. If
// a run has many and shrinking has not tested them, the story does not guess.
func (s *story) finishFaults() {
	for _, f := range s.fired {
		if f.count > 0 {
			f.note(strings.TrimSuffix(fmt.Sprintf(f.what, human.Plural(f.count, f.thing))+" with "+human.List(f.peers, maxNames), " with "))
		}
		kept := slices.Contains(s.kept, f.id)
		if kept {
			f.Text += ", also in the shrunk run"
		}
		if s.shrunk || kept || len(s.fired) <= fewFaults {
			f.role = required
		}
	}
	for _, n := range s.nodes {
		if job := n.down; job != nil && n.succeeded && s.comesFirst(job) {
			job.role = attached // it has done its work before anything went wrong
		}
	}
	switches := s.switches
	if len(switches) > maxSwitches || !s.shrunk && (len(switches) > maxInterleavings || len(s.fired) > fewFaults) {
		switches = nil
	}
	strays := s.strays
	if len(strays) > maxDecisions || !s.shrunk && len(s.fired) > 0 {
		strays = nil
	}
	for _, e := range slices.Concat(switches, strays) {
		e.role = required
	}
	if s.failsLiveness() && s.quietAt != nil && len(s.fired) > 0 {
		s.quietAt.role = required
	}
}

// comesFirst reports whether an entry comes before the first fault, or else before the first step of a scenario.
func (s *story) comesFirst(e *entry) bool {
	if len(s.fired) > 0 {
		return e.order < s.fired[0].order
	}
	isEarlierStep := func(step *entry) bool { return step.invokes && step.order < e.order }
	return s.isScenario() && !slices.ContainsFunc(s.entries, isEarlierStep)
}

// omissions returns summaries of the faults and decisions that the story leaves out.
func (s *story) omissions() (summaries []artifact.Step) {
	add := func(text string) {
		summaries = append(summaries, artifact.Step{Kind: artifact.StepSummary, Text: text})
	}
	switch {
	case !slices.ContainsFunc(s.fired, func(f *firing) bool { return !f.chosen }):
	case s.shrunk:
		add(fmt.Sprintf("%d faults fired; the first ones are left out", len(s.fired)))
	case len(s.kept) > 0:
		const format = "%d faults fired; the story has those of the shrunk run, and those that hit its events"
		add(fmt.Sprintf(format, len(s.fired)))
	default:
		const format = "%d faults fired; the story has those that hit its events. Shrinking tests which matter."
		add(fmt.Sprintf(format, len(s.fired)))
	}
	if s.shrunk && (len(s.switches) > maxSwitches || len(s.strays) > maxDecisions) {
		add("the run has many stalls or lost messages, which only " + artifact.MinimalFile + " lists")
	}
	return summaries
}

func count(r *kernel.Record, key string) int {
	a, _ := r.Get(key)
	return int(a.Num)
}
