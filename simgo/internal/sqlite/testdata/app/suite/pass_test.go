// Package suite has ordinary tests for faultline test. Those in this file also pass under go test.
package suite

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"os"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	. "example.com/app"
	"github.com/mattn/go-sqlite3"
)

func openFile(t *testing.T, options string) *sql.DB {
	db := Open(t.TempDir() + "/test.db?" + options)
	t.Cleanup(func() { Check(db.Close()) })
	return db
}

func connect(t *testing.T, name string) *sqlite3.SQLiteConn {
	c := Must(new(sqlite3.SQLiteDriver).Open(name)).(*sqlite3.SQLiteConn)
	t.Cleanup(func() { Check(c.Close()) })
	return c
}

func twice(f func()) {
	var both sync.WaitGroup
	both.Go(f)
	both.Go(f)
	both.Wait()
}

func equal[T comparable](t *testing.T, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestGoSeesTheSameFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	db := Open("a.db")
	Must(db.Exec("INSERT INTO t VALUES ('needle')"))
	Check(db.Close())
	Check(os.WriteFile("b.db", bytes.ReplaceAll(Must(os.ReadFile("a.db")), []byte("needle"), []byte("thread")), 0o600))
	db = Open("b.db")
	defer db.Close()
	equal(t, Get[string](db, "SELECT v FROM t"), "thread")
}

func TestClosedHandlesReturnErrors(t *testing.T) {
	db := openFile(t, "")
	conn, tx := Must(db.Conn(t.Context())), Must(db.Begin())
	Check(errors.Join(conn.Close(), tx.Rollback()))
	_, err := conn.ExecContext(t.Context(), "SELECT 1")
	equal(t, err, sql.ErrConnDone)
	_, err = tx.Stmt(Must(db.Prepare("SELECT 1"))).Exec()
	equal(t, err, sql.ErrTxDone)
}

func TestWriters(t *testing.T) {
	for _, options := range []string{"_journal=WAL", "_journal=DELETE", "vfs=unix-dotfile", "_journal=WAL&_mutex=no"} {
		t.Run(options, func(t *testing.T) {
			db := openFile(t, options)
			twice(func() { Must(db.ExecContext(t.Context(), "INSERT INTO t VALUES (?)", 1)) })
			equal(t, Rows(db), 2)
		})
	}
}

// SQLite's mutex is all that keeps these goroutines apart.
func TestSharedConnection(t *testing.T) {
	c, inside := connect(t, ":memory:"), false
	Check(c.RegisterFunc("slow", func() int {
		equal(t, inside, false)
		inside = true
		time.Sleep(time.Millisecond)
		inside = false
		return 0
	}, false))
	twice(func() { Must(c.Exec("SELECT slow()", nil)) })
}

func TestBusyTimeout(t *testing.T) {
	db := openFile(t, "_txlock=immediate&_busy_timeout=300")
	defer Must(db.Begin()).Rollback()
	start := time.Now()
	_, err := db.Begin()
	equal(t, err.(sqlite3.Error).Code, sqlite3.ErrBusy)
	equal(t, time.Since(start) >= 300*time.Millisecond, true)
}

func TestClock(t *testing.T) {
	db := openFile(t, "")
	before := time.Now()
	now := Get[int64](db, "SELECT unixepoch()")
	equal(t, before.Unix() <= now && now <= time.Now().Unix(), true)
	equal(t, Get[string](db, "SELECT datetime(?, 'unixepoch', 'localtime')", now), time.Unix(now, 0).Format(time.DateTime))
}

func TestSynctest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db, start := openFile(t, ""), time.Now()
		twice(func() { Must(db.Exec("INSERT INTO t VALUES (1)")) })
		equal(t, time.Since(start), 0)
	})
}

func TestDeadlineEndsAQuery(t *testing.T) {
	db := openFile(t, "")
	// The driver loses an interrupt that comes before the statement begins, so the deadline is longer than any stall.
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	_, err := db.ExecContext(ctx, Endless)
	equal(t, errors.Is(err, context.DeadlineExceeded), true)
	equal(t, Rows(db), 0)
}

// The name is never closed, so the table would still be there in the next run.
func TestMemoryIsNew(t *testing.T) {
	for _, name := range []string{"file:kept?mode=memory&cache=shared", "file:/kept?vfs=memdb"} {
		c := Must(new(sqlite3.SQLiteDriver).Open(name)).(*sqlite3.SQLiteConn)
		Must(c.Exec("CREATE TABLE once (v)", nil))
		Must(connect(t, name).Exec("SELECT * FROM once", nil))
	}
}

type joiner struct{ text string }

func (j *joiner) Step(s string) { j.text += s }
func (j *joiner) Done() string  { return j.text }

// grow makes the goroutine's stack move while C code has a pointer into it.
func grow(depth int) int {
	var room [1024]byte
	if depth == 0 {
		return 0
	}
	return grow(depth-1) + 1 + int(room[depth])
}

func TestCallbacks(t *testing.T) {
	other := openFile(t, "")
	updates := 0
	sql.Register("callbacks", &sqlite3.SQLiteDriver{ConnectHook: func(c *sqlite3.SQLiteConn) error {
		c.RegisterUpdateHook(func(int, string, string, int64) { updates++ })
		return errors.Join(
			c.RegisterFunc("nested", func() int { return grow(200) + Rows(other) }, false),
			c.RegisterAggregator("joined", func() *joiner { return new(joiner) }, true),
			c.RegisterCollation("backward", func(a, b string) int { return strings.Compare(b, a) }))
	}})
	db := Must(sql.Open("callbacks", ":memory:"))
	defer db.Close()
	Must(db.Exec("CREATE TABLE t (v); INSERT INTO t VALUES ('a'), ('c'), ('b')"))
	equal(t, updates, 3)
	equal(t, Get[int](db, "SELECT nested()"), 200)
	equal(t, Get[string](db, "SELECT joined(v) FROM (SELECT v FROM t ORDER BY v COLLATE backward)"), "cba")
}

func TestBackup(t *testing.T) {
	file := t.TempDir() + "/backup.db"
	from := connect(t, ":memory:")
	Must(from.Exec("CREATE TABLE t (v); INSERT INTO t VALUES (1)", nil))
	backup := Must(connect(t, file).Backup("main", from, "main"))
	equal(t, Must(backup.Step(-1)), true)
	Check(backup.Finish())
	db := Open(file)
	defer db.Close()
	equal(t, Rows(db), 1)
}

func TestTemporaryFilesAndMaps(t *testing.T) {
	db := openFile(t, "")
	Must(db.Exec(`PRAGMA mmap_size=100000000; PRAGMA cache_size=5; PRAGMA temp.cache_size=5;
		CREATE TEMP TABLE big AS WITH RECURSIVE c(n) AS (SELECT 1 UNION ALL SELECT n+1 FROM c LIMIT 50) SELECT randomblob(3000) FROM c;
		INSERT INTO t SELECT * FROM big; CREATE INDEX i ON t (v); VACUUM`))
	equal(t, Rows(db), 50)
	equal(t, Get[string](db, "PRAGMA integrity_check"), "ok")
}

// A node refuses the threads, so this test is only partly simulated.
func TestNeedsNoThreads(t *testing.T) {
	Must(openFile(t, "").Exec(`PRAGMA threads=2; PRAGMA cache_size=5;
		WITH RECURSIVE c(n) AS (SELECT 1 UNION ALL SELECT n+1 FROM c LIMIT 20) SELECT randomblob(100000) FROM c ORDER BY 1`))
}

func TestFTS5(t *testing.T) {
	db := openFile(t, "")
	Must(db.Exec("CREATE VIRTUAL TABLE f USING fts5(text); INSERT INTO f VALUES ('red fox'), ('gray wolf')"))
	equal(t, Get[string](db, "SELECT text FROM f WHERE f MATCH 'fox' ORDER BY rank"), "red fox")
}
