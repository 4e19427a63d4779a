package mysqltest

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	driver "github.com/go-sql-driver/mysql"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/services/mysql"
)

const schema = `
CREATE TABLE counters (id INT PRIMARY KEY, n INT, note LONGTEXT);
INSERT INTO counters (id, n) VALUES (1, 0), (2, 0);
CREATE TABLE items (id INT PRIMARY KEY AUTO_INCREMENT, k INT UNIQUE, v INT DEFAULT 0,
	changed DATETIME(6) DEFAULT NOW(6) ON UPDATE NOW(6));
INSERT INTO items (k) VALUES (2), (4), (6);
CREATE TABLE parts (k INT, FOREIGN KEY (k) REFERENCES items (k) ON DELETE CASCADE);
CREATE TABLE visits (n INT) ENGINE = MyISAM;
CREATE PROCEDURE bump() BEGIN UPDATE counters SET n = n + 1 WHERE id = 1; SELECT 1; END;`

// These are numbers of errors. Any error that does not come from the server counts as broken.
const (
	broken             = -1
	tooManyConnections = 1040
	lockTimeout        = 1205
	deadlock           = 1213
	cannotPrepare      = 1295
	interrupted        = 1317
)

var ctx = context.Background()

// must returns a value, or fails the run with a panic.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func equal[T comparable](got, want T) {
	if got != want {
		panic(fmt.Sprintf("got %.200v, want %.200v", fmt.Sprint(got), fmt.Sprint(want)))
	}
}

func number(err error) int {
	if refusal, ok := errors.AsType[*driver.MySQLError](err); ok {
		return int(refusal.Number)
	} else if err != nil {
		return broken
	}
	return 0
}

type session struct{ *sql.Conn }

// dial opens a session for a user that nobody has created.
func dial(parameters string) (session, error) {
	pool := must(sql.Open("mysql", "anyone:anything@tcp(db:3306)/app?"+parameters))
	defer func() { _ = pool.Close() }() // the session stays open
	conn, err := pool.Conn(ctx)
	return session{conn}, err
}

func connect() session { return must(dial("multiStatements=true&parseTime=true")) }

// try runs SQL, and returns the number of its error.
func (s session) try(sql string, args ...any) int {
	_, err := s.ExecContext(ctx, sql, args...)
	return number(err)
}

// expect runs SQL, which must end with an error after about that long.
func (s session) expect(sql string, want int, after time.Duration) {
	began := time.Now()
	_, err := s.ExecContext(ctx, sql)
	if took := time.Since(began); number(err) != want || (took-after).Abs() > 100*time.Millisecond+after/20 {
		panic(fmt.Sprintf("%s: got %v after %v, want error %d after %v", sql, err, took, want, after))
	}
}

func (s session) exec(sql string) { s.expect(sql, 0, 0) }

func (s session) isMariaDB() bool {
	return strings.Contains(scan[string](s, "SELECT VERSION()"), "MariaDB")
}

func scan[T any](s session, sql string, args ...any) (v T) {
	must(0, s.QueryRowContext(ctx, sql, args...).Scan(&v))
	return v
}

// withClient returns the setup of a database and a client that must reach the end of its function.
func withClient(opt mysql.Options, client func(*mysql.DB), faults ...fault.Fault) func(*faultline.World) {
	opt.Schema = schema
	return func(w *faultline.World) {
		db := mysql.Add(w, "db", opt)
		w.Script(faults...)
		unfinished := errors.New("it is still running")
		w.GoClient("client", func(*faultline.Client) {
			client(db)
			unfinished = nil
		})
		w.Final("the client finishes", func() error { return unfinished })
	}
}

// once makes one run. It skips the test if the server is missing and optional.
func once(t *testing.T, duration time.Duration, seed uint64, setup func(*faultline.World)) faultline.Outcome {
	t.Helper()
	faultline.ContinueSimulated(t)
	out, err := faultline.Once(faultline.Options{Duration: duration}, seed, setup)
	if errors.Is(err, errors.ErrUnsupported) && os.Getenv("FAULTLINE_PROGRAMS") != "required" && os.Getenv("CI") != "true" {
		t.Skip(err)
	} else if err != nil {
		t.Fatal(err)
	}
	return out
}

// pass makes one run with a client, which must not fail.
func pass(t *testing.T, client func(*mysql.DB), faults ...fault.Fault) faultline.Outcome {
	t.Helper()
	out := once(t, 2*time.Hour, 1, withClient(mysql.Options{}, client, faults...))
	if out.Failure != nil {
		t.Fatal(out.Failure)
	}
	return out
}

// passAll runs each case with two sessions.
func passAll(t *testing.T, cases map[string]func(a, b session)) {
	faultline.ContinueSimulated(t)
	for name, f := range cases {
		t.Run(name, func(t *testing.T) { pass(t, func(*mysql.DB) { f(connect(), connect()) }) })
	}
}
