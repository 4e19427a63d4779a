// Package races finds three common races of transactions with a scenario. It has no server: its steps are Go functions,
// and its reads are queries.
package races

import (
	"context"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/scenario"
	"github.com/hmdsefi/faultline/services/postgres"
)

const schema = `
CREATE TABLE invitations (code text PRIMARY KEY);
CREATE TABLE members (id serial, invitation text);
CREATE TABLE licenses (expires timestamptz);
CREATE TABLE albums (owner text);
CREATE TABLE photos (owner text);
INSERT INTO invitations VALUES ('welcome');
INSERT INTO licenses VALUES (NULL);
INSERT INTO albums VALUES ('old');
INSERT INTO photos VALUES ('old');`

// store has the transactions. They have races, unless it is fixed.
type store struct{ isFixed bool }

func (s store) locking(query string) string {
	if s.isFixed {
		return query + " FOR UPDATE"
	}
	return query
}

// join uses up an invitation.
func (s store) join(ctx context.Context, tx pgx.Tx) error {
	if err := tx.QueryRow(ctx, s.locking("SELECT code FROM invitations")).Scan(nil); err != nil {
		return err
	}
	return execBoth(ctx, tx, "INSERT INTO members (invitation) VALUES ('welcome')", "DELETE FROM invitations")
}

// extend adds a month to a license. The result depends on the clock.
func (s store) extend(ctx context.Context, tx pgx.Tx) error {
	var from string
	if err := tx.QueryRow(ctx, s.locking("SELECT coalesce(expires, now())::text FROM licenses")).Scan(&from); err != nil {
		return err
	}
	_, err := tx.Exec(ctx, "UPDATE licenses SET expires = $1::timestamptz + interval '30 days'", from)
	return err
}

func (store) transfer(ctx context.Context, tx pgx.Tx) error {
	return execBoth(ctx, tx, "UPDATE albums SET owner = 'new'", "UPDATE photos SET owner = 'new'")
}

// erase must lock the tables in the same order as transfer.
func (s store) erase(ctx context.Context, tx pgx.Tx) error {
	first, second := "photos", "albums"
	if s.isFixed {
		first, second = second, first
	}
	return execBoth(ctx, tx, "DELETE FROM "+first, "DELETE FROM "+second)
}

func execBoth(ctx context.Context, tx pgx.Tx, first, second string) error {
	if _, err := tx.Exec(ctx, first); err != nil {
		return err
	}
	_, err := tx.Exec(ctx, second)
	return err
}

func inTransaction(work func(context.Context, pgx.Tx) error) scenario.Func {
	return func(c *scenario.Call) (any, error) {
		conn, err := pgx.Connect(c.Context, "postgres://db/app?sslmode=disable&default_query_exec_mode=exec")
		if err != nil {
			return nil, err
		}
		defer func() { _ = conn.Close(c.Context) }()
		return nil, pgx.BeginFunc(c.Context, conn, func(tx pgx.Tx) error { return work(c.Context, tx) })
	}
}

// TestStore passes, unless RACY is set.
func TestStore(t *testing.T) {
	db := store{isFixed: os.Getenv("RACY") == ""}
	t.Run("invitation", func(t *testing.T) {
		search(t, []string{"invitations", "members"}, func(s *scenario.Scenario) { s.Step("join", inTransaction(db.join)) })
	})
	t.Run("license", func(t *testing.T) {
		search(t, []string{"licenses"}, func(s *scenario.Scenario) { s.Step("extend", inTransaction(db.extend)) })
	})
	t.Run("albums", func(t *testing.T) {
		search(t, []string{"albums", "photos"}, func(s *scenario.Scenario) {
			s.Step("transfer", inTransaction(db.transfer))
			s.Step("erase", inTransaction(db.erase))
		})
	})
}

// search tries every overlap of some steps, and reads some tables.
func search(t *testing.T, tables []string, addSteps func(*scenario.Scenario)) {
	t.Setenv("FAULTLINE_SITES", "all")
	scenario.Run(t, faultline.Options{Seeds: 1}, func(w *faultline.World, s *scenario.Scenario) {
		db := postgres.Add(w, "db", postgres.Options{Schema: schema})
		w.Faults(nil)
		addSteps(s)
		for _, table := range tables {
			s.Read(table, func(*scenario.Call) (any, error) { return db.Query("SELECT * FROM " + table) })
		}
	})
}

func TestFindsRaces(t *testing.T) {
	faultline.ContinueSimulated(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	inherited := slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "FAULTLINE_") })
	cmd := exec.Command(self, "-test.v", "-test.run=^TestStore$")
	cmd.Env = slices.Concat(inherited, []string{"RACY=1", "FAULTLINE_SHRINK=off", "FAULTLINE_ARTIFACTS=off", "FAULTLINE_PARALLEL=1"})
	output, err := cmd.CombinedOutput()
	if err == nil && strings.Contains(string(output), "--- SKIP") {
		t.Skipf("the scenarios cannot run here:\n%s", output)
	}
	for _, want := range []string{
		`two join at once leave(?s).*members has 2 items, want 1.*T2: SELECT code FROM invitations`,
		`two extend at once leave(?s).*in licenses differs\s+got  "2000-01-31 .*want "2000-03-01 `,
		`transfer and erase at once deadlock; one gets`,
	} {
		if !regexp.MustCompile(want).Match(output) {
			t.Fatalf("the output lacks %q:\n%s", want, output)
		}
	}
}
