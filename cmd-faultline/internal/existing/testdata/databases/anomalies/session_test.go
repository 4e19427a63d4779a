package anomalies

import (
	"database/sql"
	"errors"
	"os"
	"sync"
	"testing"

	_ "github.com/jackc/pgx/v5/stdlib"
	_ "github.com/lib/pq"
)

// session is one connection. After a serialization failure its statements do nothing, as in an aborted transaction.
type session struct {
	t       *testing.T
	conn    *sql.Conn
	aborted bool
}

// connect opens a session with the driver that the variable DRIVER names.
func connect(t *testing.T) *session {
	db, err := sql.Open(os.Getenv("DRIVER"), "postgres://clerk:secret@localhost/shop?sslmode=disable")
	if err != nil {
		t.Fatal(err)
	}
	conn, err := db.Conn(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = errors.Join(conn.Close(), db.Close()) })
	return &session{t: t, conn: conn}
}

// run runs a statement, and returns the number in its first row, or 0.
func (s *session) run(statement string, args ...any) (n int) {
	s.t.Helper()
	if s.aborted {
		return 0
	}
	err := s.conn.QueryRowContext(s.t.Context(), statement, args...).Scan(&n)
	var failure interface{ SQLState() string }
	if errors.As(err, &failure) && failure.SQLState() == "40001" {
		s.aborted = true
	} else if err != nil && !errors.Is(err, sql.ErrNoRows) {
		s.t.Error(err)
	}
	return n
}

// concurrently runs each function in a session of its own.
func concurrently(t *testing.T, functions ...func(*session)) {
	var sessions []*session
	for range functions {
		sessions = append(sessions, connect(t))
	}
	var wg sync.WaitGroup
	for i, f := range functions {
		wg.Go(func() { f(sessions[i]) })
	}
	wg.Wait()
}

// both runs a test with a text that has an anomaly, and with the text that PostgreSQL's manual prescribes.
func both(t *testing.T, broken, fixed string, test func(t *testing.T, text string)) {
	t.Run("broken", func(t *testing.T) { test(t, broken) })
	t.Run("fixed", func(t *testing.T) { test(t, fixed) })
}

func want(t *testing.T, what string, got, want int) {
	t.Helper()
	if got != want {
		t.Errorf("%s is %d, want %d", what, got, want)
	}
}
