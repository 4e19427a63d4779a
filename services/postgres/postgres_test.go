package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/services/postgres"
)

// The tests that need a client library are in docs/examples/services.

// query returns the answer of a database with these options at the end of a run.
func query(t *testing.T, opt postgres.Options, sql string, args ...any) (answer string, setupErr error) {
	t.Helper()
	faultline.ContinueSimulated(t)
	out, err := faultline.Once(faultline.Options{Duration: time.Second}, 1, func(w *faultline.World) {
		db := postgres.Add(w, "db", opt)
		w.Final("query", func() error {
			rows, err := db.Query(sql, args...)
			if answer = fmt.Sprint(rows); err != nil {
				answer = err.Error()
			}
			return nil
		})
	})
	if errors.Is(err, errors.ErrUnsupported) && os.Getenv("FAULTLINE_PROGRAMS") != "required" {
		t.Skip(err)
	}
	if out.Failure != nil {
		t.Fatal(out.Failure)
	}
	return answer, err
}

// directory returns a directory with files, given as names and contents in turn.
func directory(t *testing.T, files ...string) string {
	t.Helper()
	dir := t.TempDir()
	for ; len(files) > 0; files = files[2:] {
		if err := os.WriteFile(filepath.Join(dir, files[0]), []byte(files[1]), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestQuery(t *testing.T) {
	const hostile = `'; DROP TABLE t; --\`
	opt := postgres.Options{Database: `it's "x"`, User: `o"neil`, Settings: map[string]string{"work_mem": "7MB"}, Schema: "CREATE TABLE t (n int)"}
	for _, c := range []struct{ sql, want string }{
		{"SELECT $1::text, NULL", "[[" + hostile + " ]]"},
		{"SELECT current_database(), current_setting('work_mem'), $1 = ''", `[[it's "x" 7MB f]]`},
		{"SELECT count(*) FROM pg_user WHERE usename IN ('root', 'o\"neil', $1)", "[[2]]"},
		{"INSERT INTO t VALUES (length($1))", "postgres: cannot execute INSERT in a read-only transaction (SQLSTATE 25006)"},
	} {
		if got, err := query(t, opt, c.sql, hostile); err != nil || got != c.want {
			t.Errorf("%s: got %s, %v, want %s", c.sql, got, err, c.want)
		}
	}
}

func TestMigrations(t *testing.T) {
	dir := directory(t,
		"10_dbmate.sql", "-- migrate:up\nINSERT INTO t VALUES (10);\n-- migrate:down\nDROP TABLE t;",
		"9_goose.sql", "\ufeff-- +goose Up\r\nINSERT INTO t VALUES (9);\r\n-- +goose Down\r\nDROP TABLE t;",
		"11_migrate.up.sql", "INSERT INTO t VALUES (11)",
		"11_migrate.down.sql", "DROP TABLE t",
		"12_index.sql", "CREATE INDEX CONCURRENTLY ON t (n)",
		"README.md", "not SQL")
	got, err := query(t, postgres.Options{Schema: "CREATE TABLE t (n int)", Migrations: dir}, "SELECT n FROM t ORDER BY ctid")
	if err != nil || got != "[[9] [10] [11]]" {
		t.Errorf("got %s, %v", got, err)
	}
}

// The schema is applied once, and what it stores is the same each time that it is applied.
func TestSchemaIsAppliedOnce(t *testing.T) {
	calls, answers := 0, map[string]bool{}
	for range 2 {
		opt := postgres.Options{
			Schema:  "CREATE TABLE t AS SELECT now(), random(), gen_random_uuid(), pg_backend_pid()",
			Migrate: func(context.Context, string) error { calls++; return nil },
		}
		for range 2 {
			got, err := query(t, opt, "SELECT *, xmin FROM t")
			if err != nil {
				t.Fatal(err)
			}
			answers[got] = true
		}
	}
	if calls != 2 || len(answers) != 1 {
		t.Errorf("two schemas were applied %d times, and have stored %v", calls, answers)
	}
}

func TestWrongOptions(t *testing.T) {
	for want, opt := range map[string]postgres.Options{
		`1_a.sql:3: syntax error at or near "TABEL" (SQLSTATE 42601)`: {Migrations: directory(t, "1_a.sql", "SELECT 'ä';\n\nCREATE TABEL t ()")},
		"has no .sql files; ":                            {Migrations: directory(t)},
		"no such file or directory; name a directory":    {Migrations: "missing"},
		"Options.Schema: COPY FROM STDIN has no input":   {Schema: "CREATE TABLE t (n int); COPY t FROM STDIN"},
		"Options.Migrate: dirty":                         {Migrate: func(context.Context, string) error { return errors.New("dirty") }},
		"Options.Settings has Data-Directory, which":     {Settings: map[string]string{"Data-Directory": "/x"}},
		"Options.Settings has autovacuum, which":         {Settings: map[string]string{"autovacuum": "on"}},
		`unrecognized configuration parameter "no_such"`: {Settings: map[string]string{"no_such": "1"}},
		"no programs postgres and initdb in Options.Bin": {Bin: directory(t)},
	} {
		if _, err := query(t, opt, ""); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want %s", err, want)
		}
	}
}
