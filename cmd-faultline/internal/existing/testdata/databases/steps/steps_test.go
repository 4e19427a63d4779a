// Package steps has races that need more than the order of a client's own statements.
package steps

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
)

const (
	first  = "SELECT balance FROM accounts WHERE id = 1"
	second = "SELECT balance FROM accounts WHERE id = 2"
	move   = "UPDATE accounts SET balance = balance + 3 - 2 * id"
)

type session struct {
	*pgx.Conn
	t *testing.T
}

func connect(t *testing.T) session {
	conn, err := pgx.Connect(t.Context(), "user=clerk dbname=shop")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return session{conn, t}
}

func (s session) exec(sql string) {
	if _, err := s.Exec(s.t.Context(), sql); err != nil {
		s.t.Error(err)
	}
}

func (s session) number(sql string) (n int) {
	if err := s.QueryRow(s.t.Context(), sql).Scan(&n); err != nil {
		s.t.Error(err)
	}
	return n
}

// race runs two functions. The second first takes a few idle steps, so that the default order has no overlap.
func race(early, idle, late func()) {
	var wg sync.WaitGroup
	wg.Go(early)
	for range 5 {
		idle()
	}
	late()
	wg.Wait()
}

func checkTotal(t *testing.T, total int) {
	if total != 100 {
		t.Errorf("the total is %d", total)
	}
}

func both(t *testing.T, broken, fixed string, test func(t *testing.T, a, b session, text string)) {
	t.Run("broken", func(t *testing.T) { test(t, connect(t), connect(t), broken) })
	t.Run("fixed", func(t *testing.T) { test(t, connect(t), connect(t), fixed) })
}

// The schema creates this role, and gives it no rights.
func TestRoleOfSchema(t *testing.T) {
	conn, err := pgx.Connect(t.Context(), "user=guest dbname=shop")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	if _, err := conn.Exec(t.Context(), first); err == nil {
		t.Error("the guest can read the accounts")
	}
}

// Each query of a volatile function has its own snapshot.
func TestFunction(t *testing.T) {
	both(t, "VOLATILE", "STABLE", func(t *testing.T, a, b session, kind string) {
		a.exec(fmt.Sprintf(`CREATE OR REPLACE FUNCTION total() RETURNS int LANGUAGE plpgsql %s AS $$
			DECLARE x int; y int; BEGIN %s INTO x; %s INTO y; RETURN x + y; END $$`, kind, first, second))
		race(func() { checkTotal(t, a.number("SELECT total()")) }, func() { b.exec("SELECT 1") }, func() { b.exec(move) })
	})
}

func TestScript(t *testing.T) {
	const touch = "UPDATE accounts SET balance = balance WHERE id = "
	both(t, touch+"2;"+touch+"1", touch+"1;"+touch+"2", func(t *testing.T, a, b session, script string) {
		race(func() { a.exec(touch + "1;" + touch + "2") }, func() { b.exec("SELECT 1") }, func() { b.exec(script) })
	})
}

func TestBatch(t *testing.T) {
	both(t, "", " FOR SHARE", func(t *testing.T, a, b session, lock string) {
		race(func() {
			var x, y int
			batch := &pgx.Batch{}
			batch.Queue(first + " AND 'in a batch' > ''" + lock).QueryRow(func(r pgx.Row) error { return r.Scan(&x) })
			batch.Queue(second).QueryRow(func(r pgx.Row) error { return r.Scan(&y) })
			if err := a.SendBatch(t.Context(), batch).Close(); err != nil {
				t.Error(err)
			}
			checkTotal(t, x+y)
		}, func() { b.exec("SELECT 1") }, func() { b.exec(move) })
	})
}

// The answer to a request must arrive, although the next request of a pipeline waits for a lock.
func TestPipeline(t *testing.T) {
	a, b := connect(t), connect(t)
	b.exec("BEGIN")
	b.exec(move)
	pipeline := a.PgConn().StartPipeline(t.Context())
	for _, request := range [][]string{{first}, {move, second}} {
		for _, sql := range request {
			pipeline.SendQueryParams(sql, nil, nil, nil, nil)
		}
		pipeline.SendPipelineSync()
	}
	if err := pipeline.Flush(); err != nil {
		t.Fatal(err)
	}
	if _, err := pipeline.GetResults(); err != nil {
		t.Error(err)
	}
	b.exec("COMMIT")
	if err := pipeline.Close(); err != nil {
		t.Error(err)
	}
}

// A hold must last while the other session's requests are on their way.
func TestThroughHTTP(t *testing.T) {
	both(t, "BEGIN", "BEGIN ISOLATION LEVEL REPEATABLE READ", func(t *testing.T, a, b session, begin string) {
		server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			b.exec(map[string]string{"/idle": "SELECT 1", "/move": move}[r.URL.Path])
		}))
		defer server.Close()
		get := func(path string) {
			if response, err := server.Client().Get(server.URL + path); err != nil {
				t.Error(err)
			} else {
				_ = response.Body.Close()
			}
		}
		race(func() {
			a.exec(begin)
			checkTotal(t, a.number(first)+a.number(second))
			a.exec("COMMIT")
		}, func() { get("/idle") }, func() { get("/move") })
	})
}
