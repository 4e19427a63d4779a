package story

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// pair is a race in a scenario. Its story has the requests, and the calls in which they meet.
type pair struct {
	*run
	sides  [2]*entry         // the beginnings of their operations; the same twice if the other side is a job
	from   int               // the order at which the race begins
	until  artifact.Duration // when a job has had the time to finish after the hold
	during []*entry          // what has happened since, apart from the client's later operations and reads
	calls  []*entry          // those among them that use data
}

// party is who takes a step in a race: one of its sides, or else a job.
type party struct {
	side      *flow
	node      string
	goroutine fact.Goroutine
}

// findPair returns the race with which a scenario has failed, or nil. It returns nil if there is more to tell:
// a crash, a restart, or any fault but a call that is held during the race.
func findPair(rn *run) *pair {
	isOtherFault := func(f *firing) bool { return f.kind.Kind != fault.HoldCall }
	if rn.a.Report.Failure == nil || rn.needsRestart() || slices.ContainsFunc(rn.fired, isOtherFault) {
		return nil
	}
	p := pairAmong(rn, rn.where(func(e *entry) bool {
		return e.invokes && rn.blamesSteps && namesStep(rn.a.Report.Failure.Check, e.flow)
	}), rn.overlap)
	if p == nil && rn.isRace && len(rn.deadlock) == 0 { // the check does not name both sides
		operations := rn.where(func(e *entry) bool { return e.invokes && e.Node == phrase.ScenarioClient })
		p = cmp.Or(pairAmong(rn, operations, isOpenAt), besideJob(rn, operations))
	}
	if p == nil || slices.ContainsFunc(rn.entries, func(e *entry) bool { return e.endsByExit && e.order > p.from }) {
		return nil
	}
	p.collect()
	return p
}

// pairAmong returns the last two of some operations that overlap, or nil.
func pairAmong(rn *run, operations []*entry, overlap func(first, second *entry) bool) *pair {
	for i := len(operations) - 1; i > 0; i-- {
		first, second := operations[i-1], operations[i]
		if isEarlierHold := len(rn.fired) > 0 && rn.fired[0].order < first.order; !isEarlierHold && overlap(first, second) {
			return &pair{run: rn, sides: [2]*entry{first, second}, from: first.order}
		}
	}
	return nil
}

// besideJob returns the race of a job with the operation that is in progress while something is held up, or nil.
func besideJob(rn *run, operations []*entry) *pair {
	for _, hold := range rn.where(func(e *entry) bool { return e.holdsFor > 0 }) {
		for _, side := range operations {
			if isOpenAt(side, hold) && side.Time < hold.Time+artifact.Duration(hold.holdsFor) {
				began := beginningOf(rn, hold)
				if began != side && slices.Contains(operations, began) { // the job is that operation's background work
					return &pair{run: rn, sides: [2]*entry{began, side}, from: began.order}
				}
				until := hold.Time + 2*artifact.Duration(hold.holdsFor)
				return &pair{run: rn, sides: [2]*entry{side, side}, from: min(side.order, began.order), until: until}
			}
		}
	}
	return nil
}

// beginningOf returns the first entry of the request or the job that a hold has struck.
func beginningOf(rn *run, hold *entry) *entry {
	all := &pair{run: rn, during: slices.Concat(rn.entries, rn.fileReads)}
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
func (rn *run) overlap(first, second *entry) bool {
	holdsJob := func(e *entry) bool {
		return e.order > first.order && e.order < second.order && e.Time+artifact.Duration(e.holdsFor) > second.Time
	}
	return isOpenAt(first, second) || slices.ContainsFunc(rn.entries, holdsJob)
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
	// Only an HTTP handler is known to serve its request after a hold. Other goroutines stay with their side.
	for _, earlier := range slices.Backward(p.during) {
		isOwn := earlier.order < e.order && earlier.Node == e.Node && earlier.goroutine == e.goroutine && e.goroutine.Number != 0
		if side := earlier.owner(); isOwn && p.isSide(side) && (side.returned == 0 || side.returned > e.Time) {
			return party{side: side}
		}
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
	isAct := e.invokes && e.role == required // See [clientReader.readAct].
	return isOwn && (e.role == primary || isAct) && e.Node == phrase.ScenarioClient && p.isSide(e.flow)
}

// choose returns the entries that tell the race, and counts the calls and the decisions of
// the scheduler that it leaves out.
func (p *pair) choose() (chosen []*entry, otherCalls, otherHolds int) {
	chosen, otherCalls = p.chooseCalls()
	holds, otherHolds := p.holds()
	chosen = slices.Concat(chosen, holds, p.complaints())
	for _, e := range p.during {
		if p.frames(e) {
			chosen = append(chosen, e)
		}
	}
	return p.withOutcomes(chosen), otherCalls, otherHolds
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
