package database

import (
	"errors"
	"strings"
	"time"
)

const (
	// patience is how long a statement waits for a row that another transaction has locked.
	patience = 500 * time.Millisecond
	// idle is how long a client may rest in a transaction, as idle_in_transaction_session_timeout of
	// PostgreSQL. The rows of a client that is gone are free after that time.
	idle = time.Second
)

// These errors come from failed statements. After each error, the transaction has been rolled back.
var (
	ErrLocked   = errors.New("another transaction has locked the row")
	ErrCanceled = errors.New("the client has canceled the statement")
	ErrAborted  = errors.New("a statement before this one has failed")
	ErrSyntax   = errors.New("this server does not know the statement")
)

// Session is the server's state for one connection.
type Session struct {
	table    *Table
	open     bool // between BEGIN and its end
	failed   bool // has rolled back, and waits for that end
	changes  map[string]string
	locked   []string
	canceled chan struct{}
}

// Result is the outcome of a statement.
type Result struct {
	// Command is the first word of the statement. For the COMMIT of a failed transaction, Command
	// is ROLLBACK.
	Command string
	// Rows holds the rows that a SELECT returned. Each row has one column.
	Rows []string
	// Changed is how many rows an INSERT or UPDATE has changed.
	Changed int
}

// Session returns a new session.
func (t *Table) Session() *Session {
	return &Session{table: t, changes: map[string]string{}, canceled: make(chan struct{}, 1)}
}

// Status tells whether a transaction is open, and whether it has failed.
func (s *Session) Status() (open, failed bool) { return s.open, s.failed }

// Deadline returns when the server must close the connection if no statement has arrived by
// then. The deadline is zero outside a transaction, where a client may stay idle indefinitely.
func (s *Session) Deadline() time.Time {
	if !s.open {
		return time.Time{}
	}
	return time.Now().Add(idle)
}

// Cancel cancels the running statement if it is waiting for a row lock. Any goroutine may call Cancel.
func (s *Session) Cancel() {
	select {
	case s.canceled <- struct{}{}:
	default:
	}
}

// Close rolls back what is not committed.
func (s *Session) Close() { s.end() }

// Run executes one of the [Statements], a statement that begins or ends a transaction, or a SELECT
// of its own argument. It recognizes statements by their first words, so any SQL dialect works.
func (s *Session) Run(statement string, args []string) (Result, error) {
	select {
	case <-s.canceled: // too late for the statement before
	default:
	}
	command, rest, _ := strings.Cut(strings.TrimSpace(statement), " ")
	r := Result{Command: strings.ToUpper(command)}
	switch r.Command {
	case "BEGIN", "START":
		s.open = true
		return r, nil
	case "COMMIT":
		if s.failed {
			r.Command = "ROLLBACK"
		}
		s.table.commit(s.changes)
		s.open, s.failed = false, false
		s.end()
		return r, nil
	case "ROLLBACK":
		s.open, s.failed = false, false
		s.end()
		return r, nil
	case "--": // only asks whether the server is there
		return r, nil
	}
	if s.failed {
		return r, ErrAborted
	}
	err := s.access(&r, rest, args)
	if err == nil && !s.open { // then the statement is a transaction
		s.table.commit(s.changes)
	}
	if err != nil || !s.open {
		s.end()
	}
	s.failed = err != nil && s.open
	return r, err
}

// access reads or changes a row. The last argument is its key.
func (s *Session) access(r *Result, rest string, args []string) error {
	if r.Command == "SELECT" && !strings.Contains(rest, "FROM") && len(args) == 1 {
		r.Rows = args
		return nil
	}
	if r.Command != "SELECT" && len(args) != 2 || len(args) == 0 {
		return ErrSyntax
	}
	key := args[len(args)-1]
	if err := s.lock(key); err != nil {
		return err
	}
	value, found := s.changes[key]
	if !found {
		s.table.mu.Lock()
		value, found = s.table.rows[key]
		s.table.mu.Unlock()
	}
	switch {
	case r.Command == "SELECT" && found:
		r.Rows = []string{value}
	case r.Command == "INSERT", r.Command == "UPDATE" && found:
		s.changes[key] = value + args[0]
		r.Changed = 1
	case r.Command != "SELECT" && r.Command != "UPDATE":
		return ErrSyntax
	}
	return nil
}

// lock waits until the session has a row for itself.
func (s *Session) lock(key string) error {
	timeout := time.After(patience)
	for {
		t := s.table
		t.mu.Lock()
		owner, freed := t.owners[key], t.freed
		if owner == nil {
			t.owners[key] = s
			s.locked = append(s.locked, key)
		}
		t.mu.Unlock()
		if owner == nil || owner == s {
			return nil
		}
		select {
		case <-freed:
		case <-timeout:
			return ErrLocked
		case <-s.canceled:
			return ErrCanceled
		}
	}
}

// end forgets changes that are not committed, and unlocks all rows.
func (s *Session) end() {
	clear(s.changes)
	t := s.table
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, key := range s.locked {
		delete(t.owners, key)
	}
	s.locked = nil
	close(t.freed)
	t.freed = make(chan struct{})
}

// Literals returns the quoted strings in a statement, where drivers may inline arguments. The
// arguments that the tests use contain no quotes.
func Literals(statement string) []string {
	var list []string
	for i, part := range strings.Split(statement, "'") {
		if i%2 == 1 {
			list = append(list, part)
		}
	}
	return list
}
