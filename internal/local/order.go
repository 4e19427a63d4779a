package local

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// Order decides which session's statement runs next, on all local servers of a run.
//
// A statement waits until the test has nothing else to do at that moment. Then the statement that has waited longest
// runs, unless the schedule holds it. A held statement runs only when no other statement waits. So a hold waits for
// no timer, and a session that waits for a lock is no choice, because it has sent its statement already.
type Order struct {
	// Varies reports whether a systematic search may hold a statement now.
	Varies func() bool
	// SetLoopbackDelay is that method of the test's machine. While a statement waits, a request from the test to its own
	// server, such as with httptest, takes next to no time. So the statements that it causes can go first.
	SetLoopbackDelay func(time.Duration) (last kernel.Time)
	// Suspend keeps all goroutines from running for a moment.
	Suspend func(time.Duration)

	Log     []*Statement // in the order in which they have run; only a run with a full trace keeps them
	Forks   []Fork       // the holds that the run could have added after its last hold
	Path    uint64       // identifies the decisions up to that last hold
	Varied  bool         // a statement has run while Varies was true
	Partial bool         // a hold has reached mostOvertaken

	sim      *kernel.Sim
	point    *kernel.ChoicePoint
	odds     uint32 // of a hold in a random schedule, in parts per million
	sessions map[string]*session
	numbered int          // how many sessions have sent a statement
	waiting  []*Statement // those that are not held come first
	due      kernel.Time  // of the next decision; 0 if none is planned
	latest   *Statement   // has run, and is not yet part of class and reads
	offers   uint64       // how often a statement could have been held

	blocked []*Statement // wait for a lock now, the oldest first

	// These fields are about answers.
	answers                uint64 // how often one could have been held
	late                   uint64 // a hash of where the held answers have arrived
	hasOverlapped, gathers bool
	gathered               []*Statement

	// These are hashes of the statements that have run.
	exact uint64 // of their order
	class uint64 // up to the last statement that is no plain read; the order of adjacent reads does not count
	reads uint64 // the sum of the reads since then
}

// Statement is one step of a session: an SQL statement, its implicit commit, or a Redis command.
type Statement struct {
	// IsAnswer says that it is only the arrival of an answer that was held.
	IsAnswer bool
	// Read says that it has changed nothing, and has not waited. Two such statements commute.
	Read   bool
	Waited bool // for a lock
	Text   string
	Result string // empty if that says nothing

	Session  int    // counts from 1
	Source   string // the lines of the user's code that have sent it; may be empty
	Held     bool
	Overlaps bool // another session had a statement waiting when it ran

	id, digest uint64 // of its place in its session, and of that with its text
	offers     uint64 // how often it could have been held
	overtaken  int
	blockedAt  kernel.Time
	node       *kernel.Node
	conn       Conn
	run        func()
}

// Fork is a hold that a run could have added.
type Fork struct {
	Hold     kernel.Choice
	Path     uint64 // see Order.Path
	State    uint64 // is equal in runs that have come here by equivalent orders
	OfAnswer bool
}

type session struct {
	number     int
	statements uint64
	source     string
}

// HoldPoint is the choice that is 1 if a statement is held.
const HoldPoint = "statements/order/hold"

const (
	// Latency is how long a packet takes to or from a local server.
	Latency = 50 * time.Nanosecond
	// settleTime without an event means that the test waits for its servers or for a timer.
	settleTime = 10 * Latency
	// statementTime is how long a session's statement takes. While a statement is held, the others take only shortestTime.
	statementTime = 100 * time.Microsecond
	// shortestTime is the resolution of PostgreSQL's clock, so two transactions in a row never have the same now().
	shortestTime = time.Microsecond
	// mostOvertaken ends a hold, because another session may poll for the effect of the held statement.
	mostOvertaken = 200
)

// NewOrder returns the order of a run.
func NewOrder(sim *kernel.Sim) *Order {
	o := &Order{sim: sim, point: sim.ChoicePoint(HoldPoint), sessions: map[string]*session{}}
	o.odds = [...]uint32{0, 20_000, 100_000, 400_000}[o.point.Stream().Below(0, 4)]
	return o
}

func (o *Order) session(name string) *session {
	if o.sessions[name] == nil {
		o.sessions[name] = &session{}
	}
	return o.sessions[name]
}

// NoteSource notes which lines have last written to a session. A session is named by the origin of its connection.
func (o *Order) NoteSource(session, source string) { o.session(session).source = source }

// activeSession returns a session that sends a statement. Its first statement gives it a number.
func (o *Order) activeSession(name string) *session {
	s := o.session(name)
	if s.number == 0 {
		o.numbered++
		s.number = o.numbered
	}
	return s
}

// NoteRefused lists a statement that the server has refused to prepare, so that it never takes a turn.
func (o *Order) NoteRefused(session, text, result string) {
	from := o.activeSession(session)
	if o.sim.Level() == kernel.LevelFull {
		o.Log = append(o.Log, &Statement{Text: text, Result: result, Session: from.number, Source: from.source})
	}
}

// Submit makes a statement wait for its turn. Then run is called in an event of the server's node. A pipelined statement
// has arrived together with the previous statement of its session, so it has waited longest.
func (o *Order) Submit(node *kernel.Node, conn Conn, text string, pipelined bool, run func()) *Statement {
	session := conn.Origin()
	from := o.activeSession(session)
	from.statements++
	s := &Statement{Text: text, Session: from.number, Source: from.source, node: node, conn: conn, run: run}
	s.id = mix(kernel.KeyOf(session), from.statements)
	s.digest = mix(s.id, kernel.KeyOf(text))
	switch firstHeld := slices.IndexFunc(o.waiting, isHeld); {
	case pipelined:
		o.waiting = slices.Insert(o.waiting, 0, s)
	case firstHeld >= 0:
		o.waiting = slices.Insert(o.waiting, firstHeld, s)
	default:
		o.waiting = append(o.waiting, s)
	}
	o.plan()
	return s
}

// SetBlocked notes whether a statement waits for a lock.
func (o *Order) SetBlocked(s *Statement, isBlocked bool) {
	switch i := slices.Index(o.blocked, s); {
	case isBlocked && i < 0:
		s.Waited, s.blockedAt = true, o.sim.Now()
		o.blocked = append(o.blocked, s)
	case !isBlocked && i >= 0:
		o.blocked = slices.Delete(o.blocked, i, i+1)
	}
}

// BlockedSince returns a statement that has waited for a lock since before a time, or nil.
func (o *Order) BlockedSince(t kernel.Time) *Statement {
	if len(o.blocked) == 0 || o.blocked[0].blockedAt >= t {
		return nil
	}
	return o.blocked[0]
}

func isHeld(s *Statement) bool { return s.Held }

func mix(a, b uint64) uint64 { return kernel.NewStream(a, "").At(b) }

// plan plans the next decision, unless that is due earlier.
func (o *Order) plan() {
	if len(o.waiting) == 0 {
		o.SetLoopbackDelay(0)
		if len(o.gathered) > 0 {
			at := o.sim.Now().Add(shortestTime)
			o.decideAt(at, at.Add(statementTime))
		}
		return
	}
	delay := max(statementTime/time.Duration(len(o.waiting)), shortestTime) // a real server runs them side by side
	if !o.waiting[0].Held && slices.ContainsFunc(o.waiting, isHeld) {
		delay = shortestTime
	}
	if at := max(o.sim.Now().Add(delay), o.SetLoopbackDelay(Latency)); o.due == 0 || at < o.due {
		o.decideAt(at, at.Add(statementTime))
	}
}

// decideAt makes a decision at the first quiet moment between two times.
func (o *Order) decideAt(at, latest kernel.Time) {
	o.due = at
	o.sim.After(at.Sub(o.sim.Now()), func() {
		switch next, more := o.sim.Next(); {
		case o.due != at:
		case more && next.Sub(at) < settleTime && at < latest:
			o.decideAt(at.Add(settleTime), latest)
		case len(o.waiting) == 0:
			o.due = 0
			o.releaseGathered()
		default:
			o.due = 0
			o.runNext()
			o.plan()
		}
	})
}

// runNext lets the first statement run that the schedule does not hold.
func (o *Order) runNext() {
	o.foldLatest()
	o.Varied = o.Varied || o.Varies()
	for held := 0; held < len(o.waiting)-1 && o.holdsFirst(held); held++ {
		o.waiting[0].Held = true
		o.waiting = append(o.waiting[1:], o.waiting[0])
	}
	next := 0
	for i, s := range o.waiting {
		if s.Held {
			s.overtaken++
		}
		if s.overtaken > mostOvertaken {
			next, o.Partial = i, true
		}
	}
	s := o.waiting[next]
	o.waiting, o.exact = slices.Delete(o.waiting, next, next+1), mix(o.exact, s.id)
	o.delayAnswer(s)
	o.latest = s
	if o.sim.Level() == kernel.LevelFull {
		s.Overlaps = len(o.waiting) > 0
		o.Log = append(o.Log, s)
	}
	o.start(s)
}

func (o *Order) start(s *Statement) {
	o.sim.Schedule(o.sim.Now(), s.node, kernel.ThisBoot, kernel.Func(s.run))
}

// holdsFirst decides whether the first waiting statement is held. held is how many this decision has held already.
func (o *Order) holdsFirst(held int) bool {
	o.offers++
	return o.holds(o.waiting[0], o.offers, uint64(held))
}

// holds makes choice number n, about a statement or an answer. moment tells apart the choices of one decision.
func (o *Order) holds(s *Statement, n, moment uint64) bool {
	s.offers++
	key, drawn := mix(s.id, s.offers), int64(0)
	if o.point.Stream().PPM(key, o.odds) {
		drawn = 1
	}
	if o.point.SettleOf(n, key, drawn) != 0 {
		o.Forks, o.Path = nil, mix(o.exact, key)
		return true
	}
	if o.point.Replaying() && o.Varies() {
		hold := kernel.Choice{Point: HoldPoint, Of: key, Value: 1}
		o.Forks = append(o.Forks, Fork{Hold: hold, Path: mix(o.exact, key), State: o.state(moment), OfAnswer: s.IsAnswer})
	}
	return false
}

// state returns a hash of all that decides how the run goes on.
func (o *Order) state(moment uint64) uint64 {
	state := mix(o.Class()+o.late, moment)
	for _, s := range o.waiting {
		state = mix(state, s.digest)
		if s.Held {
			state++
		}
	}
	return state
}

// Class returns a hash of the statements that have run. It is equal for orders that differ only between adjacent reads.
func (o *Order) Class() uint64 {
	o.foldLatest()
	return o.class + o.reads
}

// foldLatest adds the latest statement to the hashes. Only its result shows whether it was a plain read.
func (o *Order) foldLatest() {
	switch s := o.latest; {
	case s == nil:
	case s.IsAnswer:
		o.late = mix(o.late+o.class+o.reads, s.digest)
	case s.Read:
		o.reads += s.digest
	default:
		o.class, o.reads = mix(o.class+o.reads, s.digest), 0
	}
	o.latest = nil
}

// Held returns the statement of the log that a choice has held, or nil.
func (o *Order) Held(c kernel.Choice) *Statement {
	if o == nil || c.Point != HoldPoint {
		return nil
	}
	for _, s := range slices.Concat(o.Log, o.waiting) {
		for offer := range s.offers {
			if mix(s.id, offer+1) == c.Of {
				return s
			}
		}
	}
	return nil
}
