package story

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline/internal/draw"
	"github.com/hmdsefi/faultline/timeline/internal/mention"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// sqlReader reads statements, transactions and waits for locks.
type sqlReader struct {
	*cursor
	faults  *faultReader
	traffic *trafficReader

	transactions recent[messageKey, *transaction]
}

// sessionKey identifies a session. In a trace that names no sessions, each client has one.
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

func (rd *sqlReader) readSQL(r *kernel.Record) {
	rd.node(r.Node).database = true
	if r.Kind == "sql/reply" {
		if session := rd.sessions[sessionKey{r.Node, phrase.Attr(r, "session")}]; session != nil && session.running() {
			session.answered, session.last.result = r.Event, phrase.Attr(r, "result")
			session.last.foundNothing, _ = fact.NoRows.Of(r)
			session.last.named = session.last.named || mention.Shares(rd.values, session.last.result)
			if rd.faults.atCall.get(session.last.connection) != nil && session.last.response == nil {
				rd.answerStatement(r, session.last, "response").topic = ""
			}
		}
		return
	}
	l := route{phrase.Attr(r, "client"), phrase.Shown(r.Node)}
	rd.spoken[l], rd.spoken[route{l.to, l.from}] = true, true
	connection, _ := fact.Via.Of(r)
	client := rd.traffic.writers.get(connection)
	if client.flow == nil {
		client = rd.now
	}
	t := rd.transactionOf(r, l, client)
	rd.now.flow = t.flow
	t.changes = t.changes || r.Kind != "sql/statement"
	switch {
	case r.Kind == "sql/statement":
		rd.addStatement(r, l, t, connection)
	case phrase.Attr(r, "preparing") != "" && (t.session == nil || !t.session.running()):
		e := rd.traffic.addMessage(r, l, primary, phrase.Attr(r, "preparing"))
		e.serves, e.lines = client.serves, client.lines
		rd.answerStatement(r, e, "ERROR: "+phrase.Attr(r, "text"))
	case t.last == nil: // the connection is refused, or ends between statements
		t.last = rd.traffic.addMessage(r, l, primary, "connect")
		rd.answerStatement(r, t.last, "ERROR: "+phrase.Attr(r, "text"))
	case r.Kind == "sql/error":
		rd.answerStatement(r, t.last, "ERROR: "+phrase.Attr(r, "text"))
	case r.Kind == "sql/commit":
		t.committed = true
	case r.Kind == "sql/wait":
		rd.readLockWait(r, t)
	}
}

// transactionOf returns the transaction of a record. A new transaction continues the thread of its client.
func (rd *sqlReader) transactionOf(r *kernel.Record, l route, client thread) *transaction {
	number := phrase.Attr(r, "transaction")
	if t := rd.transactions.get(messageKey{l, number}); t != nil && number != "" {
		return t
	}
	t := &transaction{label: "T" + number, flow: client.flow, timed: client.timed || client.flow.timed}
	rd.transactions.set(messageKey{l, number}, t)
	return t
}

func (rd *sqlReader) addStatement(r *kernel.Record, l route, t *transaction, connection fact.Connection) {
	const maxLocking = 4
	e := rd.traffic.addMessage(r, l, primary, phrase.Attr(r, "brief"))
	client := rd.traffic.writers.get(connection)
	e.connection, e.goroutine, e.byHandler = connection, client.goroutine, client.byHandler
	e.serves, e.lines = client.serves, client.lines
	e.access, _ = fact.Uses.Of(r)
	rd.faults.strikeCall(e)
	e.transaction, e.timed, t.explicit = t, t.timed, t.last != nil
	switch strings.ToLower(strings.TrimSuffix(e.topic, ";")) {
	case "", "begin", "begin isolation level read committed", "begin read write", "start transaction":
		e.role = attached // the label of the transaction says it
	case "commit", "rollback":
		e.role, t.end = attached, e
	}
	name := phrase.Attr(r, "session")
	key := sessionKey{r.Node, cmp.Or(name, "of "+l.from)}
	if rd.sessions[key] == nil {
		rd.sessions[key] = &session{first: e.order}
	}
	session := rd.sessions[key]
	if session.last, session.answered = e, 0; name == "" { // its end will not be seen
		session.answered = r.Event
	}
	session.locking = slices.DeleteFunc(session.locking, func(old *entry) bool {
		return old.transaction != t && !takesSessionLock(old.topic)
	})
	if e.role == primary {
		session.locking = append(session.locking[max(len(session.locking)-maxLocking+1, 0):], e)
	}
	t.last, t.session = e, session
}

// takesSessionLock reports whether a statement takes a lock that outlasts its transaction.
func takesSessionLock(sql string) bool {
	sql = strings.ToLower(sql)
	return strings.Contains(sql, "advisory_lock") || strings.Contains(sql, "get_lock(") || strings.HasPrefix(sql, "lock tables")
}

// readLockWait notes for whom the last statement of a transaction waits.
func (rd *sqlReader) readLockWait(r *kernel.Record, t *transaction) {
	e := t.last
	e.lock, e.holders, t.mentioned = cmp.Or(phrase.Attr(r, "lock"), "a lock"), nil, true
	var names []string
	blockers, _ := fact.Blockers.Of(r)
	for _, b := range blockers {
		if session := rd.sessions[sessionKey{r.Node, b.Name}]; session != nil {
			e.holders = append(e.holders, session)
		}
		if b.Transaction == 0 {
			names = append(names, "a session of "+phrase.Shown(b.Client))
			continue
		}
		number := strconv.FormatInt(b.Transaction, 10)
		names = append(names, "T"+number)
		if other := rd.transactions.get(messageKey{route{phrase.Shown(b.Client), e.To}, number}); other != nil {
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
func (rd *sqlReader) breakSessions(r *kernel.Record, fault *entry, ends func(*entry) bool) {
	for _, key := range slices.SortedFunc(maps.Keys(rd.sessions), func(a, b sessionKey) int { return rd.sessions[a].first - rd.sessions[b].first }) {
		session := rd.sessions[key]
		e := session.last
		if !ends(e) {
			continue
		}
		delete(rd.sessions, key)
		switch {
		case e.response != nil:
		case session.running():
			e.note("its connection breaks")
			e.struck(fault)
		case session.answered == r.Event || e.transaction.flow == rd.now.flow && rd.has("sql/reply"):
			reply := rd.answerStatement(r, e, "response")
			reply.Lost, reply.Note = true, "lost: the connection breaks"
			reply.struck(fault)
			reply.topic = ""
		case e.transaction.explicit && e.transaction.end == nil:
			e.struck(fault)
		}
	}
}

// answerStatement adds the response to a statement.
func (rd *sqlReader) answerStatement(r *kernel.Record, request *entry, text string) *entry {
	e := rd.traffic.addMessage(r, route{request.To, request.Node}, attached, text)
	e.Kind, e.request, request.response = artifact.StepResponse, request, e
	e.connection = request.connection
	rd.faults.strikeCall(e)
	e.join(request)
	return e
}

// finishStatements adds to each statement what came of it. A statement gets the label of its transaction
// if other steps belong to the transaction, or wait for it.
func (rd *sqlReader) finishStatements() {
	for _, e := range rd.where(func(e *entry) bool { return e.transaction != nil }) {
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

// addLocalStatement adds a statement for a database within the process.
func (rd *sqlReader) addLocalStatement(r *kernel.Record, st fact.Statement) *entry {
	e := rd.add(r, artifact.StepAction, primary, phrase.Shown(st.Brief))
	e.access, e.result, e.foundNothing = st.Access, phrase.Shown(st.Result), st.NoRows
	if st.Error != "" {
		e.result, e.failed = "ERROR: "+phrase.Shown(st.Error), true
	}
	e.named = e.named || mention.Shares(rd.values, e.result)
	if took := st.Ended.Sub(r.Time); st.Ended != 0 && took >= draw.LateAfter {
		e.note("takes " + rounded(took).String())
	}

	key := messageKey{route{from: e.Node}, strconv.Itoa(st.Transaction)}
	t := rd.transactions.get(key)
	if t == nil || st.Transaction == 0 {
		t = &transaction{label: "T" + key.name, flow: e.flow, explicit: st.Transaction != 0}
		rd.transactions.set(key, t)
	}
	e.transaction, t.last = t, e
	t.changes = t.changes || st.Access.Changes
	t.committed = t.changes && (st.Ended != 0 || r.Time == 0) && !e.failed && (!t.explicit || st.Text == "COMMIT")
	if st.Text == "COMMIT" || st.Text == "ROLLBACK" {
		t.end = e
	}
	if (st.Text == "BEGIN" || t.end == e) && !e.failed {
		e.role = attached
	}
	return e
}
