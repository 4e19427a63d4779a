// Package seeded passes on a real server that psql has given the scripts in this directory.
package seeded

import (
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
)

func session(t *testing.T, database string) (ask func(sql string) string) {
	conn, err := pgx.Connect(t.Context(), "user=clerk dbname="+database)
	if err != nil {
		t.Fatal(err)
	}
	return func(sql string) string {
		return string(conn.PgConn().ExecParams(t.Context(), sql, nil, nil, nil, nil).Read().Rows[0][0])
	}
}

func TestSeededRow(t *testing.T) {
	session(t, "postgres")
	if session(t, "shop")("SELECT count(*) FROM members WHERE name ILIKE 'café' AND expires > now()") != "1" {
		t.Error("the member is not found")
	}
}

func TestUnknownRole(t *testing.T) {
	if _, err := pgx.Connect(t.Context(), "user=stranger dbname=shop"); err == nil {
		t.Error("a stranger can connect")
	}
}

func TestClockAdvances(t *testing.T) {
	var wg sync.WaitGroup
	for range 2 {
		ask := session(t, "shop")
		wg.Go(func() {
			for range 3 {
				if first, second := ask("SELECT now()"), ask("SELECT now()"); first == second {
					t.Error("two transactions have the same time")
				}
			}
		})
	}
	wg.Wait()
}

func TestClockMovesInAStatement(t *testing.T) {
	ask := session(t, "shop")
	last := ask(`WITH RECURSIVE ticks(at) AS (
		SELECT now() UNION SELECT clock_timestamp() FROM ticks WHERE at < now() + '5ms') SELECT max(at) FROM ticks`)
	if ask("SELECT now() >= '"+last+"' AND clock_timestamp() > now()") != "t" {
		t.Error("the clock stands still, or has gone back from", last)
	}
}
