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
	if errors.Is(err, errors.ErrUnsupported) && os.Getenv("FAULTLINE_PROGRAMS") != "required" && os.Getenv("CI") != "true" {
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

// The second run has the same server as the first, and yet the same numbers for its session and its transaction.
func TestServerIsRewound(t *testing.T) {
	if major, _ := query(t, postgres.Options{}, "SELECT current_setting('server_version_num')::int / 10000"); major == "[[14]]" {
		t.Skip("PostgreSQL 14 starts anew for each run")
	}
	const sql = `SELECT split_part(pg_read_file('postmaster.pid'), E'\n', 1), pg_backend_pid(), txid_current(), pg_current_wal_insert_lsn()`
	first, err := query(t, postgres.Options{}, sql)
	if second, _ := query(t, postgres.Options{}, sql); err != nil || second != first || !strings.HasPrefix(first, "[[") {
		t.Errorf("the runs have %s and %s (%v)", first, second, err)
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

// These files run statement by statement. Semicolons in other places end no statement.
func TestMigrationsWithoutTransaction(t *testing.T) {
	const statements = `
CREATE TABLE t (s text); /* a; /* nested; */ comment; */ CREATE INDEX CONCURRENTLY ON t (s); -- it's; here
INSERT INTO t VALUES ('a;''b'), (E'c\';'), ($x$d;$$;$x$);
CREATE FUNCTION "f;"() RETURNS text BEGIN ATOMIC SELECT 1; SELECT CASE WHEN true THEN 'e' END; END;
CREATE RULE r AS ON UPDATE TO t DO (NOTIFY a; NOTIFY b);
BEGIN; INSERT INTO t SELECT "f;"(); END; VACUUM t`
	for _, marker := range []string{"-- +goose NO TRANSACTION", "-- migrate:up transaction:false", "-- +migrate Up notransaction", "---- tern: disable-tx ----"} {
		got, err := query(t, postgres.Options{Migrations: directory(t, "1.sql", marker+statements)}, "SELECT s FROM t ORDER BY s")
		if want := "[[a;'b] [c';] [d;$$;] [e]]"; err != nil || got != want {
			t.Errorf("%s: got %s, %v, want %s", marker, got, err, want)
		}
	}
}

func TestDump(t *testing.T) {
	const dump = "--\n-- PostgreSQL database dump\n--\n\n\\restrict k3y\n\nSET transaction_timeout = 0;\n" +
		"SELECT pg_catalog.set_config('search_path', '', false);\nCREATE TABLE public.t (n int, s text);\n" +
		"COPY public.t (n, s) FROM stdin;\n1\tit's;\n2\t\\N\n\\.\n\nCOPY public.t (n, s) FROM stdin;\n\\.\n\n\\unrestrict k3y\n\n"
	if got, err := query(t, postgres.Options{Schema: dump}, "SELECT * FROM t"); err != nil || got != "[[1 it's;] [2 ]]" {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestLocale(t *testing.T) {
	for locale, want := range map[string]string{"": "[[f]]", "C.UTF-8": "[[t]]"} {
		if got, err := query(t, postgres.Options{Locale: locale}, "SELECT 'É' ILIKE 'é'"); err != nil || got != want {
			t.Errorf("locale %q: got %s, %v, want %s", locale, got, err, want)
		}
	}
}

// The schema is applied once, and what it stores is the same each time that it is applied.
func TestSchemaIsAppliedOnce(t *testing.T) {
	calls, answers := 0, map[string]bool{}
	for range 2 {
		opt := postgres.Options{
			Schema: `CREATE EXTENSION "uuid-ossp"; CREATE TABLE t AS SELECT now(), random(), gen_random_uuid(), pg_backend_pid(),
				uuid_generate_v1(), uuid_generate_v1mc(), uuid_generate_v4()`,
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
		`1_a.sql:4: division by zero`:                                 {Migrations: directory(t, "1_a.sql", "-- +goose NO TRANSACTION\nSELECT 1;\n\nSELECT 1/0;\nSELECT 2;")},
		"Options.Locale must be a UTF-8 locale":                       {Locale: "xx_YY.UTF-8"},
		`2.sql: division by zero`:                                     {Migrations: directory(t, "1.sql", "no SQL", "2.sql", "SELECT 1/0") + "/2.sql"},
		"2_b.go is a migration in Go":                                 {Migrations: directory(t, "1_a.sql", "", "embed.go", "", "2_b.go", "")},
		"has no .sql files to apply; ":                                {Migrations: directory(t)},
		"no such file or directory; name a directory":                 {Migrations: "missing"},
		"Options.Schema: COPY FROM STDIN has no input":                {Schema: "CREATE TABLE t (n int); COPY t FROM STDIN"},
		"Options.Migrate: dirty":                                      {Migrate: func(context.Context, string) error { return errors.New("dirty") }},
		"Options.Settings has Data-Directory, which":                  {Settings: map[string]string{"Data-Directory": "/x"}},
		"Options.Settings has autovacuum, which":                      {Settings: map[string]string{"autovacuum": "on"}},
		`unrecognized configuration parameter "no_such"`:              {Settings: map[string]string{"no_such": "1"}},
		"no programs postgres and initdb in Options.Bin":              {Bin: directory(t)},
	} {
		if _, err := query(t, opt, ""); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want %s", err, want)
		}
	}
}

func TestScriptsKeepTheirOrder(t *testing.T) {
	dir := directory(t, "schema.sql", "CREATE TABLE t (n int)", "data.sql", "INSERT INTO t VALUES (7)", "teardown.sql", "DROP TABLE t")
	got, err := query(t, postgres.Options{Scripts: []string{dir + "/schema.sql", dir + "/data.sql"}}, "SELECT n FROM t")
	if err != nil || got != "[[7]]" {
		t.Errorf("got %v, %v", got, err)
	}
}
