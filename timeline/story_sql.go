package timeline

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// databases is what the story follows of SQL.
type databases struct {
	transactions recent[messageKey, *transaction]
	sessions     map[sessionKey]*session
}

// sessionKey identifies a session. Older traces do not name sessions, so there each client has one.
type sessionKey struct{ database, name string }

// session is a connection to a database.
type session struct {
	first    int      // order of its first statement
	last     *entry   // statement
	answered uint64   // event in which that statement has ended; 0 while it runs
	locking  []*entry // the last statements whose locks it may hold
}

func (s *session) running() bool { return s.answered == 0 }

// waits reports whether the session's statement has had to wait for a lock, and has not ended.
func (s *session) waits() bool { return s.running() && s.last.lock != "" }

// transaction is a SQL transaction, or a statement outside of one.
type transaction struct {
	label     string // such as "T3"
	flow      *flow
	timed     bool
	session   *session
	last, end *entry // its last statement, and its COMMIT or ROLLBACK
	explicit  bool   // it has more than one statement
	changes   bool   // it has written, waited or failed
	committed bool
	mentioned bool // a statement has waited for it
}

// statement is what an entry knows of its SQL statement.
type statement struct {
	transaction *transaction
	lock        string     // that it has waited for, such as "a row lock"
	holders     []*session // of that lock
	failed      bool       // in a database within the process, which sends no response
}

func (s *story) readSQL(r *kernel.Record) {
	s.node(r.Node).database = true
	if r.Kind == "sql/reply" {
		if session := s.sessions[sessionKey{r.Node, get(r, "session")}]; session != nil && session.running() {
			session.answered, session.last.result = r.Event, get(r, "result")
			session.last.foundNothing, _ = fact.NoRows.Of(r)
			session.last.named = session.last.named || shares(s.values, session.last.result)
			if s.atCall.get(session.last.connection) != nil && session.last.response == nil {
				s.answerStatement(r, session.last, "response").topic = ""
			}
		}
		return
	}
	l := route{get(r, "client"), shown(r.Node)}
	s.spoken[l], s.spoken[route{l.to, l.from}] = true, true
	connection, _ := fact.Via.Of(r)
	client := s.writers.get(connection)
	if client.flow == nil {
		client = s.now
	}
	t := s.transactionOf(r, l, client)
	s.now.flow = t.flow
	t.changes = t.changes || r.Kind != "sql/statement"
	switch {
	case r.Kind == "sql/statement":
		s.addStatement(r, l, t, connection)
	case t.last == nil: // the connection is refused, or ends between statements
		t.last = s.addMessage(r, l, primary, "connect")
		s.answerStatement(r, t.last, "ERROR: "+get(r, "text"))
	case r.Kind == "sql/error":
		s.answerStatement(r, t.last, "ERROR: "+get(r, "text"))
	case r.Kind == "sql/commit":
		t.committed = true
	case r.Kind == "sql/wait":
		s.readLockWait(r, t)
	}
}

// transactionOf returns the transaction of a record. A new transaction continues the thread of its client.
func (s *story) transactionOf(r *kernel.Record, l route, client thread) *transaction {
	number := get(r, "transaction")
	if t := s.transactions.get(messageKey{l, number}); t != nil && number != "" {
		return t
	}
	t := &transaction{label: "T" + number, flow: client.flow, timed: client.timed || client.flow.timed}
	s.transactions.set(messageKey{l, number}, t)
	return t
}

func (s *story) addStatement(r *kernel.Record, l route, t *transaction, connection fact.Connection) {
	const maxLocking = 4
	text := get(r, "brief")
	if _, ok := r.Get("brief"); !ok {
		text = oldStatement(r)
	}
	e := s.addMessage(r, l, primary, text)
	client := s.writers.get(connection)
	e.connection, e.goroutine, e.byHandler = connection, client.goroutine, client.byHandler
	e.serves, e.lines = client.serves, client.lines
	e.access, _ = fact.Uses.Of(r)
	s.strikeCall(e)
	e.transaction, e.timed, t.explicit = t, t.timed, t.last != nil
	switch strings.ToLower(strings.TrimSuffix(e.topic, ";")) {
	case "", "begin", "begin isolation level read committed", "begin read write": // the label of the transaction says it
		e.role = attached
	case "commit", "rollback":
		e.role, t.end = attached, e
	}
	name := get(r, "session")
	key := sessionKey{r.Node, cmp.Or(name, "of "+l.from)}
	if s.sessions[key] == nil {
		s.sessions[key] = &session{first: e.order}
	}
	session := s.sessions[key]
	if session.last, session.answered = e, 0; name == "" { // its end will not be seen
		session.answered = r.Event
	}
	session.locking = slices.DeleteFunc(session.locking, func(old *entry) bool {
		return old.transaction != t && !strings.Contains(old.topic, "advisory_lock") // only such a lock outlasts a transaction
	})
	if e.role == primary {
		session.locking = append(session.locking[max(len(session.locking)-maxLocking+1, 0):], e)
	}
	t.last, t.session = e, session
}

// readLockWait notes for whom the last statement of a transaction waits.
func (s *story) readLockWait(r *kernel.Record, t *transaction) {
	e := t.last
	e.lock, e.holders, t.mentioned = cmp.Or(get(r, "lock"), "a lock"), nil, true
	var names []string
	for _, b := range factOr(fact.Blockers, r, oldBlockers) {
		if session := s.sessions[sessionKey{r.Node, b.Name}]; session != nil {
			e.holders = append(e.holders, session)
		}
		if b.Transaction == 0 {
			names = append(names, "a session of "+shown(b.Client))
			continue
		}
		number := strconv.FormatInt(b.Transaction, 10)
		names = append(names, "T"+number)
		if other := s.transactions.get(messageKey{route{shown(b.Client), e.To}, number}); other != nil {
			other.mentioned = true
		}
	}
	relation := " held by "
	if len(e.holders) > 0 && !slices.ContainsFunc(e.holders, func(h *session) bool { return !h.waits() }) {
		relation = " behind " // those sessions may only be ahead in the lock's queue
	}
	e.note("waits for " + e.lock + relation + cmp.Or(strings.Join(names, " and "), "another session"))
}

// breakSessions records that a fault has ended sessions. A statement that has ended in this event has
// taken effect, but its client never learns that.
func (s *story) breakSessions(r *kernel.Record, fault *entry, ends func(*entry) bool) {
	for _, key := range slices.SortedFunc(maps.Keys(s.sessions), func(a, b sessionKey) int { return s.sessions[a].first - s.sessions[b].first }) {
		session := s.sessions[key]
		e := session.last
		if !ends(e) {
			continue
		}
		delete(s.sessions, key)
		switch {
		case e.response != nil:
		case session.running():
			e.note("its connection breaks")
			e.struck(fault)
		case session.answered == r.Event || e.transaction.flow == s.now.flow && s.has("sql/reply"):
			reply := s.answerStatement(r, e, "response")
			reply.Lost, reply.Note = true, "lost: the connection breaks"
			reply.struck(fault)
			reply.topic = ""
		case e.transaction.explicit && e.transaction.end == nil:
			e.struck(fault)
		}
	}
}

// answerStatement adds the response to a statement.
func (s *story) answerStatement(r *kernel.Record, request *entry, text string) *entry {
	e := s.addMessage(r, route{request.To, request.Node}, attached, text)
	e.Kind, e.request, request.response = artifact.StepResponse, request, e
	e.connection = request.connection
	s.strikeCall(e)
	e.join(request)
	return e
}

// finishStatements adds to each statement what came of it. A statement gets the label of its transaction
// if other steps belong to the transaction, or wait for it.
func (s *story) finishStatements() {
	for _, e := range s.where(func(e *entry) bool { return e.transaction != nil }) {
		t := e.transaction
		if t.explicit || t.mentioned {
			e.Text = t.label + ": " + e.Text
			if r := e.response; r != nil && !r.Lost {
				r.Text = t.label + ": " + r.Text
			}
		}
		if e.result != "" {
			e.note(e.result)
		}
		switch {
		case e != t.last:
		case t.committed:
			e.note("committed")
		case t.explicit && t.end == nil && len(e.holders) == 0:
			e.note("not committed")
		}
	}
}
