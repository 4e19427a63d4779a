package story

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel/fact"
)

const (
	maxCalls   = 400 // of a race, from which its story is chosen
	shownCalls = 8   // fit a screen
)

// findCalls finds the statements, the requests and the operations on files. It skips a call that only repeats
// the last call of its party, as a poll does.
func (p *pair) findCalls() {
	last := map[party]*entry{}
	for _, e := range p.during {
		usesData := e.subject() != "" || e.Kind == artifact.StepRequest && e.role == primary || e.hasFailed()
		if !usesData || e.role == attached && !e.hasFailed() || p.frames(e) || len(p.calls) == maxCalls {
			continue
		}
		if p.isLaterRun(e) {
			continue
		}
		who := p.partyOf(e)
		if before := last[who]; before == nil || before.topic != e.topic || before.outcome() != e.outcome() {
			p.calls, last[who] = append(p.calls, e), e
		}
	}
}

// isLaterRun reports whether a periodic job only comes back to a line after its race with a request.
func (p *pair) isLaterRun(e *entry) bool {
	isEarlierRun := func(other *entry) bool { return other.flow != e.flow && slices.Equal(other.lines, e.lines) }
	return p.sides[0] == p.sides[1] && !isOpenAt(p.sides[0], e) && !e.hasFailed() &&
		slices.ContainsFunc(p.calls, isEarlierRun) && e.Time > p.until
}

// hasFailed reports whether a statement has got an error.
func (e *entry) hasFailed() bool {
	return e.failed || e.transaction != nil && e.response != nil && strings.HasPrefix(e.response.topic, "ERROR")
}

// contact is how closely two calls meet.
type contact int

const (
	noContact contact = iota
	sameTable         // they name different values, which may still be in one row
	sameData
)

func contactOf(a, b *entry) (closest contact) {
	if cmp.Or(a.To, a.Node) != cmp.Or(b.To, b.Node) {
		return noContact
	}
	for _, x := range a.objects() {
		for _, y := range b.objects() {
			switch {
			case x.Name != y.Name:
			case a.transaction == nil, x.Part == y.Part, x.Part == "", y.Part == "", a.returnsRowOf(b), b.returnsRowOf(a):
				return sameData
			case a.mayHaveMissed(b), b.mayHaveMissed(a):
				return sameData
			default:
				closest = sameTable
			}
		}
	}
	return closest
}

// mayHaveMissed reports whether a query has found nothing, and another statement adds a row.
func (e *entry) mayHaveMissed(other *entry) bool {
	return e.foundNothing && !e.access.Changes && strings.HasPrefix(strings.ToUpper(other.topic), "INSERT")
}

// objects returns what a call uses, with the old name of a file that it renames.
func (e *entry) objects() []fact.Object {
	if e.renamed == "" {
		return e.access.Objects
	}
	return append(slices.Clip(e.access.Objects), fact.Object{Name: e.renamed})
}

// condition matches a column and its value, in a statement or in its result.
var condition = regexp.MustCompile(`(\w+)"? ?= ?'?([^', )]+)`)

// returnsRowOf reports whether the result of a statement has a column with the value that another statement looks for.
func (e *entry) returnsRowOf(other *entry) bool {
	_, where, _ := strings.Cut(strings.ToLower(other.topic), " where ")
	for _, sought := range condition.FindAllStringSubmatch(where, -1) {
		isSought := func(m []string) bool { return slices.Equal(m[1:], sought[1:]) }
		if slices.ContainsFunc(condition.FindAllStringSubmatch(strings.ToLower(e.result), -1), isSought) {
			return true
		}
	}
	return false
}

func (e *entry) changes() bool { return e.access.Changes && !e.foundNothing && !e.hasFailed() }

// staleRead is a read, a change to that data by another party, and what the reader changes afterward.
type staleRead struct{ read, change, use *entry }

// staleReads returns the reads whose data has changed before their party has used it. A read that its party writes
// back comes first, unless its request has been answered by then.
func (p *pair) staleReads() []staleRead {
	var writtenBack, afterAnswer, others []staleRead
	for _, read := range p.calls {
		switch stale, ok := p.staleness(read); {
		case !ok:
		case contactOf(read, stale.use) == noContact:
			others = append(others, stale)
		case p.isAfterAnswer(stale.use):
			afterAnswer = append(afterAnswer, stale)
		default:
			writtenBack = append(writtenBack, stale)
		}
	}
	return slices.Concat(writtenBack, afterAnswer, others)
}

func (p *pair) isAfterAnswer(e *entry) bool {
	side := p.partyOf(e).side
	return side != nil && side.returned != 0 && side.returned < e.Time
}

func (p *pair) staleness(read *entry) (stale staleRead, ok bool) {
	if read.access.Changes || read.lock != "" || read.hasFailed() { // a read that has waited sees the change
		return stale, false
	}
	reader := p.partyOf(read)
	i := slices.IndexFunc(p.calls, func(e *entry) bool {
		return e.changes() && e.shownFrom() > read.order && p.partyOf(e) != reader && contactOf(read, e) == sameData
	})
	if i < 0 {
		return stale, false
	}
	stale = staleRead{read: read, change: p.calls[i]}
	for _, e := range p.calls[i+1:] {
		switch {
		case e.order <= read.order || p.partyOf(e) != reader:
		case e.topic == read.topic: // it reads again
			return stale, stale.use != nil
		case e.changes() && contactOf(read, e) != noContact:
			stale.use = e
			return stale, true
		case e.changes():
			stale.use = cmp.Or(stale.use, e)
		}
	}
	return stale, stale.use != nil
}

// shownFrom returns the order from which others see a change, or 0 if they never do.
func (e *entry) shownFrom() int {
	switch t := e.transaction; {
	case t == nil:
		return e.order
	case t.committed:
		return t.last.order
	}
	return 0
}

// chooseCalls returns the calls that tell most: the first error, a shared transaction, the stale reads, what else has
// failed or waited, and then the other calls in which two parties meet.
// If they meet in no call, they have met in memory, and their changes show the result.
func (p *pair) chooseCalls() (chosen []*entry, others int) {
	add := func(calls ...*entry) {
		calls = slices.DeleteFunc(calls, func(e *entry) bool { return slices.Contains(chosen, e) })
		if len(chosen)+len(calls) <= shownCalls {
			chosen = append(chosen, calls...)
		}
	}
	addEach := func(fits func(*entry) bool) {
		for _, e := range p.calls {
			if fits(e) {
				add(e)
			}
		}
	}
	if i := slices.IndexFunc(p.calls, (*entry).hasFailed); i >= 0 {
		add(p.calls[i])
	}
	add(p.sharedTransaction()...)
	staleReads := p.staleReads()
	for _, stale := range staleReads {
		add(stale.read, stale.change, stale.use)
	}
	isExplained := len(staleReads) > 0
	meets := func(e *entry) bool { // beside a stale read, a command tends to be a rate limit or a session
		return p.conflictOf(e) == sameData && (!isExplained || !e.command || staleReads[0].read.command)
	}
	addEach(func(e *entry) bool { return e.hasFailed() || e.lock != "" })
	addEach(func(e *entry) bool { return e.access.Changes && meets(e) })
	addEach(func(e *entry) bool { return e.isHTTP && e.access.Changes })
	isDouble := p.sides[0] != p.sides[1] && p.sides[0].flow.function == p.sides[1].flow.function
	if !isExplained || isDouble { // both may have read the same value
		addEach(func(e *entry) bool { return meets(e) && (!e.background || !e.foundNothing) })
	}
	if !isExplained {
		addEach(func(e *entry) bool { return p.conflictOf(e) == sameTable && !e.poll })
		addEach(func(e *entry) bool { return e.changes() && !e.poll })
	}
	rest := slices.DeleteFunc(slices.Clone(p.calls), func(e *entry) bool { return slices.Contains(chosen, e) })
	if len(rest) == 1 { // counting it would take a line too
		return append(chosen, rest...), 0
	}
	return chosen, len(rest)
}

// sharedTransaction returns the beginning of one side's transaction, and the first statement of the other side in it.
// It returns nil if each side keeps to its own transactions.
func (p *pair) sharedTransaction() []*entry {
	first := map[*transaction]*entry{}
	for _, e := range p.during {
		switch began := first[e.transaction]; {
		case e.transaction == nil || !p.isSide(e.serves):
		case began == nil:
			first[e.transaction] = e
		case began.serves != e.serves:
			e.note("in the other request's transaction")
			return []*entry{began, e}
		}
	}
	return nil
}

// conflictOf returns how closely a call meets the calls of other parties. Two reads do not meet. A request's change
// counts even if it finds no rows, because the other side may have taken them.
func (p *pair) conflictOf(e *entry) (closest contact) {
	writes := func(e *entry) bool { return e.changes() || e.access.Changes && !e.background }
	for _, other := range p.calls {
		if (writes(e) || writes(other)) && p.partyOf(other) != p.partyOf(e) {
			closest = max(closest, contactOf(e, other))
		}
	}
	return closest
}
