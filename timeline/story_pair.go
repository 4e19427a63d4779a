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

// pair is a race in a scenario. Its story has the requests, and the calls in which they meet.
type pair struct {
	*story
	sides  [2]*entry         // the beginnings of their operations; the same twice if the other side is a job
	from   int               // the order at which the race begins
	until  artifact.Duration // when a job has had the time to finish after the hold
	during []*entry          // what has happened since, apart from the customer's later operations and reads
	calls  []*entry          // those among them that use data

	labels map[party]string
	legend []artifact.Step // says what the jobs are
}

// party is who takes a step in a race: one of its sides, or else a job.
type party struct {
	side      *flow
	node      string
	goroutine fact.Goroutine
}

// These choices are in the schedule of a run in which a scenario lets requests or jobs overlap, or sends its
// requests in another special way.
const raceChoice, trialChoice = "setup/two steps at once", "setup/trial of a scenario"

func (s *story) hasChoice(point string) bool {
	isIt := func(c kernel.Choice) bool { return c.Point == point }
	return s.a.Schedule != nil && slices.ContainsFunc(s.a.Schedule.Choices, isIt)
}

// findPair returns the race with which a scenario has failed, or nil. It returns nil if there is more to tell:
// a crash, a restart, or any fault but a call that is held during the race.
func (s *story) findPair() *pair {
	isOtherFault := func(f *firing) bool { return f.kind.Kind != fault.HoldCall }
	if s.a.Report.Failure == nil || s.needsRestart() || slices.ContainsFunc(s.fired, isOtherFault) {
		return nil
	}
	p := s.pairAmong(s.where(func(e *entry) bool {
		return e.invokes && s.blamesSteps && namesStep(s.a.Report.Failure.Check, e.flow)
	}), s.overlap)
	if p == nil && s.hasChoice(raceChoice) && len(s.deadlock) == 0 { // the check does not name both sides
		operations := s.where(func(e *entry) bool { return e.invokes && e.Node == customer })
		p = cmp.Or(s.pairAmong(operations, isOpenAt), s.besideJob(operations))
	}
	if p == nil || slices.ContainsFunc(s.entries, func(e *entry) bool { return e.endsByExit && e.order > p.from }) {
		return nil
	}
	p.collect()
	return p
}

// pairAmong returns the last two of some operations that overlap, or nil.
func (s *story) pairAmong(operations []*entry, overlap func(first, second *entry) bool) *pair {
	for i := len(operations) - 1; i > 0; i-- {
		first, second := operations[i-1], operations[i]
		if isEarlierHold := len(s.fired) > 0 && s.fired[0].order < first.order; !isEarlierHold && overlap(first, second) {
			return &pair{story: s, sides: [2]*entry{first, second}, from: first.order}
		}
	}
	return nil
}

// besideJob returns the race of a job with the operation that is in progress while something is held up, or nil.
func (s *story) besideJob(operations []*entry) *pair {
	for _, hold := range s.where(func(e *entry) bool { return e.holdsFor > 0 }) {
		for _, side := range operations {
			if isOpenAt(side, hold) && side.Time < hold.Time+artifact.Duration(hold.holdsFor) {
				began := s.beginningOf(hold)
				if began != side && slices.Contains(operations, began) { // the job is that operation's background work
					return &pair{story: s, sides: [2]*entry{began, side}, from: began.order}
				}
				until := hold.Time + 2*artifact.Duration(hold.holdsFor)
				return &pair{story: s, sides: [2]*entry{side, side}, from: min(side.order, began.order), until: until}
			}
		}
	}
	return nil
}

// beginningOf returns the first entry of the request or the job that a hold has struck.
func (s *story) beginningOf(hold *entry) *entry {
	all := &pair{story: s, during: slices.Concat(s.entries, s.fileReads)}
	slices.SortStableFunc(all.during, byOrder)
	held := hold
	if hold.Kind == artifact.StepFault {
		// A fault has no flow, and its call goes on in a new flow. So the goroutine's last step before the hold counts.
		call := cmp.Or(all.heldBy(hold), hold)
		for _, e := range all.during {
			isJustBefore := e.order < hold.order && time.Duration(hold.Time-e.Time) < hold.holdsFor
			if isJustBefore && e.Node == call.Node && e.goroutine == call.goroutine {
				held = e
			}
		}
	}
	return all.during[slices.IndexFunc(all.during, func(e *entry) bool { return e == hold || e.flow == held.flow })]
}

// isOpenAt reports whether an operation has not returned by the time of another entry.
func isOpenAt(operation, e *entry) bool {
	return operation.flow.returned == 0 || operation.flow.returned > e.Time
}

// overlap reports whether an operation begins before an earlier one has returned, or while that one's job is held up.
func (s *story) overlap(first, second *entry) bool {
	holdsJob := func(e *entry) bool {
		return e.order > first.order && e.order < second.order && e.Time+artifact.Duration(e.holdsFor) > second.Time
	}
	return isOpenAt(first, second) || slices.ContainsFunc(s.entries, holdsJob)
}

// collect finds what has happened during the race.
func (p *pair) collect() {
	for _, e := range slices.Concat(p.entries, p.fileReads) {
		owner := e.owner()
		isLater := owner != nil && !p.isSide(owner) && (owner.look != "" || owner.began > p.sides[1].Time)
		if e.order >= p.from && !isLater && e.Kind != artifact.StepMissing {
			p.during = append(p.during, e)
		}
	}
	slices.SortStableFunc(p.during, byOrder)
	p.findCalls()
}

func byOrder(a, b *entry) int { return a.order - b.order }

func (p *pair) isSide(f *flow) bool { return f == p.sides[0].flow || f == p.sides[1].flow }

func (p *pair) partyOf(e *entry) party {
	if e = e.head(); e.Kind == artifact.StepFault && e.serves == nil { // the call that it holds knows its goroutine
		e = cmp.Or(p.heldBy(e), e)
	}
	if p.isSide(e.owner()) {
		return party{side: e.owner()}
	}
	return party{node: e.Node, goroutine: e.goroutine}
}

// heldBy returns the call that a fault holds, or whose result it holds. It returns nil if the story lacks that call.
func (p *pair) heldBy(hold *entry) (call *entry) {
	isAfter := p.placeOf(hold).After
	for _, e := range p.during {
		switch since := time.Duration(e.Time - hold.Time); {
		case e.Kind == artifact.StepFault || !slices.Equal(e.lines, hold.lines):
		case isAfter && since <= 0:
			call = e
		case !isAfter && since >= hold.holdsFor:
			return e
		}
	}
	return call
}

// placeOf returns the call at which a fault has struck. The result is zero for any other entry.
func (p *pair) placeOf(e *entry) fault.Place {
	if i := slices.IndexFunc(p.fired, func(f *firing) bool { return f.entry == e }); i >= 0 {
		return p.fired[i].place
	}
	return fault.Place{}
}

// frames reports whether an entry is the request of a side, or its call or its result if the side is a function.
func (p *pair) frames(e *entry) bool {
	isOwn := e.Kind == artifact.StepAction && e.Goroutine == "" && len(e.lines) == 0 || e.isHTTP
	return isOwn && e.role == primary && e.Node == customer && p.isSide(e.flow)
}

// steps returns the story of the race.
func (p *pair) steps() []artifact.Step {
	chosen, others := p.chooseCalls()
	holds, otherHolds := p.holds()
	chosen = slices.Concat(chosen, holds, p.complaints())
	for _, e := range p.during {
		if p.frames(e) {
			chosen = append(chosen, e)
		}
	}
	chosen = p.withOutcomes(chosen)
	p.label(chosen)
	p.noteStaleReads(chosen)
	dropLoneLabels(chosen)
	numberExchanges(chosen)

	steps := p.legend
	for _, e := range chosen {
		steps = append(steps, p.stepOf(e))
	}
	count := func(n int, what string) {
		if n > 0 {
			steps = append(steps, artifact.Step{Kind: artifact.StepSummary, Text: "left out: " + human.Plural(n, what)})
		}
	}
	count(others, "other call")
	count(otherHolds, "scheduling decision")
	verdict := p.verdict()
	if !verdict.Repeats && p.isSide(p.failing) { // such as a panic in its handler
		verdict.For = p.labels[party{side: p.failing}]
	}
	return append(steps, verdict)
}

// holds returns all held calls, and then some stalls and other decisions of the scheduler. It counts the rest.
func (p *pair) holds() (list []*entry, others int) {
	const most = 4
	for _, f := range p.fired {
		list = append(list, f.entry)
	}
	switches := slices.DeleteFunc(slices.Clone(p.switches), func(e *entry) bool {
		isOver := e.Time+artifact.Duration(e.holdsFor) < p.sides[0].Time
		return e.Kind != artifact.StepSwitch || isOver || e.flow.look != ""
	})
	slices.SortStableFunc(switches, func(a, b *entry) int { return cmp.Compare(b.holdsFor, a.holdsFor) })
	room := min(max(most-len(list), 0), len(switches))
	return append(list, switches[:room]...), len(switches) - room
}

// complaints returns the last log line of each side that has failed.
func (p *pair) complaints() (list []*entry) {
	for _, side := range p.sides {
		for _, e := range slices.Backward(p.during) {
			// A log line has no goroutine. After a hold, only the other steps of its event show whose it is.
			isBeside := func(own *entry) bool { return own.Event == e.Event && own.owner() == side.flow }
			if side.flow.failed && e.Kind == artifact.StepLog && (e.flow == side.flow || slices.ContainsFunc(p.during, isBeside)) {
				e.serves = side.flow
				list = append(list, e)
				break
			}
		}
	}
	return list
}

// withOutcomes adds the responses and the ends of transactions to some steps, and sorts them. An end that directly
// follows a statement of its transaction becomes a note of that statement.
func (p *pair) withOutcomes(chosen []*entry) (list []*entry) {
	for _, e := range chosen {
		if e.response != nil && e.response.topic != "" {
			chosen = append(chosen, e.response)
		}
		if t := e.transaction; t != nil && t.end != nil && t.changes {
			chosen = append(chosen, t.end)
		}
	}
	slices.SortStableFunc(chosen, byOrder)
	for _, e := range slices.Compact(chosen) {
		switch t := e.transaction; {
		case t == nil || t.end != e || e.hasFailed() || len(list) == 0 || list[len(list)-1].transaction != t:
			list = append(list, e)
		case t.committed:
			list[len(list)-1].note("committed")
		default:
			list[len(list)-1].note("rolled back")
		}
	}
	return list
}

// dropLoneLabels removes the label of a transaction that no other step refers to.
func dropLoneLabels(chosen []*entry) {
	for _, e := range chosen {
		t := e.transaction
		refers := func(other *entry) bool { return other != e && other.head().transaction == t }
		if t != nil && !t.mentioned && !slices.ContainsFunc(chosen, refers) {
			e.Text = e.topic
		}
	}
}

// label names the sides by the first words of their steps, such as PUT and DELETE, and numbers what is named alike.
func (p *pair) label(chosen []*entry) {
	const longest = 12
	parties := slices.Compact([]party{{side: p.sides[0].flow}, {side: p.sides[1].flow}})
	for _, e := range chosen {
		if who := p.partyOf(e); !slices.Contains(parties, who) {
			parties = append(parties, who)
		}
	}
	nameOf := func(who party) string {
		if who.side == nil {
			return "job"
		}
		word, _, _ := strings.Cut(shown(who.side.function), " ")
		return human.Shorten(word, longest)
	}
	p.labels = map[party]string{}
	for _, who := range parties {
		label := nameOf(who)
		alike := slices.DeleteFunc(slices.Clone(parties), func(other party) bool { return nameOf(other) != label })
		if len(alike) > 1 {
			label = fmt.Sprint(label, " ", slices.Index(alike, who)+1)
		}
		if p.labels[who] = label; who.goroutine.Number != 0 {
			text := fmt.Sprintf("%s is goroutine %s of %s", label, goroutineName(who.goroutine), who.node)
			p.legend = append(p.legend, artifact.Step{Kind: artifact.StepSummary, Text: text})
		}
	}
}

// stepOf returns a step with the label of its party, and without what that label makes needless.
func (p *pair) stepOf(e *entry) artifact.Step {
	who := p.partyOf(e)
	if e.Kind != artifact.StepResponse && !p.frames(e) {
		e.showCallers()
	}
	if e.request != nil {
		e.withdraw(answersNote(e.request))
	}
	if e.by != nil {
		e.withdraw(heldNote(e, e.by))
	}
	step := e.Step
	step.For, step.Goroutine, step.ToGoroutine = p.labels[who], "", ""
	step.Flow = slices.Index([]*flow{p.sides[0].flow, p.sides[1].flow}, who.side) + 1
	if place := p.placeOf(e); len(place.Lines) > 0 {
		step.Kind, step.Node, step.Note = artifact.StepSwitch, shown(place.Node), ""
		step.Text = "is held up before " + shown(place.Call())
		if place.After {
			step.Text = "is held up after " + shown(place.Call())
		}
	}
	if step.Kind == artifact.StepSwitch {
		step.To = ""
	}
	return step
}
